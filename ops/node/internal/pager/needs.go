package pager

import (
	"maps"
	"math"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/ops/node/internal/attention"
	"example.org/hotline/ops/node/internal/group"
)

// This file derives the pages that a leader without faults would have sent by now. They follow from
// the duties and the clock. The progress in the log would not do: it stops with a frozen leader.

// clockSlack is how much earlier another node may find that a page is due.
var clockSlack = group.Millis(hotline.MaxClockSkew)

// need is the newest repetition of a page that is due, with what a follower remembers about it.
type need struct {
	id  string // the same for all repetitions
	own string // see pageNames
	// names are those under which other nodes may report the page, the best evidence first.
	names  []string
	repeat uint64
	due    hotline.Time // when this repetition became due
	// pace is set if each node times the repetitions for itself, as in a flood. A node that has
	// restarted is then out of step by up to this time.
	pace   hotline.Time
	urgent bool
	call   *attention.Call // nil for a rung

	replaced bool // a later merged page has taken over
	logged   bool // the log shows that a channel took this repetition on each route
	describe func() *openPage

	// met is set once this repetition has gone out to all its officers. It is then not sent again,
	// also if the node that has sent it stops or freezes.
	met     bool
	silence stopwatch           // runs while the leader reports nothing about this repetition
	turns   map[string]turnWait // by the channel of a gap
}

// inherit copies what the last check remembered about the same page. The timers for the leader's
// silence and for this node's turn keep running across repetitions. Otherwise they would never
// expire for a page that repeats quickly.
func (n *need) inherit(before *need) {
	n.met, n.silence, n.turns = before.met, before.silence, before.turns
	if n.due != before.due {
		n.met = false
		maps.DeleteFunc(n.turns, func(_ string, w turnWait) bool { return w.isOver })
	}
}

// standInName returns the name under which followers report what they send in place of a page.
func standInName(name string) string { return "for " + name }

// standInNameOver is standInName for a gap's channel. A page over a single channel has a name of
// its own, so that no node takes it for the whole page.
func standInNameOver(name, channel string) string {
	if channel == "" {
		return standInName(name)
	}
	return standInName(name) + " over " + channel
}

func urgencyOf(e *ledger.Effect) hotline.Urgency {
	return hotline.Urgency{Status: e.Status, Precedence: e.Precedence}
}

// callNeeds returns the needs of the pages beyond the ladders.
func (pg *Pager) callNeeds(calls []attention.Call) (list []*need) {
	for _, c := range calls {
		n := &need{id: c.Key, own: c.Queue, names: []string{c.Queue}, repeat: c.Repeat, due: c.Due,
			urgent: c.Item.Duty.Urgency().IsUrgent(), call: &c}
		if pages := c.Item.Pages; c.Due-pages.From >= pages.Every {
			n.pace = pages.Every
		}
		if !c.Repeats() {
			n.names = append(n.names, c.Topic())
		}
		named := &c
		if c.Replacement != nil {
			named = c.Replacement
		}
		n.describe = func() *openPage { return pg.describeCall(named, &ledger.Paging{Page: named.Effect()}) }
		list = append(list, n)
	}
	return list
}

// openRung is the highest rung that an open duty has reached.
type openRung struct {
	logged ledger.Paging
	newest ledger.Effect // its newest repetition by the clock, or its first page
	repeat uint64
}

func openRungs(s *ledger.State, now hotline.Time) (list []openRung) {
	open := s.Pagings(now)
	if len(open) == 0 {
		return nil
	}
	duties := map[dutyName]*ledger.Duty{}
	for _, d := range s.OpenDuties() {
		duties[nameOfDuty(d)] = d
	}
	repeats := map[dutyName]ledger.Effect{}
	pages, _ := s.Repeats(0, now, math.MaxInt)
	for _, e := range pages {
		repeats[dutyOfPage(&e)] = e
	}
	for _, p := range open {
		if p.Stage == ledger.PageBreak {
			continue
		}
		r, duty := openRung{logged: p, newest: p.Page}, dutyOfPage(&p.Page)
		if e, repeated := repeats[duty]; repeated {
			clock := duties[duty].Clocks[duties[duty].Next-1]
			r.newest, r.repeat = e, uint64((e.Time-clock.Due)/clock.Repeat)
		}
		list = append(list, r)
	}
	return list
}

// rungSchedule runs the leader's rules for floods over the open rungs, as if every page were
// delivered at once. The zero value is ready to use.
type rungSchedule struct {
	merge MergedPages
	begun map[uint64]*need // by the index of the page's Due entry
}

// update returns the needs of the rungs that have had a page. describe is Pager.describeRung.
func (s *rungSchedule) update(rungs []openRung, now hotline.Time,
	describe func(*ledger.Paging, int) *openPage) (list []*need) {
	open := make([]ledger.Paging, len(rungs))
	byIndex, begun := map[uint64]*openRung{}, map[uint64]*need{}
	for i := range rungs {
		index := rungs[i].logged.Page.Index
		byIndex[index], begun[index] = &rungs[i], s.begun[index]
		open[i] = rungs[i].nextStep(begun[index])
	}
	s.begun = begun
	s.merge.StartDuePages(open, now, func(p *ledger.Paging) bool {
		s.begin(byIndex[p.Page.Index], *p, now, describe)
		return true
	})
	for _, r := range rungs {
		if n := begun[r.logged.Page.Index]; n != nil {
			n.logged = r.logged.Stage == ledger.PageRest && len(untakenRoutes(&r.logged)) == 0
			list = append(list, n)
		}
	}
	return list
}

// nextStep returns what State.Pagings would if the log held last as delivered. last may be nil.
func (r *openRung) nextStep(last *need) ledger.Paging {
	p := ledger.Paging{Stage: ledger.PageIntend, Key: r.logged.Key, Page: r.logged.Page}
	if last == nil {
		return p
	}
	p.Repeat, p.Page.Targets = r.repeat, r.newest.Targets
	if last.repeat == r.repeat {
		p.Stage, p.Taken = ledger.PageRest, make([]hotline.PageAttempt, 1)
	}
	return p
}

func (s *rungSchedule) begin(r *openRung, p ledger.Paging, now hotline.Time,
	describe func(*ledger.Paging, int) *openPage) {
	// The leader names the audience after the officers in its log, and the rota may have moved on.
	own, audiences := rungName(&p), []string{mergeAudience(&p), mergeAudience(&r.logged)}
	n := &need{id: own, own: own, urgent: urgencyOf(&p.Page).IsUrgent()}
	if s.merge.IsMerged(&p) {
		n.names, n.due, n.pace = append(audiences, own), now, mergePause
		for _, other := range s.begun {
			if other != nil && other.names[0] == audiences[0] {
				other.replaced = true
			}
		}
	} else {
		p.Repeat, p.Page.Targets = r.repeat, r.newest.Targets // this node may have started late
		n.names = append([]string{own}, audiences...)
		n.due = min(r.newest.Time, now) // the log's time may be ahead
	}
	n.repeat = p.Repeat
	n.describe = func() *openPage { return describe(&p, s.merge.MergedCount(&p)) }
	s.begun[p.Page.Index] = n
}
