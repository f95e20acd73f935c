package keys

import (
	"crypto/hmac"
	"crypto/hpke"
	"crypto/rand"
	"crypto/sha256"
	"errors"
	"fmt"
)

// KEM is an HPKE key encapsulation mechanism identifier (RFC 9180 section 7.1).
type KEM uint16

// MLKEM768X25519 is the hybrid of ML-KEM-768 and X25519 (X-Wing), the only
// mechanism of this suite (draft-ietf-hpke-pq).
const MLKEM768X25519 KEM = 0x647a

const (
	// sealingKeySize is the size in bytes of an ML-KEM-768 key (1184) plus an X25519 key (32).
	sealingKeySize = 1216
	// encapsulation is the size in bytes of an ML-KEM-768 ciphertext (1088) plus an X25519 key
	// (32).
	encapsulation = 1120
	sealingTag    = 16 // bytes of an AES-256-GCM authentication tag

	// SealOverhead is the length of a sealed text minus that of its plaintext.
	SealOverhead = encapsulation + sealingTag

	// sealingPrefix holds the bytes that precede the raw key in its encoding, the CBOR array [kem
	// id, bstr].
	sealingPrefix = "\x82\x19\x64\x7a\x59\x04\xc0"
)

// ErrOpen means that a ciphertext was sealed to another key or with another HPKE info string, or
// was altered.
var ErrOpen = errors.New("sealed content does not open: it is for another key or context, or was altered")

// SealingPublic is a public key for encrypting content to its owner. It is comparable; the zero
// value is not a valid key.
type SealingPublic struct{ raw string }

// NewSealingPublic checks the 1216 raw bytes of a public key (the
// SerializePublicKey of the mechanism).
func NewSealingPublic(raw []byte) (SealingPublic, error) {
	if len(raw) != sealingKeySize {
		return SealingPublic{}, fmt.Errorf("%w: sealing key of %d bytes, want %d", ErrKey, len(raw), sealingKeySize)
	}
	if _, err := hpke.MLKEM768X25519().NewPublicKey(raw); err != nil {
		return SealingPublic{}, fmt.Errorf("%w: sealing key: %w", ErrKey, err)
	}
	return SealingPublic{raw: string(raw)}, nil
}

// ParseSealingPublic decodes the deterministic CBOR array [kem id, bstr], the only encoding of a
// sealing key. The error wraps ErrKey.
func ParseSealingPublic(b []byte) (SealingPublic, error) {
	n := len(sealingPrefix)
	if len(b) != n+sealingKeySize || string(b[:n]) != sealingPrefix {
		return SealingPublic{}, fmt.Errorf("%w: not the deterministic CBOR of [kem, key] for a known mechanism", ErrKey)
	}
	return NewSealingPublic(b[n:])
}

// Bytes returns the deterministic CBOR array [kem id, bstr], or nil for the zero
// value. The caller owns the slice.
func (p SealingPublic) Bytes() []byte {
	if p.IsZero() {
		return nil
	}
	return []byte(sealingPrefix + p.raw)
}

// KEM returns the key's mechanism; 0 for the zero value.
func (p SealingPublic) KEM() KEM {
	if p.IsZero() {
		return 0
	}
	return MLKEM768X25519
}

// Raw returns the key as for NewSealingPublic. The caller owns the slice.
func (p SealingPublic) Raw() []byte { return []byte(p.raw) }

// ID returns the SHA-256 of Bytes.
func (p SealingPublic) ID() ID { return sha256.Sum256(p.Bytes()) }

// IsZero reports whether p is the zero value, which is not a valid key.
func (p SealingPublic) IsZero() bool { return p.raw == "" }

// HasLowOrder reports whether the X25519 half of the key is a point of low order, so that Seal
// fails. Such a key still parses, because logs may hold a directory with one.
func (p SealingPublic) HasLowOrder() bool {
	return !p.IsZero() && isLowOrderX25519([32]byte([]byte(p.raw[sealingKeySize-32:])))
}

// String returns the mechanism and the ID, for logs.
func (p SealingPublic) String() string {
	if p.IsZero() {
		return "no key"
	}
	return "MLKEM768-X25519:" + p.ID().String()
}

// MarshalCBOR returns Bytes. It refuses the zero value.
func (p SealingPublic) MarshalCBOR() ([]byte, error) {
	if p.IsZero() {
		return nil, fmt.Errorf("%w: cannot encode a zero sealing key", ErrKey)
	}
	return p.Bytes(), nil
}

// UnmarshalCBOR is ParseSealingPublic for an embedded key.
func (p *SealingPublic) UnmarshalCBOR(b []byte) error {
	q, err := ParseSealingPublic(b)
	if err != nil {
		return err
	}
	*p = q
	return nil
}

// Seal encrypts plaintext to the key with HPKE in base mode (RFC 9180 section 6.1: HKDF-SHA256,
// AES-256-GCM). It returns the encapsulated key and the ciphertext, SealOverhead bytes more than
// the plaintext. info is not sent; Open needs the same info. Base mode does not authenticate the
// sender.
func (p SealingPublic) Seal(info, plaintext []byte) ([]byte, error) {
	if p.IsZero() {
		return nil, fmt.Errorf("%w: zero sealing key", ErrKey)
	}
	pub, err := hpke.MLKEM768X25519().NewPublicKey([]byte(p.raw))
	if err != nil {
		return nil, fmt.Errorf("%w: sealing key: %w", ErrKey, err)
	}
	sealed, err := hpke.Seal(pub, hpke.HKDFSHA256(), hpke.AES256GCM(), info, plaintext)
	if err != nil {
		return nil, fmt.Errorf("seal: %w", err)
	}
	return sealed, nil
}

// SealingPrivate decrypts content sealed to its public key. It is immutable and safe for concurrent
// use; nil and the zero value are not valid keys.
type SealingPrivate struct {
	seed   [SeedSize]byte
	public SealingPublic
	key    hpke.PrivateKey
}

// GenerateSealing makes a key from the system's randomness.
func GenerateSealing() (*SealingPrivate, error) {
	var seed [SeedSize]byte
	rand.Read(seed[:]) // crypto/rand.Read never returns an error
	return SealingFromSeed(seed)
}

// SealingFromSeed returns the key of a seed. The seed is the private key of the mechanism.
func SealingFromSeed(seed [SeedSize]byte) (*SealingPrivate, error) {
	key, err := hpke.MLKEM768X25519().NewPrivateKey(seed[:])
	if err != nil {
		return nil, fmt.Errorf("%w: sealing key: %w", ErrKey, err)
	}
	pub, err := NewSealingPublic(key.PublicKey().Bytes())
	if err != nil {
		return nil, err
	}
	return &SealingPrivate{seed: seed, public: pub, key: key}, nil
}

// Public returns the public key.
func (k *SealingPrivate) Public() SealingPublic { return k.public }

// Format prints the public key, so that no verb of fmt shows a secret.
func (k SealingPrivate) Format(f fmt.State, _ rune) { fmt.Fprint(f, "private key of ", k.public) }

// Open decrypts a result of Seal with the same info. The error wraps ErrOpen.
func (k *SealingPrivate) Open(info, sealed []byte) ([]byte, error) {
	if k.key == nil {
		return nil, fmt.Errorf("%w: zero sealing key", ErrKey)
	}
	if len(sealed) < SealOverhead {
		return nil, fmt.Errorf("%w: only %d bytes", ErrOpen, len(sealed))
	}
	plain, err := hpke.Open(k.key, hpke.HKDFSHA256(), hpke.AES256GCM(), info, sealed)
	if err != nil {
		return nil, ErrOpen
	}
	return plain, nil
}

// Derive returns a secret for the use that info names: HMAC-SHA256 of info under the seed. The
// secret reveals nothing about the key or about the secrets for other uses.
func (k *SealingPrivate) Derive(info []byte) []byte {
	mac := hmac.New(sha256.New, k.seed[:])
	mac.Write(info)
	return mac.Sum(nil)
}
