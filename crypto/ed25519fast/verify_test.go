package ed25519fast

import (
	"crypto/ed25519"
	"testing"
)

// Promise: programs that call Verify keep their results, also for input of the wrong length.
func TestVerifyKeepsItsResults(t *testing.T) {
	private := ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize))
	key := string(private.Public().(ed25519.PublicKey))
	sig := ed25519.Sign(private, []byte("signed"))
	for _, c := range []struct {
		name, key, msg string
		sig            []byte
		want           bool
	}{
		{"valid", key, "signed", sig, true},
		{"another message", key, "other", sig, false},
		{"short key", key[1:], "signed", sig, false},
		{"short signature", key, "signed", sig[1:], false},
	} {
		if got := Verify(c.key, []byte(c.msg), c.sig); got != c.want {
			t.Errorf("%s: Verify = %t, want %t", c.name, got, c.want)
		}
	}
}
