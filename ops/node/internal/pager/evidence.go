package pager

import (
	"encoding/json"
	"maps"
	"slices"
	"strings"
	"sync"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/ops/node/page"
)

// Each node tells the others how far its pages have got, so that they can send what has not gone
// out (standin.go). The log cannot tell them: it gets a result only when all attempts have ended,
// and none for calls and merged pages.

const (
	// maxReported limits the pages that one source reports. The least urgent are left out.
	maxReported = 2048
	// allPages names an empty report, with which a node says that it leaves out no page. A node of
	// version 0.8 reports only the urgent ones.
	allPages = "all"
)

// outcome says how far a page has got for one officer. Do not add one: a follower of an older
// version would take it for a failure, and send the page again.
type outcome string

const (
	silent   outcome = "" // the node reports nothing
	underWay outcome = "under-way"
	reached  outcome = "reached" // the officer's own channel took it for them, or their phone rang
	shared   outcome = "shared"  // the officer's own channel took it, for its shared recipients
	spared   outcome = "spared"  // the officer's own channels failed, and a spare took it
	failed   outcome = "failed"
)

func (o outcome) isReached() bool { return o == reached || o == shared }

// pageReport is what a node says about the newest repetition of one page.
type pageReport struct {
	Name     string             `json:"name"` // see pageNames
	Repeat   uint64             `json:"repeat"`
	Running  bool               `json:"running"` // the next repetition waits for this one to end
	Age      hotline.Time       `json:"age"`     // since it began
	Officers map[string]outcome `json:"officers"`
	// Channels is set if the page goes over every channel. For each officer, it says which of the
	// channels with their address are under way, have reached them, or have failed. Versions up to
	// 0.9 leave it out.
	Channels map[string]map[string]outcome `json:"channels,omitempty"`
	// Sent is set only in the report named sentPages.
	Sent []sentPage `json:"sent,omitempty"`

	began hotline.Time // by the clock of the node that reads the report
}

// beganSince reports whether the page began at t or later, by our clock.
func (r pageReport) beganSince(t hotline.Time) bool { return r.began >= t-clockSlack }

// isOpen reports whether the outcome of the page may still get worse.
func (r pageReport) isOpen() bool { return r.Running || r.has(underWay) }

func (r pageReport) has(o outcome) bool {
	return slices.Contains(slices.Collect(maps.Values(r.Officers)), o)
}

// pageNames are the names under which all nodes know a page.
type pageNames struct {
	own string // "" if the page is not reported
	// audience is shared by the pages that a flood would merge. While some are merged, the newest
	// page to the audience is also reported under this name.
	audience string
	merged   bool
}

func (n pageNames) list() []string {
	return slices.DeleteFunc([]string{n.own, n.audience}, func(name string) bool { return name == "" })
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
	if sent := pg.sent.report(pg.Now()); len(sent) > 0 {
		reports = append(reports, pageReport{Name: sentPages, Sent: sent})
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
