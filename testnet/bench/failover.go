package bench

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/party/config"
	"example.org/hotline/testnet/network"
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
func (b *runner) measureFailover(ctx context.Context, w *network.Network) error {
	var group, caller []float64
	leader, err := w.Parties[0].Leader(ctx, nil)
	if err != nil {
		return err
	}
	for i := range b.count.failovers {
		b.logf("failover %d of %d", i+1, b.count.failovers)
		first, original, next, err := timeFailover(ctx, w, leader, i < failoverAsked)
		if err != nil {
			return err
		}
		leader = next
		group = append(group, ToMilliseconds(first))
		if original > 0 {
			caller = append(caller, ToMilliseconds(original))
		}
	}
	const on = "the election time-out"
	timeout := ToMilliseconds(config.Default().Group.Election.Duration)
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
func timeFailover(ctx context.Context, w *network.Network, leader *network.Node,
	awaitOriginalRequest bool) (untilAnyReply, untilOriginalReply time.Duration, newLeader *network.Node, err error) {
	o := network.CloneConnectedTo(network.PartyOf(leader).Officer("O1"),
		network.OtherNodes(network.PartyOf(leader), leader)...)
	defer network.Disconnect(o)
	st, err := o.Sign(network.UnsignedText(hotline.Routine, w.Parties[1].Code, "The leader ends."))
	if err == nil {
		_, err = network.DeskClient(ctx, o) // connect now, so that this is not measured
	}
	if err != nil {
		return 0, 0, nil, err
	}
	if err := leader.Kill(); err != nil {
		return 0, 0, nil, err
	}
	if untilAnyReply, untilOriginalReply, err = submitHedged(ctx, o, st, awaitOriginalRequest); err != nil {
		return 0, 0, nil, err
	}
	if err := leader.Start(ctx); err != nil {
		return 0, 0, nil, err
	}
	newLeader, err = awaitCaughtUp(ctx, leader, o)
	return untilAnyReply, untilOriginalReply, newLeader, err
}

// submitHedged submits one statement repeatedly until a request is answered. The results are those
// of timeFailover.
func submitHedged(ctx context.Context, o *network.Officer, st *hotline.Statement,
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
	ctx, cancel := context.WithTimeoutCause(ctx, network.WaitLimit,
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
func awaitCaughtUp(ctx context.Context, n *network.Node, survivor *network.Officer) (leader *network.Node, err error) {
	err = network.PollUntil(ctx, "node "+n.Name+" has caught up", func() error {
		theirs, err := survivor.Status(ctx)
		if err != nil {
			return err
		}
		mine, err := network.FetchStatus(ctx, n)
		if err != nil {
			return err
		}
		if leader = network.NodeNamed(network.PartyOf(n), mine.Leader); leader == nil || mine.Leader != theirs.Leader ||
			mine.Size < theirs.Size {
			return fmt.Errorf("it has %d of %d entries, and its leader is %q", mine.Size, theirs.Size, mine.Leader)
		}
		return nil
	})
	return leader, err
}
