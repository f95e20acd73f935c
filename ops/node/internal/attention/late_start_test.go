package attention

import (
	"testing"

	"example.org/hotline/hotline"
)

// Promise: a node that starts late knows when a single page was due, so that it does not send it
// again. A page that repeats is due at once.
func TestLateNodeKnowsWhenAPageWasDue(t *testing.T) {
	const from, now = 1000, 900_000
	for every, want := range map[hotline.Time]hotline.Time{0: from, 600_000: now} {
		open, _ := new(Schedule).Update([]Item{{Pages: Pages{From: from, Every: every}}}, now)
		if len(open) != 1 || open[0].Due != want || open[0].Repeats() != (every != 0) {
			t.Errorf("every %d ms: %+v", every, open)
		}
	}
}
