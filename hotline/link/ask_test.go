package link

import (
	"context"
	"errors"
	"net"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"example.org/hotline/hotline"
)

// forgetForwarding has a gateway in front of a station lose its port forward, and give the station
// a new outside port.
func (r *router) forgetForwarding(s *station) {
	inside := s.socket.LocalAddr().(*net.UDPAddr)
	outside := &net.UDPAddr{IP: inside.IP, Port: inside.Port + 1}
	r.translate.Store(new(func(from, to net.Addr) (net.Addr, net.Addr) {
		switch {
		case from.String() == inside.String():
			return outside, to
		case to.String() == outside.String():
			return from, inside
		}
		return from, nil
	}))
}

// Promise: if the connection that we dialled has gone silent, a question takes the one that the
// peer dialled, and the next does not wait again.
func TestSilentConnectionIsNotWaitedFor(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a, b, net := virtualPair(t)
		net.forgetForwarding(b)
		time.Sleep(hotline.LinkKeepAlive + time.Second) // which shows the new port
		for _, limit := range []time.Duration{slowAnswer + SilentFirst, SilentFirst / 2} {
			begun := time.Now()
			mustReceipt(t, a, "XB", "words", "receipt")
			if took := time.Since(begun); took > limit { // virtual time
				t.Errorf("the answer took %v, want at most %v", took, limit)
			}
		}
	})
}

// Promise: a question takes the detours only when the node's connections are silent, and goes on to
// the next if one fails. A node that is merely slow is asked once, and a hello takes no detour.
func TestDetoursFollowSilence(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a, b, net := virtualPair(t)
		var asked, carried atomic.Int32
		var reported atomic.Bool // whether the second way is known to be open
		a.line.cfg.Detours = func(context.Context, hotline.Party) (open, doubtful []detour) {
			ways := []detour{
				func(context.Context, string, *Question) (*Answer, error) { return nil, errors.New("an older node") },
				func(context.Context, string, *Question) (*Answer, error) {
					carried.Add(1)
					return &Answer{Receipt: []byte("carried")}, nil
				}}
			if !reported.Load() {
				return ways[:1], ways[1:]
			}
			return ways, nil
		}
		b.onDeliver(func(context.Context, hotline.Party, *hotline.Delivery) *Answer {
			asked.Add(1)
			time.Sleep(slowAnswer - time.Second)
			return &Answer{Receipt: []byte("receipt")}
		})
		mustReceipt(t, a, "XB", "to a slow node", "receipt")
		net.cut.Store(true)
		mustReceipt(t, a, "XB", "while the connections are open", "carried")
		reported.Store(true)
		time.Sleep(2 * hotline.LinkIdle)
		mustReceipt(t, a, "XB", "when they have ended", "carried")
		hello := a.Greeting(t.Context(), "XB")
		hello.Party, hello.Node = "XA", "XA-1"
		if _, err := a.line.Ask(t.Context(), "XB", 0, false, &Question{Hello: hello}); !errors.Is(err, ErrDown) {
			t.Errorf("a hello without a connection: %v", err)
		}
		if asked.Load() != 1 || carried.Load() != 2 || a.line.Down("XB") {
			t.Errorf("asked %d times, carried %d times; down: %t", asked.Load(), carried.Load(), a.line.Down("XB"))
		}
	})
}

// Promise: a question that waits on dead connections takes a new one as soon as that is ready. So
// when UDP is cut, a FLASH needs only as long as the Dialer takes to move to TCP.
func TestWaitingQuestionTakesANewConnection(t *testing.T) {
	for name, moves := range map[string]time.Duration{
		"before the other connection is tried": SilentFirst / 2,
		"after all ways were tried":            time.Second,
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				a, b, network := virtualPair(t)
				network.cut.Store(true)
				stalled := a.conn(b.node)
				time.AfterFunc(moves, func() {
					network.forgetForwarding(a) // so the connection that XB dialled stays dead
					network.cut.Store(false)
					closeWithCode(stalled, CloseSuperseded) // last, because the next dial begins at once
				})
				begun := time.Now()
				mustReceipt(t, a, "XB", "words", "receipt")
				if took := time.Since(begun); took > moves+2*SilentFirst { // virtual time
					t.Errorf("the answer took %v, and the new connection %v", took, moves)
				}
			})
		})
	}
}
