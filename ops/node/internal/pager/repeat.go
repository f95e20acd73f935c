package pager

import (
	"context"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/timing"
	"example.org/hotline/ops/node/internal/group"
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

// maxRepeats limits the repeats per second. Overdue duties and FLASH go first; the rest wait for
// their next repeat.
const maxRepeats = 256

// Run checks every second for repeats that are due, until ctx ends.
func (rp *Repeater) Run(ctx context.Context) {
	loop := rp.Pager.Pulse.Watch("alarms at the desks")
	defer loop.End()
	for last := repeatCursor(rp.Pager.Now()); timing.SleepToSecond(ctx); {
		loop.Turn()
		now := rp.Pager.Now()
		if after, ok := last.advance(now); ok {
			rp.sendDueRepeats(after, now)
		}
	}
}

// repeatCursor is the time up to which pages were repeated.
type repeatCursor hotline.Time

// advance moves the cursor to now and returns its old value; repeats between the two are due. After
// a small backward jump of the clock the cursor stays, so nothing is repeated twice. After a large
// one it is reset, so that correcting a clock that was far ahead does not silence the desks.
func (r *repeatCursor) advance(now hotline.Time) (previous hotline.Time, advanced bool) {
	previous, advanced = hotline.Time(*r), now > hotline.Time(*r)
	if advanced || previous-now > group.Millis(hotline.MinRepeatPause) {
		*r = repeatCursor(now)
	}
	return previous, advanced
}

// sendDueRepeats sends the repeats that became due in the interval (after, until].
func (rp *Repeater) sendDueRepeats(after, until hotline.Time) {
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
		rp.Pager.NotifyPageDue(&pages[i])
	}
	if more > 0 {
		rp.Pager.Log.Error("too many pages are due again: some wait for their next repetition", "made",
			len(pages), "left out", more)
	}
}
