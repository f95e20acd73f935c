package pager

import (
	"cmp"
	"context"
	"encoding/hex"
	"fmt"
	"slices"
	"sync"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
)

const (
	// absentChecks is the number of checks in a row that must miss a need before its pages end. A
	// node that has just found a leader again takes a moment to derive its calls.
	absentChecks = 3
	// maxTries limits the tries of a rung's page that is not urgent, to the leader's rounds.
	maxTries = 12
)

// isEndless reports whether a page is tried for as long as it is open.
func (n *need) isEndless() bool { return n.urgent || n.call != nil }

// standInPages is the source of the pages that a follower sends in the leader's place. They have
// keys of their own, and make no entry. Each stays open until its need ends, also if the leader's
// page goes out later, because an on-call service would take its end for the end of the alarm.
type standInPages struct {
	*Pager

	mu    sync.Mutex
	pages []*standInPage
	count uint64
}

// standInPage is this node's page for some officers of a need.
type standInPage struct {
	gap // the one that began the newest try
	delivery
	page   *openPage // as the leader would send it
	number uint64    // in place of the index of a Due entry
	serial uint64    // the number of its repetition, as the channels get it
	tries  int       // of that repetition
	try    tryState  // of the newest try
	absent int       // checks in a row at which its need was no longer open
}

// tryState says whether a try has begun, and whether the follower's check still wants it.
type tryState int

const (
	tryDue       tryState = iota // it begins at the next chance
	tryWithdrawn                 // it has not begun, and does so only if it is wanted again
	tryRetrying                  // it has begun, and retries as usual if its channels fail
	trySingle                    // it has begun, and does not retry
)

func (s tryState) hasBegun() bool { return s == tryRetrying || s == trySingle }

// after returns the try's next state. wanted says whether the follower's latest check found that
// this node should still send the page.
func (s tryState) after(wanted bool) tryState {
	switch {
	case s.hasBegun() && wanted:
		return s
	case s.hasBegun():
		return trySingle
	case wanted:
		return tryDue
	}
	return tryWithdrawn
}

// request takes the result of a check, and reports whether a page has become due.
func (s *standInPages) request(list []*gap) (due bool) {
	now := s.Now()
	s.mu.Lock()
	defer s.mu.Unlock()
	byGap, wanted := map[string][]*standInPage{}, map[*standInPage]bool{}
	for _, x := range s.pages {
		if x.absent < absentChecks {
			byGap[x.name()] = append(byGap[x.name()], x)
		}
	}
	for _, g := range list {
		untried, tries := slices.Clone(g.officers), 0
		for _, x := range byGap[g.name()] {
			if x.due == g.due {
				wanted[x] = x.isWantedFor(g)
				untried = slices.DeleteFunc(untried, func(officer string) bool { return x.keeps(officer, g, now) })
				tries = max(tries, x.tries)
			}
		}
		if len(untried) > 0 {
			x := s.pageFor(untried, byGap[g.name()])
			x.begin(*g, untried, tries)
			s.Log.Warn("the leader's page has not gone out, so this node sends it", "targets", untried,
				"statement", x.page.Page.ID.Short(), "peer", x.page.Page.Peer, "channel", cmp.Or(g.channel, "any"))
			s.Pages.WithLabelValues(x.page.Page.Office, x.page.Page.Status.String()).Inc()
			wanted[x], due = true, true
		}
	}
	for _, x := range s.pages {
		x.try = x.try.after(wanted[x])
	}
	return due
}

// name is the same for the gaps of all repetitions of a page.
func (g *gap) name() string { return g.id + g.channel }

func (x *standInPage) hasFailedFor(officer string, g *gap) bool {
	return x.try.hasBegun() && slices.Contains(g.failed, officer)
}

// isWantedFor reports whether x should begin, or keep retrying. An unanswered telephone call does
// not count as a failure, so this node calls again, as the leader would.
func (x *standInPage) isWantedFor(g *gap) bool {
	return slices.ContainsFunc(g.officers, func(officer string) bool {
		return slices.Contains(x.officers, officer) && (g.retries || !x.hasFailedFor(officer, g))
	})
}

// keeps reports whether x still takes care of an officer of g, so that no new try is due.
func (x *standInPage) keeps(officer string, g *gap, now hotline.Time) bool {
	if !slices.Contains(x.officers, officer) {
		return false
	}
	mayRetry := x.try == trySingle && !x.isUnderWay() && (x.isEndless() || x.tries < maxTries)
	return !x.hasFailedFor(officer, g) || !mayRetry || x.endedAt <= now && now < x.endedAt+g.retryAfter
}

// pageFor returns the page among those of one gap that goes to these officers, or a new one.
func (s *standInPages) pageFor(officers []string, ofGap []*standInPage) *standInPage {
	for _, x := range ofGap {
		if slices.Equal(x.officers, officers) {
			return x
		}
	}
	s.count++
	s.pages = append(s.pages, &standInPage{number: s.count})
	return s.pages[len(s.pages)-1]
}

// begin asks for the next try. One of the same repetition keeps its number, so that a service can
// drop the duplicate.
func (x *standInPage) begin(g gap, officers []string, earlierTries int) {
	if x.need != nil && x.due != g.due {
		x.serial++
	}
	x.serial = max(x.serial, g.repeat)
	g.officers = officers
	x.gap, x.page, x.tries, x.try = g, g.describe(), earlierTries+1, tryDue
}

// keepOnly ends the pages whose needs have ended.
func (s *standInPages) keepOnly(open map[string]*need) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, x := range s.pages {
		switch {
		case x.absent == absentChecks:
		case open[x.id] != nil:
			x.absent = 0
		default:
			x.absent++
		}
	}
}

func (s *standInPages) open(now hotline.Time) (list []ledger.Paging) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.pages = slices.DeleteFunc(s.pages, func(x *standInPage) bool { return x.absent == absentChecks && !x.isUnderWay() })
	for _, x := range s.pages {
		p := x.nextStep(x.serial, now)
		switch {
		case x.absent == absentChecks:
			p.Stage = ledger.PageBreak
		case p.Stage == ledger.PageTry:
		case x.try == tryDue:
			p.Stage, p.Repeat = ledger.PageIntend, x.serial
		case x.routes == nil:
			continue
		case x.try != tryRetrying || !x.isEndless():
			p.Stage, p.Repeat = ledger.PageRest, x.delivery.repeat
		}
		p.Again = p.Stage != ledger.PageIntend && x.try != tryRetrying // stops the retries
		p.Page, p.Key = x.page.Page, pageKeyOf(standInName(x.own))
		p.Page.Index, p.Page.Targets = x.number, x.officers
		list = append(list, p)
	}
	slices.SortStableFunc(list, func(a, b ledger.Paging) int { return urgencyOf(&a.Page).Compare(urgencyOf(&b.Page)) })
	return list
}

func (s *standInPages) startDue(open []ledger.Paging, _ hotline.Time, start func(*ledger.Paging) bool) {
	startAllDue(open, start)
}

// find returns the page with this number, or nil if it has ended. The caller holds mu.
func (s *standInPages) find(number uint64) *standInPage {
	if i := slices.IndexFunc(s.pages, func(x *standInPage) bool { return x.number == number }); i >= 0 {
		return s.pages[i]
	}
	return nil
}

func (s *standInPages) describe(p *ledger.Paging) *openPage {
	s.mu.Lock()
	defer s.mu.Unlock()
	x := s.find(p.Page.Index)
	n := x.page.notice
	key := pageKeyOf(fmt.Sprint(s.Node, x.name(), n.Statement, x.officers))
	n.Key, n.Repeat = hex.EncodeToString(key[:]), p.Repeat
	sent := &openPage{Paging: *p, notice: n, reminds: x.page.reminds, need: x.need, isStandIn: true,
		withoutSpares: !x.needsSpare, everywhere: x.everywhere, onlyOver: x.channel}
	if x.page.substitutes != nil && x.needsSpare && x.channel == "" {
		sent.substitutes = x.officers
	}
	return sent
}

func (s *standInPages) names(p *ledger.Paging) pageNames {
	s.mu.Lock()
	defer s.mu.Unlock()
	x := s.find(p.Page.Index)
	return pageNames{own: standInNameOver(x.names[0], x.channel)}
}

func (s *standInPages) record(_ context.Context, e *hotline.Page) bool {
	now := s.Now()
	s.mu.Lock()
	defer s.mu.Unlock()
	x := s.find(e.Due)
	if x == nil { // the need has ended before its page began
		return !e.Intent()
	}
	x.note(e, now)
	if e.Intent() && e.Repeat == x.serial && !x.try.hasBegun() {
		x.try = tryRetrying
	}
	return true
}
