package keys

import (
	"crypto"
	"errors"
	"path/filepath"
	"strings"
	"testing"
)

// Promise: each limit admits the largest value that it names, and refuses the next.
func TestLimitsAreExact(t *testing.T) {
	key, secret := mustKey(t, Ed25519, 1), filepath.Join(t.TempDir(), "secret")
	for name, row := range map[string]struct {
		largest int
		try     func(n int) error
	}{
		"passes":  {MaxCostPasses, func(n int) error { return Cost{MemoryKiB: 64, Passes: uint32(n), Lanes: 1}.checkArgon2Limits() }},
		"memory":  {MaxCostMemoryKiB, func(n int) error { return Cost{MemoryKiB: uint32(n), Passes: 1, Lanes: 1}.checkArgon2Limits() }},
		"purpose": {MaxPurpose, func(n int) error { return checkKeyPurposeSyntax(strings.Repeat("p", n)) }},
		"passphrase": {MaxPassphrase, func(n int) error {
			file, err := key.Encrypt("log", make([]byte, n), TestnetCost())
			if err != nil {
				return err
			}
			if _, err := Decrypt(file, make([]byte, n)); err != nil {
				t.Errorf("a passphrase of %d bytes locks the key for good: %v", n, err)
			}
			return nil
		}},
		"secret": {maxSecret, func(n int) error {
			if err := Replace(secret, []byte(strings.Repeat("s", n)), 0o600); err != nil {
				t.Fatal(err)
			}
			_, err := ReadSecret("file:" + secret)
			return err
		}},
	} {
		if err := row.try(row.largest); err != nil {
			t.Errorf("%s: %d is refused: %v", name, row.largest, err)
		}
		if row.try(row.largest+1) == nil {
			t.Errorf("%s: %d is admitted", name, row.largest+1)
		}
	}
}

// shortSigner stands for a token that returns too few bytes.
type shortSigner struct{ Signer }

func (shortSigner) Sign([]byte) ([]byte, error) { return []byte{1}, nil }

// Promise: TLS gets an error, and no signature, if it asks for the wrong hash or the token is
// faulty.
func TestTLSGetsNoWrongSignature(t *testing.T) {
	for alg, wrong := range map[Algorithm]crypto.Hash{Ed25519: crypto.SHA256, ES256: crypto.SHA384} {
		if _, err := (tlsSigner{signer: mustKey(t, alg, 1)}).SignMessage(nil, nil, wrong); !errors.Is(err, ErrAlgorithm) {
			t.Errorf("%s with %s: %v", alg, wrong, err)
		}
	}
	faulty := tlsSigner{signer: shortSigner{mustKey(t, ES256, 1)}}
	if _, err := faulty.SignMessage(nil, nil, crypto.SHA256); !errors.Is(err, ErrSignature) {
		t.Errorf("a signature of one byte: %v", err)
	}
	if _, err := Certificate(faulty.signer); !errors.Is(err, ErrSignature) {
		t.Errorf("a certificate of a faulty token: %v", err)
	}
}
