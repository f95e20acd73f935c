// Package reminder decides when to page the technicians about readiness findings. It pages
// sparingly, because people who are paged for every restart, or every minute for the same fault,
// switch the channel off.
package reminder

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"example.org/hotline/hotline/ready"
)

// pace holds, for each severity, how long a finding must last before its first page, and the pause
// between reminders.
var pace = map[ready.Severity]struct{ patience, again time.Duration }{
	ready.Broken:   {time.Minute, 4 * time.Hour},
	ready.Degraded: {10 * time.Minute, 24 * time.Hour},
	ready.Soon:     {10 * time.Minute, 7 * 24 * time.Hour},
}

const (
	// usualGap is the least time between two pages. A finding that is absent for this long is
	// forgotten, and pages as a new one if it returns.
	usualGap = 10 * time.Minute
	// urgentGap is the least time between two pages if there is a Broken finding that the last page
	// did not name.
	urgentGap = time.Minute
	// lastDays is the period before a finding's date, such as a key's expiry, in which its page is
	// repeated daily.
	lastDays = 14 * 24 * time.Hour
)

// Schedule remembers which readiness findings were paged, and when. The zero value is ready to use.
type Schedule struct {
	known  map[string]*history
	last   time.Time    // time of the last page
	broken []ready.Code // findings of severity Broken in the last page
}

// history holds when one finding was seen and is paged next. It is kept for usualGap after the
// finding disappears, so that a flapping finding pages once.
type history struct {
	since time.Time // when the finding appeared; zero while it is absent
	seen  time.Time
	next  time.Time // when this finding is paged next
}

// findingKey identifies a finding across checks. It leaves out the text, whose numbers change all
// the time.
func findingKey(f *ready.Finding) string {
	return string(f.Code) + " " + string(f.Severity) + " " + strings.Join(f.About, " ")
}

// DueFindings takes the current findings and returns those to name in a page now, or nil if no page
// is due. A page names every finding that has lasted long enough, so that their later reminders
// coincide.
func (s *Schedule) DueFindings(current []ready.Finding, now time.Time) (toPage []ready.Finding) {
	if s.known == nil {
		s.known = map[string]*history{}
	}
	due, gap := false, usualGap
	for _, f := range current {
		h := cmp.Or(s.known[findingKey(&f)], &history{})
		s.known[findingKey(&f)] = h
		if h.seen = now; h.since.IsZero() {
			h.since = now
		}
		if now.Sub(h.since) < pace[f.Severity].patience {
			continue
		}
		toPage = append(toPage, f)
		if !now.Before(h.next) {
			if due = true; f.Severity == ready.Broken && !slices.Contains(s.broken, f.Code) {
				gap = urgentGap
			}
		}
	}
	for k, h := range s.known {
		if away := now.Sub(h.seen); away >= usualGap {
			delete(s.known, k)
		} else if away != 0 {
			h.since = time.Time{}
		}
	}
	if !due || now.Sub(s.last) < gap {
		return nil
	}
	return toPage
}

// RecordPage records that the findings which DueFindings has just returned are being paged.
func (s *Schedule) RecordPage(findings []ready.Finding, now time.Time) {
	s.last = now
	s.broken = nil
	for _, f := range findings {
		again := pace[f.Severity].again
		if f.Date != 0 {
			untilLastDays := time.UnixMilli(int64(f.Date)).Sub(now) - lastDays
			again = min(again, max(untilLastDays, 24*time.Hour))
		}
		s.known[findingKey(&f)].next = now.Add(again)
		if f.Severity == ready.Broken {
			s.broken = append(s.broken, f.Code)
		}
	}
}
