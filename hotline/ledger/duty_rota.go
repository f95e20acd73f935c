package ledger

import (
	"cmp"
	"fmt"
	"slices"

	"example.org/hotline/hotline"
)

// This file decides which officers a rung wakes (SPEC §6.5). The due times and the officers of each
// rung are fixed when a duty opens, so no duty needs a ladder that was replaced since.

// newClock returns the clock for one rung of a duty, with its officers resolved. If the duty opened
// after its deadline, the page is not repeated.
func (s *State) newClock(d *Duty, rung hotline.Rung, due hotline.Time, clockNumber uint64) Rung {
	c := Rung{Due: due, Number: clockNumber, Permille: rung.Permille, Office: rung.Office}
	if c.Targets = s.ladderForDuty(d).OnCall(rung.Targets, due); !slices.Equal(c.Targets, rung.Targets) {
		c.Posts = rung.Targets
	}
	if term := d.Deadline - d.Opened; rung.Repeat > 0 && term > 0 {
		c.Repeat = max(minRepeat, hotline.Time(int64(term)*int64(rung.Repeat)/hotline.Deadline))
	}
	return c
}

var minRepeat = hotline.Time(hotline.MinRepeatPause.Milliseconds())

// Repeats returns the repeated pages that are due in the interval (after, until]: for each open
// duty, the latest repetition of its highest rung, up to ten times its term. Repetitions make no
// due entry and use the rotas of the current ladder, so they wake whoever is on watch now. At most
// limit pages are returned, the most urgent first; more counts the rest.
func (s *State) Repeats(after, until hotline.Time, limit int) (pages []Effect, more int) {
	again := func(duties []*Duty) {
		for _, d := range duties {
			if at, n := d.lastRepeatedPage(until); n > 0 && at > after {
				pages = append(pages, s.repeatedPageEffect(d, at, n))
			}
		}
	}
	for _, c := range s.cases {
		again(c.Duties)
	}
	for _, p := range s.pairs {
		again(p.Duties)
	}
	again(s.partyDuties.Duties)
	slices.SortFunc(pages, func(a, b Effect) int {
		return cmp.Or(a.urgency().Compare(b.urgency()), slices.Compare(a.ID[:], b.ID[:]), cmp.Compare(a.Peer, b.Peer))
	})
	if more = len(pages) - limit; more > 0 {
		return pages[:limit], more
	}
	return pages, 0
}

// urgency returns the sort key of a page.
func (e *Effect) urgency() hotline.Urgency {
	return hotline.Urgency{Status: e.Status, Precedence: e.Precedence, Since: e.Time}
}

// lastRepeatedPage returns the time and number of the duty's latest repeated page up to t, or 0 if
// there is none.
func (d *Duty) lastRepeatedPage(t hotline.Time) (at hotline.Time, n int64) {
	if d.Next == 0 || d.Clocks[d.Next-1].Repeat == 0 {
		return 0, 0
	}
	c := &d.Clocks[d.Next-1]
	last := d.Opened + (d.Deadline-d.Opened)*(hotline.MaxPermille/hotline.Deadline)
	n = int64((min(t, last) - c.Due) / c.Repeat)
	return c.Due + hotline.Time(n)*c.Repeat, n
}

func (s *State) repeatedPageEffect(d *Duty, at hotline.Time, n int64) Effect {
	c := d.Clocks[d.Next-1]
	if len(c.Posts) > 0 {
		if now := s.ladderForDuty(d).OnCall(c.Posts, at); len(now) > 0 {
			c.Targets = now
		}
	}
	return Effect{Type: Page, Peer: d.Peer, ID: d.Subject, Precedence: d.Precedence, Status: d.Status,
		Time: at, Deadline: d.Deadline, Case: d.Case,
		Duty: d.Class, Seat: d.Seat, Overdue: d.Overdue, Office: c.Office, Targets: c.Targets,
		Text: fmt.Sprintf("repeat %d", n)}
}
