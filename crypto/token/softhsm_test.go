//go:build pkcs11 && cgo

package token

import (
	"errors"
	"os"
	"path/filepath"
	"testing"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/testnet/outside"
)

func TestMain(m *testing.M) { os.Exit(outside.RunWithTokens(m)) }

// Promise: a key made in a token signs statements and opens TLS with both algorithms, also after
// the token was opened again.
func TestTokenSigns(t *testing.T) {
	module := outside.NewTokens(t)
	for _, alg := range []keys.Algorithm{keys.Ed25519, keys.ES256} {
		a := Address{Token: outside.OfficerToken, Object: "key " + alg.String(), Module: module}
		made, err := Create(a, alg, []byte(outside.TokenPIN))
		if err != nil {
			t.Fatal(err)
		}
		k, err := Open(a, []byte(outside.TokenPIN))
		if err != nil {
			t.Fatal(err)
		}
		if public, err := Inspect(a); err != nil || public != made.Public() || k.Public() != public {
			t.Errorf("%s: made %s, opened %s, inspected %s, %v", alg, made.Public(), k.Public(), public, err)
		}
		for range 8 { // half of all ES256 signatures have the higher s
			sig, err := k.Sign([]byte("a message"))
			if err == nil {
				err = made.Public().Verify([]byte("a message"), sig)
			}
			if err != nil {
				t.Errorf("%s: %v", alg, err)
			}
		}
		if _, err := keys.Certificate(k); err != nil {
			t.Errorf("%s: TLS: %v", alg, err)
		}
		if _, err := Create(a, alg, []byte(outside.TokenPIN)); !errors.Is(err, ErrExists) {
			t.Errorf("%s: a second key with the label: %v", alg, err)
		}
		if err := errors.Join(made.Close(), k.Close()); err != nil {
			t.Error(err)
		}
		if _, err := k.Sign([]byte("a message")); !errors.Is(err, ErrGone) {
			t.Errorf("%s: a signature after the end of the session: %v", alg, err)
		}
	}
}

// Promise: each fault of a token has its own error with the name of the token and the hint.
func TestTokenFaultsAreNamed(t *testing.T) {
	module := outside.NewTokens(t)
	library := filepath.Join(t.TempDir(), "none.so")
	if err := os.WriteFile(library, []byte("no library"), 0o600); err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		name string
		a    Address
		pin  string
		want error
	}{
		{"another token", Address{"lost", "key", module}, outside.TokenPIN, ErrGone},
		{"no such key", Address{outside.OfficerToken, "key", module}, outside.TokenPIN, ErrNoKey},
		{"wrong PIN", Address{outside.OfficerToken, "key", module}, "99999999", ErrPIN},
		{"no module", Address{outside.OfficerToken, "key", library}, outside.TokenPIN, ErrAddress},
	} {
		if _, err := Open(c.a, []byte(c.pin)); !errors.Is(err, c.want) {
			t.Errorf("%s: %v", c.name, err)
		}
	}
}
