package readiness

import (
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ready"
)

// Promise: other parties that lie about the time can wake our technician three times, and then not
// before they have been quiet for a week.
func TestContradictedClockPagesThreeTimes(t *testing.T) {
	var s reminderSchedule
	now := time.Unix(1_800_000_000, 0)
	for _, c := range []struct{ quietHours, pages int }{{0, 3}, {7*24 - 1, 0}, {7 * 24, 3}} {
		pages := 0
		back := now.Add(time.Duration(c.quietHours) * time.Hour)
		for hour := range time.Duration(24) {
			now = back.Add(hour * time.Hour)
			if due := s.DueFindings([]ready.Finding{clockContradicted.Finding("")}, now); due != nil {
				s.RecordPage(due, now)
				pages++
			}
		}
		if pages != c.pages {
			t.Errorf("%+v: %d pages", c, pages)
		}
	}
}

// Promise: a finding is forgotten 25 minutes after its end, when no node reports its page any more.
func TestEndedFindingIsForgotten(t *testing.T) {
	const began = 1_800_000_000_000
	for after, remembered := range map[hotline.Time]int{25*60_000 - 1: 1, 25 * 60_000: 0} {
		var x Reminder
		x.Update(&ready.Facts{Now: began}, []ready.Finding{ready.NoLeader.Finding("")}, nil)
		x.Update(&ready.Facts{Now: began + after}, nil, nil)
		if len(x.sightings) != remembered {
			t.Errorf("after %d ms: %v", after, x.sightings)
		}
	}
}
