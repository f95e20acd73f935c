package ledger

import (
	"bytes"
	"cmp"
	"maps"
	"slices"

	"example.org/hotline/hotline"
)

// Page channels can fail, and the leader can crash while paging. So the log first records the
// intent to page, with its routes, and later the result (SPEC §6.10). A new leader resumes intents
// that have no result, under the same key.

// pageState tracks the pages for one due entry. It is attached to its duty while the duty is open
// and on that rung. After that it is kept until its result is logged.
type pageState struct {
	Page   Effect // the Page effect, with the time of its rung
	Key    hotline.PageKey
	Scope  hotline.Scope
	Repeat uint64 // number of the latest repeated page whose intent is logged
	Routes []hotline.PageRoute
	Ended  bool                  // whether the result of the newest intent to page is logged
	Taken  []hotline.PageAttempt // attempts that succeeded

	duty *Duty
}

func (p *pageState) isIntentLogged() bool { return len(p.Routes) > 0 }

// PagingStage is the step that the leader must take next for a page.
type PagingStage uint8

const (
	PageIntend PagingStage = 1 // record the intent with its routes; send nothing before
	PageTry    PagingStage = 2 // send the page and record the result
	PageRest   PagingStage = 3 // the result is logged; alarms raised on channels stay open
	PageBreak  PagingStage = 4 // the intent is obsolete: stop sending, and record the result
)

// Paging is an open page and its next step.
type Paging struct {
	Stage  PagingStage
	Key    hotline.PageKey
	Page   Effect // names the officers to page; its Index is that of the due entry
	Repeat uint64 // number of the repetition that is next or in progress; 0: the first alarm
	Routes []hotline.PageRoute
	Taken  []hotline.PageAttempt
	Again  bool // a repetition is due and waits for the current alarm to finish
}

// Pagings returns every open page at t, the most urgent first. A page that is not in the list has
// ended.
func (s *State) Pagings(t hotline.Time) []Paging {
	open := slices.SortedFunc(maps.Values(s.pagings), func(a, b *pageState) int {
		return cmp.Or(a.Page.urgency().Compare(b.Page.urgency()), cmp.Compare(a.Page.Index, b.Page.Index))
	})
	list := make([]Paging, len(open))
	for i, p := range open {
		list[i] = p.nextPagingStep(s, t)
	}
	return list
}

func (p *pageState) nextPagingStep(s *State, t hotline.Time) Paging {
	x := Paging{Key: p.Key, Page: p.Page, Repeat: p.Repeat, Routes: p.Routes, Taken: p.Taken}
	if p.duty != nil {
		x.Page.Deadline, x.Page.Overdue = p.duty.Deadline, p.duty.Overdue
	}
	switch {
	case p.duty == nil:
		x.Stage = PageBreak
	case !p.isIntentLogged():
		x.Stage = PageIntend
	case !p.Ended:
		_, n := p.duty.lastRepeatedPage(t)
		x.Stage, x.Again = PageTry, n > 0 && uint64(n) > p.Repeat
	default:
		x.Stage = PageRest
		if at, n := p.duty.lastRepeatedPage(t); n > 0 && uint64(n) > p.Repeat {
			again := s.repeatedPageEffect(p.duty, at, n)
			again.Index, again.Time = p.Page.Index, p.Page.Time
			x.Stage, x.Page, x.Repeat = PageIntend, again, uint64(n)
		}
	}
	return x
}

// startPaging starts paging for a rung, and stops paging for the duty's lower rungs.
func (s *State) startPaging(d *Duty, scope hotline.Scope, e Effect) {
	s.stopPaging(d)
	d.Paged = e.Index + 1
	s.pagings[e.Index] = &pageState{Page: e, Key: hotline.PageKeyOf(s.convention, s.self, s.generation, e.Index),
		Scope: scope, duty: d}
}

// stopPaging stops paging for a duty that was done or has reached its next rung. A logged intent is
// kept until its result is logged too.
func (s *State) stopPaging(d *Duty) {
	if d.Paged == 0 {
		return
	}
	index := d.Paged - 1
	d.Paged = 0
	p := s.pagings[index]
	if p == nil {
		return
	}
	p.duty = nil
	if !p.isIntentLogged() || p.Ended {
		delete(s.pagings, index)
	}
}

// applyPageCommand handles an intent to page, or its result.
func (r *commandRun) applyPageCommand() error {
	x := r.c.Page
	if x == nil {
		return hotline.Refuse(hotline.CodeMalformed, "the command carries no page")
	}
	if err := x.Validate(); err != nil {
		return err
	}
	p := r.s.pagings[x.Due]
	if p == nil {
		return hotline.Refuse(hotline.CodeNotOwed, "entry %d has no open page", x.Due)
	}
	if !bytes.Equal(x.Key, p.Key[:]) {
		return hotline.Refuse(hotline.CodeHeader, "the key is not that of the page for entry %d", x.Due)
	}
	if x.Intent() {
		return r.recordPageIntent(p, x)
	}
	return r.recordPageResult(p, x)
}

func (r *commandRun) recordPageIntent(p *pageState, x *hotline.Page) error {
	switch {
	case p.duty == nil:
		return hotline.Refuse(hotline.CodeNotOwed, "the page for entry %d is no longer needed", x.Due)
	case p.isIntentLogged() && (!p.Ended || x.Repeat <= p.Repeat):
		return hotline.Refuse(hotline.CodeDuplicate, "the intent for page %d of entry %d is already recorded",
			p.Repeat, x.Due)
	case !p.isIntentLogged() && x.Repeat != 0:
		return hotline.Refuse(hotline.CodeReference, "the first alarm is not recorded: it comes before a repetition")
	}
	targets, ok := r.s.targetsForPageRepeat(p, x.Repeat, r.t)
	switch {
	case !ok:
		return hotline.Refuse(hotline.CodeNotOwed, "page %d for entry %d is not due", x.Repeat, x.Due)
	case len(targets) > 0 && !routesMatchOfficers(x.Routes, targets):
		return hotline.Refuse(hotline.CodeHeader, "the routes must reach each of %v exactly once", targets)
	}
	r.addEntry(hotline.EntryPage, p.Scope, hotline.Outside, x)
	p.Routes, p.Repeat, p.Ended, p.Taken = x.Routes, x.Repeat, false, nil
	return nil
}

// targetsForPageRepeat returns the officers to page, and whether this repetition is due at t. If a
// projection hides the duty, repetitions are assumed to be due and no officers are returned.
func (s *State) targetsForPageRepeat(p *pageState, repeat uint64, t hotline.Time) (targets []string, ok bool) {
	if repeat == 0 {
		return p.Page.Targets, true
	}
	if len(p.duty.Clocks) == 0 {
		return nil, true
	}
	if _, newest := p.duty.lastRepeatedPage(t); newest < 0 || repeat > uint64(newest) {
		return nil, false
	}
	c := &p.duty.Clocks[p.duty.Next-1]
	return s.repeatedPageEffect(p.duty, c.Due+hotline.Time(repeat)*c.Repeat, int64(repeat)).Targets, true
}

func (r *commandRun) recordPageResult(p *pageState, x *hotline.Page) error {
	switch {
	case !p.isIntentLogged() || x.Repeat != p.Repeat:
		return hotline.Refuse(hotline.CodeReference, "page %d of entry %d has no recorded intent", x.Repeat, x.Due)
	case p.Ended:
		return hotline.Refuse(hotline.CodeDuplicate, "the result of page %d of entry %d is already recorded",
			x.Repeat, x.Due)
	}
	var taken []hotline.PageAttempt
	for _, a := range x.Attempts {
		if a.Route >= uint64(len(p.Routes)) {
			return hotline.Refuse(hotline.CodeReference, "an attempt names route %d, but there are %d, numbered from 0",
				a.Route, len(p.Routes))
		}
		if a.Result == hotline.PageTaken {
			taken = append(taken, a)
		}
	}
	r.addEntry(hotline.EntryPage, p.Scope, hotline.Outside, x)
	p.Ended, p.Taken = true, taken
	if p.duty == nil {
		delete(r.s.pagings, x.Due)
	}
	return nil
}

// routesMatchOfficers reports whether the routes name each target once, and no other.
func routesMatchOfficers(routes []hotline.PageRoute, officers []string) bool {
	var named []string
	for i := range routes {
		named = append(named, routes[i].Targets...)
	}
	want := slices.Clone(officers)
	slices.Sort(named)
	slices.Sort(want)
	return slices.Equal(named, want)
}

// startPagingForHiddenDuty starts paging for a duty that the projection hides because it concerns
// only third parties.
func (r *Replay) startPagingForHiddenDuty(index uint64, e *hotline.Entry, due *hotline.Due) {
	if len(due.Targets) == 0 {
		return
	}
	s := r.s
	s.pagings[index] = &pageState{Page: Effect{Type: Page, ID: due.Subject, Index: index, Duty: due.Duty,
		Time: due.Due, Office: due.Office, Targets: due.Targets},
		Key: hotline.PageKeyOf(s.convention, s.self, s.generation, index), Scope: e.Scope, duty: &Duty{}}
}
