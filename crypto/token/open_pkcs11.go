//go:build pkcs11 && cgo

package token

import (
	"bytes"
	"errors"
	"fmt"

	"example.org/hotline/crypto/keys"
)

// Key is a signing key in a token. It keeps the PIN in memory and logs in for each signature, so
// it works again after its token was pulled out and put back. It is safe for concurrent use. The
// caller must close it.
type Key struct {
	address Address
	public  keys.Public
	token   identity
	visible bool       // the token shows the public key without a login
	pin     *cachedPIN // the cached PIN; nil after Close
}

// cachedPIN is the PIN that a token last accepted. All open keys of the token share it, so a
// changed PIN uses up one of the token's few attempts, not one per key.
type cachedPIN struct {
	value []byte // the PIN; nil once the token has refused it
	keys  int
}

// cachedPINs holds an entry for each token with an open key.
var cachedPINs = map[identity]*cachedPIN{}

func (p *cachedPIN) set(pin []byte) {
	clear(p.value)
	p.value = bytes.Clone(pin)
}

// Inspect returns the public key of an address. It needs no PIN.
func Inspect(a Address) (keys.Public, error) {
	mu.Lock()
	defer mu.Unlock()
	var p keyPair
	err := withSession(a, nil, func(s *session) (err error) {
		p, err = s.findPublicKeyOnly()
		return err
	})
	return p.key, err
}

// Open returns the key of an address. The token checks pin, even if another of its keys is open.
func Open(a Address, pin []byte) (*Key, error) { return openKey(a, pin, (*session).findKeyPair) }

// OpenAndTestSigning is like Open, for a key that is about to be published for the first time. It
// refuses a key that cannot sign the largest statement, so that nobody finds this out in a crisis.
func OpenAndTestSigning(a Address, pin []byte) (*Key, error) {
	return openKey(a, pin, func(s *session) (keyPair, error) { return s.findAndTestKeyPair(pin) })
}

// Create generates a non-extractable key in the token, and checks it as OpenAndTestSigning does.
// Algorithm 0 means ES256, which can sign messages of any size, or Ed25519 if the token lacks
// ES256.
func Create(a Address, alg keys.Algorithm, pin []byte) (*Key, error) {
	if alg != 0 && alg != keys.ES256 && alg != keys.Ed25519 {
		return nil, fmt.Errorf("%w: a token makes keys for Ed25519 and ES256", keys.ErrAlgorithm)
	}
	return openKey(a, pin, func(s *session) (keyPair, error) {
		made, err := s.generateKeyPair(alg)
		if err != nil {
			return made, err
		}
		p, err := s.findAndTestKeyPair(pin)
		if errors.Is(err, errTooLarge) {
			// Delete the unusable key pair, so that its label is free for a key that works.
			err = errors.Join(err, s.DestroyObject(s.handle, made.private),
				s.DestroyObject(s.handle, made.public))
		}
		return p, err
	})
}

// findAndTestKeyPair is like findKeyPair, but also checks that the key can sign the largest
// message.
func (s *session) findAndTestKeyPair(pin []byte) (keyPair, error) {
	p, err := s.findKeyPair()
	if err == nil {
		_, err = s.sign(p, pin, testMessageOfSize(largestMessage))
	}
	return p, err
}

// openKey logs in to the token and returns a Key for the key pair that findOrGenerate returns.
func openKey(a Address, pin []byte, findOrGenerate func(*session) (keyPair, error)) (*Key, error) {
	mu.Lock()
	defer mu.Unlock()
	k := &Key{address: a}
	err := withSession(a, nil, func(s *session) error {
		if err := s.login(pin); err != nil {
			return err
		}
		p, err := findOrGenerate(s)
		if err != nil {
			return err
		}
		hidden := s.Logout(s.handle)
		if hidden == nil {
			_, hidden = s.findPublicKeyOnly()
		}
		k.public, k.token, k.visible = p.key, s.token, hidden == nil
		return nil
	})
	if err != nil {
		return nil, err
	}
	if k.pin = cachedPINs[k.token]; k.pin == nil {
		k.pin = new(cachedPIN)
		cachedPINs[k.token] = k.pin
	}
	k.pin.keys++
	k.pin.set(pin)
	return k, nil
}

// Public returns the public key.
func (k *Key) Public() keys.Public { return k.public }

// Sign has the token sign a message, and verifies the signature. Once the token has refused the
// kept PIN, Sign fails without asking it again, until Open succeeds for that token.
func (k *Key) Sign(msg []byte) (sig []byte, err error) {
	mu.Lock()
	defer mu.Unlock()
	a := k.address
	if k.pin == nil {
		return nil, a.notConnectedError()
	}
	if k.pin.value == nil {
		return nil, a.savedPINRejectedError()
	}
	err = withSession(a, &k.token, func(s *session) error {
		// Cards of one make may share label and serial number. Send the PIN only to the card that
		// has our key.
		if p, _ := s.findPublicKeyOnly(); k.visible && p.key != k.public {
			return a.notConnectedError()
		}
		if err := s.login(k.pin.value); err != nil {
			return err
		}
		p, err := s.findKeyPair()
		if err == nil {
			p.key = k.public // the signature must verify under the key that was opened
			sig, err = s.sign(p, k.pin.value, msg)
		}
		return err
	})
	if errors.Is(err, ErrPIN) {
		k.pin.set(nil)
		return nil, a.savedPINRejectedError()
	}
	return sig, err
}

func (a Address) savedPINRejectedError() error {
	return fmt.Errorf("%w: %q is locked, or its PIN has changed: start again and type the PIN",
		ErrPIN, a.Token)
}

// Close forgets the PIN, unless another key of the token is still open.
func (k *Key) Close() error {
	mu.Lock()
	defer mu.Unlock()
	if k.pin == nil {
		return nil
	}
	if k.pin.keys--; k.pin.keys == 0 {
		k.pin.set(nil)
		delete(cachedPINs, k.token)
	}
	k.pin = nil
	return nil
}
