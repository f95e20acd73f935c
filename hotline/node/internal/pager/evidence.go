package pager

import (
	"encoding/json"
	"errors"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/ops/page"
)

// Each node tells the others how far its pages have got, so that they can send what has not gone
// out (standin.go). The log cannot tell them: it gets a result only when all attempts have ended,
// and none for calls and merged pages.

const (
	// maxUnderWay is the longest that one attempt can take: two telephone calls with the longest
	// settings. A page without any result for that long has failed.
	maxUnderWay = 5 * time.Minute
	// maxReported limits the pages that one source reports. The least urgent are left out.
	maxReported = 2048
	// allPages names an empty report, with which a node says that it leaves out no page. A node of
	// version 0.8 reports only the urgent ones.
	allPages = "all"
)

// outcome says how far a page has got for one officer. Nodes of different versions read it.
type outcome string

const (
	underWay outcome = "under-way"
	reached  outcome = "reached" // a channel took it for the officer's address, or a telephone rang
	shared   outcome = "shared"  // the officer's own channel took it, for its shared recipients
	spared   outcome = "spared"  // the officer's own channels failed, and a spare took it
	failed   outcome = "failed"
)

// pageReport is what a node says about the newest repetition of one page.
type pageReport struct {
	Name     string             `json:"name"` // see pageNames
	Repeat   uint64             `json:"repeat"`
	Running  bool               `json:"running"` // the next repetition waits for this one to end
	Age      hotline.Time       `json:"age"`     // since it began
	Officers map[string]outcome `json:"officers"`

	began hotline.Time // by the clock of the node that reads the report
}

// pageNames are the names under which all nodes know a page.
type pageNames struct {
	own string // "" if the page is not reported
	// audience is shared by the pages that a flood would merge. While some are merged, the newest
	// page to the audience is also reported under this name.
	audience string
	merged   bool
}

// progress follows the attempts of one page. A nil progress ignores them.
type progress struct {
	pager *Pager

	mu       sync.Mutex
	officers map[string]*officerProgress // nil until the page has begun
	repeat   uint64
	running  bool
	began    hotline.Time
	moved    time.Time // when it began, or an attempt last ended
}

type officerProgress struct {
	own     []string // see Pager.ownChannels
	route   []string // all channels of the officer's route
	untried []string // those of own that have not failed; without own channels, those of route
	taken   outcome  // reached, shared, spared or ""
	// called is set if the telephone rang for an earlier repetition of a page that rings only once.
	// The other channels then take its place.
	called bool
}

// hasFailed reports whether this node has tried all that it can, and has achieved less.
func (o *officerProgress) hasFailed() bool {
	return len(o.untried) == 0 && !o.isReached() && (len(o.own) > 0 || o.taken == "")
}

func (o *officerProgress) isReached() bool { return o.taken == reached || o.taken == shared }

// begin starts a repetition. An officer for whom the last one failed stays failed until an attempt
// succeeds. Otherwise a channel that hangs until the next repetition would always look busy.
func (x *progress) begin(p *openPage) {
	if x == nil {
		return
	}
	officers := map[string]*officerProgress{}
	for i, route := range p.Routes {
		for _, name := range p.noticeForRoute(i).Targets {
			own := x.pager.ownChannels(hotline.PageRoute{Targets: []string{name}, Channels: route.Channels})
			o := &officerProgress{own: own, route: route.Channels, untried: slices.Clone(own)}
			if len(own) == 0 {
				o.untried = slices.Clone(route.Channels)
			}
			officers[name] = o
		}
	}
	now := x.pager.Now()
	x.mu.Lock()
	defer x.mu.Unlock()
	for name, before := range x.officers {
		if o := officers[name]; o != nil && before.hasFailed() {
			o.untried = nil
		}
	}
	x.officers, x.repeat, x.began, x.moved = officers, p.Repeat, now, time.Now()
}

// inherit takes over a page that has ended, with the attempts that succeeded.
func (x *progress) inherit(p *openPage) {
	x.begin(p)
	for _, a := range p.Taken {
		n := p.noticeForRoute(int(a.Route))
		x.note(&n, &page.Attempt{Channel: a.Channel, Result: a.Result})
	}
}

func (x *progress) setRunning(running bool) {
	if x == nil {
		return
	}
	x.mu.Lock()
	defer x.mu.Unlock()
	x.running = running
}

// note takes in an attempt. A channel that is busy with other pages has not failed, unless they do.
func (x *progress) note(n *page.Notice, a *page.Attempt) {
	if x == nil || a.Result == hotline.PageCancelled ||
		a.Result == hotline.PageBusy && !x.pager.evidence.hasFailed(a.Channel) {
		return
	}
	channels := x.pager.Channels
	x.mu.Lock()
	defer x.mu.Unlock()
	if n.Repeat != x.repeat {
		return
	}
	x.moved = time.Now()
	for _, name := range n.Targets {
		o := x.officers[name]
		switch {
		case o == nil || o.taken == reached || !channels.Reaches(a.Channel, name) && a.Result == hotline.PageTaken:
		case rangBefore(a):
			x.turnToOtherChannels(o, name, a.Channel)
		case !wentOut(a):
			o.untried = slices.DeleteFunc(o.untried, func(channel string) bool { return channel == a.Channel })
		case x.pager.wakesInPerson(a.Channel, name) || o.called && x.pager.wakes(a.Channel, name):
			o.taken = reached
		case slices.Contains(o.own, a.Channel):
			o.taken = shared
		case len(o.own) == 0:
			o.taken, o.untried = spared, nil
		case o.taken == "":
			o.taken = spared
		}
	}
}

// turnToOtherChannels notes that a telephone does not ring again for this page.
func (x *progress) turnToOtherChannels(o *officerProgress, officer, telephone string) {
	isSpent := func(channel string) bool { return channel == telephone || !x.pager.wakes(channel, officer) }
	o.route = slices.DeleteFunc(slices.Clone(o.route), isSpent)
	if !o.called {
		o.called, o.untried = true, slices.Clone(o.route)
	}
	o.untried = slices.DeleteFunc(o.untried, isSpent)
	if len(o.route) == 0 {
		o.taken = reached
	}
}

// calledOnce is the error of a telephone that does not ring again, because the page is not urgent.
type calledOnce interface {
	error
	RangBefore()
}

func rangBefore(a *page.Attempt) bool {
	_, ok := errors.AsType[calledOnce](a.Err)
	return ok
}

// ringing is the error of a telephone call that was not answered.
type ringing interface {
	error
	Rang() bool
}

// wentOut reports whether an attempt did all that a node can do. A call from another node would not
// wake somebody who sleeps through this one.
func wentOut(a *page.Attempt) bool {
	call, missed := errors.AsType[ringing](a.Err)
	return a.Result == hotline.PageTaken || missed && call.Rang()
}

// report returns nothing for a page that has not begun.
func (x *progress) report(name string, now hotline.Time) (r pageReport, begun bool) {
	x.mu.Lock()
	defer x.mu.Unlock()
	moves := time.Since(x.moved) < maxUnderWay
	r = pageReport{Name: name, Repeat: x.repeat, Running: x.running && moves, Age: now - x.began,
		Officers: map[string]outcome{}, began: x.began}
	for officer, o := range x.officers {
		switch {
		case !o.isReached() && len(o.untried) > 0 && moves:
			r.Officers[officer] = underWay
		case o.taken == "":
			r.Officers[officer] = failed
		default:
			r.Officers[officer] = o.taken
		}
	}
	return r, x.officers != nil
}

// evidence holds the pages that a node reports.
type evidence struct {
	mu      sync.Mutex
	pages   map[source][]namedProgress
	failing map[string]bool // by channel: whether the last attempt that got its turn failed
}

type namedProgress struct {
	name      string
	*progress // nil for a page that waits for its turn
}

func (e *evidence) set(from source, pages []namedProgress) {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.pages[from] = pages
	if len(pages) == 0 {
		delete(e.pages, from)
	}
}

func (e *evidence) noteChannel(a *page.Attempt) {
	e.mu.Lock()
	defer e.mu.Unlock()
	if a.Result == hotline.PageTaken || a.Result == hotline.PageRefused || a.Result == hotline.PageTimedOut {
		e.failing[a.Channel] = !wentOut(a) && !rangBefore(a)
	}
}

func (e *evidence) hasFailed(channel string) bool {
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.failing[channel]
}

// ReportPages returns the value of group.Reply.Pages. A stuck node leaves out what it has sent as
// leader, because nobody can tell from that whether it still keeps up.
func (pg *Pager) ReportPages() []byte {
	reports := pg.pageReports()
	if pg.Pulse.Stuck() != nil {
		reports = slices.DeleteFunc(reports, func(r pageReport) bool {
			return r.Name != allPages && !strings.HasPrefix(r.Name, standInName(""))
		})
	}
	raw, _ := json.Marshal(reports) // plain data
	return raw
}

func (pg *Pager) pageReports() (reports []pageReport) {
	pg.evidence.mu.Lock()
	sources := slices.Collect(maps.Values(pg.evidence.pages))
	pg.evidence.mu.Unlock()
	now, complete := pg.Now(), true
	for _, pages := range sources {
		complete = complete && len(pages) <= maxReported
		for _, p := range pages[:min(len(pages), maxReported)] {
			if p.progress == nil {
				reports = append(reports, pageReport{Name: p.name, Running: true})
			} else if r, begun := p.report(p.name, now); begun {
				reports = append(reports, r)
			}
		}
	}
	if complete {
		reports = append(reports, pageReport{Name: allPages})
	}
	return reports
}

// progressOf returns the progress of a page that is about to be sent, or nil if it has ended.
func (d *pageJobs) progressOf(p *ledger.Paging) *progress {
	if p.Stage == ledger.PageBreak {
		return nil
	}
	x := d.progress[p.Page.Index]
	if x == nil {
		x = &progress{pager: d.Pager}
		d.progress[p.Page.Index] = x
	}
	if audience := d.source.names(p).audience; audience != "" {
		d.newest[audience] = x
	}
	return x
}

// publishProgress replaces what this node reports about the source's pages, and forgets the pages
// that have ended.
func (d *pageJobs) publishProgress(open []ledger.Paging, still map[uint64]bool) {
	var pages []namedProgress
	merged := map[string]bool{} // by the audiences of open pages
	// A page that waits behind pages which fail is left out, so that a follower sends it.
	channels := d.Channels.Names()
	works := len(channels) > 0 && !slices.ContainsFunc(channels, d.evidence.hasFailed)
	for i := range open {
		p := &open[i]
		if p.Stage == ledger.PageBreak {
			continue
		}
		names := d.source.names(p)
		waits := works && p.Stage != ledger.PageRest && d.jobs[p.Page.Index] == nil
		switch x := d.progress[p.Page.Index]; {
		case names.own == "":
		case waits && !d.hasFreeSlot(p):
			pages = append(pages, namedProgress{name: names.own})
		case x != nil:
			pages = append(pages, namedProgress{names.own, x})
		}
		if x := d.newest[names.audience]; (x != nil || waits) && names.merged && !merged[names.audience] {
			pages = append(pages, namedProgress{names.audience, x})
		}
		merged[names.audience] = merged[names.audience] || names.merged
	}
	maps.DeleteFunc(d.progress, func(index uint64, _ *progress) bool { return !still[index] })
	maps.DeleteFunc(d.newest, func(audience string, _ *progress) bool {
		_, isOpen := merged[audience]
		return !isOpen
	})
	d.evidence.set(d.source, pages)
}
