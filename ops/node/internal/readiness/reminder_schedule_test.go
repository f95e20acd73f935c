package readiness

import (
	"fmt"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ready"
)

// Promise: findings page at a rate that people tolerate, and none that lasts goes untold.
func TestPagesAreFew(t *testing.T) {
	const day = 24 * time.Hour
	start := time.Unix(1_800_000_000, 0)
	down := ready.LineDown.Finding("down")
	ending := ready.KeysEnd.Finding("end")
	ending.Date = hotline.Time(start.Add(90 * day).UnixMilli())
	always := func(f ready.Finding) func(time.Duration) []ready.Finding {
		return func(time.Duration) []ready.Finding { return []ready.Finding{f} }
	}
	while := func(on func(time.Duration) bool) func(time.Duration) []ready.Finding {
		return func(at time.Duration) []ready.Finding {
			if on(at) {
				return []ready.Finding{down}
			}
			return nil
		}
	}
	for _, test := range []struct {
		name string
		span time.Duration
		at   func(time.Duration) []ready.Finding
		want int
	}{
		{"a restart", day, while(func(at time.Duration) bool { return at < time.Minute }), 0},
		{"broken for a day", day, always(down), 6},
		{"flapping for an hour", time.Hour, while(func(at time.Duration) bool { return at%(5*time.Minute) < 3*time.Minute }), 3},
		{"fixed, and broken again an hour later", 2 * time.Hour,
			while(func(at time.Duration) bool { return at%time.Hour < 5*time.Minute }), 2},
		{"another fault soon after a page", 7 * time.Minute, func(at time.Duration) []ready.Finding {
			if at < 3*time.Minute {
				return []ready.Finding{ready.NoLeader.Finding("none")}
			}
			return []ready.Finding{down}
		}, 2},
		{"weekly, then daily for the last two weeks", 90 * day, always(ending), 11 + 14},
		{"a dispute that another party switches on and off for three days", 3 * day, func(at time.Duration) []ready.Finding {
			if at%time.Hour < 30*time.Minute {
				return []ready.Finding{ready.LogDisputed.Finding("XB refuses")}
			}
			return nil
		}, 3},
		{"another line every two minutes", time.Hour, func(at time.Duration) []ready.Finding {
			f := down
			f.About = []string{fmt.Sprint(int(at / (2 * time.Minute)))}
			return []ready.Finding{f}
		}, 6},
	} {
		var s reminderSchedule
		pages := 0
		for at := time.Duration(0); at < test.span; at += time.Minute {
			if due := s.DueFindings(test.at(at), start.Add(at)); due != nil {
				pages++
				s.RecordPage(due, start.Add(at))
			}
		}
		if pages != test.want {
			t.Errorf("%s: %d pages, want %d", test.name, pages, test.want)
		}
	}
}
