package node

import (
	"context"
	"sync"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/node/internal/group"
	"example.org/hotline/hotline/sleep"
)

// keepLeading does the leader's work while this node leads. A new leader derives all open work from
// the state, and needs no memory of the former leader.
func (n *Node) keepLeading(ctx context.Context) {
	changes, stop := n.group.Leadership()
	defer stop()
	var t *term
	defer func() { t.end() }()
	for {
		select {
		case leads := <-changes:
			t.end()
			t = nil
			if leads {
				t = n.beginTerm(ctx)
			}
		case <-ctx.Done():
			return
		}
	}
}

// term is one term as leader. Its end waits for all goroutines of the term.
type term struct {
	cancel context.CancelFunc
	done   chan struct{}
}

func (n *Node) beginTerm(ctx context.Context) *term {
	ctx, cancel := context.WithCancel(ctx)
	t := &term{cancel, make(chan struct{})}
	go func() {
		defer close(t.done)
		n.leadTerm(ctx)
	}()
	return t
}

func (t *term) end() {
	if t != nil {
		t.cancel()
		<-t.done
	}
}

func (n *Node) leadTerm(ctx context.Context) {
	n.hearEffects()
	defer n.group.Leading.Store(false)
	n.group.ResetClockState()
	defer n.group.CaughtUp.Close()
	if !n.prepareLedger(ctx) {
		return
	}
	n.group.LeaderReady.Open()
	senders, queue := n.deliverer.startTerm(n.ctx), newComposeQueue(ctx, n.log, n.composer.Compose)
	tick := make(chan struct{}, 1)
	var wg sync.WaitGroup
	defer func() { // ctx has ended
		n.group.CaughtUp.Close() // first: Raft may have begun the next term
		n.group.LeaderReady.Close()
		senders.stop()
		queue.stop()
		wg.Wait()
	}()
	n.rederive(senders, queue)
	// Work that may wait for the group has goroutines of its own: it never delays a warning or a
	// deadline.
	wg.Go(func() { n.keepTime(ctx, tick) })
	wg.Go(func() { n.members.Run(ctx) })
	wg.Go(func() { n.pager.Run(ctx) })
	wg.Go(func() { n.pager.PageSuspensions(ctx) })
	wg.Go(func() { n.bodies.run(ctx) })
	wg.Go(func() { n.relay.run(ctx) })
	wg.Go(func() { n.collector.Run(ctx) })
	n.carryOut(ctx, senders, queue, tick)
}

// carryOut carries out effects and open asks until ctx ends. After each effect it sends a tick,
// since the next deadline may have changed.
func (n *Node) carryOut(ctx context.Context, senders *senders, queue *composeQueue, tick chan<- struct{}) {
	asks := time.NewTicker(askPause)
	defer asks.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case list := <-n.effects:
			n.act(senders, queue, list)
		case <-n.resync:
			n.rederive(senders, queue)
		case <-asks.C:
			n.takeUpAsks(queue)
			if senders.full.Swap(false) {
				n.act(senders, queue, n.undelivered())
			}
			continue
		}
		select {
		case tick <- struct{}{}:
		default:
		}
	}
}

// askPause is the time after which the leader tries again to make statements of the group, for
// example after an outbox was full or files were incomplete.
const askPause = 5 * time.Second

// prepareLedger waits until this node has applied all entries of its predecessors, and writes the
// missing documents of the documents folder to the ledger. It tries until the term ends: a leader
// that gave up would lead without acting.
func (n *Node) prepareLedger(ctx context.Context) bool {
	for told := false; ctx.Err() == nil; sleep.For(ctx, group.RetryPause) {
		err := n.group.Barrier(ctx)
		if err == nil {
			// opens in a group that may not sign, too: its size is still known
			n.group.CaughtUp.Open()
			if err = n.found(ctx); err == nil {
				n.log.Info("this node leads its group")
				return true
			}
		}
		if !told && ctx.Err() == nil {
			n.log.Warn("the new leader cannot commit yet, and tries again", "why", err)
			told = true
		}
	}
	return false
}

// hearEffects empties the queue of effects and opens it for a new term. Open work from an earlier
// term follows from the state.
func (n *Node) hearEffects() {
	for {
		select {
		case <-n.effects:
		case <-n.resync:
		default:
			n.group.Leading.Store(true)
			return
		}
	}
}

// keepTime proposes the time when a deadline has passed. changed signals that an earlier deadline
// may exist. A look every second notices a clock jump or a suspended machine.
func (n *Node) keepTime(ctx context.Context, changed <-chan struct{}) {
	timer := time.NewTimer(0)
	defer timer.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-changed:
		case <-timer.C:
			n.tick(ctx)
		}
		wait := sleep.ToSecond()
		if due, ok := n.store.NextDeadline(); ok {
			wait = min(max(time.Duration(due-n.now())*time.Millisecond, 0), wait)
		}
		timer.Reset(wait)
	}
}

// tick proposes the time if a deadline has passed.
func (n *Node) tick(ctx context.Context) {
	due, ok := n.store.NextDeadline()
	if !ok || due > n.now() {
		return
	}
	if n.heads.MaySign() != nil { // the deadline fires later, with its own time
		sleep.Second(ctx)
		return
	}
	c := &ledger.Command{Type: ledger.Tick}
	r, err := n.group.Propose(ctx, c)
	switch {
	case ctx.Err() != nil:
	case err != nil:
		n.log.Warn("a deadline could not be committed yet", "due", due, "why", err)
		sleep.For(ctx, group.RetryPause)
	case r.Time < due:
		// No majority of clocks confirms this node's time: the deadline waits.
		n.group.NoteUnproven(c)
		sleep.For(ctx, group.RetryPause)
	}
}

// found writes the beginning of a new ledger, and the documents of the documents folder that the
// ledger lacks. It returns an error if the group could not commit them.
func (n *Node) found(ctx context.Context) error {
	// A node that may not sign adds no members either: a member that joins a restored node would
	// not wait for the peers, and could lead in its place.
	if err := n.heads.MaySign(); err != nil {
		return err
	}
	var size uint64
	n.store.View(func(s *ledger.State) { size = s.Size() })
	if size == 0 {
		d := n.docs.OwnInFolder()
		first := n.docs.Folder.Conventions[0]
		c := &ledger.Command{Type: ledger.Genesis, Genesis: &hotline.Genesis{Party: d.Party, Generation: d.Generation,
			Convention: first.ID, Rules: ledger.RulesFor(d.Generation)}}
		if err := n.group.Ensure(ctx, c); err != nil {
			return err
		}
	}
	if err := n.members.RecordVoters(ctx); err != nil {
		return err
	}
	return n.publishFiles(ctx)
}

// emit passes effects to the leader's loop and to the desks that watch this node. It runs under
// Apply and never waits.
func (n *Node) emit(list []ledger.Effect) {
	n.watchers.Notify(list)
	published := false
	for i := range list {
		switch list[i].Type {
		case ledger.Published, ledger.Suspended:
			published = true
		case ledger.Settled:
			n.lines.recordReceipt(list[i].Peer)
		}
	}
	if published {
		n.roster.Update()
	}
	if !n.group.Leading.Load() {
		return
	}
	select {
	case n.effects <- list:
	default:
		select {
		case n.resync <- struct{}{}:
		default:
		}
	}
}

// act starts the work for each effect, and does not wait for the group. An effect may come twice,
// and each kind of work allows for this.
func (n *Node) act(s *senders, x *composeQueue, list []ledger.Effect) {
	for i := range list {
		e := &list[i]
		switch e.Type {
		case ledger.Deliver:
			s.add(e)
		case ledger.Settled:
			s.remove(e)
		case ledger.Compose:
			x.add(e.Ask)
		case ledger.Published:
			s.reconfigure()
		case ledger.Page:
			n.pager.Alarm(e)
		case ledger.Stop:
			n.pager.Changed()
		}
	}
}

// rederive starts all open work of the state: statements of the group that are due, statements
// without a receipt, and the highest rung that each open duty has reached. After a change of leader
// a page may come twice, but is never lost.
func (n *Node) rederive(s *senders, x *composeQueue) {
	var open []ledger.Effect
	n.store.View(func(st *ledger.State) {
		for _, d := range st.OpenDuties() {
			if d.Next > 0 && len(d.Clocks[d.Next-1].Targets) > 0 {
				c := d.Clocks[d.Next-1]
				open = append(open, ledger.Effect{Type: ledger.Page, Peer: d.Peer, ID: d.Subject,
					Precedence: d.Precedence, Status: d.Status,
					Time: c.Due, Deadline: d.Deadline, Case: d.Case, Duty: d.Class, Seat: d.Seat,
					Overdue: d.Overdue, Office: c.Office, Targets: c.Targets})
			}
		}
	})
	// This call comes after View: act locks the state again, and a lock taken twice hangs when
	// Apply comes in between.
	n.act(s, x, append(open, n.undelivered()...))
	n.takeUpAsks(x)
	s.reconfigure()
}

// undelivered returns the own statements without a receipt.
func (n *Node) undelivered() (list []ledger.Effect) {
	n.store.View(func(st *ledger.State) {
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

func (n *Node) takeUpAsks(x *composeQueue) {
	var asks []*ledger.Ask
	n.store.View(func(st *ledger.State) { asks = st.Asks(n.now()) })
	for _, a := range asks {
		x.add(a)
	}
}

// publishFiles proposes the documents in the folder that the ledger lacks. A refused document is
// logged and skipped, so that the node can still work.
func (n *Node) publishFiles(ctx context.Context) error {
	for _, raw := range n.docs.Unpublished() {
		err := n.checker.CheckLockOut(raw)
		if err == nil {
			err = n.group.Ensure(ctx, &ledger.Command{Type: ledger.Document, Document: raw})
		}
		if err != nil && (group.Transient(err) || ctx.Err() != nil) {
			return err
		}
		if err != nil {
			n.log.Error("a document in the documents directory is refused", "why", err)
		}
	}
	return nil
}
