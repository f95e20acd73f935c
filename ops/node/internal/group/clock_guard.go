package group

import (
	"context"
	"time"

	"golang.org/x/time/rate"

	"example.org/hotline/hotline/timing"
)

const (
	// clockCheckEvery is the pause after a quorum has confirmed the leader's clock. A running node
	// follows no large jump of its clock, so it can only drift meanwhile.
	clockCheckEvery = 30 * time.Second
	// A node hands over for its clock handOversAtOnce times, and then once in handOverEvery. If the
	// lead keeps coming back, a leader with a wrong clock is better than none.
	handOversAtOnce = 3
	handOverEvery   = 30 * time.Second
)

// ClockGuard makes a leader hand over if a quorum of clocks agrees, and not with its own. A slow
// leader would record late acts as in time, and a fast one would page for deadlines that have not
// passed. Its methods must not run concurrently.
type ClockGuard struct {
	group     *Group
	maySign   func() error
	handOvers *rate.Limiter
	confirmed time.Time // when the last check passed; zero if it failed
}

// NewClockGuard returns the guard of a node. A leader for which maySign fails stays, because its
// successor might not know of the reason, and fork the log.
func NewClockGuard(g *Group, maySign func() error) *ClockGuard {
	return &ClockGuard{group: g, maySign: maySign, handOvers: rate.NewLimiter(rate.Every(handOverEvery), handOversAtOnce)}
}

// HandOverIfWrong reads the clocks, and reports whether this node has given up the lead.
func (c *ClockGuard) HandOverIfWrong(ctx context.Context) bool {
	confirmed, better := c.group.CheckClock(ctx)
	if c.confirmed = (time.Time{}); confirmed {
		c.confirmed = time.Now()
	}
	if len(better) == 0 || c.maySign() != nil || !c.handOvers.Allow() {
		return false
	}
	log := c.group.cfg.Log
	log.Warn("this node hands over leadership", "why", "its clock disagrees with the majority's", "to", better)
	err := c.group.TransferLeadershipTo(ctx, better)
	if err != nil && ctx.Err() == nil { // success ends the term, and with it ctx
		log.Warn("this node could not hand over leadership", "why", err)
		return false
	}
	return true
}

// Run repeats HandOverIfWrong until ctx ends: every second, unless the clock is confirmed.
func (c *ClockGuard) Run(ctx context.Context) {
	for timing.SleepToSecond(ctx) {
		if time.Since(c.confirmed) >= clockCheckEvery || c.group.LacksClockQuorum() {
			c.HandOverIfWrong(ctx)
		}
	}
}
