package node

import (
	"cmp"
	"context"
	"log/slog"
	"sync"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/store"
	"example.org/hotline/hotline/timing"
	"example.org/hotline/ops/node/internal/group"
	"example.org/hotline/ops/node/internal/keyring"
	"example.org/hotline/ops/node/internal/pager"
	"example.org/hotline/ops/node/internal/readiness"
)

// leader carries out the ledger's effects and commits its deadlines while this node leads. A new
// leader derives all open work from the state, so it needs nothing from its predecessor.
type leader struct {
	store     *store.Store
	group     *group.Group
	clock     *group.ClockGuard
	docs      *keyring.Documents
	deliverer *deliverer
	pager     *pager.Pager
	checker   *readiness.Checker
	log       *slog.Logger
	now       func() hotline.Time
	pulse     *group.PulseMonitor

	compose      composeFunc
	maySign      func() error
	unconfirmed  func() bool
	recordVoters func(context.Context) error
	fromFolder   func(document []byte) error // is told of a document of the folder before its commit
	// Each task runs on its own goroutine during a term, so it never delays a warning or a
	// deadline.
	tasks []func(context.Context)

	effects  chan []ledger.Effect
	overflow chan struct{} // signals that effects were dropped because the queue was full
}

// effectQueueSize limits the batches of effects queued for the leader. After an overflow the leader
// derives its work from the state, so no work is lost and Apply never blocks.
const effectQueueSize = 1024

// run leads each term that this node wins, until ctx ends.
func (l *leader) run(ctx context.Context) {
	changes, stop := l.group.Leadership()
	defer stop()
	loop := l.pulse.Watch("changes of leader")
	defer loop.End()
	var term sync.WaitGroup
	for leads := false; ctx.Err() == nil; {
		termCtx, cancel := context.WithCancel(ctx)
		if leads {
			term.Go(func() { l.runLeaderTerm(ctx, termCtx) })
		}
		loop.Wait()
		select {
		case leads = <-changes:
		case <-ctx.Done():
		}
		cancel()
		loop.Turn()
		term.Wait()
	}
}

// enqueueEffects queues effects without blocking.
func (l *leader) enqueueEffects(list []ledger.Effect) {
	select {
	case l.effects <- list:
	default:
		timing.Wake(l.overflow)
	}
}

// runLeaderTerm does the work of one term, and returns when termCtx ends and all its goroutines
// have stopped.
func (l *leader) runLeaderTerm(nodeCtx, termCtx context.Context) {
	l.resetEffectQueue()
	defer l.group.Leading.Store(false)
	l.group.ForgetClockDisagreements()
	defer l.group.CaughtUp.Close()
	if !l.catchUpAndBootstrapLedger(termCtx) {
		return
	}
	l.group.BeginTerm(termCtx)
	l.group.LeaderReady.Open()
	senders, queue := l.deliverer.startLeaderTerm(nodeCtx), newComposeQueue(termCtx, l.log, l.compose)
	tick := make(chan struct{}, 1)
	var wg sync.WaitGroup
	defer func() { // runs once the term has ended
		// Close the gates first: Raft may have begun the next term, and requests must wait for it.
		l.group.CaughtUp.Close()
		l.group.LeaderReady.Close()
		senders.stop()
		queue.stop()
		wg.Wait()
	}()
	l.resumeDeliveriesAndDuties(senders, queue)
	wg.Go(func() { l.deadlineLoop(termCtx, tick) })
	wg.Go(func() { l.clock.Run(termCtx) })
	for _, task := range l.tasks {
		wg.Go(func() { task(termCtx) })
	}
	l.effectLoop(termCtx, senders, queue, tick)
}

// effectLoop starts the work for each effect until ctx ends. It signals tick afterwards, because
// the next deadline may have changed.
func (l *leader) effectLoop(ctx context.Context, senders *senders, queue *composeQueue, tick chan<- struct{}) {
	asks := time.NewTicker(retryInterval)
	defer asks.Stop()
	loop := l.pulse.Watch("the leader's next steps")
	defer loop.End()
	for {
		loop.Turn()
		select {
		case <-ctx.Done():
			return
		case list := <-l.effects:
			l.dispatchEffects(senders, queue, list)
		case <-l.overflow:
			l.resumeDeliveriesAndDuties(senders, queue)
		case <-asks.C:
			l.queueGroupStatements(queue)
			if senders.full.Swap(false) {
				l.dispatchEffects(senders, queue, l.effectsForUnreceipted())
			}
			continue
		}
		timing.Wake(tick)
	}
}

// retryInterval is how often the leader retries statements of the group that it could not make, for
// example because an outbox was full or the log was incomplete.
const retryInterval = 5 * time.Second

// catchUpAndBootstrapLedger waits until this node has applied all entries of earlier terms,
// checks its clock, and then bootstraps the ledger. It retries until the term ends, because a
// leader that gave up would block its group.
func (l *leader) catchUpAndBootstrapLedger(ctx context.Context) bool {
	maySign := true
	for logged := false; ctx.Err() == nil; timing.Sleep(ctx, group.RetryPause) {
		// A leader that may not sign has proposed nothing since its last barrier. More barriers
		// would keep its followers catching up, and so hide that they cannot sign either.
		var err error
		if maySign {
			err = l.group.Barrier(ctx)
		}
		if err == nil {
			// Open this gate before bootstrapLedger: a leader that may not sign can still report
			// the log's size.
			l.group.CaughtUp.Open()
			l.group.Replayed.Open()
			if l.clock.HandOverIfWrong(ctx) {
				continue // the term is about to end
			}
			if err = l.bootstrapLedger(ctx); err == nil {
				l.log.Info("this node leads its group")
				return true
			}
			maySign = hotline.CodeOf(err) != hotline.CodeBehind
		}
		if !logged && ctx.Err() == nil {
			l.log.Warn("the new leader cannot commit yet, and tries again", "why", err)
			logged = true
		}
		l.handOverIfRestored(ctx)
	}
	return false
}

// handOverIfRestored gives up the lead of a restored node that cannot sign. Such a node adds no
// members, so if it has any, it was started beside a running group, which works without it.
//
// Any other leader that cannot sign stays: its successor would have the same log, might not have
// heard of the lost entries, and would fork it.
func (l *leader) handOverIfRestored(ctx context.Context) {
	if !l.unconfirmed() || len(l.group.OtherNodes()) == 0 || !timing.Sleep(ctx, time.Second) {
		return
	}
	if err := l.group.TransferLeadership(ctx); err != nil {
		l.log.Debug("this restored node could not hand over leadership", "why", err)
		return
	}
	l.log.Warn("this node was restored beside a running group, and has handed over leadership: " +
		"stop it, and run hotline node replace where the root key is")
}

// bootstrapLedger writes what the ledger lacks: the genesis entry, the voters, and the documents of
// the folder.
func (l *leader) bootstrapLedger(ctx context.Context) error {
	// A node that may not sign must not add members either. A new member of a restored group would
	// not wait for the peers' heads, and could become leader and sign.
	if err := l.maySign(); err != nil {
		return err
	}
	var size uint64
	l.store.View(func(s *ledger.State) { size = s.Size() })
	if size == 0 {
		d := l.docs.OwnDirectoryInFolder()
		first := l.docs.Folder.Conventions[0]
		c := &ledger.Command{Type: ledger.Genesis, Genesis: &hotline.Genesis{Party: d.Party, Generation: d.Generation,
			Convention: first.ID, Rules: ledger.RulesFor(d.Generation)}}
		if err := l.group.ProposeAllowingDuplicate(ctx, c); err != nil {
			return err
		}
	}
	if err := l.recordVoters(ctx); err != nil {
		return err
	}
	return l.proposeFolderDocuments(ctx)
}

// proposeFolderDocuments proposes the documents in the folder that the ledger lacks. A refused
// document is logged and skipped, so that the node can still work.
func (l *leader) proposeFolderDocuments(ctx context.Context) error {
	// A new log takes the party's history as it is, with the keys that were reinstated in it.
	founding := l.docs.OwnDirectoryInLedger() == nil
	for _, raw := range l.docs.MissingFromLedger() {
		err := cmp.Or(l.checker.CheckLockOut(raw), l.checker.CheckNodesSupportSuite(raw))
		if err == nil && !founding {
			err = l.docs.CheckReturningKeys(raw)
		}
		if err == nil {
			err = l.fromFolder(raw)
		}
		if err == nil {
			err = l.group.ProposeAllowingDuplicate(ctx, &ledger.Command{Type: ledger.Document, Document: raw})
		}
		if err != nil && (group.IsTransient(err) || ctx.Err() != nil) {
			return err
		}
		if err != nil {
			l.log.Error("a document in the documents directory is refused", "why", err)
		}
	}
	return nil
}

// resetEffectQueue drops the queued effects of an earlier term and starts queueing new ones.
// Nothing is lost, because a new leader derives its open work from the ledger's state.
func (l *leader) resetEffectQueue() {
	for {
		select {
		case <-l.effects:
		case <-l.overflow:
		default:
			l.group.Leading.Store(true)
			return
		}
	}
}

// deadlineLoop commits the time whenever a deadline has passed. changed signals that there may be
// an earlier deadline. It also polls every second, to notice a clock jump or a suspended machine.
func (l *leader) deadlineLoop(ctx context.Context, changed <-chan struct{}) {
	timer := time.NewTimer(0)
	defer timer.Stop()
	loop := l.pulse.Watch("deadlines")
	defer loop.End()
	for {
		loop.Turn()
		select {
		case <-ctx.Done():
			return
		case <-changed:
		case <-timer.C:
			l.commitTimeIfDeadlinePassed(ctx)
		}
		wait := timing.ToSecond()
		if due, ok := l.store.NextDeadline(); ok {
			wait = min(max(time.Duration(due-l.now())*time.Millisecond, 0), wait)
		}
		timer.Reset(wait)
	}
}

// commitTimeIfDeadlinePassed proposes the time if a deadline has passed.
func (l *leader) commitTimeIfDeadlinePassed(ctx context.Context) {
	due, ok := l.store.NextDeadline()
	if !ok || due > l.now() {
		return
	}
	if l.maySign() != nil { // the deadline fires once signing is possible, and keeps its due time
		timing.SleepToSecond(ctx)
		return
	}
	c := &ledger.Command{Type: ledger.Tick}
	r, err := l.group.Propose(ctx, c)
	// The log's time does not tell: a duty towards a party that has left ends without an entry.
	next, pending := l.store.NextDeadline()
	switch {
	case ctx.Err() != nil:
	case err != nil:
		l.log.Warn("a deadline could not be committed yet", "due", due, "why", err)
		timing.Sleep(ctx, group.RetryPause)
	case r.Time < due && pending && next <= due:
		// No quorum of clocks confirms this node's time, so the deadline has to wait.
		l.group.ReportNoClockQuorum(c)
		timing.Sleep(ctx, group.RetryPause)
	}
}

// dispatchEffects starts the work for each effect without waiting for the group. An effect may come
// twice, so all this work is idempotent.
func (l *leader) dispatchEffects(s *senders, x *composeQueue, list []ledger.Effect) {
	for i := range list {
		e := &list[i]
		switch e.Type {
		case ledger.Deliver:
			s.addDelivery(e)
		case ledger.Settled:
			s.removeSettledFromOutbox(e)
		case ledger.Compose:
			x.addIfNotPending(e.Ask)
		case ledger.Published:
			s.reconfigureAndOfferDocuments()
		case ledger.Page:
			l.pager.NotifyPageDue(e)
		case ledger.Stop:
			l.pager.NotifyPagesChanged()
		}
	}
}

// resumeDeliveriesAndDuties starts all open work of the state: statements of the group that are
// due, and statements without a receipt. The pager finds the open pages in the state itself.
func (l *leader) resumeDeliveriesAndDuties(s *senders, x *composeQueue) {
	l.pager.NotifyPagesChanged()
	l.dispatchEffects(s, x, l.effectsForUnreceipted())
	l.queueGroupStatements(x)
	s.reconfigureAndOfferDocuments()
}

// effectsForUnreceipted returns a Deliver effect for each of our statements that has no receipt
// yet.
func (l *leader) effectsForUnreceipted() (list []ledger.Effect) {
	l.store.View(func(st *ledger.State) {
		for _, p := range st.Peers() {
			if !st.KeepsLog(p) {
				continue
			}
			for _, o := range st.Outbox(p) {
				list = append(list, ledger.Effect{Type: ledger.Deliver, Peer: p, ID: o.ID, Kind: o.Kind, Index: o.Index,
					Sequence: o.Sequence, Precedence: o.Precedence, Status: o.Status, Time: o.Time})
			}
		}
	})
	return list
}

// queueGroupStatements queues the statements of the group that are due.
func (l *leader) queueGroupStatements(x *composeQueue) {
	var asks []*ledger.Ask
	l.store.View(func(st *ledger.State) { asks = st.Asks(l.now()) })
	for _, a := range asks {
		x.addIfNotPending(a)
	}
}
