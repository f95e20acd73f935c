package pager

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
)

// This file decides which pages go out when many duties towards one party are open. People who get
// a page a second cannot find the one from another party among them.
//
// A page that is merged into another is never started, so the log holds no intent and no result for
// it: the record lists exactly the messages that were sent (SPEC §6.10).

const (
	// maxUnmerged is the most open pages that a queue may have before its pages are merged.
	maxUnmerged = 5
	// maxUnmergedLocal replaces maxUnmerged for duties without a peer. It is higher because only
	// our own scripts open such duties in bulk.
	maxUnmergedLocal = 50
	// mergePause is the least time between two merged pages to the same audience, in milliseconds.
	mergePause hotline.Time = 60_000
	// maxSkew is how far a former leader's clock may be ahead.
	maxSkew = hotline.Time(hotline.MaxClockSkew / time.Millisecond)
)

// queue identifies the pages that may be merged with each other. It includes status and precedence,
// so that a flood of ROUTINE or EXERCISE pages never delays an ACTUAL FLASH.
type queue struct {
	duty       hotline.Duty
	peer       hotline.Party
	seat       hotline.Seats
	status     hotline.Status
	precedence hotline.Precedence
}

func queueKeyOfPage(p *ledger.Paging) queue {
	return queue{p.Page.Duty, p.Page.Peer, p.Page.Seat, p.Page.Status, p.Page.Precedence}
}

// audience identifies the pages of one queue that go to the same rung of a ladder. Rungs are paced
// separately, so that a higher one never waits for a lower one.
type audience struct {
	queue
	office, targets string
}

func audienceOf(p *ledger.Paging) audience {
	return audience{queueKeyOfPage(p), p.Page.Office, strings.Join(p.Page.Targets, " ")}
}

// mergeAudience names the pages that one merged page would stand for, alike on all nodes.
func mergeAudience(p *ledger.Paging) string {
	a := audienceOf(p)
	return fmt.Sprintf("%d %s %d %d %d %s: %s", a.duty, a.peer, a.seat, a.status, a.precedence, a.office, a.targets)
}

// cover records that a page was merged into another, and into which.
type cover struct {
	by     uint64 // index of the Due entry of the page that was sent instead; 0 if none yet
	repeat uint64 // repeat number of the merged page
}

// MergedPages tracks which pages one leader has merged. The zero value is ready to use: a new
// leader reads from the open pages what its predecessor has merged.
type MergedPages struct {
	sizes  map[queue]int
	covers map[uint64]cover // the pages that a merged page covers, by due entry
	last   map[audience]hotline.Time
}

// IsMerged reports whether another page was sent, or will be, in place of this one.
func (m *MergedPages) IsMerged(p *ledger.Paging) bool {
	_, merged := m.covers[p.Page.Index]
	return merged
}

// MergedCount returns how many duties a message about the page stands for, or 0 if the page is not
// merged with others.
func (m *MergedPages) MergedCount(p *ledger.Paging) int {
	if n := m.sizes[queueKeyOfPage(p)]; n > maxUnmergedLocal || p.Page.Peer != "" && n > maxUnmerged ||
		m.IsMerged(p) && n > 1 {
		return n
	}
	return 0
}

// StartDuePages goes through all open pages and calls start for each unstarted one that should be
// sent now. start reports whether it began the page.
func (m *MergedPages) StartDuePages(open []ledger.Paging, now hotline.Time, start func(*ledger.Paging) bool) {
	isNew := m.covers == nil
	live := m.recountQueuesDropFinished(open, now)
	if isNew {
		m.inherit(open, now)
	}
	var order []audience
	pending := map[audience][]*ledger.Paging{}
	for i := range open {
		p := &open[i]
		c, merged := m.covers[p.Page.Index]
		switch {
		case p.Stage != ledger.PageIntend:
		case !merged && m.MergedCount(p) == 0:
			start(p)
		case c.repeat == p.Repeat && canCoverMergedPages(live[c.by]):
		default:
			a := audienceOf(p)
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
		// Send the oldest page of the queue, so that repeated alarms keep the same deduplication
		// key in the receiving systems.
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

// inherit lets the newest page that has reached each audience of a flood start its pause, and stand
// for the pages that were waiting by then.
func (m *MergedPages) inherit(open []ledger.Paging, now hotline.Time) {
	type carrier struct {
		index uint64
		sent  hotline.Time
	}
	newest := map[audience]carrier{}
	for i := range open {
		p := &open[i]
		if p.Stage != ledger.PageRest || len(p.Taken) == 0 || m.MergedCount(p) == 0 {
			continue
		}
		if a, sent := audienceOf(p), p.Taken[0].First; sent > newest[a].sent && sent <= now+maxSkew {
			newest[a] = carrier{p.Page.Index, sent}
		}
	}

	for a, c := range newest {
		if now-c.sent < mergePause {
			m.last[a] = min(c.sent, now)
		}
	}
	for i := range open {
		p := &open[i]
		c, hasCarrier := newest[audienceOf(p)]
		if hasCarrier && p.Stage == ledger.PageIntend && p.Repeat == 0 && p.Page.Time <= c.sent {
			m.covers[p.Page.Index] = cover{by: c.index}
		}
	}
}

// recountQueuesDropFinished recounts the queues, and forgets finished pages and expired pauses. It
// returns the pages of open duties by the index of their Due entry.
func (m *MergedPages) recountQueuesDropFinished(open []ledger.Paging, now hotline.Time) map[uint64]*ledger.Paging {
	if m.covers == nil {
		m.covers, m.last = map[uint64]cover{}, map[audience]hotline.Time{}
	}
	m.sizes = map[queue]int{}
	live := make(map[uint64]*ledger.Paging, len(open))
	for i := range open {
		if p := &open[i]; p.Stage != ledger.PageBreak {
			live[p.Page.Index] = p
			m.sizes[queueKeyOfPage(p)]++
		}
	}
	maps.DeleteFunc(m.covers, func(due uint64, _ cover) bool { return live[due] == nil })
	maps.DeleteFunc(m.last, func(_ audience, t hotline.Time) bool { return now-t >= mergePause || now < t })
	return live
}

// canCoverMergedPages reports whether a page still stands for the pages merged into it: its duty is
// open, and it has not failed on every channel.
func canCoverMergedPages(p *ledger.Paging) bool {
	return p != nil && (p.Stage != ledger.PageRest || len(p.Taken) > 0)
}
