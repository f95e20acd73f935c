package group_test

import (
	"errors"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/ops/node/internal/group"
	"example.org/hotline/ops/node/internal/nodetest"
)

// Promise: a leader whose clock the majority contradicts says so. It hands over, unless it may not
// sign.
func TestLeaderWithAWrongClockHandsOver(t *testing.T) {
	nodetest.Run(t, func(t *testing.T, w *nodetest.World) {
		n := w.Group(3)[0]
		n.Commit(&ledger.Command{Type: ledger.Members, Voters: []string{"XA-1", "XA-2", "XA-3"}})
		unproven := 0
		g := group.New(group.Config{Self: n.Name, Log: nodetest.Log, CountUnproven: func() { unproven++ },
			Now: func() hotline.Time { return nodetest.Now() + 3600_000 }, Prepare: func(*ledger.Command) error { return nil }})
		g.Member = n.Group.Member
		g = g.WithStore(n.Store)
		g.Leading.Store(true)
		nodetest.Must(t, g.ProposeWithRetry(t.Context(), &ledger.Command{Type: ledger.Document, Document: w.B.Directory(2).Raw}))
		if !g.LacksClockQuorum() || unproven != 1 {
			t.Errorf("it lacks a quorum of clocks: %v; %d commands are counted", g.LacksClockQuorum(), unproven)
		}
		for _, refusal := range []error{errors.New("it may not sign"), nil} {
			handed := group.NewClockGuard(g, func() error { return refusal }).HandOverIfWrong(t.Context())
			time.Sleep(time.Second)
			if handed != (refusal == nil) || g.IsLeader() == handed {
				t.Errorf("%v: handed over: %v; leads: %v", refusal, handed, g.IsLeader())
			}
		}
	})
}
