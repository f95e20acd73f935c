package pager

import (
	"context"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/node/internal/group"
	"example.org/hotline/hotline/sleep"
)

// Repeater pages again for ladder rungs with a repeat interval, until the next rung is due or the
// duty ends (SPEC §6.5). Repeats are not log entries: every node derives them from its own state
// and notifies its desks, and only the leader uses the page channels. So a new leader continues
// without a handover, and an acknowledgement stops the repeats as soon as it is committed.
type Repeater struct {
	Pager   *Pager
	Notify  func([]ledger.Effect) // tells the desks that watch this node
	Leading func() bool
}

// maxRepeats bounds the pages of one look. Overdue duties and FLASH come first, and the other pages
// come with their next repetition.
const maxRepeats = 256

// Run checks every second for repeats that are due, until ctx ends.
func (rp *Repeater) Run(ctx context.Context) {
	for last := repeatCursor(rp.Pager.Now()); sleep.Second(ctx); {
		now := rp.Pager.Now()
		if after, ok := last.advance(now); ok {
			rp.repeatDue(after, now)
		}
	}
}

// repeatCursor is the time up to which pages were repeated.
type repeatCursor hotline.Time

// advance moves the time on to now, and returns the old time, after which pages are due. A clock set
// back by a moment repeats no page twice. A clock set right after it was far ahead must not silence
// the desks, so a long way back counts as a new start.
func (r *repeatCursor) advance(now hotline.Time) (after hotline.Time, ok bool) {
	after, ok = hotline.Time(*r), now > hotline.Time(*r)
	if ok || after-now > group.Millis(hotline.MinRepeatPause) {
		*r = repeatCursor(now)
	}
	return after, ok
}

// repeatDue pages again for the rungs that fell due after one time and up to another.
func (rp *Repeater) repeatDue(after, until hotline.Time) {
	var pages []ledger.Effect
	var more int
	rp.Pager.Store.View(func(s *ledger.State) { pages, more = s.Repeats(after, until, maxRepeats) })
	if len(pages) == 0 {
		return
	}
	rp.Notify(pages)
	if !rp.Leading() {
		return
	}
	for i := range pages {
		rp.Pager.Alarm(&pages[i])
	}
	if more > 0 {
		rp.Pager.Log.Error("too many pages are due again: some wait for their next repetition", "made",
			len(pages), "left out", more)
	}
}
