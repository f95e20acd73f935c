package flood

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/input/reading"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/ops/officer/words"
)

func inMarch(t *testing.T, text string) hotline.Time {
	t.Helper()
	at, err := time.Parse("2006-01-02 15:04", "2026-03-"+text)
	if err != nil {
		t.Fatal(err)
	}
	return hotline.Time(at.UnixMilli())
}

// Promise: a bare time means the day of the log, also across midnight and just outside the log.
func TestBareTimeIsOnTheDayOfTheLog(t *testing.T) {
	for _, c := range []struct{ first, last, from, clock, want string }{
		{"20 17:00", "20 18:30", "", "18:04", "20 18:04"},
		{"20 18:10", "20 18:30", "", "18:04", "20 18:04"},
		{"20 17:00", "20 18:30", "", "18:40", "20 18:40"},
		{"20 23:00", "21 00:30", "", "23:50", "20 23:50"},
		{"20 23:00", "21 00:30", "", "0:10", "21 00:10"},
		{"18 12:00", "20 18:30", "", "21:04+03:00", "20 18:04"},
		{"18 12:00", "20 18:30", "20 18:04", "18:40", "20 18:40"},
	} {
		var from hotline.Time
		if c.from != "" {
			from = inMarch(t, c.from)
		}
		end, ok := ParseClock(c.clock)
		got := end.within(&reading.Flood{First: inMarch(t, c.first), Last: inMarch(t, c.last)}, from)
		if !ok || got != (End{Time: inMarch(t, c.want)}) {
			t.Errorf("%+v: got %s", c, prose.Clock(got.Time))
		}
	}
}

// Promise: the picture shows the minute at which an attack began, and marks the chosen period.
func TestPictureShowsTheBeginning(t *testing.T) {
	var log strings.Builder
	for minute := range 60 {
		line := fmt.Sprintf("198.51.100.7 - - [20/Mar/2026:18:%02d:00 +0000] \"GET / HTTP/1.1\" 200 5\n", minute)
		log.WriteString(line)
		if minute >= 34 {
			log.WriteString(strings.Repeat(line, 9))
		}
	}
	var o reading.FloodOptions
	o.Context.Now, o.Context.Inbound = time.UnixMilli(int64(inMarch(t, "21 00:00"))), true
	counts, err := reading.ReadFlood(t.Context(), strings.NewReader(log.String()), o)
	if err != nil {
		t.Fatal(err)
	}
	l := &Log{Flood: counts, reading: Reading{From: End{Time: inMarch(t, "20 18:30")}}}
	p := l.Picture(&words.Formatter{Book: codebook.Open(codebook.English)}, 60)
	bars := p.Bars
	high := slices.IndexFunc(bars, func(b Bar) bool { return b.Count == 10 })
	marked := slices.IndexFunc(bars, func(b Bar) bool { return b.InPeriod })
	if high < 0 || marked < 0 || bars[high].Clock != "18:34" || bars[marked].Clock != "18:30" || !strings.Contains(p.Caption, "18:34") {
		t.Errorf("got %+v", p)
	}
}
