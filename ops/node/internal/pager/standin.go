package pager

import (
	"context"
	"encoding/json"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/timing"
	"example.org/hotline/ops/node/internal/attention"
	"example.org/hotline/ops/node/internal/group"
)

const (
	// askTimeout limits the wait for one node's pages.
	askTimeout = 2 * time.Second
	// maxOffset is how far a follower's clock may be from the leader's. Beyond that they disagree
	// on what is due, and the leader's silence means nothing.
	maxOffset = 2 * hotline.MaxClockSkew
)

// StandIn sends a page from a follower if there is no evidence that it went out. It does not ask
// why: there is no end to the ways in which a living leader can fail to wake somebody.
type StandIn struct {
	Pager *Pager
	Calls func() []attention.Call // those of the leader, as this node derives them

	behind atomic.Bool

	// Only Run's goroutine uses these.
	pages  *standInPages
	rungs  rungSchedule
	needs  map[string]*need  // by id
	open   []hotline.PageKey // every key that any node may have used for an open page
	leader string
	survey survey
}

// CannotCatchUp reports whether this node has a leader, but cannot learn from it what is still
// open. It is then as good as without one.
func (s *StandIn) CannotCatchUp() bool { return s.behind.Load() }

// Run checks the open pages every second, until ctx ends. Every node runs it.
func (s *StandIn) Run(ctx context.Context) {
	s.pages = &standInPages{Pager: s.Pager}
	due := make(chan struct{}, 1)
	var sending sync.WaitGroup
	defer sending.Wait()
	sending.Go(func() { s.Pager.run(ctx, "pages in the leader's place", s.pages, due) })
	loop := s.Pager.Pulse.Watch("the check of the leader's pages")
	defer loop.End()
	for timing.SleepToSecond(ctx) {
		loop.Turn()
		if s.pages.request(s.check(ctx)) {
			timing.Wake(due)
		}
		pauseAfterReading(ctx, loop, len(s.rungs.begun))
	}
}

// unmetNeeds derives the needs anew, and returns those that this node may have to send.
func (s *StandIn) unmetNeeds() (unmet []*need) {
	before := s.needs
	s.needs, s.open = map[string]*need{}, nil
	if len(s.Pager.Channels.Names()) == 0 {
		return nil
	}
	now, calls := s.Pager.Now(), s.Calls()
	var rungs []openRung
	s.Pager.Store.View(func(st *ledger.State) { rungs = openRungs(st, now) })
	rungs = slices.DeleteFunc(rungs, func(r openRung) bool { return s.Pager.IsWaived(&r.logged.Page) })
	s.open = openPageKeys(rungs, calls)
	for _, n := range append(s.rungs.update(rungs, now, s.Pager.describeRung), s.Pager.callNeeds(calls)...) {
		if last := before[n.id]; last != nil {
			n.inherit(last)
		}
		s.needs[n.id] = n
		if !n.met && !n.replaced {
			unmet = append(unmet, n)
		}
	}
	return unmet
}

// check returns the gaps that this node should fill, or go on filling.
func (s *StandIn) check(ctx context.Context) (list []*gap) {
	unmet := s.unmetNeeds()
	leader, known := s.Pager.Group.Leader()
	isCurrent := known && !s.behind.Load()
	s.Pager.incidents.setNeeded(s.open, isCurrent)
	if isCurrent {
		s.pages.keepOnly(s.needs)
		s.Pager.sent.keep(s.Calls())
	}
	if leader != s.leader {
		s.leader, s.survey = leader, survey{reach: s.Pager.reachOf, channelUse: s.Pager.channelUse}
		for _, n := range s.needs {
			n.silence, n.turns = 0, nil
		}
	}
	if !known || leader == s.Pager.Node {
		s.behind.Store(false)
		return nil
	}
	// Most often the leader has it all in hand, and one question shows that.
	if !s.behind.Load() && !s.leaderLeavesGap(ctx, unmet) {
		return nil
	}
	catching, cancel := context.WithTimeout(ctx, hotline.GroupExchange)
	defer cancel()
	s.behind.Store(s.Pager.Group.CatchUp(catching) != nil)
	if s.behind.Load() {
		return nil
	}
	unmet = s.unmetNeeds()
	if len(unmet) == 0 || !s.askLeader(ctx) {
		return nil
	}
	s.askFollowers(ctx)
	for _, n := range unmet {
		list = append(list, s.survey.gapsInTurn(n)...)
	}
	return list
}

// leaderLeavesGap reports whether there would be a gap if no follower had sent anything.
func (s *StandIn) leaderLeavesGap(ctx context.Context, unmet []*need) (found bool) {
	if len(unmet) == 0 || !s.askLeader(ctx) {
		return false
	}
	for _, n := range unmet {
		found = len(s.survey.findGaps(n)) > 0 || found
	}
	return found
}

// askLeader puts the leader's pages into the survey, or none if it does not answer. A leader before
// version 0.8 is not reporting, and its silence must not count: every page would go out twice.
func (s *StandIn) askLeader(ctx context.Context) (reporting bool) {
	v, sent := &s.survey, s.Pager.Now()
	reply, pages := s.Pager.ask(ctx, s.leader)
	v.now, v.leader, v.others, v.own = s.Pager.Now(), reports{}, nil, nil
	if err := reply.Err(); err != nil {
		return group.IsTransient(err)
	}
	offset := group.Millis(maxOffset)
	v.oddClock = reply.Time < sent-offset || reply.Time > v.now+offset
	v.leader.add(pages)
	v.reportsAll = v.leader[allPages] != nil
	return true
}

// askFollowers completes the survey. The turns go by name, but a node with an odd clock comes last.
func (s *StandIn) askFollowers(ctx context.Context) {
	names := slices.DeleteFunc(s.Pager.Group.OtherNodes(), func(name string) bool { return name == s.leader })
	replies, pages := s.Pager.askNodes(ctx, names)
	v := &s.survey
	v.now, v.others, v.own, v.ahead = s.Pager.Now(), reports{}, reports{}, 0
	v.own.add(s.Pager.pageReports())
	for _, list := range v.leader {
		v.others.add(list) // it may have sent pages while it was a follower
	}
	for i, reply := range replies {
		if reply.Err() != nil {
			continue
		}
		v.others.add(pages[i])
		if names[i] < s.Pager.Node {
			v.ahead++
		}
		if v.oddClock {
			v.ahead++
		}
	}
}

// askNodes asks several nodes concurrently.
func (pg *Pager) askNodes(ctx context.Context, names []string) ([]*group.Reply, [][]pageReport) {
	replies, pages := make([]*group.Reply, len(names)), make([][]pageReport, len(names))
	var wg sync.WaitGroup
	for i, name := range names {
		wg.Go(func() { replies[i], pages[i] = pg.ask(ctx, name) })
	}
	wg.Wait()
	return replies, pages
}

// ask returns a node's reply and its pages, and remembers the outcomes in it. A reply that cannot
// be read is no evidence.
func (pg *Pager) ask(ctx context.Context, node string) (reply *group.Reply, pages []pageReport) {
	ctx, cancel := context.WithTimeout(ctx, askTimeout)
	defer cancel()
	asked := pg.Now()
	reply = pg.Group.AskNode(ctx, node, &group.Request{Pages: true})
	if json.Unmarshal(reply.Pages, &pages) != nil {
		return reply, nil
	}
	now := pg.Now()
	for i := range pages {
		pages[i].began = now - pages[i].Age
		pg.sent.learn(pages[i].Sent, asked)
	}
	return reply, pages
}

func (r reports) add(pages []pageReport) {
	for _, p := range pages {
		r[p.Name] = append(r[p.Name], p)
	}
}
