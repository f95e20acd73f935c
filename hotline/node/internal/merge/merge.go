// Package merge decides which pages go out when many duties towards one party are open. People who
// get a page a second cannot find the one from another party among them.
//
// A page that is merged into another is never started, so the log holds no intent and no result for
// it: the record lists exactly the messages that were sent (SPEC §6.10).
package merge

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
)

const (
	// singly is the number of open pages in a queue up to which each goes by itself, at once.
	singly = 5
	// singlyOwn is the same for duties without a peer, which only our own scripts make in bulk.
	singlyOwn = 50
	// pause separates two merged pages to one audience, in milliseconds.
	pause hotline.Time = 60_000
)

// queue is what like pages have in common. A flood of ROUTINE or EXERCISE holds back no ACTUAL
// FLASH.
type queue struct {
	duty       hotline.Duty
	peer       hotline.Party
	seat       hotline.Seats
	status     hotline.Status
	precedence hotline.Precedence
}

func queueForPage(p *ledger.Paging) queue {
	return queue{p.Page.Duty, p.Page.Peer, p.Page.Seat, p.Page.Status, p.Page.Precedence}
}

// audience is a queue on one rung. A higher rung never waits for a lower one.
type audience struct {
	queue
	office, targets string
}

// cover says that a page was merged, and into which.
type cover struct {
	by     uint64 // due entry of the page that went out; 0 if none has yet
	repeat uint64 // repeat number of the merged page
}

// Pages holds what one leader has merged. Its zero value is ready to use, so a new leader begins
// with one page to each audience.
type Pages struct {
	sizes  map[queue]int
	covers map[uint64]cover // the pages that a merged page covers, by due entry
	last   map[audience]hotline.Time
}

// Waiting returns the number of duties that a message about p stands for, or 0 for p's alone.
func (m *Pages) Waiting(p *ledger.Paging) int {
	_, merged := m.covers[p.Page.Index]
	if n := m.sizes[queueForPage(p)]; n > singlyOwn || p.Page.Peer != "" && n > singly || merged && n > 1 {
		return n
	}
	return 0
}

// Start calls start for each page that awaits its intent and should go out now. start reports
// whether it began the page. open holds all open pages.
func (m *Pages) Start(open []ledger.Paging, now hotline.Time, start func(*ledger.Paging) bool) {
	live := m.update(open, now)
	var order []audience
	pending := map[audience][]*ledger.Paging{}
	for i := range open {
		p := &open[i]
		c, merged := m.covers[p.Page.Index]
		switch {
		case p.Stage != ledger.PageIntend:
		case !merged && m.Waiting(p) == 0:
			start(p)
		case c.repeat == p.Repeat && coversMergedPages(live[c.by]):
		default:
			a := audience{queueForPage(p), p.Page.Office, strings.Join(p.Page.Targets, " ")}
			if pending[a] == nil {
				order = append(order, a)
			}
			pending[a] = append(pending[a], p)
			m.covers[p.Page.Index] = cover{}
		}
	}
	for _, a := range order {
		if _, paused := m.last[a]; paused {
			continue
		}
		// The oldest goes, so that repeated alarms keep one key in the receiving systems.
		list := pending[a]
		slices.SortFunc(list, func(x, y *ledger.Paging) int { return cmp.Compare(x.Page.Index, y.Page.Index) })
		if i := slices.IndexFunc(list, start); i >= 0 {
			m.last[a] = now
			for _, p := range list {
				if p != list[i] {
					m.covers[p.Page.Index] = cover{list[i].Page.Index, p.Repeat}
				}
			}
		}
	}
}

// update forgets what is over, and returns the pages of open duties by due entry.
func (m *Pages) update(open []ledger.Paging, now hotline.Time) map[uint64]*ledger.Paging {
	if m.covers == nil {
		m.covers, m.last = map[uint64]cover{}, map[audience]hotline.Time{}
	}
	m.sizes = map[queue]int{}
	live := make(map[uint64]*ledger.Paging, len(open))
	for i := range open {
		if p := &open[i]; p.Stage != ledger.PageBreak {
			live[p.Page.Index] = p
			m.sizes[queueForPage(p)]++
		}
	}
	maps.DeleteFunc(m.covers, func(due uint64, _ cover) bool { return live[due] == nil })
	maps.DeleteFunc(m.last, func(_ audience, t hotline.Time) bool { return now-t >= pause || now < t })
	return live
}

// coversMergedPages reports whether a page still speaks for those merged into it: its alarm is not
// over, and has not failed on every channel.
func coversMergedPages(p *ledger.Paging) bool {
	return p != nil && (p.Stage != ledger.PageRest || len(p.Taken) > 0)
}
