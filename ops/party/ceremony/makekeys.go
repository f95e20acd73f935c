package ceremony

import (
	"fmt"
	"path/filepath"
	"strings"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/chain"
)

// The names of files that the ceremony makes. The group's key files are named by their purpose:
// log.key, log.pub …
const (
	RootKeyFile = "root" + KeyExt
	TLSKeyFile  = "tls" + KeyExt
	GroupDir    = "group"
)

// GroupPurposes are the keys that all nodes of a party share, in the order in which they are shown.
var GroupPurposes = []string{keys.PurposeLog, keys.PurposeService, keys.PurposeWitness, keys.PurposeWitnessPQ,
	keys.PurposeSealing}

// secret is a private signing or sealing key.
type secret interface {
	Encrypt(purpose string, passphrase []byte, cost keys.Cost) ([]byte, error)
}

// encodeKeyPairFiles makes the private and the public file of one key.
func encodeKeyPairFiles(path string, public *PublicKey, private secret, passphrase []byte,
	cost keys.Cost) ([]newFile, error) {
	locked, err := private.Encrypt(public.Purpose, passphrase, cost)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	text, err := public.Encode()
	if err != nil {
		return nil, err
	}
	return []newFile{{path, locked, 0o600}, {publicKeyPathFor(path), text, 0o644}}, nil
}

// InitParty makes the keys of a party in dir: root.key, which belongs on an offline medium, and in
// dir/group the keys of the group (GroupPurposes), each with its public file. All algorithms are
// those of suite 1: Ed25519, for witness-pq ML-DSA-44, for sealing MLKEM768-X25519. InitParty
// returns the root's public key and the group's by purpose. Either all files are written or none;
// an existing one is an error that satisfies errors.Is(err, fs.ErrExist).
func InitParty(dir string, party hotline.Party, rootPass, groupPass []byte,
	cost keys.Cost) (root *PublicKey, group []*PublicKey, err error) {
	if err := checkParty(string(party)); err != nil {
		return nil, nil, err
	}
	root, private, err := generateSigningKey(PublicKey{Purpose: keys.PurposeRoot, Name: string(party)}, keys.Ed25519)
	if err != nil {
		return nil, nil, err
	}
	files, err := encodeKeyPairFiles(filepath.Join(dir, RootKeyFile), root, private, rootPass, cost)
	if err != nil {
		return nil, nil, err
	}
	group, err = writeNewGroupKeys(filepath.Join(dir, GroupDir), party, files, groupPass, cost)
	return root, group, err
}

// GenerateGroupKeys makes another set of a group's keys (GroupPurposes) in keysDir, each with its
// public file.
func GenerateGroupKeys(keysDir string, party hotline.Party, passphrase []byte, kdfCost keys.Cost) error {
	_, err := writeNewGroupKeys(keysDir, party, nil, passphrase, kdfCost)
	return err
}

// writeNewGroupKeys makes the keys of a group in dir, and writes their files together with those of
// the root key.
func writeNewGroupKeys(dir string, party hotline.Party, files []newFile, passphrase []byte,
	cost keys.Cost) (group []*PublicKey, err error) {
	for _, purpose := range GroupPurposes {
		public, private, err := generateKey(purpose, string(party))
		if err != nil {
			return nil, err
		}
		pair, err := encodeKeyPairFiles(filepath.Join(dir, purpose+KeyExt), public, private, passphrase, cost)
		if err != nil {
			return nil, err
		}
		group, files = append(group, public), append(files, pair...)
	}
	return group, writeAllOrNone(files)
}

func generateKey(purpose, name string) (*PublicKey, secret, error) {
	public := &PublicKey{Purpose: purpose, Name: name}
	if purpose == keys.PurposeSealing {
		k, err := keys.GenerateSealing()
		if err != nil {
			return nil, nil, err
		}
		public.Sealing = k.Public()
		return public, k, nil
	}
	alg := keys.Ed25519
	if purpose == keys.PurposeWitnessPQ {
		alg = keys.MLDSA44
	}
	return generateSigningKey(*public, alg)
}

// generateSigningKey generates a signing key for the given name and purpose, with a proof of
// possession if directories require one.
func generateSigningKey(public PublicKey, alg keys.Algorithm) (*PublicKey, *keys.Private, error) {
	private, err := keys.Generate(alg)
	if err != nil {
		return nil, nil, err
	}
	public.Signing = private.Public()
	if public.needsPossessionProof() {
		public.Possession, err = hotline.ProvePossession(partyOfRoleName(public.Name), private)
	}
	return &public, private, err
}

// NewOfficer makes name.key and name.pub in dir. The public file goes to the keeper of the party's
// directory; the private one never leaves the officer. alg is Ed25519 or ES256.
func NewOfficer(dir, name string, alg keys.Algorithm, passphrase []byte, cost keys.Cost) (*PublicKey, error) {
	if err := checkKeyHolderName(name); err != nil {
		return nil, err
	}
	if alg != keys.Ed25519 && alg != keys.ES256 {
		return nil, hotline.Refuse(hotline.CodeDocument, "an officer's key is Ed25519 or ES256, not %s", alg)
	}
	public, private, err := generateSigningKey(PublicKey{Purpose: keys.PurposeOfficer, Name: name}, alg)
	if err != nil {
		return nil, err
	}
	files, err := encodeKeyPairFiles(filepath.Join(dir, name+KeyExt), public, private, passphrase, cost)
	if err != nil {
		return nil, err
	}
	return public, writeAllOrNone(files)
}

// NewNode makes the key directory of one node: a TLS key of its own, copies of the group's key
// files, and name.pub for the keeper of the party's directory. passphrase must open the group's
// files; the TLS key gets the same, so one passphrase starts the node. addr is the IP:port under
// which others reach the node.
func NewNode(dir, name, addr, group string, passphrase []byte, cost keys.Cost) (*PublicKey, error) {
	if err := checkKeyHolderName(name); err != nil {
		return nil, err
	}
	if err := checkAddress(addr); err != nil {
		return nil, err
	}
	public, private, err := generateSigningKey(PublicKey{Purpose: keys.PurposeTLS, Name: name, Address: addr},
		keys.Ed25519)
	if err != nil {
		return nil, err
	}
	files, err := encodeKeyPairFiles(filepath.Join(dir, TLSKeyFile), public, private, passphrase, cost)
	if err != nil {
		return nil, err
	}
	// The public file leaves the folder, so it is named after the node.
	files[1].path = filepath.Join(dir, name+PublicExt)
	for _, purpose := range GroupPurposes {
		file, err := readVerifiedGroupKey(group, purpose, partyOfRoleName(name), passphrase)
		if err != nil {
			return nil, err
		}
		files = append(files, newFile{filepath.Join(dir, purpose+KeyExt), file, 0o600})
	}
	return public, writeAllOrNone(files)
}

// readVerifiedGroupKey returns the bytes of a group key file. It decrypts them first, so that a
// wrong passphrase is noticed now and not when the node starts.
func readVerifiedGroupKey(group, purpose string, party hotline.Party, passphrase []byte) ([]byte, error) {
	path := filepath.Join(group, purpose+KeyExt)
	file, key, err := decryptKeyFile(path, passphrase)
	if err != nil {
		return nil, err
	}
	if key.Purpose != purpose {
		return nil, fmt.Errorf("%s: %w: this file is for %q, want %q", path, keys.ErrPurpose, key.Purpose, purpose)
	}
	public, err := LoadPublicKey(publicKeyPathFor(path), purpose)
	if err != nil {
		return nil, err
	}
	same := key.Signing != nil && key.Signing.Public() == public.Signing ||
		key.Sealing != nil && key.Sealing.Public() == public.Sealing
	if !same {
		return nil, fmt.Errorf("%s: %w: the public file next to it holds another key", path, keys.ErrKey)
	}
	if public.Name != string(party) {
		return nil, hotline.Refuse(hotline.CodeDocument, "%s holds the keys of %s, not of %s", group,
			public.Name, party)
	}
	return file, nil
}

// LoadGroup reads the public files of a group's keys, by purpose, and checks that all are of one
// party.
func LoadGroup(dir string) (map[string]*PublicKey, error) {
	group := map[string]*PublicKey{}
	for _, purpose := range GroupPurposes {
		k, err := LoadPublicKey(filepath.Join(dir, purpose+PublicExt), purpose)
		if err != nil {
			return nil, err
		}
		if first := group[GroupPurposes[0]]; first != nil && first.Name != k.Name {
			return nil, hotline.Refuse(hotline.CodeDocument, "%s holds keys of %s and of %s", dir, first.Name, k.Name)
		}
		group[purpose] = k
	}
	return group, nil
}

// officerAlgorithms holds the algorithms of officers' keys, by their names on the command line.
var officerAlgorithms = map[string]keys.Algorithm{"ed25519": keys.Ed25519, "es256": keys.ES256}

// OfficerAlgorithm finds an algorithm by its name, in either case of letters.
func OfficerAlgorithm(name string) (keys.Algorithm, error) {
	alg, ok := officerAlgorithms[strings.ToLower(name)]
	if !ok {
		return 0, hotline.Refuse(hotline.CodeDocument, "%q is no algorithm of officers' keys: ed25519 or es256", name)
	}
	return alg, nil
}

// Relock writes the key of the file at path to a new file under another passphrase. The old file
// stays.
func Relock(path, to string, old, passphrase []byte, cost keys.Cost) error {
	_, key, err := decryptKeyFile(path, old)
	if err != nil {
		return err
	}
	private := secret(key.Signing)
	if key.Sealing != nil {
		private = key.Sealing
	}
	locked, err := private.Encrypt(key.Purpose, passphrase, cost)
	if err != nil {
		return fmt.Errorf("%s: %w", to, err)
	}
	return keys.Create(to, locked, 0o600)
}

// decryptKeyFile returns the bytes of a private key file, and the key in them.
func decryptKeyFile(path string, passphrase []byte) (file []byte, key keys.Key, err error) {
	if file, err = chain.ReadFile(path, keys.MaxFile); err != nil {
		return nil, key, err
	}
	if key, err = keys.Decrypt(file, passphrase); err != nil {
		err = fmt.Errorf("%s: %w", path, err)
	}
	return file, key, err
}
