package keys

import (
	"bytes"
	"crypto/cipher"
	"crypto/rand"
	"encoding/pem"
	"errors"
	"fmt"
	"io"
	"os"

	"github.com/fxamacker/cbor/v2"
	"golang.org/x/crypto/argon2"
	"golang.org/x/crypto/chacha20poly1305"
)

// Purposes of key files. A key is loaded only for the purpose in its file, so that an officer's key
// never signs as a log. Other purposes are allowed: 1 to MaxPurpose characters of a-z, 0-9 and "-".
const (
	PurposeRoot      = "root"
	PurposeOfficer   = "officer"
	PurposeLog       = "log"
	PurposeService   = "service"
	PurposeWitness   = "witness"
	PurposeWitnessPQ = "witness-pq"
	PurposeSealing   = "sealing"
	PurposeTLS       = "tls"
)

const (
	// MaxPurpose limits the label in a key file that says what the key is for, such as PurposeTLS,
	// in bytes.
	MaxPurpose = 32
	// MaxFile limits a key file, in bytes. The largest real one is below 3 KiB.
	MaxFile = 8 << 10

	pemType    = "HOTLINE PRIVATE KEY"
	fileFormat = "hotline-key/1"
	saltSize   = 16
)

var (
	// ErrFile means that the input is not a key file.
	ErrFile = errors.New("not a valid key file")
	// ErrDecrypt means that a key file does not open: the passphrase is wrong or the file was
	// altered. The two look the same.
	ErrDecrypt = errors.New("wrong passphrase, or the key file was altered")
	// ErrPurpose means that a key file was made for another purpose than the one requested.
	ErrPurpose = errors.New("key is for another purpose")
	// ErrCost means that the Argon2id parameters of a key file are outside the allowed limits.
	ErrCost = errors.New("key file cost is out of bounds")
)

// Cost holds the Argon2id parameters (RFC 9106) that make guessing a passphrase expensive. Each key
// file records its own.
type Cost struct {
	MemoryKiB uint32
	Passes    uint32
	Lanes     uint8
}

// encodedArgon2Cost is the encoding of a Cost in a key file's header: [memory in KiB, passes,
// lanes].
type encodedArgon2Cost struct {
	_         struct{} `cbor:",toarray"`
	MemoryKiB uint32
	Passes    uint32
	Lanes     uint8
}

func (a encodedArgon2Cost) toArgon2Cost() Cost {
	return Cost{MemoryKiB: a.MemoryKiB, Passes: a.Passes, Lanes: a.Lanes}
}

// Limits of a Cost, also when reading: the header is read before it can be authenticated, so a
// hostile file could otherwise demand any amount of memory.
const (
	MaxCostMemoryKiB = 256 << 10
	MaxCostPasses    = 16
	MaxCostLanes     = 4
)

// DefaultCost is the cost of a real key: 64 MiB, 3 passes, 4 lanes (the second
// recommended option of RFC 9106 section 4).
func DefaultCost() Cost { return Cost{MemoryKiB: 64 << 10, Passes: 3, Lanes: 4} }

// TestnetCost is the smallest cost: 64 KiB, one pass, one lane. Little more than the file mode
// protects such a file, so use it only for tests and for networks with worthless keys.
func TestnetCost() Cost { return Cost{MemoryKiB: 64, Passes: 1, Lanes: 1} }

// checkArgon2Limits enforces the limits, and Argon2's minimum of 8 KiB per lane so that different
// costs never mean the same computation.
func (c Cost) checkArgon2Limits() error {
	if c.Lanes < 1 || c.Lanes > MaxCostLanes || c.Passes < 1 || c.Passes > MaxCostPasses ||
		c.MemoryKiB < 8*uint32(c.Lanes) || c.MemoryKiB > MaxCostMemoryKiB {
		return fmt.Errorf("%w: %d KiB, %d passes, %d lanes; at most %d, %d, %d, and 8 KiB a lane",
			ErrCost, c.MemoryKiB, c.Passes, c.Lanes, MaxCostMemoryKiB, MaxCostPasses, MaxCostLanes)
	}
	return nil
}

// Key is the content of a key file: either Signing or Sealing is nil.
type Key struct {
	Purpose string
	Signing *Private
	Sealing *SealingPrivate
}

// keyFileHeader is the unencrypted part of a key file. Decrypting the file authenticates it.
type keyFileHeader struct {
	_       struct{} `cbor:",toarray"`
	Format  string
	Purpose string
	Public  []byte // the public key, encoded by Public.Bytes or SealingPublic.Bytes
	Cost    encodedArgon2Cost
	Salt    []byte
	Nonce   []byte
}

// container is the CBOR content of a key file. Header is kept in encoded form, because those bytes
// are the cipher's associated data.
type container struct {
	_          struct{} `cbor:",toarray"`
	Header     []byte
	Ciphertext []byte
}

// Encrypt returns a key file: a PEM block with a CBOR array. The array holds the header (format,
// purpose, public key, Argon2id parameters, salt, nonce) and the seed under XChaCha20-Poly1305,
// with the header as associated data. Two files of one key differ. The error wraps ErrPurpose,
// ErrKey, ErrCost or ErrPassphraseSource.
func (k *Private) Encrypt(purpose string, passphrase []byte, cost Cost) ([]byte, error) {
	if k.signer == nil {
		return nil, fmt.Errorf("%w: zero key", ErrKey)
	}
	return encryptSeed(k.seed, k.public.Bytes(), purpose, passphrase, cost)
}

// Encrypt returns a key file as Private.Encrypt does.
func (k *SealingPrivate) Encrypt(purpose string, passphrase []byte, cost Cost) ([]byte, error) {
	if k.key == nil {
		return nil, fmt.Errorf("%w: zero sealing key", ErrKey)
	}
	return encryptSeed(k.seed, k.public.Bytes(), purpose, passphrase, cost)
}

func encryptSeed(seed [SeedSize]byte, public []byte, purpose string, passphrase []byte, cost Cost) ([]byte, error) {
	if err := checkKeyPurposeSyntax(purpose); err != nil {
		return nil, err
	}
	passphrase, err := normalizePassphrase(passphrase)
	if err == nil {
		err = checkPassphrase(passphrase)
	}
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrPassphraseSource, err)
	}
	if err := cost.checkArgon2Limits(); err != nil {
		return nil, err
	}
	h := keyFileHeader{Format: fileFormat, Purpose: purpose, Public: public,
		Cost: encodedArgon2Cost{MemoryKiB: cost.MemoryKiB, Passes: cost.Passes, Lanes: cost.Lanes},
		Salt: make([]byte, saltSize), Nonce: make([]byte, chacha20poly1305.NonceSizeX)}
	rand.Read(h.Salt)
	rand.Read(h.Nonce)
	encoded, err := cborEncode.Marshal(h)
	if err != nil {
		return nil, fmt.Errorf("encode key file: %w", err)
	}
	aead, err := deriveFileCipher(passphrase, h)
	if err != nil {
		return nil, err
	}
	body, err := cborEncode.Marshal(container{Header: encoded, Ciphertext: aead.Seal(nil, h.Nonce, seed[:], encoded)})
	if err != nil {
		return nil, fmt.Errorf("encode key file: %w", err)
	}
	return pem.EncodeToMemory(&pem.Block{Type: pemType, Bytes: body}), nil
}

func deriveFileCipher(passphrase []byte, h keyFileHeader) (cipher.AEAD, error) {
	key := argon2.IDKey(passphrase, h.Salt, h.Cost.Passes, h.Cost.MemoryKiB, h.Cost.Lanes, chacha20poly1305.KeySize)
	defer clear(key)
	aead, err := chacha20poly1305.NewX(key)
	if err != nil {
		return nil, fmt.Errorf("key file cipher: %w", err)
	}
	return aead, nil
}

// Decrypt opens a key file. The error wraps ErrFile for other bytes, ErrCost for a cost out of
// bounds, and ErrDecrypt for a wrong passphrase or an altered file.
func Decrypt(file, passphrase []byte) (Key, error) {
	h, c, err := parseKeyFile(file)
	if err != nil {
		return Key{}, err
	}
	return h.decryptKey(c, passphrase)
}

func (h keyFileHeader) decryptKey(c container, passphrase []byte) (Key, error) {
	if len(passphrase) > MaxPassphrase {
		return Key{}, ErrDecrypt
	}
	var plain []byte
	for _, words := range passphraseVariants(passphrase) {
		aead, err := deriveFileCipher(words, h)
		if err != nil {
			return Key{}, err
		}
		if plain, err = aead.Open(nil, h.Nonce, c.Ciphertext, c.Header); err == nil {
			break
		}
	}
	if plain == nil {
		return Key{}, ErrDecrypt
	}
	seed := [SeedSize]byte(plain)
	clear(plain)
	defer clear(seed[:])
	key := Key{Purpose: h.Purpose}
	var public []byte
	var err error
	if pub, parseErr := ParsePublic(h.Public); parseErr == nil {
		if key.Signing, err = FromSeed(pub.alg, seed); err == nil {
			public = key.Signing.public.Bytes()
		}
	} else if key.Sealing, err = SealingFromSeed(seed); err == nil {
		public = key.Sealing.public.Bytes()
	}
	if err != nil {
		return Key{}, err
	}
	if !bytes.Equal(public, h.Public) {
		return Key{}, fmt.Errorf("%w: private and public key do not belong together", ErrFile)
	}
	return key, nil
}

// Inspect returns the purpose and the public key (as Public.Bytes or
// SealingPublic.Bytes encode it) that a key file claims. Without the passphrase
// nothing proves the claim.
func Inspect(file []byte) (purpose string, public []byte, err error) {
	h, _, err := parseKeyFile(file)
	if err != nil {
		return "", nil, err
	}
	return h.Purpose, h.Public, nil
}

// IsCheap reports whether the key file at path makes a guess at its passphrase cheaper than
// DefaultCost does. It is false for anything that cannot be read as a key file.
func IsCheap(path string) bool {
	f, err := os.Open(path)
	if err != nil {
		return false
	}
	defer f.Close()
	file, _ := io.ReadAll(io.LimitReader(f, MaxFile+1)) // a part does not parse
	h, _, err := parseKeyFile(file)
	usual := DefaultCost()
	return err == nil && h.Cost.MemoryKiB*h.Cost.Passes < usual.MemoryKiB*usual.Passes
}

// parseKeyFile parses a key file strictly: exactly one PEM block without headers or surrounding
// bytes, canonical encodings, and every length and cost within its limits.
func parseKeyFile(file []byte) (keyFileHeader, container, error) {
	var h keyFileHeader
	var c container
	if len(file) > MaxFile {
		return h, c, fmt.Errorf("%w: larger than %d bytes", ErrFile, MaxFile)
	}
	block, _ := pem.Decode(file)
	if block == nil || block.Type != pemType || len(block.Headers) != 0 ||
		!bytes.Equal(pem.EncodeToMemory(block), file) {
		return h, c, fmt.Errorf("%w: want one %q block and nothing else", ErrFile, pemType)
	}
	if err := decodeCanonicalCBOR(block.Bytes, &c); err != nil {
		return h, c, fmt.Errorf("%w: %w", ErrFile, err)
	}
	if err := decodeCanonicalCBOR(c.Header, &h); err != nil {
		return h, c, fmt.Errorf("%w: header: %w", ErrFile, err)
	}
	if h.Format != fileFormat {
		return h, c, fmt.Errorf("%w: format %q, this program reads %q", ErrFile, h.Format, fileFormat)
	}
	if err := checkKeyPurposeSyntax(h.Purpose); err != nil {
		return h, c, fmt.Errorf("%w: %w", ErrFile, err)
	}
	if _, err := ParsePublic(h.Public); err != nil {
		if _, err := ParseSealingPublic(h.Public); err != nil {
			return h, c, fmt.Errorf("%w: it holds no known kind of key", ErrFile)
		}
	}
	if len(h.Salt) != saltSize || len(h.Nonce) != chacha20poly1305.NonceSizeX ||
		len(c.Ciphertext) != SeedSize+chacha20poly1305.Overhead {
		return h, c, fmt.Errorf("%w: salt, nonce or ciphertext of the wrong length", ErrFile)
	}
	return h, c, h.Cost.toArgon2Cost().checkArgon2Limits()
}

func checkKeyPurposeSyntax(purpose string) error {
	if len(purpose) < 1 || len(purpose) > MaxPurpose {
		return fmt.Errorf("%w: purpose of %d bytes, want 1 to %d", ErrPurpose, len(purpose), MaxPurpose)
	}
	for _, r := range purpose {
		if r != '-' && (r < '0' || r > '9') && (r < 'a' || r > 'z') {
			return fmt.Errorf("%w: purpose may hold only a-z, 0-9 and -", ErrPurpose)
		}
	}
	return nil
}

// cborEncode and cborDecode are the strict CBOR modes for key files. Decoding is only fully strict
// through decodeCanonicalCBOR.
var cborEncode, cborDecode = keyFileCBORModes()

func keyFileCBORModes() (cbor.EncMode, cbor.DecMode) {
	enc, err := cbor.EncOptions{
		Sort: cbor.SortBytewiseLexical, IndefLength: cbor.IndefLengthForbidden, TagsMd: cbor.TagsForbidden,
	}.EncMode()
	if err != nil {
		panic("keys: CBOR encoding options: " + err.Error())
	}
	dec, err := cbor.DecOptions{
		DupMapKey: cbor.DupMapKeyEnforcedAPF, IndefLength: cbor.IndefLengthForbidden, TagsMd: cbor.TagsForbidden,
		MaxNestedLevels: 4, MaxArrayElements: 16, MaxMapPairs: 16,
		UTF8: cbor.UTF8RejectInvalid, IntDec: cbor.IntDecConvertSignedOrFail,
	}.DecMode()
	if err != nil {
		panic("keys: CBOR decoding options: " + err.Error())
	}
	return enc, dec
}

// decodeCanonicalCBOR decodes b and refuses it unless encoding gives the same bytes.
func decodeCanonicalCBOR(b []byte, v any) error {
	if err := cborDecode.Unmarshal(b, v); err != nil {
		return err
	}
	again, err := cborEncode.Marshal(v)
	if err != nil {
		return err
	}
	if !bytes.Equal(again, b) {
		return errors.New("not in deterministic encoding")
	}
	return nil
}
