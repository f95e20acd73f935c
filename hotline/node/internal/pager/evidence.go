package pager

import (
	"encoding/json"
	"errors"
	"maps"
	"slices"
	"sync"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/ops/page"
)

// Each node tells the others how far its urgent pages have got, so that they can send what has not
// gone out (standin.go). The log cannot tell them: it gets a result only when all attempts have
// ended, and none for calls and merged pages.

const (
	// maxUnderWay is the longest that one attempt can take: two telephone calls with the longest
	// settings. A page without any result for that long has failed.
	maxUnderWay = 5 * time.Minute
	// maxReported limits the pages that one source reports. The least urgent are left out.
	maxReported = 2048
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
}

// pageNames are the names under which all nodes know a page.
type pageNames struct {
	own string // "" if the page is not reported
	// audience is shared by the pages that a flood would merge. While some are merged, the newest
	// page to the audience is also reported under this name.
	audience string
	merged   bool
}

// progress follows the attempts of one urgent page. A nil progress ignores them.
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
	untried []string // those of own that have not failed
	taken   outcome  // reached, shared, spared or ""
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
			officers[name] = &officerProgress{own: own, untried: slices.Clone(own)}
		}
	}
	now := x.pager.Now()
	x.mu.Lock()
	defer x.mu.Unlock()
	for name, before := range x.officers {
		if o := officers[name]; o != nil && !before.isReached() && len(before.untried) == 0 {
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
		case !wentOut(a):
			o.untried = slices.DeleteFunc(o.untried, func(channel string) bool { return channel == a.Channel })
		case x.pager.wakesInPerson(a.Channel, name):
			o.taken = reached
		case slices.Contains(o.own, a.Channel):
			o.taken = shared
		case o.taken == "":
			o.taken = spared
		}
	}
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
		Officers: map[string]outcome{}}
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
	name string
	*progress
}

func (e *evidence) set(from source, pages []namedProgress) {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.pages[from] = pages[:min(len(pages), maxReported)]
	if len(pages) == 0 {
		delete(e.pages, from)
	}
}

func (e *evidence) noteChannel(a *page.Attempt) {
	e.mu.Lock()
	defer e.mu.Unlock()
	if a.Result == hotline.PageTaken || a.Result == hotline.PageRefused || a.Result == hotline.PageTimedOut {
		e.failing[a.Channel] = !wentOut(a)
	}
}

func (e *evidence) hasFailed(channel string) bool {
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.failing[channel]
}

// ReportPages returns the value of group.Reply.Pages. A stuck node reports none, because what it
// has last sent may be long out of date.
func (pg *Pager) ReportPages() []byte {
	var reports []pageReport
	if pg.Pulse.Stuck() == nil {
		reports = pg.pageReports()
	}
	raw, _ := json.Marshal(reports) // plain data
	return raw
}

func (pg *Pager) pageReports() (reports []pageReport) {
	pg.evidence.mu.Lock()
	pages := slices.Concat(slices.Collect(maps.Values(pg.evidence.pages))...)
	pg.evidence.mu.Unlock()
	now := pg.Now()
	for _, p := range pages {
		if r, begun := p.report(p.name, now); begun {
			reports = append(reports, r)
		}
	}
	return reports
}

// progressOf returns the progress of a page that is about to be sent, or nil if it is not reported.
func (d *pageJobs) progressOf(p *ledger.Paging) *progress {
	if !isReported(p) {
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

// isReported reports whether a page is urgent and still needed.
func isReported(p *ledger.Paging) bool {
	return p.Stage != ledger.PageBreak && hotline.Urgency{Status: p.Page.Status, Precedence: p.Page.Precedence}.IsUrgent()
}

// publishProgress replaces what this node reports about the source's pages, and forgets the pages
// that have ended.
func (d *pageJobs) publishProgress(open []ledger.Paging, still map[uint64]bool) {
	var pages []namedProgress
	merged := map[string]bool{} // by the audiences of open pages
	for i := range open {
		p := &open[i]
		if !isReported(p) {
			continue
		}
		names := d.source.names(p)
		if x := d.progress[p.Page.Index]; x != nil && names.own != "" {
			pages = append(pages, namedProgress{names.own, x})
		}
		if x := d.newest[names.audience]; x != nil && names.merged && !merged[names.audience] {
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
