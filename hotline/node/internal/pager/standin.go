package pager

import (
	"context"
	"encoding/json"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/internal/wake"
	"example.org/hotline/hotline/node/internal/attention"
	"example.org/hotline/hotline/node/internal/group"
	"example.org/hotline/hotline/sleep"
)

const (
	// maxSilence is how long the leader may say nothing about a page that is due. It outlasts the
	// time until all nodes know that an officer has telephoned, and the page is no longer due.
	maxSilence = 12 * time.Second
	// turn is how long a follower waits for each one ahead of it to begin the page.
	turn = 3 * time.Second
	// askTimeout limits the wait for one node's pages.
	askTimeout = 2 * time.Second
	// maxOffset is how far a follower's clock may be from the leader's. Beyond that they disagree
	// on what is due, and the leader's silence means nothing.
	maxOffset = 2 * hotline.MaxClockSkew
)

// StandIn sends an urgent page from a follower if there is no evidence that it went out. It does
// not ask why: there is no end to the ways in which a living leader can fail to wake somebody.
type StandIn struct {
	Pager *Pager
	Group *group.Group
	Calls func() []attention.Call // those of the leader, as this node derives them

	behind atomic.Bool

	// Only Run's goroutine uses these.
	pages    *standInPages
	leader   string
	oddClock bool
	// by need: since when the leader has been silent, and since when officers have been unreached
	silent, lacking map[string]hotline.Time
}

// CannotCatchUp reports whether this node has a leader, but cannot learn from it what is still
// open. It is then as good as without one.
func (s *StandIn) CannotCatchUp() bool { return s.behind.Load() }

// Run checks the open urgent pages every second, until ctx ends. Every node runs it.
func (s *StandIn) Run(ctx context.Context) {
	s.pages = &standInPages{Pager: s.Pager}
	due := make(chan struct{}, 1)
	var sending sync.WaitGroup
	defer sending.Wait()
	sending.Go(func() { s.Pager.run(ctx, "pages in the leader's place", s.pages, due) })
	loop := s.Pager.Pulse.Watch("the check of the leader's pages")
	defer loop.End()
	for sleep.Second(ctx) {
		loop.Turn()
		var needs []*need
		if len(s.Pager.Channels.Names()) > 0 {
			needs = s.Pager.needs(s.Calls())
		}
		if s.pages.request(s.check(ctx, needs)) {
			wake.Up(due)
		}
		openPages := 0
		for _, n := range needs {
			openPages += len(n.pages)
		}
		pauseAfterReading(ctx, loop, openPages)
	}
}

// check returns the pages that this node should send or go on sending.
func (s *StandIn) check(ctx context.Context, needs []*need) []standInRequest {
	leader, known := s.Group.Leader()
	if known && !s.behind.Load() {
		s.pages.keepOnly(needs)
	}
	if leader != s.leader {
		s.leader, s.silent, s.lacking = leader, nil, nil
	}
	if !known || leader == s.Pager.Node || len(needs) == 0 && !s.behind.Load() {
		s.silent, s.lacking = nil, nil
		s.behind.Store(false)
		return nil
	}
	if !s.behind.Load() {
		// Most often the leader has it all in hand, and one question shows that.
		led, reporting := s.askLeader(ctx)
		if !reporting || len(s.gaps(needs, led)) == 0 {
			s.lacking = nil
			return nil
		}
	}
	catching, cancel := context.WithTimeout(ctx, hotline.GroupExchange)
	defer cancel()
	s.behind.Store(s.Group.CatchUp(catching) != nil)
	if s.behind.Load() {
		return nil
	}
	led, reporting := s.askLeader(ctx)
	if !reporting {
		return nil
	}
	return s.decide(ctx, s.gaps(s.Pager.needs(s.Calls()), led), led)
}

// openGap is a need with officers whom the leader has not reached.
type openGap struct {
	*need
	gap
}

// gaps returns the needs for which the leader reports a failure, or has been silent for too long.
func (s *StandIn) gaps(needs []*need, led reports) (list []openGap) {
	before := s.silent
	s.silent = map[string]hotline.Time{}
	for _, n := range needs {
		g := s.Pager.gapOf(n, led)
		if g.silent && !s.oddClock && s.hasLasted(n, maxSilence, before, s.silent) {
			for _, officer := range n.describe().officersToPage() {
				g.officers[officer] = failed
			}
		}
		if len(g.officers) > 0 {
			list = append(list, openGap{n, g})
		}
	}
	return list
}

// hasLasted notes in current that a condition holds for a need, and reports whether it has for d.
func (s *StandIn) hasLasted(n *need, d time.Duration, before, current map[string]hotline.Time) bool {
	now := s.Pager.Now()
	since, known := before[n.id]
	if !known || since > now {
		since = now
	}
	current[n.id] = since
	return now-since >= group.Millis(d)
}

// decide asks the other followers, and returns the pages for which it is this node's turn.
func (s *StandIn) decide(ctx context.Context, gaps []openGap, led reports) (list []standInRequest) {
	others, ahead := s.askFollowers(ctx)
	before := s.lacking
	s.lacking = map[string]hotline.Time{}
	for _, g := range gaps {
		r := standInRequest{need: g.need, page: g.describe()}
		r.pause = s.Pager.pauseAfter(g.need, r.page)
		stoodIn := slices.Concat(others[g.standInName()], led[g.standInName()])
		r.officers, r.needsSpare = s.Pager.uncovered(g.gap, stoodIn, r.pause)
		if len(r.officers) > 0 && s.hasLasted(g.need, time.Duration(ahead)*turn, before, s.lacking) {
			list = append(list, r)
		}
	}
	return list
}

// askLeader returns the leader's pages, or none if it does not answer. A leader of an older release
// is not reporting, and its silence must not count: every page would go out twice.
func (s *StandIn) askLeader(ctx context.Context) (led reports, reporting bool) {
	sent := s.Pager.Now()
	reply := s.ask(ctx, s.leader)
	if err := reply.Err(); err != nil {
		return nil, group.IsTransient(err)
	}
	offset := group.Millis(maxOffset)
	s.oddClock = reply.Time < sent-offset || reply.Time > s.Pager.Now()+offset
	led = reports{}
	led.add(reply)
	return led, true
}

// askFollowers returns the pages of the other followers, and how many of them have their turn
// before this node. The turns go by name, but a node with an odd clock comes last.
func (s *StandIn) askFollowers(ctx context.Context) (others reports, ahead int) {
	names := slices.DeleteFunc(s.Group.OtherNodes(), func(name string) bool { return name == s.leader })
	replies := make([]*group.Reply, len(names))
	var wg sync.WaitGroup
	for i, name := range names {
		wg.Go(func() { replies[i] = s.ask(ctx, name) })
	}
	wg.Wait()
	others = reports{}
	for i, reply := range replies {
		if reply.Err() != nil {
			continue
		}
		others.add(reply)
		if names[i] < s.Pager.Node {
			ahead++
		}
		if s.oddClock {
			ahead++
		}
	}
	return others, ahead
}

func (s *StandIn) ask(ctx context.Context, node string) *group.Reply {
	ctx, cancel := context.WithTimeout(ctx, askTimeout)
	defer cancel()
	return s.Group.AskNode(ctx, node, &group.Request{Pages: true})
}

// add takes in a node's reply. One that cannot be read is no evidence.
func (r reports) add(reply *group.Reply) {
	var pages []pageReport
	if json.Unmarshal(reply.Pages, &pages) != nil {
		return
	}
	for _, p := range pages {
		r[p.Name] = append(r[p.Name], p)
	}
}
