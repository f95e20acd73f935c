// Package reminder decides when findings page the technicians. People who are paged for every
// restart, or every minute for the same fault, switch the channel off.
package reminder

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"example.org/hotline/hotline/ready"
)

// pace holds how long a finding must last before its first page, and the pause between reminders.
var pace = map[ready.Severity]struct{ patience, again time.Duration }{
	ready.Broken:   {time.Minute, 4 * time.Hour},
	ready.Degraded: {10 * time.Minute, 24 * time.Hour},
	ready.Soon:     {10 * time.Minute, 7 * 24 * time.Hour},
}

const (
	// usualGap separates two pages. A finding that stays away for as long is over, and pages anew
	// if it returns.
	usualGap = 10 * time.Minute
	// urgentGap replaces it when something is broken in a way that no page has told yet.
	urgentGap = time.Minute
	// lastDays is the time before a finding's date from which it is repeated daily.
	lastDays = 14 * 24 * time.Hour
)

// Schedule remembers what was paged. Its zero value is ready to use.
type Schedule struct {
	known  map[string]*history
	last   time.Time    // time of the last page, whether or not a channel accepted it
	broken []ready.Code // findings of severity Broken in the last accepted page
}

// history outlives its finding by usualGap, so that one that flaps pages once.
type history struct {
	since time.Time // from when it has lasted; zero while it is away
	seen  time.Time
	next  time.Time // when this finding is paged next
}

// findingKey leaves out the text, which holds figures that change all the time.
func findingKey(f *ready.Finding) string {
	return string(f.Code) + " " + string(f.Severity) + " " + strings.Join(f.About, " ")
}

// Due takes the present findings and returns those for one page, or nil if none is due. A page
// names every finding that has lasted, so that their reminders fall together.
func (s *Schedule) Due(findings []ready.Finding, now time.Time) (lasting []ready.Finding) {
	if s.known == nil {
		s.known = map[string]*history{}
	}
	due, gap := false, usualGap
	for _, f := range findings {
		h := cmp.Or(s.known[findingKey(&f)], &history{})
		s.known[findingKey(&f)] = h
		if h.seen = now; h.since.IsZero() {
			h.since = now
		}
		if now.Sub(h.since) < pace[f.Severity].patience {
			continue
		}
		lasting = append(lasting, f)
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
	return lasting
}

// Tried records a page of the findings that Due has just returned. One that no channel took stays
// due.
func (s *Schedule) Tried(findings []ready.Finding, taken bool, now time.Time) {
	if s.last = now; !taken {
		return
	}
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
