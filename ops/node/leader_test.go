package node

import (
	"context"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/ops/node/internal/group"
	"example.org/hotline/ops/node/internal/nodetest"
	"example.org/hotline/ops/node/internal/readiness"
)

// Promise: if the group could not make a statement that is due, the leader tries it again, with no
// new entry to remind it.
func TestStatementOfTheGroupIsTriedAgain(t *testing.T) {
	nodetest.Run(t, func(t *testing.T, w *nodetest.World) {
		n := w.Alone()
		cause := n.Receive(w.B.LineTest(nodetest.Now(), "XA", 1, 1))
		var tries atomic.Int32
		queue := newComposeQueue(t.Context(), nodetest.Log, func(_ context.Context, entry uint64, kind hotline.Kind) {
			if entry == cause && kind == hotline.KindLineReply {
				tries.Add(1)
			}
		})
		defer queue.stop()
		l := &leader{store: n.Store, now: nodetest.Now, pulse: new(group.PulseMonitor)}
		nodetest.Go(t, func(ctx context.Context) { l.effectLoop(ctx, new(senders), queue, nil) })
		time.Sleep(11 * time.Second)
		if tries.Load() != 2 {
			t.Errorf("%d tries in 11 seconds", tries.Load())
		}
	})
}

// Promise: effects that find the leader's queue full do not block the ledger, and the leader learns
// that it has missed some.
func TestDroppedEffectsAreSignalled(t *testing.T) {
	l := &leader{effects: make(chan []ledger.Effect, 1), overflow: make(chan struct{}, 1)}
	for dropped := range 2 {
		l.enqueueEffects(nil)
		if len(l.overflow) != dropped {
			t.Errorf("%d signals for %d dropped batches", len(l.overflow), dropped)
		}
	}
}

// Promise: a new leader skips a document of its folder that is refused for good. After a failure
// that can pass, it reports the error, so that the document is proposed again.
func TestFolderDocumentIsSkippedOnlyIfRefusedForGood(t *testing.T) {
	nodetest.Run(t, func(t *testing.T, w *nodetest.World) {
		n := w.Alone()
		n.Docs.Folder.Directories["XB"] = append(n.Docs.Folder.Directories["XB"], w.B.Directory(2))
		for refusal, want := range map[hotline.Code]hotline.Code{
			hotline.CodeMalformed: "",
			hotline.CodeBusy:      hotline.CodeBusy,
		} {
			refuse := func(*ledger.Command) error { return hotline.Refuse(refusal, "no") }
			l := &leader{docs: n.Docs, log: nodetest.Log, checker: &readiness.Checker{Docs: n.Docs},
				group: group.New(group.Config{Prepare: refuse}), fromFolder: func([]byte) error { return nil }}
			if err := l.proposeFolderDocuments(t.Context()); hotline.CodeOf(err) != want {
				t.Errorf("refused with %s: %v, want %q", refusal, err, want)
			}
		}
	})
}

// Promise: the leader proposes the time from the moment at which a deadline passes. It proposes
// nothing earlier, and nothing while it may not sign.
func TestTimeIsProposedOnceADeadlineHasPassed(t *testing.T) {
	nodetest.Run(t, func(t *testing.T, w *nodetest.World) {
		n := w.Alone()
		n.Receive(w.B.Text(nodetest.Now(), "XA", "words"))
		due, _ := n.Store.NextDeadline()
		maySign := func() error { return nil }
		for name, c := range map[string]struct {
			now     hotline.Time
			maySign func() error
			want    bool
		}{
			"just before the deadline": {due - 1, maySign, false},
			"at the deadline":          {due, maySign, true},
			"with lost entries":        {due, mayNotSign, false},
		} {
			proposed := false
			prepare := func(command *ledger.Command) error {
				proposed = command.Type == ledger.Tick
				return hotline.Refuse(hotline.CodeNotLeader, "the test needs no commit")
			}
			l := &leader{store: n.Store, log: nodetest.Log, maySign: c.maySign,
				group: group.New(group.Config{Prepare: prepare}), now: func() hotline.Time { return c.now }}
			l.commitTimeIfDeadlinePassed(t.Context())
			if proposed != c.want {
				t.Errorf("%s: proposed is %t", name, proposed)
			}
		}
	})
}

// Promise: if a deadline has passed on the leader's clock, but the log's time does not reach it,
// the group raises the alarm for its clocks. A deadline that is recorded raises none.
func TestDeadlineThatCannotBeRecordedIsReported(t *testing.T) {
	nodetest.Run(t, func(t *testing.T, w *nodetest.World) {
		n := w.Group(1)[0]
		n.Group.Leading.Store(true)
		n.Receive(w.B.Text(nodetest.Now(), "XA", "words"))
		due, _ := n.Store.NextDeadline()
		l := &leader{store: n.Store, log: nodetest.Log, group: n.Group, maySign: func() error { return nil },
			now: func() hotline.Time { return due }}
		l.commitTimeIfDeadlinePassed(t.Context())
		if !n.Group.LacksClockQuorum() {
			t.Error("the deadline waits without an alarm")
		}

		n.Group.ForgetClockDisagreements()
		time.Sleep(time.Until(time.UnixMilli(int64(due))))
		l.commitTimeIfDeadlinePassed(t.Context())
		if n.Group.LacksClockQuorum() {
			t.Error("a recorded deadline raises the alarm")
		}
	})
}

// Promise: a leader whose clock jumps past a distant deadline, as after a pause of its machine,
// proposes the time without sleeping out the wait that it had computed.
func TestDeadlineIsNoticedAfterAClockJump(t *testing.T) {
	nodetest.Run(t, func(t *testing.T, w *nodetest.World) {
		n := w.Alone()
		n.Receive(w.B.Text(nodetest.Now(), "XA", "words"))
		due, _ := n.Store.NextDeadline()
		var jumped, proposed atomic.Bool
		now := func() hotline.Time {
			if jumped.Load() {
				return due
			}
			return due - hotline.Time(time.Hour.Milliseconds())
		}
		prepare := func(*ledger.Command) error {
			proposed.Store(true)
			return hotline.Refuse(hotline.CodeNotLeader, "the test needs no commit")
		}
		l := &leader{store: n.Store, log: nodetest.Log, now: now, pulse: new(group.PulseMonitor),
			group: group.New(group.Config{Prepare: prepare}), maySign: func() error { return nil }}
		nodetest.Go(t, func(ctx context.Context) { l.deadlineLoop(ctx, nil) })
		synctest.Wait()
		jumped.Store(true)
		time.Sleep(2 * time.Second) // of virtual time
		if !proposed.Load() {
			t.Error("the leader still sleeps")
		}
	})
}

// Promise: a leader that has learnt of lost entries keeps the lead, because its successor might not
// know of them and fork the log. Only a node that was restored beside a running group hands over.
func TestOnlyARestoredLeaderHandsOver(t *testing.T) {
	nodetest.Run(t, func(t *testing.T, w *nodetest.World) {
		n := w.Group(2)[0]
		for _, restored := range []bool{false, true} {
			l := &leader{group: n.Group, log: nodetest.Log, unconfirmed: func() bool { return restored }}
			l.handOverIfRestored(t.Context())
			synctest.Wait()
			name, _ := n.Group.Leader()
			if handedOver := name != n.Name; handedOver != restored {
				t.Errorf("restored is %t, and the leader is %q", restored, name)
			}
		}
	})
}
