//go:build pkcs11 && cgo

package token

import (
	"bytes"
	"crypto/elliptic"
	"crypto/sha256"
	"encoding/asn1"
	"errors"
	"fmt"
	"math/big"
	"slices"
	"time"

	"github.com/miekg/pkcs11"

	"example.org/hotline/crypto/keys"
)

// Constants of PKCS#11 3.0 for Ed25519, which the library lacks.
const (
	keyEdwards  = 0x40   // CKK_EC_EDWARDS
	makeEdwards = 0x1055 // CKM_EC_EDWARDS_KEY_PAIR_GEN
	signEdwards = 0x1057 // CKM_EDDSA
)

// Object identifiers of the curves in DER, as CKA_EC_PARAMS holds them (RFC 8410, RFC 5480).
var (
	curveEd25519 = []byte{0x06, 0x03, 0x2b, 0x65, 0x70}
	curveP256    = []byte{0x06, 0x08, 0x2a, 0x86, 0x48, 0xce, 0x3d, 0x03, 0x01, 0x07}
)

const (
	// largestMessage is the size of the largest statement or document, including the framing that
	// is signed with it.
	largestMessage = 41 << 10
	// smallMessage is a message size that even cards with the smallest buffers can sign.
	smallMessage = 255
)

// keyPair holds the handles of a key pair, valid for one session.
type keyPair struct {
	key             keys.Public
	public, private pkcs11.ObjectHandle
}

// findObjects returns the objects of a class whose attribute has the given value. It returns at
// most two, which is enough to detect an ambiguous match.
func (s *session) findObjects(class, attribute uint, value []byte) ([]pkcs11.ObjectHandle, error) {
	err := s.FindObjectsInit(s.handle, []*pkcs11.Attribute{
		pkcs11.NewAttribute(pkcs11.CKA_CLASS, class), pkcs11.NewAttribute(attribute, value)})
	if err != nil {
		return nil, s.address.wrapWithHint(err)
	}
	found, _, err := s.FindObjects(s.handle, 2)
	return found, s.address.wrapWithHint(errors.Join(err, s.FindObjectsFinal(s.handle)))
}

// findByLabel returns the objects of a class that have the label given in the address.
func (s *session) findByLabel(class uint) ([]pkcs11.ObjectHandle, error) {
	return s.findObjects(class, pkcs11.CKA_LABEL, []byte(s.address.Object))
}

// requireOneMatch returns the single object that a search has found.
func (s *session) requireOneMatch(found []pkcs11.ObjectHandle, err error) (pkcs11.ObjectHandle, error) {
	a := s.address
	switch {
	case err != nil:
		return 0, err
	case len(found) == 0:
		return 0, fmt.Errorf("%w: %q in %q: write the label of the public key, or make the key",
			ErrNoKey, a.Object, a.Token)
	case len(found) > 1:
		return 0, fmt.Errorf("%w: %q names several keys in %q: give each its own label",
			ErrNoKey, a.Object, a.Token)
	}
	return found[0], nil
}

// readAttribute returns an attribute of an object, or nil if the object has no such attribute.
func (s *session) readAttribute(object pkcs11.ObjectHandle, attribute uint) ([]byte, error) {
	values, err := s.GetAttributeValue(s.handle, object,
		[]*pkcs11.Attribute{pkcs11.NewAttribute(attribute, nil)})
	if isPKCS11Error(err, pkcs11.CKR_ATTRIBUTE_TYPE_INVALID) {
		return nil, nil
	}
	if err != nil {
		return nil, s.address.wrapWithHint(err)
	}
	return values[0].Value, nil
}

// findOtherKeyOfPair returns the object of a class that shares its CKA_ID with half. PIV cards
// label the public and private key differently, so the label is only a fallback.
func (s *session) findOtherKeyOfPair(half pkcs11.ObjectHandle, class uint) (pkcs11.ObjectHandle, error) {
	id, err := s.readAttribute(half, pkcs11.CKA_ID)
	if err != nil {
		return 0, err
	}
	if len(id) > 0 {
		if found, err := s.findObjects(class, pkcs11.CKA_ID, id); err != nil || len(found) == 1 {
			return s.requireOneMatch(found, err)
		}
	}
	return s.requireOneMatch(s.findByLabel(class))
}

// findPublicKeyOnly returns the public key of the pair that the address names, by either key's
// label.
func (s *session) findPublicKeyOnly() (p keyPair, err error) {
	found, err := s.findByLabel(pkcs11.CKO_PUBLIC_KEY)
	if err != nil || len(found) > 0 {
		p.public, err = s.requireOneMatch(found, err)
	} else if p.private, err = s.requireOneMatch(s.findByLabel(pkcs11.CKO_PRIVATE_KEY)); err == nil {
		p.public, err = s.findOtherKeyOfPair(p.private, pkcs11.CKO_PUBLIC_KEY)
	}
	if err == nil {
		p.key, err = s.readPublic(p.public)
	}
	return p, err
}

// findKeyPair returns the public and the private key. It needs a login.
func (s *session) findKeyPair() (keyPair, error) {
	p, err := s.findPublicKeyOnly()
	if err == nil {
		p.private, err = s.findOtherKeyOfPair(p.public, pkcs11.CKO_PRIVATE_KEY)
	}
	return p, err
}

func (s *session) readPublic(object pkcs11.ObjectHandle) (keys.Public, error) {
	curve, err := s.readAttribute(object, pkcs11.CKA_EC_PARAMS)
	if err != nil {
		return keys.Public{}, err
	}
	point, err := s.readAttribute(object, pkcs11.CKA_EC_POINT)
	if err != nil {
		return keys.Public{}, err
	}
	// PKCS#11 wraps the curve point in an OCTET STRING, but some modules return it bare. A bare
	// point can look wrapped by chance, so go by the length.
	if len(point) != 32 && len(point) != 65 {
		var inner []byte
		if rest, err := asn1.Unmarshal(point, &inner); err == nil && len(rest) == 0 {
			point = inner
		}
	}
	switch {
	case bytes.Equal(curve, curveP256) && len(point) == 65 && point[0] == 4:
		return keys.NewPublic(keys.ES256, append([]byte{2 | point[64]&1}, point[1:33]...))
	case len(point) == 32:
		return keys.NewPublic(keys.Ed25519, point)
	}
	return keys.Public{}, fmt.Errorf("%w: %q in %q is neither Ed25519 nor P-256",
		keys.ErrKey, s.address.Object, s.address.Token)
}

// generateKeyPair makes a key pair with the label of the address.
func (s *session) generateKeyPair(alg keys.Algorithm) (p keyPair, err error) {
	a := s.address
	for _, class := range []uint{pkcs11.CKO_PUBLIC_KEY, pkcs11.CKO_PRIVATE_KEY} {
		if found, err := s.findByLabel(class); err != nil {
			return p, err
		} else if len(found) > 0 {
			return p, fmt.Errorf("%w: %q in %q: choose another label", ErrExists, a.Object, a.Token)
		}
	}
	mechanism, curve, kind := uint(pkcs11.CKM_EC_KEY_PAIR_GEN), curveP256, uint(pkcs11.CKK_EC)
	if alg == keys.Ed25519 || alg == 0 && !s.supportsMechanism(mechanism) && s.supportsMechanism(makeEdwards) {
		mechanism, curve, kind = makeEdwards, curveEd25519, keyEdwards
	}
	attr := pkcs11.NewAttribute
	common := []*pkcs11.Attribute{attr(pkcs11.CKA_TOKEN, true), attr(pkcs11.CKA_KEY_TYPE, kind),
		attr(pkcs11.CKA_LABEL, a.Object), attr(pkcs11.CKA_ID, a.Object)}
	public := append(slices.Clone(common), attr(pkcs11.CKA_EC_PARAMS, curve),
		attr(pkcs11.CKA_VERIFY, true))
	private := append(common, attr(pkcs11.CKA_SIGN, true), attr(pkcs11.CKA_PRIVATE, true),
		attr(pkcs11.CKA_SENSITIVE, true), attr(pkcs11.CKA_EXTRACTABLE, false))
	p.public, p.private, err = s.GenerateKeyPair(s.handle, mechanismList(mechanism), public, private)
	// A YubiKey's module lets only the security officer make a key.
	if isPKCS11Error(err, pkcs11.CKR_USER_TYPE_INVALID) || isPKCS11Error(err, pkcs11.CKR_SESSION_READ_ONLY) ||
		isPKCS11Error(err, pkcs11.CKR_TOKEN_WRITE_PROTECTED) {
		return p, fmt.Errorf("%w: %q in %q, and the PIN may not make one (%v): make it with the program of the "+
			"token's maker, and name its label; hotline officer new then needs --existing", ErrNoKey, a.Object, a.Token, err)
	}
	return p, a.wrapWithHint(err)
}

func (s *session) supportsMechanism(mechanism uint) bool {
	// If the token does not list its mechanisms, let GenerateKeyPair decide what it supports.
	list, _ := s.GetMechanismList(s.slot)
	return slices.ContainsFunc(list, func(m *pkcs11.Mechanism) bool { return m.Mechanism == mechanism })
}

func mechanismList(m uint) []*pkcs11.Mechanism {
	return []*pkcs11.Mechanism{pkcs11.NewMechanism(m, nil)}
}

// touchWait is how long a failing signature must take to count as a missed touch. PKCS#11 has no
// error code for that, and modules use several.
const touchWait = 5 * time.Second

// sign has the token sign msg, and verifies the result: a faulty token must not spoil a statement.
// With ES256 the token sees only a digest. Ed25519 needs the whole message, and many cards take
// no more than a few hundred or thousand bytes.
func (s *session) sign(p keyPair, pin, msg []byte) ([]byte, error) {
	a, es256 := s.address, p.key.Algorithm() == keys.ES256
	mechanism, input := uint(signEdwards), msg
	if es256 {
		digest := sha256.Sum256(msg)
		mechanism, input = pkcs11.CKM_ECDSA, digest[:]
	}
	always, err := s.readAttribute(p.private, pkcs11.CKA_ALWAYS_AUTHENTICATE)
	if err != nil {
		return nil, err
	}
	err = s.SignInit(s.handle, mechanismList(mechanism), p.private)
	if err == nil && len(always) == 1 && always[0] != 0 {
		err = s.Login(s.handle, pkcs11.CKU_CONTEXT_SPECIFIC, string(pin))
	}
	if err != nil {
		return nil, a.wrapWithHint(err)
	}
	begun := time.Now()
	sig, err := s.Sign(s.handle, input)
	if err != nil && time.Since(begun) >= touchWait {
		return nil, fmt.Errorf("%w: %q (%v): touch it when it blinks", ErrTouch, a.Token, err)
	}
	if err == nil {
		if es256 && len(sig) == 64 {
			normalizeS(sig[32:])
		}
		err = p.key.Verify(msg, sig)
	}
	if err == nil {
		return sig, nil
	}
	// Modules use all kinds of error codes for a message that is too long, so sign a short one to
	// find out whether size is the cause.
	if len(input) > smallMessage {
		if _, small := s.sign(p, pin, testMessageOfSize(smallMessage)); small == nil {
			return nil, fmt.Errorf("%w: %d bytes with Ed25519 in %q (%v): use a P-256 key (es256), "+
				"which signs any size", errTooLarge, len(msg), a.Token, err)
		} else if errors.Is(small, ErrPIN) {
			return nil, small
		}
	}
	return nil, a.wrapWithHint(err)
}

// testMessageOfSize returns a test message that is not a valid statement, so signing it is
// harmless.
func testMessageOfSize(size int) []byte {
	msg := make([]byte, size)
	copy(msg, "hotline: trial of a token")
	return msg
}

// normalizeS replaces s by the lower of s and n-s, the only form that keys.Public accepts.
func normalizeS(s []byte) {
	n, v := elliptic.P256().Params().N, new(big.Int).SetBytes(s)
	if other := new(big.Int).Sub(n, v); other.Cmp(v) < 0 {
		other.FillBytes(s)
	}
}
