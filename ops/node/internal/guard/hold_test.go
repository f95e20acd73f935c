package guard

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/link"
)

// heldNode is a Hold that has just started, with a peer of two nodes and one without a log.
type heldNode struct {
	Hold
	jumped     time.Duration
	reconnects int
}

func startHold() *heldNode {
	n, start := &heldNode{}, time.Now()
	n.Peers = func() []link.Peer {
		return []link.Peer{{Party: "XB", Nodes: []hotline.Node{{Name: "XB-1"}, {Name: "XB-2"}}}, {Party: "XC"}}
	}
	n.Clocks = func() (time.Time, time.Duration) { return time.Now().Add(n.jumped), time.Since(start) }
	n.Reconnect = func() { n.reconnects++ }
	n.Start()
	return n
}

// expectDelay checks how much virtual time a signature waits.
func (n *heldNode) expectDelay(t *testing.T, when string, want time.Duration) {
	t.Helper()
	begun := time.Now()
	if err := n.Await(t.Context()); err != nil || time.Since(begun) != want {
		t.Errorf("%s: waited %v, want %v: %v", when, time.Since(begun), want, err)
	}
}

// Promise: after a start, signatures wait until the peers have answered, and never beyond the
// limit.
func TestHoldEndsWithTheHellos(t *testing.T) {
	head := &hotline.PeerHead{Size: 1}
	for name, c := range map[string]struct {
		hellos []link.Hello
		want   time.Duration
	}{
		"silence":                       {nil, holdLimit},
		"one node is sure":              {[]link.Hello{{Node: "XB-2", Head: head}}, time.Second},
		"one node names no head":        {[]link.Hello{{Node: "XB-1", Unsure: true}}, holdLimit},
		"no node names a head":          {[]link.Hello{{Node: "XB-1", Unsure: true}, {Node: "XB-2", Unsure: true}}, time.Second},
		"another head may be to follow": {[]link.Hello{{Node: "XB-1", Unsure: true}, {Node: "XB-2", Unsure: true, Head: head}}, holdLimit},
	} {
		synctest.Test(t, func(t *testing.T) {
			n := startHold()
			time.AfterFunc(time.Second, func() {
				for _, h := range c.hellos {
					n.NoteHello("XB", &h)
				}
			})
			n.expectDelay(t, name, c.want)
			n.expectDelay(t, name+", again", 0)
		})
	}
}

// Promise: a peer that closes its line again and again delays our signatures once a minute.
func TestLostLinesHoldOnceAMinute(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := startHold()
		n.NoteHello("XB", &link.Hello{})
		n.NoteLostLines()
		next := time.Now().Add(time.Minute)
		n.expectDelay(t, "the first loss", holdLimit)
		for ; time.Now().Before(next); time.Sleep(time.Second) {
			n.NoteLostLines()
			n.expectDelay(t, "a further loss", 0)
		}
		n.NoteLostLines()
		n.expectDelay(t, "a loss in the next minute", holdLimit)
	})
}

// Promise: the first signature after a jump of the clock waits for new hellos. A small step of the
// clock delays nothing.
func TestJumpOfTheClockHolds(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := startHold()
		n.NoteHello("XB", &link.Hello{})
		for _, c := range []struct{ jump, want time.Duration }{
			{time.Second, 0}, {time.Hour, holdLimit}, {0, 0}, {-time.Hour, holdLimit},
		} {
			n.jumped += c.jump
			n.expectDelay(t, "a jump of "+c.jump.String(), c.want)
		}
		if n.reconnects != 2 {
			t.Errorf("the peers were asked %d times", n.reconnects)
		}
	})
}

// Promise: a node that stops during the wait does not sign on its way out.
func TestCancelledWaitAllowsNoSignature(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	synctest.Test(t, func(t *testing.T) {
		if err := startHold().Await(ctx); hotline.CodeOf(err) != hotline.CodeBusy {
			t.Errorf("got %v", err)
		}
	})
}
