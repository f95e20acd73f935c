package pager

import (
	"testing"

	"example.org/hotline/hotline"
)

// Promise: correcting a clock that was a day ahead does not silence the desks for a day, and
// setting a clock back slightly repeats no page twice.
func TestClockSetRightGoesOnRepeating(t *testing.T) {
	t.Parallel()
	const begun, second, day hotline.Time = 1_000_000_000, 1000, 86_400_000
	x := repeatCursor(begun)
	for _, look := range []struct {
		at, after hotline.Time // after is 0 if no repeats are due
	}{
		{begun + second, begun},
		{begun + day, begun + second},
		{begun + 2*second, 0}, // the clock is corrected
		{begun + 3*second, begun + 2*second},
		{begun + 3*second - 20, 0}, // the clock is set back slightly
		{begun + 4*second, begun + 3*second},
	} {
		if after, ok := x.advance(look.at); ok != (look.after != 0) || ok && after != look.after {
			t.Errorf("at %d what fell due after %d is repeated: %t; want after %d", look.at-begun, after-begun, ok, look.after-begun)
		}
	}
}
