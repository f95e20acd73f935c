package ceremony

import (
	"fmt"
	"path/filepath"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/crypto/token"
	"example.org/hotline/hotline"
)

// OpenKey opens an officer's or a root signing key. pathOrTokenAddress is the path of a key file
// made for requiredPurpose, or a token address (see package token), in which case passphrase is the
// PIN.
func OpenKey(pathOrTokenAddress, requiredPurpose string, passphrase []byte) (keys.Signer, error) {
	if token.IsAddress(pathOrTokenAddress) {
		a, err := token.ParseAddress(pathOrTokenAddress)
		if err != nil {
			return nil, err
		}
		key, err := token.Open(a, passphrase)
		if err != nil {
			// Return a literal nil, because a nil *Key stored in an interface would not be nil.
			return nil, err
		}
		return key, nil
	}
	key, err := keys.Load(pathOrTokenAddress, requiredPurpose, passphrase)
	if err != nil {
		return nil, err
	}
	return key, nil
}

// CreateInToken generates a key in the hardware token at address. If alg is zero, it uses ES256
// where the token supports that.
func CreateInToken(address string, alg keys.Algorithm, pin []byte) (keys.Signer, error) {
	a, err := token.ParseAddress(address)
	if err != nil {
		return nil, err
	}
	key, err := token.Create(a, alg, pin)
	if err != nil {
		return nil, err
	}
	return key, nil
}

// OpenExistingTokenKey opens a key that its token already holds, before it is published for the
// first time. It refuses a key that could not sign the largest statement.
func OpenExistingTokenKey(address string, pin []byte) (keys.Signer, error) {
	a, err := token.ParseAddress(address)
	if err != nil {
		return nil, err
	}
	key, err := token.OpenAndTestSigning(a, pin)
	if err != nil {
		return nil, err
	}
	return key, nil
}

// ShowOfficer writes name.pub in outputDir for an officer whose private key is in a token.
func ShowOfficer(outputDir, name string, tokenKey keys.Signer) (written *PublicKey, err error) {
	if err := checkKeyHolderName(name); err != nil {
		return nil, err
	}
	public := &PublicKey{Purpose: keys.PurposeOfficer, Name: name, Signing: tokenKey.Public()}
	if public.Possession, err = hotline.ProvePossession(partyOfRoleName(name), tokenKey); err != nil {
		return nil, err
	}
	text, err := public.Encode()
	if err != nil {
		return nil, err
	}
	return public, writeAllOrNone([]newFile{{filepath.Join(outputDir, name+PublicExt), text, 0o644}})
}

// InitGroup is InitParty for a root key in a token: it writes root.pub and the keys of the group,
// and no root.key.
func InitGroup(dir string, party hotline.Party, root keys.Public, groupKeysPassphrase []byte,
	cost keys.Cost) (rootKey *PublicKey, groupKeys []*PublicKey, err error) {
	if err := checkParty(string(party)); err != nil {
		return nil, nil, err
	}
	public := &PublicKey{Purpose: keys.PurposeRoot, Name: string(party), Signing: root}
	text, err := public.Encode()
	if err != nil {
		return nil, nil, fmt.Errorf("root key of %s: %w", party, err)
	}
	group, err := writeNewGroupKeys(filepath.Join(dir, GroupDir), party,
		[]newFile{{filepath.Join(dir, "root"+PublicExt), text, 0o644}}, groupKeysPassphrase, cost)
	return public, group, err
}
