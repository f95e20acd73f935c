package pager

import (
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

// standInRequest asks for a page in the leader's place.
//
// A node cannot tell the service's fault from its own, so each follower tries each repetition. But
// only one node retries within seconds, or a service in trouble would get each page many times.
type standInRequest struct {
	*need
	page       *openPage // as the leader would send it
	officers   []string
	failed     []string // those of officers for whom this node's own try has failed
	needsSpare bool
	retries    bool         // this is the node that retries within seconds
	retryAfter hotline.Time // the pause between two tries of any other
}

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

type standInPage struct {
	standInRequest // the one that began the newest try
	delivery
	number  uint64 // in place of the index of a Due entry
	serial  uint64 // the number of its repetition, as the channels get it
	tries   int    // of that repetition
	pending bool   // the newest try has not begun
	wanted  bool   // the last check has asked for one of its officers
	single  bool   // the newest try makes no further rounds
	absent  int    // checks in a row that have missed its need
}

// request takes the result of a check, and reports whether a page has become due.
func (s *standInPages) request(list []*standInRequest) (due bool) {
	now := s.Now()
	s.mu.Lock()
	defer s.mu.Unlock()
	byNeed := map[string][]*standInPage{}
	for _, x := range s.pages {
		x.wanted = false
		if x.absent < absentChecks {
			byNeed[x.id] = append(byNeed[x.id], x)
		}
	}
	for _, r := range list {
		untried, tries := slices.Clone(r.officers), 0
		for _, x := range byNeed[r.id] {
			if x.due == r.due {
				untried = slices.DeleteFunc(untried, func(officer string) bool { return x.keeps(officer, r, now) })
				tries = max(tries, x.tries)
			}
		}
		if len(untried) > 0 {
			s.pageFor(untried, byNeed[r.id]).begin(*r, untried, tries)
			s.Log.Warn("the leader's page has not gone out, so this node sends it", "targets", untried,
				"statement", r.page.Page.ID.Short(), "peer", r.page.Page.Peer)
			s.Pages.WithLabelValues(r.page.Page.Office, r.page.Page.Status.String()).Inc()
			due = true
		}
	}
	for _, x := range s.pages {
		x.single = x.single || !x.wanted && !x.pending
	}
	return due
}

// keeps reports whether x has an officer of r in hand, so that no new try is due. It notes whether
// x should go on with its rounds.
func (x *standInPage) keeps(officer string, r *standInRequest, now hotline.Time) bool {
	if !slices.Contains(x.officers, officer) {
		return false
	}
	hasFailed := slices.Contains(r.failed, officer) && !x.pending
	// A telephone that rings unanswered has not failed, and is called again as by the leader.
	x.wanted = x.wanted || !hasFailed || r.retries
	mayRetry := x.single && !x.isUnderWay() && (x.isEndless() || x.tries < maxTries)
	return !hasFailed || !mayRetry || x.endedAt <= now && now < x.endedAt+r.retryAfter
}

// pageFor returns the page among those of one need that goes to these officers, or a new one.
func (s *standInPages) pageFor(officers []string, ofNeed []*standInPage) *standInPage {
	for _, x := range ofNeed {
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
func (x *standInPage) begin(r standInRequest, officers []string, earlierTries int) {
	if x.need != nil && x.due != r.due {
		x.serial++
	}
	x.serial = max(x.serial, r.repeat)
	r.officers = officers
	x.standInRequest, x.tries = r, earlierTries+1
	x.pending, x.wanted, x.single = true, true, false
}

// keepOnly ends the pages whose needs have ended.
func (s *standInPages) keepOnly(open map[string]*watch) {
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
		case x.pending && x.wanted:
			p.Stage, p.Repeat = ledger.PageIntend, x.serial
		case x.routes == nil:
			continue
		case x.pending || x.single || !x.isEndless():
			p.Stage, p.Repeat = ledger.PageRest, x.delivery.repeat
		}
		p.Again = p.Stage != ledger.PageIntend && (x.pending || x.single) // stops the retries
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
	key := pageKeyOf(fmt.Sprint(s.Node, x.id, n.Statement, x.officers))
	n.Key, n.Repeat = hex.EncodeToString(key[:]), p.Repeat
	sent := &openPage{Paging: *p, notice: n, reminds: x.page.reminds, withoutSpares: !x.needsSpare}
	if x.page.substitutes != nil && x.needsSpare {
		sent.substitutes = x.officers
	}
	return sent
}

func (s *standInPages) names(p *ledger.Paging) pageNames {
	s.mu.Lock()
	defer s.mu.Unlock()
	return pageNames{own: standInName(s.find(p.Page.Index).names[0])}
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
	if e.Intent() && e.Repeat == x.serial {
		x.pending = false
	}
	return true
}
