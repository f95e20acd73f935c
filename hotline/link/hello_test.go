package link

import (
	"context"
	"errors"
	"slices"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"example.org/hotline/hotline"
)

// unjoinedPair returns two stations that do not know each other yet.
func unjoinedPair(t *testing.T) (a, b *station) {
	r := &router{}
	return newStationOn(t, "XA", "XA-1", simConn(r, 1), 1), newStationOn(t, "XB", "XB-1", simConn(r, 2), 1)
}

// Promise: nothing of ours leaves on a connection before we have read the peer's hello, which may
// prove that we have lost entries.
func TestLineIsReadyOnlyAfterBothHellos(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a, b := unjoinedPair(t)
		b.reading = 2 * time.Second
		a.trust(b)
		b.peer(a)
		a.peer(b)

		time.Sleep(b.reading / 2)
		if _, err := a.line.Ask(t.Context(), "XB", 0, false, delivery("x")); !errors.Is(err, ErrDown) {
			t.Errorf("before the peer's hello: %v", err)
		}
		if state := a.line.Status()[0].Nodes[0].State; state == StateUp {
			t.Errorf("before the peer's hello the line is %s", state)
		}

		a.awaitUp(t, "XB", 0, true)
		if _, err := a.line.Ask(t.Context(), "XB", 0, false, delivery("x")); err != nil {
			t.Errorf("after the peer's hello: %v", err)
		}
	})
}

// Promise: with two heads to show, a connection opens with the newest, and no hello is sure before
// the peer has had both. That holds also while the peer takes no statements, as in a recovery.
func TestHellosAlternateTwoHeads(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a, b := unjoinedPair(t)
		a.line.cfg.OlderHead = func(_ hotline.Party, h Hello) *Hello {
			h.Head = &hotline.PeerHead{Origin: "hotline/XB/1", Size: 1}
			return &h
		}
		b.declines.Store(true)
		b.line.SetPeers([]Peer{{"XA", []hotline.Node{{Name: a.node.Name, Key: a.node.Key, Addr: "10.0.0.9:1"}}}})
		b.trust(a)
		a.peer(b) // the only connection, since XB dials in vain

		time.Sleep(shortPause + time.Second)
		type shown struct{ older, sure bool }
		var got []shown
		b.mu.Lock()
		defer b.mu.Unlock()
		for _, h := range b.heard {
			got = append(got, shown{h.Head != nil, !h.Unsure})
		}
		want := []shown{{}, {older: true}, {sure: true}, {older: true}, {sure: true}}
		if !slices.Equal(got, want) {
			t.Errorf("got %v, want %v", got, want)
		}
	})
}

// Promise: a question that waits for an answer is judged again before it takes another connection.
func TestQuestionIsKeptBackFromTheNextConnection(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a, b := unjoinedPair(t)
		var arrived atomic.Int32
		a.line.cfg.MayLeave = func(context.Context, *Question) error {
			if arrived.Load() > 0 {
				return hotline.Refuse(hotline.CodeBehind, "entries are lost")
			}
			return nil
		}
		b.onDeliver(func(ctx context.Context, _ hotline.Party, _ *hotline.Delivery) *Answer {
			arrived.Add(1)
			<-ctx.Done()
			return nil
		})
		join(t, a, b)

		_, _ = a.line.Ask(t.Context(), "XB", 0, false, delivery("x"))
		if n := arrived.Load(); n != 1 {
			t.Errorf("the question has arrived %d times", n)
		}
	})
}

// Promise: the node learns that its last line has closed, and not of each line.
func TestLossOfAllLinesIsReported(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := &router{}
		a := newStationOn(t, "XA", "XA-1", simConn(r, 1), 1)
		peers := []*station{newStationOn(t, "XB", "XB-1", simConn(r, 2), 1), newStationOn(t, "XC", "XC-1", simConn(r, 3), 1)}
		var reports atomic.Int32
		a.line.cfg.AllLost = func() { reports.Add(1) }
		a.peer(peers...)
		for _, p := range peers {
			p.peer(a)
			a.awaitUp(t, p.party, 0, true)
		}

		for want, p := range peers {
			p.close()
			a.awaitUp(t, p.party, 0, false)
			if got := int(reports.Load()); got != want {
				t.Errorf("without %s: %d reports, want %d", p.party, got, want)
			}
		}
	})
}
