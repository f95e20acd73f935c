package desk

import (
	"context"
	"crypto"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"sync/atomic"
	"time"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/crypto/token"
	"example.org/hotline/hotline"
)

// touchLimit is how long a handshake may wait for our own signature. A node waits no longer for
// our next packet.
const touchLimit = 30 * time.Second

// tokenFault means that no node got a request, because our token did not sign the handshake. It
// matches ErrUnreachable, but its text does not blame the nodes.
type tokenFault struct{ error }

func (f tokenFault) Unwrap() error { return f.error }

func (tokenFault) Is(target error) bool { return target == ErrUnreachable }

func isTokenFault(err error) bool { return errors.As(err, new(tokenFault)) }

var errNotTouched error = tokenFault{fmt.Errorf("%w: touch it when it blinks", token.ErrTouch)}

// handshakeKey is the officer's key, as the dials of a client share it. A token may want a touch
// for each signature, so the dials take turns, and one that is no longer needed signs nothing.
type handshakeKey struct {
	cert tls.Certificate
	// turn holds a value from a dial's signature until the outcome of that dial is known.
	turn  chan struct{}
	since atomic.Pointer[time.Time] // start of the signature under way, or nil
}

func newHandshakeKey(key keys.Signer) (*handshakeKey, error) {
	cert, err := keys.Certificate(key)
	return &handshakeKey{cert: cert, turn: make(chan struct{}, 1)}, err
}

// isOverdue reports whether a signature is under way, and has taken longer than a whole handshake
// should.
func (k *handshakeKey) isOverdue() bool {
	since := k.since.Load()
	return since != nil && time.Since(*since) >= hotline.DeskHandshake
}

// keyUse signs the handshake of one dial. The dial must call end.
type keyUse struct {
	crypto.Signer
	key     *handshakeKey
	ctx     context.Context
	limit   *time.Timer // ends ctx
	hasTurn bool
	fault   error // a tokenFault, if the token is to blame should this dial fail
}

// certificate returns the officer's certificate, with u as its private key.
func (u *keyUse) certificate() tls.Certificate {
	cert := u.key.cert
	u.Signer, cert.PrivateKey = cert.PrivateKey.(crypto.Signer), u
	return cert
}

// SignMessage waits for the turn of this dial, and signs. The time that the key takes does not
// count against the node.
func (u *keyUse) SignMessage(rand io.Reader, msg []byte, opts crypto.SignerOpts) ([]byte, error) {
	select {
	case u.key.turn <- struct{}{}:
		u.hasTurn = true
	case <-u.ctx.Done():
	}
	if err := u.ctx.Err(); err != nil {
		return nil, err
	}
	u.limit.Reset(touchLimit)
	defer u.limit.Reset(hotline.DeskHandshake)
	u.key.since.Store(new(time.Now()))
	defer u.key.since.Store(nil)
	sig, err := crypto.SignMessage(u.Signer, rand, msg, opts)
	switch {
	case token.Caused(err):
		u.fault = tokenFault{err}
	case err == nil && u.key.isOverdue():
		u.fault = errNotTouched
	}
	return sig, err
}

// end lets the next dial sign.
func (u *keyUse) end() {
	if u.hasTurn {
		<-u.key.turn
	}
}
