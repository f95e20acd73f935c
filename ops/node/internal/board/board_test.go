package board

import (
	"errors"
	"io"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/ops/node/internal/attention"
	"example.org/hotline/ops/node/internal/group"
	"example.org/hotline/ops/node/internal/nodetest"
)

// Promise: an officer can pause the pages about a peer only while a statement waits for that peer.
func TestTakeNeedsAStatementThatWaits(t *testing.T) {
	nodetest.Run(t, func(t *testing.T, w *nodetest.World) {
		n := w.Alone()
		b := Open(Config{DataDir: t.TempDir(), Store: n.Store, Log: nodetest.Log,
			Clock:            group.NewSteadyClock(group.WallAndUptime(time.Now)),
			Officers:         func() []*hotline.Officer { return nil },
			ListsLost:        func(*ledger.State) []attention.ListsLost { return nil },
			Notify:           func([]ledger.Effect) {},
			LacksClockQuorum: func() bool { return false }})
		request := &desk.TakeRequest{Peer: "XB"}
		if _, err := b.Take("XA-L1", request); hotline.CodeOf(err) != hotline.CodeNotOwed {
			t.Errorf("nothing waits: %v", err)
		}
		n.Submit(w.A.Text(nodetest.Now(), "XB", "words", hotlinetest.Precedence(hotline.Immediate)))
		if v, err := b.Take("XA-L1", request); err != nil || v.Count != 1 {
			t.Errorf("a text waits: %+v, %v", v, err)
		}
	})
}

// Promise: while the log does not grow, the next steps of cases stay on the list, and so does a
// failure to read them.
func TestStepsOfCasesStayWithoutNewEntries(t *testing.T) {
	nodetest.Run(t, func(t *testing.T, w *nodetest.World) {
		c := cases{store: w.Alone().Store}
		nodetest.Must(t, c.read())
		c.steps = make([]attention.CaseStep, 1)
		c.fault = io.ErrUnexpectedEOF
		if err := c.read(); !errors.Is(err, io.ErrUnexpectedEOF) || len(c.steps) != 1 {
			t.Errorf("%d steps: %v", len(c.steps), err)
		}
	})
}
