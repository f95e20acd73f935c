package attention

import (
	"testing"

	"example.org/hotline/hotline"
)

// Promise: one party's admissions page once in a term, however many they are. Those from before the
// upgrade page nobody.
func TestAdmissionsDoNotFloodTheAdviser(t *testing.T) {
	w := newThreeParties(t)
	var schedule Schedule
	var admissions []Setback
	pagesAfterOneMore := func(now hotline.Time) int {
		admissions = append(admissions, Setback{Cause: CauseAdmission, Subject: hotline.ID{byte(len(admissions))},
			Peer: "XB", Status: hotline.Actual, Precedence: hotline.Flash, Time: now})
		f := w.facts(now)
		f.Setbacks, f.Shared.AdmissionsSince = admissions, start+1
		_, due := schedule.Update(List(f), now)
		return len(due)
	}
	term := hotline.Time(w.Convention(start).Terms.Acknowledge.At(hotline.Flash))
	for _, c := range []struct {
		after hotline.Time
		pages int
	}{{0, 0}, {1, 1}, {term, 0}, {term + 1, 1}} {
		if got := pagesAfterOneMore(start + c.after); got != c.pages {
			t.Errorf("after %d ms: %d pages, want %d", c.after, got, c.pages)
		}
	}
}
