package readiness

import (
	"cmp"
	"maps"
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

// Other parties can cause these findings by lying about the time.
const (
	peerClock         ready.Code = "peer-clock"
	clockContradicted ready.Code = "clock-contradicted"
	// maxClockPages limits the pages about clockContradicted, until it has been absent for
	// clockPagesRenewed. A wrong clock comes with a start of the node, which renews them too.
	maxClockPages     = 3
	clockPagesRenewed = 7 * 24 * time.Hour
)

// PagesNobody reports whether a finding is only shown, because another party can raise it at
// will, or it is a step of the installation, or nothing can repair it.
func PagesNobody(f ready.Finding) bool {
	return f.Code == peerClock || f.Code == "no-lists" || f.Code == "not-joined" ||
		f.Code == "leaving" || f.Code == "left"
}

// isUnprovenClaim reports whether a finding rests on the unsigned word of another party or a
// witness, who could make it come and go. Such a finding is not paged sooner for having been
// absent.
func isUnprovenClaim(f *ready.Finding) bool {
	return f.Code == ready.LogDisputed || f.Code == ready.WitnessRefuses
}

// reminderSchedule remembers which readiness findings were paged, and when. The zero value is ready
// to use.
//
// It pages sparingly, because people who are paged for every restart, or every minute for the same
// fault, switch the channel off.
type reminderSchedule struct {
	known  map[string]*history
	last   time.Time    // time of the last regular page
	broken []ready.Code // findings of severity Broken in that page

	// extra is set if a page is due only because a finding has returned. Such a page leaves the
	// times of the regular ones alone, so that a flapping finding delays no other.
	extra   bool
	lastAny time.Time // time of the last page, regular or extra

	checked    time.Time // of the last call of DueFindings
	clockPages int
	clockSeen  time.Time // when clockContradicted was last found

	// claims holds when each unproven claim may be paged next, by findingKey. It outlasts the
	// history.
	claims map[string]time.Time
}

// history holds when one finding was seen and is paged next. It is kept for usualGap after the
// finding disappears, so that a flapping finding pages less and less often.
type history struct {
	since time.Time // when the finding appeared; zero while it is absent
	seen  time.Time
	next  time.Time // when this finding is paged next

	paged time.Time // when a page last named it
	// returnPatience is how long it must last to be paged again after an absence. It is zero if a
	// return is not paged.
	returnPatience time.Duration
}

// returnIsDue reports whether the finding has come back since its last page, and has lasted.
func (h *history) returnIsDue(now time.Time) bool {
	return h.returnPatience > 0 && h.since.After(h.paged) && now.Sub(h.since) >= h.returnPatience
}

// pagesOnReturn reports whether a finding is paged again if it comes back soon after a repair.
// clockContradicted is not, because other parties could use that to exceed maxClockPages.
func pagesOnReturn(f *ready.Finding) bool {
	return f.Severity == ready.Broken && f.Code != clockContradicted
}

// findingKey identifies a finding across checks. It leaves out the text, whose numbers change all
// the time.
func findingKey(f *ready.Finding) string {
	return string(f.Code) + " " + string(f.Severity) + " " + strings.Join(f.About, " ")
}

// DueFindings takes the current findings and returns those to name in a page now, or nil if no page
// is due. A page names every finding that has lasted long enough, so that their later reminders
// coincide.
func (s *reminderSchedule) DueFindings(current []ready.Finding, now time.Time) (toPage []ready.Finding) {
	// A clock that was set back must not put off the next page.
	if s.known == nil || s.checked.Sub(now) > urgentGap {
		*s = reminderSchedule{known: map[string]*history{}, claims: map[string]time.Time{}}
	}
	maps.DeleteFunc(s.claims, func(_ string, next time.Time) bool { return !now.Before(next) })
	s.checked = now
	due, gap := false, usualGap
	returned := false
	for _, f := range s.thatPage(current, now) {
		h := cmp.Or(s.known[findingKey(&f)], &history{next: s.claims[findingKey(&f)]})
		s.known[findingKey(&f)] = h
		if h.seen = now; h.since.IsZero() {
			h.since = now
		}
		if now.Sub(h.since) < pace[f.Severity].patience {
			continue
		}
		toPage = append(toPage, f)
		returned = returned || h.returnIsDue(now)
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
	regular := due && now.Sub(s.last) >= gap
	s.extra = !regular && returned && now.Sub(s.lastAny) >= urgentGap
	if !regular && !s.extra {
		return nil
	}
	return toPage
}

// thatPage returns the findings that may page, worst first, with the severity that sets their pace.
func (s *reminderSchedule) thatPage(current []ready.Finding, now time.Time) (list []ready.Finding) {
	if now.Sub(s.clockSeen) >= clockPagesRenewed {
		s.clockPages = 0
	}
	for _, f := range current {
		switch {
		case PagesNobody(f):
		case f.Code == clockContradicted:
			if s.clockSeen = now; s.clockPages < maxClockPages {
				f.Severity = ready.Broken // warnings work, but each entry gets a wrong time for good
				list = slices.Insert(list, 0, f)
			}
		default:
			list = append(list, f)
		}
	}
	return list
}

// RecordPage records that the findings which DueFindings has just returned are being paged.
func (s *reminderSchedule) RecordPage(findings []ready.Finding, now time.Time) {
	s.lastAny = now
	for _, f := range findings {
		h := s.known[findingKey(&f)]
		if pagesOnReturn(&f) && h.since.After(h.paged) {
			h.returnPatience = min(max(2*h.returnPatience, pace[f.Severity].patience), pace[f.Severity].again)
		}
		h.paged = now
	}
	if s.extra {
		return
	}
	s.last = now
	s.broken = nil
	for _, f := range findings {
		again := pace[f.Severity].again
		if f.Date != 0 {
			untilLastDays := f.Date.Std().Sub(now) - lastDays
			again = min(again, max(untilLastDays, 24*time.Hour))
		}
		s.known[findingKey(&f)].next = now.Add(again)
		if isUnprovenClaim(&f) {
			s.claims[findingKey(&f)] = now.Add(again)
		}
		if f.Severity == ready.Broken {
			s.broken = append(s.broken, f.Code)
		}
	}
	if slices.Contains(s.broken, clockContradicted) {
		s.clockPages++
	}
}
