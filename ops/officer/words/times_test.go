package words

import (
	"strings"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/input/strict"
)

// Promise: each screen gets a time in its own style, and no style hides another day.
func TestTimeIsWrittenInTheStyleOfTheScreen(t *testing.T) {
	at := hotline.TimeOf(time.Date(2026, 1, 31, 3, 40, 5, 0, time.UTC))
	nextDay := hotline.TimeOf(at.Std().Add(21 * time.Hour))
	plain := strings.NewReplacer("\u2011", "-", "\u00a0", " ")
	for want, p := range map[string]*Formatter{
		"2026-01-31T03:40:05Z":    new(Formatter).WithSeconds(),
		"2026-01-31 03:40:05 UTC": (&Formatter{Times: ShortTimes, Now: at}).WithSeconds(),
		"03:40 UTC":               {Times: ShortTimes, Now: at},
		"2026-01-31 03:40 UTC":    {Times: ShortTimes, Now: nextDay},
		"03:40 UTC (04:40 CET)":   {Times: ShortTimes, Now: at, Zone: time.FixedZone("CET", 3600)},
	} {
		if got := plain.Replace(p.Clock(at)); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

// Promise: an exact time stays on one line, and an officer can still copy it into a form.
func TestExactTimeStaysWholeAndCanBeCopied(t *testing.T) {
	at := time.Date(2026, 1, 31, 3, 40, 5, 0, time.UTC)
	shown := (&Formatter{Times: ExactTimes}).UTC(hotline.TimeOf(at))
	if strings.ContainsAny(shown, "- ") {
		t.Errorf("a line can break inside %q", shown)
	}
	if got, zoned, err := strict.Time(shown); err != nil || !zoned || !got.Equal(at) {
		t.Errorf("%q reads as %v, zoned %t: %v", shown, got, zoned, err)
	}
}
