package group

import (
	"context"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
)

// Committed time may run at most hotline.MaxClockStep ahead of the last time that a quorum of
// clocks confirmed. A command with a later time must carry readings of the voters' clocks.

// clocks caches the leader's readings of the voters' clocks, and whether they confirmed its time.
type clocks struct {
	// lock guards list and at. It is a channel so that a proposal can stop waiting for it.
	lock chan struct{}
	list []hotline.Reading
	// at is when the clocks were read, by this node's clock. A clock jump invalidates the readings.
	at hotline.Time

	unproven atomic.Bool // the last command that needed readings was not confirmed by a majority
	outvoted atomic.Bool // a quorum answered and disagreed, so this node's clock is wrong
}

// A clock reading that takes longer than clockTimeout proves nothing within the allowed skew.
// Readings are cached for clockCacheTime, so that a burst of commands reads the clocks once.
const (
	clockTimeout   = time.Second
	clockCacheTime = 250 * time.Millisecond
)

// SetSeedAndTime gives a command a random seed, the leader's time and, if needed, clock readings.
func (g *Group) SetSeedAndTime(ctx context.Context, c *ledger.Command) {
	c.Seed, c.Readings, c.Time = Random(32), nil, g.cfg.Now()
	var voters []string
	g.store.View(func(s *ledger.State) {
		if s.NeedsReadings(c.Time) {
			voters = s.Voters()
		}
	})
	if len(voters) > 0 {
		c.Readings = g.cachedClockReadings(ctx, voters)
		c.Time = g.cfg.Now()
	}
}

func (g *Group) cachedClockReadings(ctx context.Context, voters []string) []hotline.Reading {
	select {
	case g.clocks.lock <- struct{}{}:
		defer func() { <-g.clocks.lock }()
	case <-ctx.Done():
		return nil
	}
	if since := g.cfg.Now() - g.clocks.at; since < 0 || since > Millis(clockCacheTime) {
		g.clocks.list, g.clocks.at = g.readClocks(ctx, voters), g.cfg.Now()
	}
	return slices.Clone(g.clocks.list)
}

// readClocks asks each voter for its time, and stops once a quorum agrees with this node, so that a
// voter that is down does not delay a warning. Late answers and those with a wrong nonce are
// ignored.
func (g *Group) readClocks(ctx context.Context, voters []string) []hotline.Reading {
	ctx, cancel := context.WithTimeout(ctx, clockTimeout)
	defer cancel()
	answers := make(chan *hotline.Reading, len(voters))
	for _, v := range voters {
		if v == g.cfg.Self {
			answers <- &hotline.Reading{Node: v, Time: g.cfg.Now()}
			continue
		}
		// The next loop receives the answer of each of these goroutines, so none leaks.
		go func() { answers <- g.readClock(ctx, v) }()
	}
	var list []hotline.Reading
	for left, agree := len(voters), 0; left > 0; left-- {
		r := <-answers
		if r == nil {
			continue
		}
		list = append(list, *r)
		if clocksAgree(r.Time, g.cfg.Now()) {
			agree++
		}
		if agree > len(voters)/2 {
			cancel() // cancels the other requests; answers that have arrived still count
		}
	}
	slices.SortFunc(list, func(a, b hotline.Reading) int { return strings.Compare(a.Node, b.Node) })
	return list
}

func clocksAgree(a, b hotline.Time) bool {
	skew := Millis(hotline.MaxClockSkew)
	return a >= b-skew && a <= b+skew
}

// readClock asks one voter for its time, and corrects it by half the round trip.
func (g *Group) readClock(ctx context.Context, voter string) *hotline.Reading {
	nonce := Random(16)
	sent := g.cfg.Now()
	t := g.AskNode(ctx, voter, &Request{Clock: nonce})
	back := g.cfg.Now()
	if t.Code != "" || !slices.Equal(t.Nonce, nonce) || back < sent || back-sent >= Millis(clockTimeout) {
		return nil
	}
	return &hotline.Reading{Node: voter, Time: t.Time + (back-sent)/2}
}

// recordWhetherTimeConfirmed records whether a quorum of clocks confirmed the time of a command. A
// command that wrote no entries proves nothing either way.
func (g *Group) recordWhetherTimeConfirmed(c *ledger.Command, r *ledger.Result) {
	switch {
	case len(r.Entries) == 0:
	case r.Time < c.Time:
		g.ReportNoClockQuorum(c)
	case len(c.Readings) > 0:
		g.ForgetClockDisagreements()
	}
}

// ReportNoClockQuorum counts and logs that no quorum of clocks confirmed the time of a command.
func (g *Group) ReportNoClockQuorum(c *ledger.Command) {
	g.cfg.CountUnproven()
	var voters int
	g.store.View(func(s *ledger.State) { voters = len(s.Voters()) })
	g.clocks.outvoted.Store(len(c.Readings) > voters/2)
	if !g.clocks.unproven.Swap(true) {
		g.cfg.Log.Error("time is not proven: no majority of the group's clocks agrees with this node's; deadlines wait",
			"node_time", c.Time)
	}
}

// ForgetClockDisagreements forgets earlier disagreements between the clocks.
func (g *Group) ForgetClockDisagreements() {
	g.clocks.outvoted.Store(false)
	g.clocks.unproven.Store(false)
}

// LacksClockQuorum reports whether this node leads and no quorum of clocks confirms its time.
func (g *Group) LacksClockQuorum() bool { return g.Leading.Load() && g.clocks.unproven.Load() }

// IsClockWrong reports whether a quorum of clocks answered and disagreed with this node's.
func (g *Group) IsClockWrong() bool { return g.clocks.outvoted.Load() }
