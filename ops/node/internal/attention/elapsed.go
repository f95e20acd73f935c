package attention

import (
	"fmt"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
)

// This file keeps pages going while the log's time does not. That time never goes back, so after a
// clock was fast it stands still, and dates all that is new in the future. Without a leader, or
// without a quorum of clocks, it stands still in the past.

// minLead is the least lead that counts. Less comes from clocks that are merely not exact.
var minLead = hotline.Time(hotline.MaxClockStep.Milliseconds())

// Leads remembers how far the dates of each item were ahead of the node's clock when the item was
// first listed, so that it ages from then on. The zero value is ready to use.
type Leads struct {
	listed, before map[leadKey]firstSight // in this call of List, and in the one before
}

type leadKey struct {
	itemKey
	class hotline.Duty
	peer  hotline.Party
}

// firstSight is the moment at which an item was first listed, on two scales.
type firstSight struct {
	logged hotline.Time // the date that an entry would have got
	clock  hotline.Time // the node's time, without its jumps
}

// firstListed returns when an item was first listed, by the log and by the clock as it is set now.
func (l *lister) firstListed(it *Item) (logged, clock hotline.Time) {
	key := leadKey{it.key(), it.Duty.Class, it.Duty.Peer}
	x, known := l.Leads.before[key]
	if !known {
		x = firstSight{max(l.State.Time(), it.Duty.Opened, l.Now), l.Now - l.Jumped}
	}
	l.Leads.listed[key] = x
	return x.logged, x.clock + l.Jumped
}

// lead returns what has to be subtracted from an item's dates to get times of the node's clock. It
// is too much for an item from before the clock went wrong, which then pages early.
func (l *lister) lead(it *Item) hotline.Time {
	if logged, clock := l.firstListed(it); logged-clock >= minLead {
		return logged - clock
	}
	return 0
}

// arose returns when an item arose by the node's clock.
func (l *lister) arose(it *Item) hotline.Time { return it.Duty.Opened - l.lead(it) }

// logStands reports whether the log cannot follow the node's clock.
func (f *Facts) logStands() bool {
	return f.Leaderless || f.TimeUnproven || f.State.Time()-f.Now >= minLead
}

// byElapsedTime returns an item's duty as it would be if the log had kept time, and gives the item
// the page of the rung that the log owes. Once the log runs again, only an urgent duty stays ahead
// of it, because that pages each rung twice.
func (l *lister) byElapsedTime(it *Item, logged *ledger.Duty) *ledger.Duty {
	lead := l.lead(it)
	if !l.logStands() && (lead == 0 || !it.Duty.Urgency().IsUrgent()) {
		return logged
	}
	d := *logged
	d.Opened, d.Deadline, d.Clocks = d.Opened-lead, d.Deadline-lead, slices.Clone(d.Clocks)
	d.Overdue = d.Overdue || d.Deadline <= l.Now
	for i := range d.Clocks {
		if d.Clocks[i].Due -= lead; d.Clocks[i].Due <= l.Now {
			d.Next = max(d.Next, i+1)
		}
	}
	switch {
	case d.Next > logged.Next:
		it.rung = l.rungPage(it, &d, 0)
	case d.Next > 0 && d.Clocks[d.Next-1].Repeat > 0 && l.logStands():
		it.rung = l.rungPage(it, &d, d.Clocks[d.Next-1].Repeat) // the log has sent the first page
	}
	return &d
}

// rungPage returns an item that pages as the highest rung of a duty does, from a delay on. It
// returns nil if the rung pages nobody.
func (l *lister) rungPage(of *Item, d *ledger.Duty, delay hotline.Time) *Item {
	c := d.Clocks[d.Next-1]
	if len(c.Targets) == 0 {
		return nil
	}
	it := &Item{Item: of.Item, Name: fmt.Sprint("rung ", d.Next), rungOffice: c.Office,
		Rung: RungNumber(d, c.Due), Pages: Pages{From: c.Due + delay, Every: c.Repeat}}
	// The log chose the officers of a rota for a wrong time.
	if it.Who = l.ladderOf(d).OnCall(c.Posts, l.Now); len(it.Who) == 0 {
		it.Who = slices.Clone(c.Targets)
	}
	it.Who = l.staff.orAnybody(slices.DeleteFunc(it.Who, func(name string) bool {
		return !slices.ContainsFunc(l.Officers, func(o *hotline.Officer) bool { return o.Name == name })
	}))
	return it
}

// RungNumber returns how many rungs that page somebody a duty had reached at a time.
func RungNumber(d *ledger.Duty, at hotline.Time) (n int) {
	for _, c := range d.Clocks[:d.Next] {
		if len(c.Targets) > 0 && c.Due <= at {
			n++
		}
	}
	return n
}

// WithoutLeader returns the items for which a node without a leader pages: the urgent ones, once a
// term. Nobody can end them there, so the ladder's faster pace would only wear people out.
func WithoutLeader(all []Item) (items []Item) {
	for _, it := range all {
		if it.Rings {
			// The name gives the page its own key, so that its end resolves no page of a leader.
			it.Name, it.rung = it.Name+" without a leader", nil
			items = append(items, it)
		}
	}
	return items
}
