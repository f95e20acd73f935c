package prose

import (
	"strings"
	"testing"
)

// Promise: a text runs in the direction of its language, whatever its first letter. A line of
// addresses keeps its order, and no character is lost.
func TestDirectionFollowsTheLanguage(t *testing.T) {
	const arabic = "- Worm (فعلي، عاجل، من XA ضد XB)\n  - 192.0.2.1 → 192.0.2.2\n"
	for _, c := range []struct{ text, tag, want string }{
		{arabic, "ar", "rtl"},
		{arabic, "", "rtl"},
		{"- دودة (ACTUAL, from XA against XB, and it goes on)", "en", "ltr"},
		{"We have asked مصر about it.", "", "auto"},
		{"No Arabic here.", "ar", "auto"},
	} {
		if got := Direction(c.text, c.tag); got != c.want {
			t.Errorf("%q in %q runs %s, want %s", c.text, c.tag, got, c.want)
		}
	}

	var whole, apart string
	for _, run := range PassageOf(arabic, "ar").Runs {
		if whole += run.Text; run.IsApart {
			apart += run.Text
		}
	}
	if whole != arabic || apart != "192.0.2.1 → 192.0.2.2" {
		t.Errorf("%q, of which %q runs from the left", whole, apart)
	}
	first, second, _ := strings.Cut(arabic, "\n")
	if MarkRightToLeft(first) != "\u200f"+first || MarkRightToLeft(second) != second {
		t.Error("at a terminal, the wrong lines are marked")
	}
}
