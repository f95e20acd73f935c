package node

import (
	"context"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
)

// Committed time may pass the last time that a majority of clocks confirmed by at most
// hotline.MaxClockStep. A command with a later time carries readings of the clocks.

// clocks holds the readings that this node has made as leader.
type clocks struct {
	// lock with one place for list and at: waiting proposals share the next reading
	reading chan struct{}
	list    []hotline.Reading
	// time of the reading by this node's clock; a clock jump invalidates the readings
	at hotline.Time

	unproven atomic.Bool // the last command that needed readings was not confirmed by a majority
	alone    atomic.Bool // a majority answered, so this node's clock is wrong
}

// clockWait bounds the reading of clocks: a slower answer proves nothing within the allowed skew.
// Readings are shared for clockShare, so that a burst of commands on a quiet line reads the clocks
// once.
const (
	clockWait  = time.Second
	clockShare = 250 * time.Millisecond
)

// stamp gives a command the leader's time, and readings if it needs them.
func (n *Node) stamp(ctx context.Context, c *ledger.Command) {
	c.Readings, c.Time = nil, n.now()
	var voters []string
	n.store.View(func(s *ledger.State) {
		if s.NeedsReadings(c.Time) {
			voters = s.Voters()
		}
	})
	if len(voters) > 0 {
		c.Readings = n.readings(ctx, voters)
		c.Time = n.now()
	}
}

func (n *Node) readings(ctx context.Context, voters []string) []hotline.Reading {
	select {
	case n.clocks.reading <- struct{}{}:
		defer func() { <-n.clocks.reading }()
	case <-ctx.Done():
		return nil
	}
	if since := n.now() - n.clocks.at; since < 0 || since > millis(clockShare) {
		n.clocks.list, n.clocks.at = n.readClocks(ctx, voters), n.now()
	}
	return slices.Clone(n.clocks.list)
}

// readClocks asks each voter for its time, and stops when a majority agrees with this node: a voter
// that is away must not delay a warning. Late answers and answers with a wrong nonce do not count.
func (n *Node) readClocks(ctx context.Context, voters []string) []hotline.Reading {
	ctx, cancel := context.WithTimeout(ctx, clockWait)
	defer cancel()
	answers := make(chan *hotline.Reading, len(voters))
	for _, v := range voters {
		if v == n.cfg.Node {
			answers <- &hotline.Reading{Node: v, Time: n.now()}
			continue
		}
		// received below; ends with ctx at the latest
		go func() { answers <- n.readClock(ctx, v) }()
	}
	var list []hotline.Reading
	for left, agree := len(voters), 0; left > 0; left-- {
		r := <-answers
		if r == nil {
			continue
		}
		list = append(list, *r)
		if agrees(r.Time, n.now()) {
			agree++
		}
		if agree > len(voters)/2 {
			cancel() // ends the other questions; answers that are already here still count
		}
	}
	slices.SortFunc(list, func(a, b hotline.Reading) int { return strings.Compare(a.Node, b.Node) })
	return list
}

func agrees(a, b hotline.Time) bool {
	skew := millis(hotline.MaxClockSkew)
	return a >= b-skew && a <= b+skew
}

// readClock asks one voter. The answer counts for the middle of the round trip.
func (n *Node) readClock(ctx context.Context, voter string) *hotline.Reading {
	nonce := n.random(16)
	sent := n.now()
	t := n.askNode(ctx, voter, &groupRequest{Clock: nonce})
	back := n.now()
	if t.Code != "" || !slices.Equal(t.Nonce, nonce) || back < sent || back-sent >= millis(clockWait) {
		return nil
	}
	return &hotline.Reading{Node: voter, Time: t.Time + (back-sent)/2}
}

// judgeClock notes whether a majority of clocks confirmed the time of a command. A command without
// entries proves nothing: for a deadline that did not fire, tick calls timeUnproven.
func (n *Node) judgeClock(c *ledger.Command, r *ledger.Result) {
	switch {
	case len(r.Entries) == 0:
	case r.Time < c.Time:
		n.timeUnproven(c)
	case len(c.Readings) > 0:
		n.clocks.alone.Store(false)
		n.clocks.unproven.Store(false)
	}
}

func (n *Node) timeUnproven(c *ledger.Command) {
	n.metrics.unproven.Inc()
	var voters int
	n.store.View(func(s *ledger.State) { voters = len(s.Voters()) })
	n.clocks.alone.Store(len(c.Readings) > voters/2)
	if !n.clocks.unproven.Swap(true) {
		n.log.Error("time is not proven: no majority of the group's clocks agrees with this node's; deadlines wait",
			"node_time", c.Time)
	}
}

func millis(d time.Duration) hotline.Time { return hotline.Time(d.Milliseconds()) }
