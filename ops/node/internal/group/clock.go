package group

import (
	"context"
	"maps"
	"slices"
	"sync"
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
		offsets := g.readClocks(ctx, voters)
		g.clocks.list, g.clocks.at = nil, g.cfg.Now()
		for _, voter := range slices.Sorted(maps.Keys(offsets)) {
			g.clocks.list = append(g.clocks.list, hotline.Reading{Node: voter, Time: g.clocks.at + offsets[voter]})
		}
	}
	return slices.Clone(g.clocks.list)
}

// clockOffsets holds how far the clock of each voter that has answered is ahead of this node's.
type clockOffsets map[string]hotline.Time

// confirm reports whether a quorum of the voters agrees with a clock that has the given offset.
func (o clockOffsets) confirm(offset hotline.Time, voters int) bool {
	agree := 0
	for _, other := range o {
		if max(other-offset, offset-other) <= Millis(hotline.MaxClockSkew) {
			agree++
		}
	}
	return agree > voters/2
}

// readClocks asks each voter for its time, and stops once a quorum agrees with this node, so that a
// voter that is down does not delay a warning. Late answers and those with a wrong nonce are
// ignored.
func (g *Group) readClocks(ctx context.Context, voters []string) clockOffsets {
	ctx, cancel := context.WithTimeout(ctx, clockTimeout)
	defer cancel()
	var mu sync.Mutex
	var wg sync.WaitGroup
	offsets := clockOffsets{}
	if slices.Contains(voters, g.cfg.Self) {
		offsets[g.cfg.Self] = 0
	}
	for _, v := range voters {
		if v == g.cfg.Self {
			continue
		}
		wg.Go(func() {
			offset, ok := g.readClock(ctx, v)
			if !ok {
				return
			}
			mu.Lock()
			defer mu.Unlock()
			if offsets[v] = offset; offsets.confirm(0, len(voters)) {
				cancel()
			}
		})
	}
	wg.Wait()
	return offsets
}

// readClock returns how far a voter's clock is ahead, corrected by half the round trip.
func (g *Group) readClock(ctx context.Context, voter string) (offset hotline.Time, ok bool) {
	nonce := Random(16)
	sent := g.cfg.Now()
	t := g.AskNode(ctx, voter, &Request{Clock: nonce})
	back := g.cfg.Now()
	if t.Code != "" || !slices.Equal(t.Nonce, nonce) || back < sent || back-sent >= Millis(clockTimeout) {
		return 0, false
	}
	return t.Time + (back-sent)/2 - back, true
}

// CheckClock compares this node's clock with the voters', within a second. If no quorum confirms
// it, better names the voters whose clocks a quorum does confirm.
func (g *Group) CheckClock(ctx context.Context) (confirmed bool, better []string) {
	// A new group's ledger knows no voters yet.
	members, _ := g.Members() // Raft answers from memory and cannot fail
	var voters []string
	for _, m := range members {
		if m.Voter {
			voters = append(voters, m.ID)
		}
	}
	offsets := g.readClocks(ctx, voters)
	if offsets.confirm(0, len(voters)) {
		return true, nil
	}
	for _, v := range voters {
		if offset, ok := offsets[v]; ok && offsets.confirm(offset, len(voters)) {
			better = append(better, v)
		}
	}
	return false, better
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
	if !g.clocks.unproven.Swap(true) {
		g.cfg.Log.Error("time is not proven: no majority of the group's clocks agrees with this node's; deadlines wait",
			"node_time", c.Time)
	}
}

// ForgetClockDisagreements forgets earlier disagreements between the clocks.
func (g *Group) ForgetClockDisagreements() { g.clocks.unproven.Store(false) }

// LacksClockQuorum reports whether this node leads and no quorum of clocks confirms its time.
func (g *Group) LacksClockQuorum() bool { return g.Leading.Load() && g.clocks.unproven.Load() }
