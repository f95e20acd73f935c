package pager

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/node/internal/attention"
)

// The log does not hold the outcome of a call, nor that of a rung whose leader lost the lead before
// the commit. So each node remembers such outcomes, its own and those that other nodes report, and
// a new leader goes on from them as it does from the log. Without one it sends the page.

const (
	// maxSent limits the outcomes that a node remembers.
	maxSent = 512
	// keepSent is how long a node remembers an outcome for which it sees no open call.
	keepSent = 2 * time.Minute
	// takeOverWait is how long a new leader lets a doubtful page wait for the other nodes' reports.
	// One of them is often dead.
	takeOverWait = 500 * time.Millisecond
	// sentPages names the report that carries the outcomes. Version 0.13 ignores it.
	sentPages = "sent"
)

// sentPage is the outcome of a page that some channel has taken.
type sentPage struct {
	Name   string              `json:"name"`            // see sentCallName and sentRungName
	Age    hotline.Time        `json:"age"`             // since it began; set only in a report
	Count  int                 `json:"count,omitempty"` // of the items that a call stood for
	Routes []hotline.PageRoute `json:"routes,omitempty"`
	Result hotline.Page        `json:"result"`

	began hotline.Time // by our clock
	used  time.Time    // when it was added, or its call was last seen open
}

// sentCallName is alike on all nodes, unlike the key of a call whose item has no time of arrival.
func sentCallName(c *attention.Call) string {
	it := &c.Item
	return fmt.Sprintf("%s %s %s %d %q", c.Queue, it.Cause, it.Duty.Subject, it.Duty.Seat, it.Name)
}

func sentRungName(e *hotline.Page) string { return fmt.Sprintf("%x %d", e.Key, e.Repeat) }

// covers reports whether the page has done all that the call's newest repetition would.
func (p *sentPage) covers(c *attention.Call) bool {
	return p.Count >= c.Count && p.began >= max(c.Due, c.Since)-clockSlack
}

// sentMemory holds outcomes by name. The zero value is ready for concurrent use.
type sentMemory struct {
	mu    sync.Mutex
	pages map[string]sentPage
}

// add remembers an outcome, unless a later one of that name is known.
func (m *sentMemory) add(p sentPage) {
	taken := len(takenAttempts(p.Result.Attempts))
	m.mu.Lock()
	defer m.mu.Unlock()
	before, known := m.pages[p.Name]
	// A report gives the time only roughly, and retries may have added to what it says.
	addsToIt := taken > len(takenAttempts(before.Result.Attempts)) && p.began >= before.began-clockSlack
	isNews := p.began > before.began || addsToIt
	if taken == 0 || known && !isNews || !known && len(m.pages) >= maxSent {
		return
	}
	if m.pages == nil {
		m.pages = map[string]sentPage{}
	}
	p.used = time.Now()
	m.pages[p.Name] = p
}

func (m *sentMemory) find(name string) (sentPage, bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	p, known := m.pages[name]
	return p, known
}

func (m *sentMemory) forget(name string) {
	m.mu.Lock()
	defer m.mu.Unlock()
	delete(m.pages, name)
}

// keep forgets the outcomes that have long belonged to none of the open calls.
func (m *sentMemory) keep(open []attention.Call) {
	m.mu.Lock()
	defer m.mu.Unlock()
	for _, c := range open {
		for _, named := range []*attention.Call{&c, c.Replacement} {
			if named == nil {
				continue
			}
			if p, known := m.pages[sentCallName(named)]; known {
				p.used = time.Now()
				m.pages[p.Name] = p
			}
		}
	}
	maps.DeleteFunc(m.pages, func(_ string, p sentPage) bool { return time.Since(p.used) > keepSent })
}

// report returns the outcomes for another node.
func (m *sentMemory) report(now hotline.Time) []sentPage {
	m.mu.Lock()
	defer m.mu.Unlock()
	list := slices.Collect(maps.Values(m.pages))
	for i := range list {
		list[i].Age = now - list[i].began
	}
	// After the clock was set back, the age of a page is unknown.
	return slices.DeleteFunc(list, func(p sentPage) bool { return p.Age < 0 })
}

// learn takes in another node's report. Counting from the time of our question makes no page look
// newer than it is, however long the answer took.
func (m *sentMemory) learn(reported []sentPage, asked hotline.Time) {
	for _, p := range reported {
		p.began = asked - p.Age
		m.add(p)
	}
}

// askWhatWasSent learns of the pages that the former leader has sent in its last moments.
func (pg *Pager) askWhatWasSent(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, takeOverWait)
	defer cancel()
	pg.askNodes(ctx, pg.Group.OtherNodes())
}
