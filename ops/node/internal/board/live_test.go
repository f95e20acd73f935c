package board

import (
	"slices"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/ops/node/internal/attention"
	"example.org/hotline/ops/node/internal/group"
	"example.org/hotline/ops/node/internal/nodetest"
)

// Promise: a case is live from a warning until that is taken back.
func TestWarningMakesItsCaseLive(t *testing.T) {
	nodetest.Run(t, func(t *testing.T, w *nodetest.World) {
		n := w.Alone()
		b := &Board{Config: Config{Store: n.Store}}
		expect := func(when string, want ...hotline.CaseID) {
			t.Helper()
			if got, more := b.LiveCases(); !slices.Equal(got, want) || more != 0 {
				t.Errorf("%s: %v, and %d more", when, got, more)
			}
		}
		expect("at first")
		now := nodetest.Now()
		alert := w.B.FlashAlert(now, w.B.Detection(now), []hotline.Party{"XA"})
		in := hotlinetest.CaseOf(alert)
		n.Receive(alert)
		expect("after the warning", in)
		h := w.B.Header(hotline.KindRetract, now, hotlinetest.To("XA"), hotlinetest.In(in), hotlinetest.Re(alert.ID),
			hotlinetest.Reason("mistaken"))
		n.Receive(w.B.By(h, &hotline.Words{Text: "Wrong."}, "O1", "R1"))
		expect("after the retraction")
	})
}

// Promise: soon after a start, the first desk that asks is told of no attack that has ended, even
// if one call could not read them all.
func TestEndedCasesAreSettledWithoutADesk(t *testing.T) {
	nodetest.Run(t, func(t *testing.T, w *nodetest.World) {
		n, now, to := w.Alone(), nodetest.Now(), []hotline.Party{"XA"}
		ended := hotlinetest.Facts()
		ended.State = 3
		for k := range hotline.Time(maxDoubtsAtOnce + 1) {
			alert := w.B.Alert(now-k, w.B.Detection(now-k), to)
			n.Receive(alert)
			h := w.B.Header(hotline.KindFinal, now, hotlinetest.To("XA"), hotlinetest.In(hotlinetest.CaseOf(alert)),
				hotlinetest.Re(alert.ID))
			n.Receive(w.B.By(h, &hotline.Final{Facts: ended, Text: "It is over."}, "O1", "R1"))
		}
		start := func() *Board {
			return Open(Config{DataDir: t.TempDir(), Store: n.Store, Keys: n.Keys(), Log: nodetest.Log, Pulse: new(group.PulseMonitor),
				Clock: group.NewSteadyClock(group.WallAndUptime(time.Now)), Officers: func() []*hotline.Officer { return nil },
				ListsLost: func(*ledger.State) []attention.ListsLost { return nil }, Notify: func([]ledger.Effect) {},
				LacksClockQuorum: func() bool { return false }, LacksLeader: func() bool { return false }})
		}
		if live, _ := start().LiveCases(); len(live) == 0 {
			t.Fatal("one call has settled all cases, so the test proves nothing")
		}

		b := start()
		nodetest.Go(t, b.Run)
		time.Sleep(3 * time.Second)
		if live, more := b.LiveCases(); len(live) != 0 || more != 0 {
			t.Errorf("%d cases are live, and %d more", len(live), more)
		}
	})
}

// Promise: real cases come before exercises, and each peer's most urgent one before any peer's
// second.
func TestOrderOfLiveCases(t *testing.T) {
	ordered := []liveCase{
		{peer: "XB", status: hotline.Actual, precedence: hotline.Flash, newest: 2},
		{peer: "XC", status: hotline.Actual, precedence: hotline.Routine},
		{peer: "XB", status: hotline.Actual, precedence: hotline.Flash, newest: 1},
		{peer: "XB", status: hotline.Actual, precedence: hotline.Routine, newest: 3},
		{peer: "XB", status: hotline.Actual, precedence: hotline.Flash, calm: true},
		{peer: "XD", status: hotline.Exercise, precedence: hotline.Flash},
	}
	var want []hotline.CaseID
	for i := range ordered {
		ordered[i].id.ID[0] = byte(i)
		want = append(want, ordered[i].id)
	}
	slices.Reverse(ordered)
	if got := chooseFairly(ordered); !slices.Equal(got, want) {
		t.Errorf("the order is %v", got)
	}
}

// Promise: the first reading of the log may take long. A later one that hangs makes the node stuck.
func TestOnlyTheFirstReadingMayTakeLong(t *testing.T) {
	nodetest.Run(t, func(t *testing.T, w *nodetest.World) {
		n := w.Alone()
		for name, c := range map[string]struct {
			node      *nodetest.Node
			hangsFrom time.Duration
			stuck     bool
		}{"first": {n, 0, false}, "later": {n, 3 * time.Second, true}, "without history": {n.Lagging(), 3 * time.Second, false}} {
			from := time.Now().Add(c.hangsFrom)
			b := Open(Config{DataDir: t.TempDir(), Store: c.node.Store, Log: nodetest.Log, Pulse: new(group.PulseMonitor),
				Clock: group.NewSteadyClock(group.WallAndUptime(time.Now)), Officers: func() []*hotline.Officer { return nil },
				ListsLost: func(*ledger.State) []attention.ListsLost { return nil }, Notify: func([]ledger.Effect) {},
				LacksClockQuorum: func() bool { return false },
				LacksLeader: func() bool {
					if time.Now().After(from) {
						<-t.Context().Done()
					}
					return false
				}})
			nodetest.Go(t, b.Pulse.Run)
			nodetest.Go(t, b.Run)
			time.Sleep(time.Minute)
			if err := b.Pulse.Stuck(); (err != nil) != c.stuck {
				t.Errorf("%s: %v", name, err)
			}
		}
	})
}
