package desk

import (
	"errors"
	"sync/atomic"
	"testing"
	"time"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/crypto/token"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/testnet/quick"
)

// keyInToken calls before ahead of each signature, as a token waits for a touch or is missed.
type keyInToken struct {
	keys.Signer
	before func() error
	asked  atomic.Int32
}

func (k *keyInToken) Sign(msg []byte) ([]byte, error) {
	if k.before != nil {
		k.asked.Add(1)
		if err := k.before(); err != nil {
			return nil, err
		}
	}
	return k.Signer.Sign(msg)
}

// clientWithToken returns a client of running nodes that has not connected yet.
func clientWithToken(t *testing.T, before func() error) (*Client, *keyInToken) {
	p := hotlinetest.NewParty("XA", "desk")
	key := &keyInToken{Signer: p.Officer("L1")}
	var nodes []Node
	for name := range p.Nodes {
		nodes = append(nodes, startNode(t, p, name, &fakeHost{}).Node)
	}
	c, err := Dialer{}.NewClient(key, nodes)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(c.Close)
	key.before = before
	return c, key
}

// Promise: one touch connects a desk, however many nodes answer, and although it comes later than a
// node must answer. Meanwhile other requests say that the token waits.
func TestOneLateTouchConnects(t *testing.T) {
	quick.Omit(t, "waits for the limit of a handshake")
	t.Parallel()
	blinks, touch := make(chan struct{}, 10), make(chan struct{})
	c, key := clientWithToken(t, func() error {
		blinks <- struct{}{}
		<-touch
		return nil
	})
	first := make(chan error, 1)
	go func() {
		_, err := c.Do(t.Context(), &Request{Status: &StatusRequest{}})
		first <- err
	}()
	<-blinks
	begun := time.Now()
	_, err := c.Do(t.Context(), &Request{Status: &StatusRequest{}})
	if !errors.Is(err, token.ErrTouch) || !errors.Is(err, ErrUnreachable) {
		t.Errorf("before the touch: %v", err)
	}
	time.Sleep(hotline.DeskHandshake + time.Second - time.Since(begun))
	close(touch)
	if err := <-first; err != nil || key.asked.Load() != 1 {
		t.Errorf("after %d touches: %v", key.asked.Load(), err)
	}
}

// Promise: if the token does not sign, the error names the token as the cause, and still says that
// no node got the request. The desk connects again once the token is back.
func TestTokenIsNamedAsTheCause(t *testing.T) {
	for _, cause := range []error{token.ErrGone, token.ErrTouch, token.ErrPIN} {
		var isBack atomic.Bool
		c, key := clientWithToken(t, func() error {
			if isBack.Load() {
				return nil
			}
			return cause
		})
		_, err := c.Do(t.Context(), &Request{Status: &StatusRequest{}})
		if !errors.Is(err, cause) || !errors.Is(err, ErrUnreachable) || key.asked.Load() != 1 {
			t.Errorf("%v, asked %d times: %v", cause, key.asked.Load(), err)
		}
		isBack.Store(true)
		if _, err := c.Do(t.Context(), &Request{Status: &StatusRequest{}}); err != nil {
			t.Errorf("after %v: %v", cause, err)
		}
	}
}
