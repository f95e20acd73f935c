package testnet

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/config"
)

// After killing the leader, the benchmark resubmits the same statement every failoverHedge, each
// time with the timeout failoverPatience. The first answer marks the next commit. A request sent to
// the dead leader takes much longer; the first failoverAsked rounds measure that too. Submitting is
// idempotent, because the ledger knows a statement by its id.
const (
	failoverHedge    = 50 * time.Millisecond
	failoverPatience = time.Second
	failoverAsked    = 5
)

// measureFailover repeatedly kills the leader of the first party.
func (b *bench) measureFailover(ctx context.Context, w *Network) error {
	var group, caller []float64
	leader, err := w.Parties[0].Leader(ctx, nil)
	if err != nil {
		return err
	}
	for i := range b.count.failovers {
		b.logf("failover %d of %d", i+1, b.count.failovers)
		first, original, next, err := w.timeFailover(ctx, leader, i < failoverAsked)
		if err != nil {
			return err
		}
		leader = next
		group = append(group, toMilliseconds(first))
		if original > 0 {
			caller = append(caller, toMilliseconds(original))
		}
	}
	const on = "the election time-out"
	timeout := toMilliseconds(config.Default().Group.Election.Duration)
	b.add("failover: kill -9 of the leader to the next commit", "ms", 1, group).setBaseline(on, timeout)
	b.add("failover: the same, p99", "ms", len(group), []float64{quantile(group, 0.99)}).setBaseline(on,
		timeout).setUpperLimit(2000)
	b.add("failover: a request made at that moment, until its answer", "ms", 1, caller).setBaseline(on, timeout)
	return nil
}

// timeFailover kills the leader, resubmits a statement until the group commits it, and restarts the
// killed node. untilAnyReply is the time until any request was answered, and newLeader is the new
// leader. If awaitOriginalRequest is set, untilOriginalReply is the time until the request made at
// the moment of the kill was answered. No request uses a connection to the killed node, because it
// would wait for that connection to time out.
func (w *Network) timeFailover(ctx context.Context, leader *Node,
	awaitOriginalRequest bool) (untilAnyReply, untilOriginalReply time.Duration, newLeader *Node, err error) {
	st, desk, err := w.prepareFailoverSubmission(ctx, leader)
	if err != nil {
		return 0, 0, nil, err
	}
	defer desk.close()
	if err := leader.Kill(); err != nil {
		return 0, 0, nil, err
	}
	h := &hedgedSubmit{desk: desk, st: st, began: time.Now(), done: make(chan time.Duration, 1)}
	if untilAnyReply, untilOriginalReply, err = h.submitUntilAnswered(ctx, awaitOriginalRequest); err != nil {
		return 0, 0, nil, err
	}
	if err := leader.Start(ctx); err != nil {
		return 0, 0, nil, err
	}
	newLeader, err = leader.awaitCaughtUp(ctx, desk)
	return untilAnyReply, untilOriginalReply, newLeader, err
}

// prepareFailoverSubmission signs a statement and connects its author to the nodes that will
// survive.
func (w *Network) prepareFailoverSubmission(ctx context.Context,
	nodeToKill *Node) (toSubmit *hotline.Statement, author *Officer, err error) {
	o := w.Parties[0].Officer("O1")
	o = o.cloneConnectedTo(o.Party.otherNodes(nodeToKill)...)
	st, err := o.Sign(unsignedText(hotline.Routine, w.Parties[1].Code, "The leader ends."))
	if err == nil {
		_, err = o.deskClient(ctx) // the first request opens the connection
	}
	return st, o, err
}

// hedgedSubmit sends hedged requests: it submits one statement repeatedly until one request is
// answered.
type hedgedSubmit struct {
	desk  *Officer
	st    *hotline.Statement
	began time.Time
	done  chan time.Duration // receives the time until the first answer
	wg    sync.WaitGroup
}

// timeRequest submits the statement once, and returns the time from the leader's death to the
// answer, or 0 if the request fails.
func (h *hedgedSubmit) timeRequest(ctx context.Context) time.Duration {
	if _, err := h.desk.Submit(ctx, h.st, ""); err != nil {
		return 0
	}
	took := time.Since(h.began)
	select {
	case h.done <- took:
	default: // another request was answered first
	}
	return took
}

func (h *hedgedSubmit) submitUntilAnswered(ctx context.Context,
	awaitOriginalRequest bool) (untilAnyReply, untilOriginalReply time.Duration, err error) {
	ctx, cancel := context.WithTimeoutCause(ctx, waitLimit,
		errors.New("the group commits nothing after its leader's death"))
	defer cancel()
	h.wg.Go(func() { untilOriginalReply = h.timeRequest(ctx) })
	again := time.NewTicker(failoverHedge)
	defer again.Stop()
	for untilAnyReply == 0 && err == nil {
		select {
		case untilAnyReply = <-h.done:
		case <-ctx.Done():
			err = context.Cause(ctx)
		case <-again.C:
			h.wg.Go(func() {
				ctx, cancel := context.WithTimeout(ctx, failoverPatience)
				defer cancel()
				h.timeRequest(ctx)
			})
		}
	}
	if !awaitOriginalRequest {
		cancel()
	}
	h.wg.Wait()
	if awaitOriginalRequest && err == nil && untilOriginalReply == 0 {
		err = errors.New("a request made at the moment of the leader's death was never answered")
	}
	return untilAnyReply, untilOriginalReply, err
}

// awaitCaughtUp waits until the node follows another leader and has every entry of the node that
// survivor is connected to. It returns the leader.
func (n *Node) awaitCaughtUp(ctx context.Context, survivor *Officer) (leader *Node, err error) {
	err = pollUntil(ctx, "node "+n.Name+" has caught up", func() error {
		theirs, err := survivor.Status(ctx)
		if err != nil {
			return err
		}
		mine, err := n.fetchStatus(ctx)
		if err != nil {
			return err
		}
		if leader = n.party.node(mine.Leader); leader == nil || mine.Leader != theirs.Leader ||
			mine.Size < theirs.Size {
			return fmt.Errorf("it has %d of %d entries, and its leader is %q", mine.Size, theirs.Size, mine.Leader)
		}
		return nil
	})
	return leader, err
}
