package node

import (
	"context"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/sleep"
)

// A rung with a repeat in its ladder pages again until the next rung, or until the duty ends (SPEC
// §6.5). Repeated pages are effects: no clock fires, and no due entry is made. Each node derives
// them from its own state for the desks that watch it, and only the leader wakes people. So a new
// leader goes on in its predecessor's place, and an acknowledgement ends the pages as soon as it is
// committed.

// maxRepeats bounds the pages of one look. Overdue duties and FLASH come first, and the other pages
// come with their next repetition.
const maxRepeats = 256

func (n *Node) keepRepeating(ctx context.Context) {
	for last := repeated(n.now()); sleep.Second(ctx); {
		now := n.now()
		if after, ok := last.until(now); ok {
			n.repeat(after, now)
		}
	}
}

// repeated is the time up to which pages were repeated.
type repeated hotline.Time

// until moves the time on to now, and returns the old time, after which pages are due. A clock set
// back by a moment repeats no page twice. A clock set right after it was far ahead must not silence
// the desks, so a long way back counts as a new start.
func (r *repeated) until(now hotline.Time) (after hotline.Time, ok bool) {
	after, ok = hotline.Time(*r), now > hotline.Time(*r)
	if ok || after-now > millis(hotline.MinRepeatPause) {
		*r = repeated(now)
	}
	return after, ok
}

// repeat pages again for the rungs that fell due after one time and up to another.
func (n *Node) repeat(after, until hotline.Time) {
	var pages []ledger.Effect
	var more int
	n.store.View(func(s *ledger.State) { pages, more = s.Repeats(after, until, maxRepeats) })
	if len(pages) == 0 {
		return
	}
	n.watchers.tell(pages)
	if !n.group.Leading.Load() {
		return
	}
	for i := range pages {
		n.alarm(&pages[i])
	}
	if more > 0 {
		n.log.Error("too many pages are due again: some wait for their next repetition", "made",
			len(pages), "left out", more)
	}
}

// rotasUntil returns the first end of rotas in the ladders in force, or 0 if they have none.
func (n *Node) rotasUntil() (t hotline.Time) {
	n.viewIfOpen(func(s *ledger.State) {
		for _, l := range s.Ladders() {
			if t == 0 || l.Until != 0 && l.Until < t {
				t = l.Until
			}
		}
	})
	return t
}
