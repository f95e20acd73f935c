package pager

import (
	"context"
	"slices"
	"strings"
	"sync"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/ops/node/internal/attention"
	"example.org/hotline/ops/node/page"
)

// Calls are open pages that the ledger's rules do not know, and that leave without an entry.
type Calls struct {
	Name string // of the loop that delivers them
	Open func() []attention.Call
	// Woke, if set, learns that a channel which wakes people has taken a call's page.
	Woke func(key string)
	// Due, if set, signals that a page has become due. Otherwise that is seen within a second.
	Due <-chan struct{}
	// Stale says that the calls come from a node without a leader.
	Stale bool
}

// RunCalls delivers calls until ctx ends. It begins with one page for each open call that is not
// known to have gone out.
func (pg *Pager) RunCalls(ctx context.Context, calls Calls) {
	s := &unloggedPages{Pager: pg, calls: calls, pages: map[uint64]*callState{}, started: pg.Now()}
	isDoubtful := func(c attention.Call) bool { return s.isLeaders(&c) && s.sentEarlier(&c) == nil }
	if slices.ContainsFunc(calls.Open(), isDoubtful) {
		pg.askWhatWasSent(ctx)
	}
	pg.run(ctx, calls.Name, s, calls.Due)
}

// unloggedPages is the source of the pages for calls. It keeps in memory the state that the ledger
// keeps for its own pages.
type unloggedPages struct {
	*Pager
	calls   Calls
	started hotline.Time

	mu    sync.Mutex
	pages map[uint64]*callState // by a number in place of the index of a Due entry
	count uint64
}

// callState is the progress of a call's newest page.
type callState struct {
	call   attention.Call
	origin string // the key of the call that this one replaces, or its own
	delivery
	sending sentPage // the newest page, as far as it is known at its beginning
}

func (s *unloggedPages) open(now hotline.Time) (list []ledger.Paging) {
	calls := s.calls.Open()
	s.mu.Lock()
	defer s.mu.Unlock()
	closed := map[string]uint64{}
	for n, x := range s.pages {
		closed[x.call.Key] = n
	}
	for _, c := range calls {
		origin := c.Key
		c = s.stillTrue(c)
		n, known := closed[c.Key]
		if delete(closed, c.Key); !known {
			s.count++
			n, s.pages[s.count] = s.count, new(callState)
		}
		x := s.pages[n]
		isDue := !known || c.Repeat != x.call.Repeat
		x.call, x.origin = c, origin
		isDue = isDue && !s.adoptEarlierPage(x, now)
		list = append(list, x.paging(n, now))
		if isDue {
			s.logDuePage(&list[len(list)-1].Page)
		}
	}
	for _, n := range closed {
		if x := s.pages[n]; !x.isUnderWay() {
			delete(s.pages, n)
		} else {
			list = append(list, x.paging(n, now))
			list[len(list)-1].Stage = ledger.PageBreak
		}
	}
	return list
}

// isLeaders reports whether the call is one that any leader would send.
func (s *unloggedPages) isLeaders(c *attention.Call) bool { return c.Queue != "" && !s.calls.Stale }

// sentEarlier returns the page that a former leader has sent for the call's newest repetition, or
// nil.
func (s *unloggedPages) sentEarlier(c *attention.Call) *sentPage {
	if !s.isLeaders(c) {
		return nil
	}
	if c.Replacement != nil {
		c = c.Replacement // the former leader may not have known the items that remain
	}
	if p, known := s.sent.find(sentCallName(c)); known && p.began <= s.started && p.covers(c) {
		return &p
	}
	return nil
}

// adoptEarlierPage takes a former leader's page for the one that is due, and reports whether there
// was one. The caller holds mu.
func (s *unloggedPages) adoptEarlierPage(x *callState, now hotline.Time) bool {
	p := s.sentEarlier(&x.call)
	if p == nil || x.isUnderWay() {
		return false
	}
	x.sending = *p
	x.delivery = delivery{repeat: x.call.Repeat, routes: p.Routes, endedAt: now, taken: takenAttempts(p.Result.Attempts)}
	return true
}

// rememberOutcome keeps what the channels have taken for a later leader. The caller holds mu.
func (s *unloggedPages) rememberOutcome(x *callState) {
	if s.isLeaders(&x.call) {
		x.sending.Result.Attempts = x.taken
		s.sent.add(x.sending)
	}
}

// stillTrue returns the call to deliver for c. If the item that c names has ended before any channel
// took the page, that is a call which names one that still waits.
func (s *unloggedPages) stillTrue(c attention.Call) attention.Call {
	if c.Replacement == nil {
		return c
	}
	for _, x := range s.pages {
		if x.origin == c.Key && len(x.taken) > 0 {
			return x.call
		}
	}
	return *c.Replacement
}

// paging returns the next step for a call.
func (x *callState) paging(number uint64, now hotline.Time) ledger.Paging {
	p := x.nextStep(x.call.Repeat, now)
	p.Page, p.Key = x.call.Effect(), pageKeyOf(x.call.Key)
	p.Page.Index = number
	return p
}

// startDue starts every page that is due: package attention has merged them already.
func (s *unloggedPages) startDue(open []ledger.Paging, _ hotline.Time, start func(*ledger.Paging) bool) {
	startAllDue(open, start)
}

func (s *unloggedPages) callOf(p *ledger.Paging) *attention.Call {
	s.mu.Lock()
	defer s.mu.Unlock()
	return new(s.pages[p.Page.Index].call)
}

// names also gives the topic of a call that pages once. A follower that has started after a change
// of shift expects that page for other officers, and must not send it again.
func (s *unloggedPages) names(p *ledger.Paging) pageNames {
	c := s.callOf(p)
	if c.Repeats() || c.Queue == "" {
		return pageNames{own: c.Queue}
	}
	return pageNames{own: c.Queue, audience: c.Topic(), merged: true}
}

func (s *unloggedPages) describe(p *ledger.Paging) *openPage {
	x := s.describeCall(s.callOf(p), p)
	x.notice.Stale = s.calls.Stale
	sent := alarmOf(p)
	x.onRetried = func(c *copies) { s.noteRetries(sent, c) }
	return x
}

// noteRetries notes which channels have taken a call's page after its outcome was recorded.
func (s *unloggedPages) noteRetries(a alarm, c *copies) {
	s.mu.Lock()
	defer s.mu.Unlock()
	x := s.pages[a.due]
	if x == nil || x.repeat != a.repeat || x.isUnderWay() {
		return
	}
	x.taken = c.taken(len(x.routes))
	s.rememberOutcome(x)
	s.tellIfWoken(x)
}

func (pg *Pager) describeCall(c *attention.Call, p *ledger.Paging) *openPage {
	n := pg.noticeOf(&p.Page)
	n.Key, n.Repeat, n.Rung = c.Key, p.Repeat, c.Item.Rung
	if c.Count > 1 || c.Item.Cause == desk.CauseHit {
		n.Waiting = c.Count
	}
	switch cause := c.Item.Cause; {
	case cause == desk.CauseFinding:
		// Only the codes leave: the texts would tell a paging provider where the party is weak.
		n.Event, n.Duty = page.NotReady, strings.Join(c.Codes, " ")
	case cause != desk.CauseDuty:
		n.Event, n.Duty = page.Event(cause), string(cause)
	case p.Page.Duty == hotline.DutyAwait:
		n.Event = page.Telephone
	}
	x := &openPage{Paging: *p, notice: n, reminds: c.Reminds}
	x.alsoPaged = pg.othersToWake(x)
	return x
}

func (s *unloggedPages) record(_ context.Context, e *hotline.Page) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	x := s.pages[e.Due]
	if x == nil { // the call has ended before its page began
		return !e.Intent()
	}
	x.note(e, s.Now())
	if e.Intent() {
		x.sending = sentPage{Name: sentCallName(&x.call), Count: x.call.Count, Routes: e.Routes, began: s.Now()}
	}
	s.rememberOutcome(x)
	s.tellIfWoken(x)
	return true
}

// tellIfWoken calls Calls.Woke if that is due. The caller holds mu.
func (s *unloggedPages) tellIfWoken(x *callState) {
	wakes := func(a hotline.PageAttempt) bool { return !s.Channels.Informs(a.Channel) }
	if s.calls.Woke != nil && slices.ContainsFunc(x.taken, wakes) {
		s.calls.Woke(x.call.Key)
	}
}
