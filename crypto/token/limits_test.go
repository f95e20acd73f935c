//go:build pkcs11 && cgo

package token

import (
	"errors"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/miekg/pkcs11"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/testnet/outside"
)

// card wraps SoftHSM to imitate the limits of a smart card.
type card struct {
	library
	buffer int          // largest input of a signature; 0: any
	code   pkcs11.Error // for a larger input
	serial string       // replaces the token's, if set
	twin   bool         // every token has the officer's label
	hidden string       // label of a token that is not connected
	logins int
	// yubico makes it log in as Yubico's module does.
	yubico bool
	// untouched makes each signature wait for a touch in vain, and then fail with code.
	untouched  bool
	signatures int

	protected bool         // it refuses a session for writing
	noNewKey  pkcs11.Error // if set, its answer to a request for a key
}

// asCard wraps the module of a for the rest of the test.
func asCard(t *testing.T, a Address) *card {
	_, _ = Inspect(a) // loads the module
	c := &card{library: libraries[a.Module]}
	libraries[a.Module] = c
	t.Cleanup(func() { libraries[a.Module] = c.library })
	return c
}

func (c *card) Sign(s pkcs11.SessionHandle, input []byte) ([]byte, error) {
	sig, err := c.library.Sign(s, input)
	c.signatures++
	if c.untouched {
		time.Sleep(15 * time.Second)
		return nil, c.code
	}
	if c.buffer > 0 && len(input) > c.buffer {
		return nil, c.code
	}
	return sig, err
}

func (c *card) OpenSession(slot, flags uint) (pkcs11.SessionHandle, error) {
	if c.protected && flags&pkcs11.CKF_RW_SESSION != 0 {
		return 0, pkcs11.Error(pkcs11.CKR_TOKEN_WRITE_PROTECTED)
	}
	return c.library.OpenSession(slot, flags)
}

func (c *card) GenerateKeyPair(s pkcs11.SessionHandle, m []*pkcs11.Mechanism,
	public, private []*pkcs11.Attribute) (pkcs11.ObjectHandle, pkcs11.ObjectHandle, error) {
	if c.noNewKey != 0 {
		return 0, 0, c.noNewKey
	}
	return c.library.GenerateKeyPair(s, m, public, private)
}

func (c *card) Login(s pkcs11.SessionHandle, user uint, pin string) error {
	c.logins++
	switch asCString, _, _ := strings.Cut(pin, "\x00"); {
	case !c.yubico:
	case asCString == "VERIFY_NONE", asCString == "VERIFY_BIO": // no check, and a right finger
		pin = outside.TokenPIN
	case len(pin) > 8:
		return pkcs11.Error(pkcs11.CKR_ARGUMENTS_BAD)
	}
	return c.library.Login(s, user, pin)
}

func (c *card) GetTokenInfo(slot uint) (pkcs11.TokenInfo, error) {
	info, err := c.library.GetTokenInfo(slot)
	if info.Label == c.hidden || info.Label == "" { // SoftHSM always has a blank token
		return info, pkcs11.Error(pkcs11.CKR_TOKEN_NOT_PRESENT)
	}
	if c.serial != "" {
		info.SerialNumber = c.serial
	}
	if c.twin {
		info.Label = outside.OfficerToken
	}
	return info, err
}

// Promise: on a card with a small buffer, a new key signs the largest document. A key that could
// not is refused before it is published, and one that is in use already still signs what fits.
func TestSmallBuffer(t *testing.T) {
	if largestMessage < hotline.MaxStatement+512 {
		t.Errorf("the trial signs %d bytes, less than a statement with its framing", largestMessage)
	}
	for _, code := range []pkcs11.Error{pkcs11.CKR_DATA_LEN_RANGE, pkcs11.CKR_DEVICE_ERROR} {
		t.Run(code.Error(), func(t *testing.T) {
			a, old := addressOf(t), addressOf(t)
			old.Object += " old"
			inUse := create(t, old, keys.Ed25519)
			c := asCard(t, a)
			c.buffer, c.code = 1024, code

			_, errCreate := Create(a, keys.Ed25519, pin)
			_, errTestSigning := OpenAndTestSigning(old, pin)
			_, errSign := inUse.Sign(make([]byte, 2000))
			for _, err := range []error{errCreate, errTestSigning, errSign} {
				if !errors.Is(err, errTooLarge) || !Caused(err) {
					t.Errorf("Ed25519: %v", err)
				}
			}
			mustSign(t, inUse, 1000)
			mustSign(t, create(t, a, 0), hotline.MaxDocument)
		})
	}
}

// Promise: a PIN never goes to another token that has the same label.
func TestPINStaysWithItsToken(t *testing.T) {
	a := addressOf(t)
	k := create(t, a, keys.ES256)
	c := asCard(t, a)
	c.serial = "another"
	if _, err := k.Sign([]byte("a message")); !errors.Is(err, ErrGone) {
		t.Errorf("with another token in the reader: %v", err)
	}
	c.serial, c.twin = k.token.serial, true
	c.hidden = outside.OfficerToken
	if _, err := k.Sign([]byte("a message")); !errors.Is(err, ErrGone) {
		t.Errorf("with a look-alike in the reader: %v", err)
	}
	c.serial, c.hidden = "", ""
	if _, err := Open(a, pin); !errors.Is(err, ErrAddress) {
		t.Errorf("with two tokens of one label: %v", err)
	}
	if c.logins != 0 {
		t.Errorf("the PIN was tried %d times", c.logins)
	}
	mustSign(t, k, 100) // an open key knows its token by the serial number
}

// Promise: after a change of the PIN the old one is tried once, so it cannot lock the card, and
// the new one brings the open keys back.
func TestChangedPINIsTriedOnce(t *testing.T) {
	a, b := addressOf(t), addressOf(t)
	b.Object += " second"
	open := []*Key{create(t, a, keys.ES256), create(t, b, keys.ES256)}
	change := func(from, to string) {
		asMaker(t, from, func(m *pkcs11.Ctx, s pkcs11.SessionHandle) error { return m.SetPIN(s, from, to) })
	}
	change(outside.TokenPIN, "5678")
	defer change("5678", outside.TokenPIN)
	c := asCard(t, a)
	for _, k := range append(open, open...) {
		if _, err := k.Sign([]byte("a message")); !errors.Is(err, ErrPIN) {
			t.Errorf("with the old PIN: %v", err)
		}
	}
	if c.logins != 1 {
		t.Errorf("the old PIN was tried %d times", c.logins)
	}
	k, err := Open(a, []byte("5678"))
	if err != nil {
		t.Fatal(err)
	}
	defer k.Close()
	mustSign(t, open[1], 100)
}

// Promise: a token that makes no key for its user signs with a key that it has. Asked for a new
// one, it is refused with a hint.
func TestTokenThatMakesNoKey(t *testing.T) {
	a := addressOf(t)
	create(t, a, keys.ES256)
	c, other := asCard(t, a), a
	other.Object += " 2"
	for c.protected, c.noNewKey = range map[bool]pkcs11.Error{true: 0, false: pkcs11.CKR_USER_TYPE_INVALID} {
		k, err := OpenAndTestSigning(a, pin)
		if err != nil {
			t.Fatal(err)
		}
		defer k.Close()
		mustSign(t, k, 100)
		if _, err := Create(a, 0, pin); !errors.Is(err, ErrExists) { // setup then takes that key
			t.Errorf("write-protected: %t; the same label: %v", c.protected, err)
		}
		if _, err := Create(other, 0, pin); !errors.Is(err, ErrNoKey) {
			t.Errorf("write-protected: %t; a new label: %v", c.protected, err)
		}
	}
}

// Promise: a lock opens only for the PIN, even if the module lets a word log in without asking the
// card. A wrong PIN of any length is reported as a wrong PIN.
func TestOnlyThePINOpensAKey(t *testing.T) {
	a := addressOf(t)
	open := create(t, a, keys.ES256)
	c := asCard(t, a)
	c.yubico = true
	for _, wrong := range []string{"VERIFY_NONE", "VERIFY_NONE\x00", "VERIFY_NONE\x001234", "far too long"} {
		k, err := Open(a, []byte(wrong))
		if !errors.Is(err, ErrPIN) {
			t.Errorf("with %q: %v", wrong, err)
		}
		if err == nil {
			k.Close()
		}
	}
	k, err := Open(a, []byte("VERIFY_BIO"))
	if err != nil {
		t.Fatalf("the card checks a finger itself: %v", err)
	}
	defer k.Close()
	mustSign(t, open, 100)
}

// Promise: a token that waits for a touch in vain is asked once, and the error says to touch it,
// whatever code its module has for that.
func TestMissedTouch(t *testing.T) {
	a := addressOf(t)
	k := create(t, a, keys.Ed25519)
	c := asCard(t, a)
	c.untouched = true
	for _, c.code = range []pkcs11.Error{pkcs11.CKR_USER_NOT_LOGGED_IN, pkcs11.CKR_DEVICE_ERROR} {
		synctest.Test(t, func(t *testing.T) {
			c.signatures = 0
			if _, err := k.Sign(make([]byte, 2000)); !errors.Is(err, ErrTouch) || c.signatures != 1 {
				t.Errorf("%v, asked %d times: %v", c.code, c.signatures, err)
			}
		})
	}
	c.untouched = false
	mustSign(t, k, 100)
}
