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

// absentChecks is the number of checks in a row that must miss a need before its pages end. A node
// that has just found a leader again takes a moment to derive its calls.
const absentChecks = 3

// standInRequest asks for a page in the leader's place.
type standInRequest struct {
	*need
	page       *openPage // as the leader would send it
	officers   []string
	needsSpare bool
	pause      hotline.Time // between two pages to one officer
}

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
	standInRequest
	delivery
	number uint64       // in place of the index of a Due entry
	due    uint64       // the repetition to send
	dueAt  hotline.Time // when that was requested
	wanted bool         // the last check found no evidence for one of its officers
	absent int          // checks in a row that have missed its need
}

// request takes the result of a check, and reports whether a page has become due.
func (s *standInPages) request(list []standInRequest) (due bool) {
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
		for _, x := range byNeed[r.id] {
			if x.dueAt <= now && now-x.dueAt < r.pause {
				rest := slices.DeleteFunc(slices.Clone(r.officers), func(o string) bool { return slices.Contains(x.officers, o) })
				x.wanted = len(rest) < len(r.officers)
				r.officers = rest
			}
		}
		if len(r.officers) == 0 {
			continue
		}
		var x *standInPage
		if i := slices.IndexFunc(byNeed[r.id], func(x *standInPage) bool { return slices.Equal(x.officers, r.officers) }); i >= 0 {
			x = byNeed[r.id][i]
			x.due++
		} else {
			s.count++
			x = &standInPage{number: s.count}
			s.pages = append(s.pages, x)
		}
		x.standInRequest, x.dueAt, x.wanted = r, now, true
		s.Log.Warn("the leader's page has not gone out, so this node sends it", "targets", r.officers,
			"statement", r.page.Page.ID.Short(), "peer", r.page.Page.Peer)
		s.Pages.WithLabelValues(r.page.Page.Office, r.page.Page.Status.String()).Inc()
		due = true
	}
	return due
}

// keepOnly ends the pages whose needs have ended. It also keeps the incidents of these needs open,
// which the leader may have taken over from a follower that has stopped.
func (s *standInPages) keepOnly(needs []*need) {
	open := map[string]bool{}
	var keys []hotline.PageKey
	for _, n := range needs {
		open[n.id] = true
		keys = append(keys, pageKeyOf(n.standInName()))
	}
	s.incidents.setNeeded(keys)
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, x := range s.pages {
		switch {
		case x.absent == absentChecks:
		case open[x.id]:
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
		p := x.nextStep(x.due, now)
		switch {
		case x.absent == absentChecks:
			p.Stage = ledger.PageBreak
		case x.wanted:
		case p.Stage == ledger.PageTry:
			p.Again = true // stops the retries
		case x.routes == nil:
			continue
		default:
			p.Stage, p.Repeat = ledger.PageRest, x.repeat
		}
		p.Page, p.Key = x.page.Page, pageKeyOf(x.standInName())
		p.Page.Index, p.Page.Targets = x.number, x.officers
		list = append(list, p)
	}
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
	return &openPage{Paging: *p, notice: n, reminds: x.page.reminds, withoutSpares: !x.needsSpare}
}

func (s *standInPages) names(p *ledger.Paging) pageNames {
	s.mu.Lock()
	defer s.mu.Unlock()
	return pageNames{own: s.find(p.Page.Index).standInName()}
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
	return true
}
