//go:build pkcs11 && cgo

package token

import (
	"errors"
	"os"
	"path/filepath"
	"testing"

	"github.com/miekg/pkcs11"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/testnet/outside"
)

var pin = []byte(outside.TokenPIN)

// addressOf names a key in the officer's token after the test.
func addressOf(t *testing.T) Address {
	return Address{Token: outside.OfficerToken, Object: t.Name(), Module: outside.NewTokens(t)}
}

func create(t *testing.T, a Address, alg keys.Algorithm) *Key {
	t.Helper()
	k, err := Create(a, alg, pin)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = k.Close() })
	return k
}

func mustSign(t *testing.T, k *Key, size int) {
	t.Helper()
	msg := make([]byte, size)
	sig, err := k.Sign(msg)
	if err == nil {
		err = k.Public().Verify(msg, sig)
	}
	if err != nil {
		t.Fatalf("signature of %d bytes: %v", size, err)
	}
}

// asMaker logs in to the officer's token as the vendor's tool would, until f returns.
func asMaker(t *testing.T, pin string, f func(*pkcs11.Ctx, pkcs11.SessionHandle) error) {
	t.Helper()
	m := pkcs11.New(outside.NewTokens(t))
	_ = m.Initialize() // may have happened
	slots, _ := m.GetSlotList(true)
	for _, slot := range slots {
		if info, _ := m.GetTokenInfo(slot); info.Label != outside.OfficerToken {
			continue
		}
		s, err := m.OpenSession(slot, pkcs11.CKF_SERIAL_SESSION|pkcs11.CKF_RW_SESSION)
		if err != nil {
			t.Fatal(err)
		}
		defer m.CloseSession(s)
		_ = m.Login(s, pkcs11.CKU_USER, pin) // f fails without it
		if err := f(m, s); err != nil {
			t.Fatal(err)
		}
		return
	}
	t.Fatal("the officer's token is not there")
}

// Promise: no wrong PIN opens a key, whatever is open or logged in, and a wrong one does not stop
// a key that is open: the desk needs it to reconnect.
func TestWrongPINNeverOpens(t *testing.T) {
	a := addressOf(t)
	k := create(t, a, keys.ES256)
	for _, wrong := range [][]byte{[]byte("9999"), []byte(outside.TokenPIN + "5"), {}, nil} {
		try := func(*pkcs11.Ctx, pkcs11.SessionHandle) error {
			if _, err := Open(a, wrong); !errors.Is(err, ErrPIN) {
				t.Errorf("PIN %q: %v", wrong, err)
			}
			return nil
		}
		_ = try(nil, 0)
		asMaker(t, outside.TokenPIN, try)
		mustSign(t, k, 100)
	}
}

// Promise: an open key works again when its token comes back.
func TestReinsertedTokenSigns(t *testing.T) {
	a := addressOf(t)
	k := create(t, a, keys.ES256)
	// SoftHSM keeps each token in a directory beside its configuration.
	slots, _ := filepath.Glob(filepath.Join(filepath.Dir(os.Getenv("SOFTHSM2_CONF")), "*-*"))
	pocket := t.TempDir()
	for range 2 {
		for _, dir := range slots {
			if err := os.Rename(dir, filepath.Join(pocket, filepath.Base(dir))); err != nil {
				t.Fatal(err)
			}
		}
		_, gone := k.Sign([]byte("a message"))
		for _, dir := range slots {
			if err := os.Rename(filepath.Join(pocket, filepath.Base(dir)), dir); err != nil {
				t.Fatal(err)
			}
		}
		if !errors.Is(gone, ErrGone) {
			t.Errorf("without the token: %v", gone)
		}
		mustSign(t, k, 100)
	}
}

// Promise: keys as PIV cards present them can be used: the halves share only their CKA_ID, and
// the private one wants the PIN for each signature.
func TestKeysOfPIVCards(t *testing.T) {
	attr := pkcs11.NewAttribute
	for id, c := range []struct {
		public, private string
		always          bool
	}{
		{"PIV AUTH pubkey", "PIV AUTH key", false},
		{"always", "always", true},
		{"SIGN pubkey", "SIGN key", true},
	} {
		t.Run(c.private, func(t *testing.T) {
			asMaker(t, outside.TokenPIN, func(m *pkcs11.Ctx, s pkcs11.SessionHandle) error {
				half := func(label string, more ...*pkcs11.Attribute) []*pkcs11.Attribute {
					return append(more, attr(pkcs11.CKA_TOKEN, true), attr(pkcs11.CKA_LABEL, label),
						attr(pkcs11.CKA_ID, []byte{byte(id + 1)}))
				}
				_, _, err := m.GenerateKeyPair(s,
					[]*pkcs11.Mechanism{pkcs11.NewMechanism(pkcs11.CKM_EC_KEY_PAIR_GEN, nil)},
					half(c.public, attr(pkcs11.CKA_EC_PARAMS, curveP256)),
					half(c.private, attr(pkcs11.CKA_SIGN, true),
						attr(pkcs11.CKA_ALWAYS_AUTHENTICATE, c.always)))
				return err
			})
			a := addressOf(t)
			for _, a.Object = range []string{c.public, c.private} {
				k, err := Open(a, pin)
				if err != nil {
					t.Fatal(err)
				}
				defer k.Close()
				mustSign(t, k, 100)
				mustSign(t, k, 40<<10)
				if _, err := Create(a, 0, pin); !errors.Is(err, ErrExists) {
					t.Errorf("a second key with the label %q: %v", a.Object, err)
				}
			}
		})
	}
}
