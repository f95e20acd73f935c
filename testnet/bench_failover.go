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
		timeout).limitRatioToBaseline(5)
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
	o := leader.party.Officer("O1").cloneConnectedTo(leader.party.otherNodes(leader)...)
	defer o.close()
	st, err := o.Sign(unsignedText(hotline.Routine, w.Parties[1].Code, "The leader ends."))
	if err == nil {
		_, err = o.deskClient(ctx) // connect now, so that this is not measured
	}
	if err != nil {
		return 0, 0, nil, err
	}
	if err := leader.Kill(); err != nil {
		return 0, 0, nil, err
	}
	if untilAnyReply, untilOriginalReply, err = o.submitHedged(ctx, st, awaitOriginalRequest); err != nil {
		return 0, 0, nil, err
	}
	if err := leader.Start(ctx); err != nil {
		return 0, 0, nil, err
	}
	newLeader, err = leader.awaitCaughtUp(ctx, o)
	return untilAnyReply, untilOriginalReply, newLeader, err
}

// submitHedged submits one statement repeatedly until a request is answered. The results are those
// of timeFailover.
func (o *Officer) submitHedged(ctx context.Context, st *hotline.Statement,
	awaitOriginalRequest bool) (untilAnyReply, untilOriginalReply time.Duration, err error) {
	began, answered := time.Now(), make(chan time.Duration, 1)
	// timeRequest returns the time from the leader's death to the answer, or 0 after an error.
	timeRequest := func(ctx context.Context) time.Duration {
		if _, err := o.Submit(ctx, st, ""); err != nil {
			return 0
		}
		took := time.Since(began)
		select {
		case answered <- took:
		default: // another request was answered first
		}
		return took
	}
	ctx, cancel := context.WithTimeoutCause(ctx, waitLimit,
		errors.New("the group commits nothing after its leader's death"))
	defer cancel()
	var wg sync.WaitGroup
	wg.Go(func() { untilOriginalReply = timeRequest(ctx) })
	again := time.NewTicker(failoverHedge)
	defer again.Stop()
	for untilAnyReply == 0 && err == nil {
		select {
		case untilAnyReply = <-answered:
		case <-ctx.Done():
			err = context.Cause(ctx)
		case <-again.C:
			wg.Go(func() {
				ctx, cancel := context.WithTimeout(ctx, failoverPatience)
				defer cancel()
				timeRequest(ctx)
			})
		}
	}
	if !awaitOriginalRequest {
		cancel()
	}
	wg.Wait()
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
