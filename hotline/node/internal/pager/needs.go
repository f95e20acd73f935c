package pager

import (
	"fmt"
	"maps"
	"math"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/node/internal/attention"
	"example.org/hotline/hotline/node/internal/group"
	"example.org/hotline/hotline/node/internal/merge"
)

// need is an urgent page that the leader has to send, as any node derives it. In a flood one need
// stands for all pages to an audience.
type need struct {
	id       string // differs for each page that a follower would send
	topic    string // the same on all nodes
	audience string // see pageNames
	pages    []repetition
	newest   hotline.Time // in a flood: when the last of its rungs was reached
	describe func() *openPage
}

// pauseAfter returns for how long a follower's page meets the need. A rung that a flood adds is new
// to the officers, so it waits no longer than it would at the leader.
func (pg *Pager) pauseAfter(n *need, p *openPage) hotline.Time {
	if !p.repeats {
		return math.MaxInt64
	}
	term := max(pg.term(&p.notice), group.Millis(hotline.MinRepeatPause))
	return min(term, max(merge.Pause, pg.Now()-n.newest))
}

// repetition names a page, and the least number that the leader must have reached.
type repetition struct {
	name   string
	repeat uint64
}

// needs returns the urgent pages that are open now.
func (pg *Pager) needs(calls []attention.Call) (list []*need) {
	var open []ledger.Paging
	pg.Store.View(func(s *ledger.State) { open = s.Pagings(pg.Now()) })
	open = slices.DeleteFunc(open, func(p ledger.Paging) bool { return !isReported(&p) })
	flooded := merge.Floods(open)
	byTopic := map[string]*need{}
	for i := range open {
		p := &open[i]
		name, audience, waiting := rungName(p), merge.Audience(p), flooded(p)
		topic := name
		if waiting > 0 {
			topic = audience
		}
		if byTopic[topic] == nil {
			byTopic[topic] = &need{id: topic, topic: topic, audience: audience, describe: func() *openPage {
				return pg.describeRung(p, waiting)
			}}
			list = append(list, byTopic[topic])
		}
		n := byTopic[topic]
		n.pages = append(n.pages, repetition{name, p.Repeat})
		if waiting > 0 {
			n.newest = max(n.newest, p.Page.Time)
		}
	}
	for _, c := range calls {
		if !c.Item.Duty.Urgency().IsUrgent() {
			continue
		}
		// Each node counts the repetitions of a call for itself, so their numbers prove nothing.
		n := &need{id: c.Key, topic: c.Queue, pages: []repetition{{name: c.Queue}}, describe: func() *openPage {
			return pg.describeCall(&c, &ledger.Paging{Page: c.Effect()})
		}}
		if !c.Repeats() {
			n.id = fmt.Sprint(c.Key, " ", c.Repeat)
		}
		list = append(list, n)
	}
	return list
}

// standInName returns the name under which followers report their pages for the need.
func (n *need) standInName() string { return "for " + n.topic }

// reports holds the pages of some nodes by name.
type reports map[string][]pageReport

// gap is the part of a need for which the leader has no evidence.
type gap struct {
	officers map[string]outcome // the leader's pages have not reached these
	silent   bool               // the leader does not say that it has begun a page which is due
}

// gapOf compares a need with the leader's reports.
func (pg *Pager) gapOf(n *need, leader reports) gap {
	g := gap{officers: map[string]outcome{}}
	for _, due := range n.pages {
		found := leader[due.name]
		isCurrent := len(found) > 0 && (found[0].Repeat >= due.repeat || found[0].Running)
		if merged := leader[n.audience]; !isCurrent && len(merged) > 0 {
			found, isCurrent = merged, true
		}
		g.silent = g.silent || !isCurrent
		for _, r := range found {
			for officer, o := range r.Officers {
				if !pg.suffices(o, officer) {
					g.officers[officer] = o
				}
			}
		}
	}
	return g
}

// suffices reports whether this node can leave an officer to a page with that outcome. Shared
// recipients do not suffice if this node would use an address of the officer.
func (pg *Pager) suffices(o outcome, officer string) bool {
	if o == shared {
		return !slices.ContainsFunc(pg.ownChannelsOf(officer), func(channel string) bool {
			return pg.wakesInPerson(channel, officer)
		})
	}
	return o == reached || o == underWay
}

// uncovered returns the officers of a gap whom this node could wake, and other followers have not.
// The pages of others count for maxAge. If a spare has taken the page for all of these officers,
// needsSpare is false.
func (pg *Pager) uncovered(g gap, others []pageReport, maxAge hotline.Time) (officers []string, needsSpare bool) {
	for _, officer := range slices.Sorted(maps.Keys(g.officers)) {
		covered, hasSpare := len(pg.ownChannelsOf(officer)) == 0, g.officers[officer] == spared
		for _, r := range others {
			if r.Age < maxAge {
				covered = covered || pg.suffices(r.Officers[officer], officer)
				hasSpare = hasSpare || r.Officers[officer] == spared
			}
		}
		if !covered {
			officers = append(officers, officer)
			needsSpare = needsSpare || !hasSpare
		}
	}
	return officers, needsSpare
}
