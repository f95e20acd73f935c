//go:build pkcs11 && cgo

package token

import (
	"bytes"
	"errors"
	"fmt"
	"strings"
	"sync"

	"github.com/miekg/pkcs11"
)

// library is the part of pkcs11.Ctx that this package uses. Tests wrap it to give SoftHSM the
// limits of a smart card.
type library interface {
	Initialize(...pkcs11.InitializeOption) error
	Finalize() error
	GetSlotList(tokenPresent bool) ([]uint, error)
	GetTokenInfo(slot uint) (pkcs11.TokenInfo, error)
	GetMechanismList(slot uint) ([]*pkcs11.Mechanism, error)
	OpenSession(slot, flags uint) (pkcs11.SessionHandle, error)
	CloseSession(pkcs11.SessionHandle) error
	Login(s pkcs11.SessionHandle, user uint, pin string) error
	Logout(pkcs11.SessionHandle) error
	FindObjectsInit(pkcs11.SessionHandle, []*pkcs11.Attribute) error
	FindObjects(s pkcs11.SessionHandle, limit int) ([]pkcs11.ObjectHandle, bool, error)
	FindObjectsFinal(pkcs11.SessionHandle) error
	GetAttributeValue(pkcs11.SessionHandle, pkcs11.ObjectHandle,
		[]*pkcs11.Attribute) ([]*pkcs11.Attribute, error)
	GenerateKeyPair(s pkcs11.SessionHandle, m []*pkcs11.Mechanism,
		public, private []*pkcs11.Attribute) (pkcs11.ObjectHandle, pkcs11.ObjectHandle, error)
	DestroyObject(pkcs11.SessionHandle, pkcs11.ObjectHandle) error
	SignInit(pkcs11.SessionHandle, []*pkcs11.Mechanism, pkcs11.ObjectHandle) error
	Sign(pkcs11.SessionHandle, []byte) ([]byte, error)
}

var (
	// mu lets one operation run at a time, because a PKCS#11 login belongs to the whole process.
	// It guards every variable of this package, and every Key.
	mu sync.Mutex
	// libraries holds the loaded modules by path.
	libraries = map[string]library{}
)

// session is one operation on a token. No session, login or object handle outlives its operation:
// so the token itself checks every PIN, and nothing goes stale when the token is pulled out.
type session struct {
	library
	address Address
	slot    uint
	token   identity
	handle  pkcs11.SessionHandle
}

// identity identifies a token by its module, label and serial number.
type identity struct{ module, label, serial string }

// withSession runs op in a new session with the token. If want is not nil, the token must have that
// identity. The caller holds mu.
func withSession(a Address, want *identity, op func(*session) error) error {
	lib := libraries[a.Module]
	if lib == nil {
		loaded := pkcs11.New(a.Module)
		if loaded == nil {
			return fmt.Errorf("%w: %s is no PKCS#11 module: install the library of the token's maker",
				ErrAddress, a.Module)
		}
		lib, libraries[a.Module] = loaded, loaded
	}
	attempt := func() error {
		s := &session{library: lib, address: a}
		if err := s.open(want); err != nil {
			return err
		}
		// Logout and CloseSession fail if the token is gone, but then the login and the session
		// have ended anyway.
		defer s.CloseSession(s.handle)
		defer s.Logout(s.handle)
		return op(s)
	}
	err := attempt()
	if err == nil || errors.Is(err, ErrPIN) || errors.Is(err, ErrExists) {
		return err
	}
	// Shut the module down so that it starts afresh, because some modules look for tokens only at
	// startup.
	_ = lib.Finalize()
	if errors.Is(err, ErrGone) || errors.Is(err, ErrNoKey) {
		return attempt()
	}
	return err
}

// open finds the token and opens the session.
func (s *session) open(want *identity) error {
	a := s.address
	if err := s.Initialize(); err != nil && !isPKCS11Error(err, pkcs11.CKR_CRYPTOKI_ALREADY_INITIALIZED) {
		return fmt.Errorf("%s: %w", a.Module, err)
	}
	slots, err := s.GetSlotList(true)
	if err != nil {
		return a.wrapWithHint(err)
	}
	found := false
	for _, slot := range slots {
		info, err := s.GetTokenInfo(slot)
		id := identity{a.Module, strings.TrimRight(info.Label, " \x00"), info.SerialNumber}
		switch {
		case err != nil, id.label != a.Token, want != nil && id != *want:
		case !found:
			s.slot, s.token, found = slot, id, true
		case id != s.token:
			// Refuse two tokens with one label, because the PIN of one would count as a wrong PIN
			// on the other.
			return fmt.Errorf("%w: several tokens have the label %q: connect only one of them",
				ErrAddress, a.Token)
		}
	}
	if !found {
		return a.notConnectedError()
	}
	s.handle, err = s.OpenSession(s.slot, pkcs11.CKF_SERIAL_SESSION|pkcs11.CKF_RW_SESSION)
	if isPKCS11Error(err, pkcs11.CKR_TOKEN_WRITE_PROTECTED) { // such a token still signs
		s.handle, err = s.OpenSession(s.slot, pkcs11.CKF_SERIAL_SESSION)
	}
	return a.wrapWithHint(err)
}

// uncheckedLogin is a word that Yubico's module takes in place of a PIN. It then logs in without
// asking the card, which still signs if it has seen the PIN before. The module's other word,
// VERIFY_BIO, is safe, because the card checks a finger.
const uncheckedLogin = "VERIFY_NONE"

// login returns nil only if the token has checked and accepted pin.
func (s *session) login(pin []byte) error {
	if len(pin) == 0 { // a module may treat an empty PIN as a query of the login state
		return fmt.Errorf("%w: %q: the PIN is empty: type it", ErrPIN, s.address.Token)
	}
	// A module reads the PIN as a C string, so the word could also hide before a zero byte.
	if string(pin) == uncheckedLogin || bytes.IndexByte(pin, 0) >= 0 {
		return s.address.wrongPINError()
	}
	err := s.Login(s.handle, pkcs11.CKU_USER, string(pin))
	if isPKCS11Error(err, pkcs11.CKR_USER_ALREADY_LOGGED_IN) {
		// The module did not check the PIN, because a user is already logged in. Log out and log in
		// again.
		if err = s.Logout(s.handle); err == nil {
			err = s.Login(s.handle, pkcs11.CKU_USER, string(pin))
		}
	}
	if isPKCS11Error(err, pkcs11.CKR_ARGUMENTS_BAD) { // Yubico's answer to a PIN of the wrong length
		return s.address.wrongPINError()
	}
	return s.address.wrapWithHint(err)
}

func isPKCS11Error(err error, code pkcs11.Error) bool { return errors.Is(err, code) }

// wrapWithHint wraps a PKCS#11 error with a hint for the user. It returns nil for nil.
func (a Address) wrapWithHint(err error) error {
	if err == nil {
		return nil
	}
	var code pkcs11.Error
	errors.As(err, &code)
	switch code {
	case pkcs11.CKR_TOKEN_NOT_PRESENT, pkcs11.CKR_TOKEN_NOT_RECOGNIZED, pkcs11.CKR_SLOT_ID_INVALID,
		pkcs11.CKR_DEVICE_REMOVED, pkcs11.CKR_DEVICE_ERROR,
		pkcs11.CKR_SESSION_HANDLE_INVALID, pkcs11.CKR_SESSION_CLOSED:
		return a.notConnectedError()
	case pkcs11.CKR_PIN_INCORRECT, pkcs11.CKR_PIN_INVALID, pkcs11.CKR_PIN_LEN_RANGE:
		return a.wrongPINError()
	case pkcs11.CKR_PIN_LOCKED:
		return fmt.Errorf("%w: %q is locked: unlock it with its maker's program and its PUK",
			ErrPIN, a.Token)
	}
	return fmt.Errorf("token %q: %w", a.Token, err)
}

func (a Address) wrongPINError() error {
	return fmt.Errorf("%w: %q: type it again; a token locks itself after a few wrong ones",
		ErrPIN, a.Token)
}

// notConnectedError returns the error of a token that is not connected.
func (a Address) notConnectedError() error {
	return fmt.Errorf("%w: %q: connect it and try again; if it is lost, replace its keys "+
		"(KEYS.md, Keys in hardware)", ErrGone, a.Token)
}
