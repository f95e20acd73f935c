package ceremony

import (
	"bytes"
	"encoding"
	"encoding/hex"
	"errors"
	"fmt"
	"net/netip"
	"strings"

	"github.com/pelletier/go-toml/v2"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/chain"
	"example.org/hotline/ops/input/strict"
)

// MaxPublicFile limits a public key file, in bytes. The largest real one, of an ML-DSA-44 key with
// its proof, is below 8 KiB.
const MaxPublicFile = 16 << 10

// Extensions of key files. The public file of X.key is X.pub.
const (
	KeyExt    = ".key"
	PublicExt = ".pub"
)

// PublicKey is the content of a public key file: a key with its purpose and owner. Exactly one of
// Signing and Sealing is set. The file does not prove its origin, so two people compare the
// fingerprint.
type PublicKey struct {
	// Purpose is the key's use as named in the private key file, such as root, officer or tls.
	Purpose string
	// Name is the key's owner: XA for a party or its group, XA-L3 for an officer, XA-1 for a node.
	Name    string
	Address string             // IP:port, if the key belongs to a node
	Signing keys.Public        // the signing key; zero if the file holds a sealing key
	Sealing keys.SealingPublic // the sealing key; zero if the file holds a signing key
	// proof of possession (CORE §5.3 rule 10); a root key has none, since it signs the convention
	Possession []byte
}

// publicFile is the text form of a PublicKey.
type publicFile struct {
	Purpose     string `toml:"purpose"`
	Name        string `toml:"name"`
	Address     string `toml:"address,omitempty"`
	Algorithm   string `toml:"algorithm"`
	Fingerprint string `toml:"fingerprint"`
	Key         string `toml:"key"`
	Possession  string `toml:"possession,omitempty"`
}

// Fingerprint returns the fingerprint of the key in one line.
func (k *PublicKey) Fingerprint() string {
	if !k.Sealing.IsZero() {
		return fingerprintOnOneLine(k.Sealing.Fingerprint())
	}
	return fingerprintOnOneLine(k.Signing.Fingerprint())
}

func fingerprintOnOneLine(fingerprint string) string {
	return strings.ReplaceAll(fingerprint, "\n", " ")
}

// Algorithm returns the name of the key's algorithm.
func (k *PublicKey) Algorithm() string {
	if !k.Sealing.IsZero() {
		return "MLKEM768-X25519"
	}
	return k.Signing.Algorithm().String()
}

// Encode returns the text of the public key file: TOML with purpose, name, algorithm, fingerprint
// and key (CORE §5.6). A node also has its address. Every key except root and sealing also has
// possession, its own signature of CORE §5.3 rule 10. Key and signature are in lower-case
// hexadecimal.
func (k *PublicKey) Encode() ([]byte, error) {
	f := publicFile{Purpose: k.Purpose, Name: k.Name, Address: k.Address, Algorithm: k.Algorithm(),
		Fingerprint: k.Fingerprint(),
		Possession:  hex.EncodeToString(k.Possession)}
	var err error
	if f.Key, err = k.hexKey(); err != nil {
		return nil, err
	}
	body, err := toml.Marshal(f)
	if err != nil {
		return nil, fmt.Errorf("public key of %s: %w", k.Name, err)
	}
	return append([]byte("# Public key. Before it is used, its owner reads the fingerprint to the user over another channel.\n"),
		body...), nil
}

// hexKey is the text form of the key.
func (k *PublicKey) hexKey() (string, error) {
	text, err := k.Signing.MarshalText()
	if !k.Sealing.IsZero() {
		text, err = k.Sealing.MarshalText()
	}
	if err != nil {
		return "", fmt.Errorf("public key of %s: %w", k.Name, err)
	}
	return string(text), nil
}

// parseHexKey parses a signing key from a draft and checks it against the fingerprint, ignoring
// spaces in the latter.
func parseHexKey(errorLabel, hexKey, fingerprint string) (keys.Public, error) {
	var key keys.Public
	if err := key.UnmarshalText([]byte(hexKey)); err != nil {
		return key, fmt.Errorf("%s: %w", errorLabel, err)
	}
	if strings.Join(strings.Fields(fingerprint), " ") != fingerprintOnOneLine(key.Fingerprint()) {
		return key, hotline.Refuse(hotline.CodeDocument, "%s: the fingerprint does not fit the key", errorLabel)
	}
	return key, nil
}

// ParsePublicKey parses the output of Encode. The algorithm, fingerprint and proof of possession
// must match the key, the name must suit the purpose, and a node's key must have an address. A
// refusal wraps keys.ErrKey.
func ParsePublicKey(text []byte) (*PublicKey, error) {
	var f publicFile
	if _, err := strict.Read(text, MaxPublicFile, &f); err != nil {
		return nil, fmt.Errorf("%w: no public key file: %w", keys.ErrKey, err)
	}
	k := &PublicKey{Purpose: f.Purpose, Name: f.Name, Address: f.Address}
	var target encoding.TextUnmarshaler = &k.Signing
	if f.Purpose == keys.PurposeSealing {
		target = &k.Sealing
	}
	if err := target.UnmarshalText([]byte(f.Key)); err != nil {
		return nil, err
	}
	if f.Algorithm != k.Algorithm() || f.Fingerprint != k.Fingerprint() {
		return nil, fmt.Errorf("%w: fingerprint or algorithm do not fit the key: the file was altered", keys.ErrKey)
	}
	if err := k.checkNameAndPurpose(); err != nil {
		return nil, fmt.Errorf("%w: %w", keys.ErrKey, err)
	}
	if err := k.parsePossessionProof(f.Possession); err != nil {
		return nil, fmt.Errorf("%w: %w", keys.ErrKey, err)
	}
	return k, nil
}

// needsPossessionProof reports whether a directory lists the key with a proof of possession.
func (k *PublicKey) needsPossessionProof() bool {
	return k.Purpose != keys.PurposeRoot && k.Purpose != keys.PurposeSealing
}

func (k *PublicKey) parsePossessionProof(text string) (err error) {
	if !k.needsPossessionProof() {
		if text != "" {
			return fmt.Errorf("a %s key has no proof of possession", k.Purpose)
		}
		return nil
	}
	party := partyOfRoleName(k.Name)
	if text == "" {
		return fmt.Errorf("there is no proof that %s holds the key: take the public file that was made with it",
			party)
	}
	if k.Possession, err = parseHexSignature(text); err != nil {
		return err
	}
	if !hotline.VerifyPossession(party, k.Signing, k.Possession) {
		return fmt.Errorf("the key does not prove that %s holds it: take the public file that was made with it, for %s",
			party, party)
	}
	return nil
}

// parseHexSignature reads a signature in lower-case hexadecimal. Encode writes no other form.
func parseHexSignature(text string) ([]byte, error) {
	proof, err := hex.DecodeString(text)
	if err != nil || hex.EncodeToString(proof) != text {
		return nil, hotline.Refuse(hotline.CodeDocument,
			"possession %.16q… is no signature in lower-case hexadecimal", text)
	}
	return proof, nil
}

func (k *PublicKey) checkNameAndPurpose() error {
	if k.Purpose != keys.PurposeTLS && k.Address != "" {
		return fmt.Errorf("a key for %q has no address", k.Purpose)
	}
	switch k.Purpose {
	case keys.PurposeRoot, keys.PurposeLog, keys.PurposeService, keys.PurposeWitness, keys.PurposeWitnessPQ,
		keys.PurposeSealing:
		return checkParty(k.Name)
	case keys.PurposeOfficer:
		return checkKeyHolderName(k.Name)
	case keys.PurposeTLS:
		return errors.Join(checkKeyHolderName(k.Name), checkAddress(k.Address))
	}
	return fmt.Errorf("a key for %q is of no use here", k.Purpose)
}

func checkParty(name string) error {
	if !hotline.Party(name).Valid() {
		return hotline.Refuse(hotline.CodeDocument,
			"%q is no party code: 2 to 8 of A-Z and 0-9, beginning with a letter", name)
	}
	return nil
}

// checkKeyHolderName returns an error unless name is a valid name of an officer or node (CORE §5.3
// rule 2).
func checkKeyHolderName(name string) error {
	party, rest, ok := strings.Cut(name, "-")
	good := ok && hotline.Party(party).Valid() && rest != "" && len(name) <= hotline.MaxRoleName &&
		strings.Trim(rest, "ABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-") == ""
	if !good {
		return hotline.Refuse(hotline.CodeDocument,
			"%q is no role name: the party's code, a hyphen, and capital letters, digits and hyphens, like XA-L3", name)
	}
	return nil
}

func checkAddress(addr string) error {
	if a, err := netip.ParseAddrPort(addr); err != nil || a.String() != addr || a.Port() == 0 ||
		a.Addr().IsUnspecified() {
		return hotline.Refuse(hotline.CodeDocument, "%q is not the IP:port under which others reach a node", addr)
	}
	return nil
}

// partyOfRoleName returns the party's code in a role name, the part before the hyphen.
func partyOfRoleName(name string) hotline.Party {
	party, _, _ := strings.Cut(name, "-")
	return hotline.Party(party)
}

// LoadPublicKey reads a public key file that was made for purpose. A file for another purpose is
// refused with keys.ErrPurpose.
func LoadPublicKey(path, purpose string) (*PublicKey, error) {
	text, err := chain.ReadFile(path, MaxPublicFile)
	if err != nil {
		return nil, err
	}
	k, err := ParsePublicKey(text)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	if k.Purpose != purpose {
		return nil, fmt.Errorf("%s: %w: this file is for %q, want %q", path, keys.ErrPurpose, k.Purpose, purpose)
	}
	return k, nil
}

// InspectKey returns what a public or private key file says about its key. For a private file it
// reads only the unencrypted header, which is unauthenticated and has no name.
func InspectKey(path string) (k *PublicKey, private bool, err error) {
	data, err := chain.ReadFile(path, max(MaxPublicFile, keys.MaxFile))
	if err != nil {
		return nil, false, err
	}
	if private = bytes.HasPrefix(data, []byte("-----BEGIN ")); private {
		k, err = parsePrivateKeyHeader(data)
	} else {
		k, err = ParsePublicKey(data)
	}
	if err != nil {
		return nil, private, fmt.Errorf("%s: %w", path, err)
	}
	return k, private, nil
}

// parsePrivateKeyHeader returns the purpose and the public key that a private key file states.
func parsePrivateKeyHeader(data []byte) (*PublicKey, error) {
	purpose, public, err := keys.Inspect(data)
	if err != nil {
		return nil, err
	}
	k := &PublicKey{Purpose: purpose}
	if k.Signing, err = keys.ParsePublic(public); err != nil {
		k.Sealing, err = keys.ParseSealingPublic(public)
	}
	return k, err
}

// publicKeyPathFor returns the path of the public file for a private key file.
func publicKeyPathFor(path string) string { return strings.TrimSuffix(path, KeyExt) + PublicExt }
