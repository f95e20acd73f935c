package ledger_test

import (
	"slices"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
)

// Promise: the desks are told of each clock that fires, with its entry and due time, but not of the
// routine line tests.
func TestDesksAreToldOfFiredClocks(t *testing.T) {
	w, a, _ := pairWorld(t, nil)
	start := w.now
	detection := a.Detection(start)
	w.submit(a, detection)
	w.now += 3600_000 // the term to assess, and the hour of the first line tests
	r := w.must(a, &ledger.Command{Type: ledger.Tick})
	if len(a.state.Asks(w.now)) == 0 {
		t.Fatal("no line test was due")
	}
	fired := slices.DeleteFunc(r.Effects, func(e ledger.Effect) bool { return e.Type != ledger.Fired })
	if len(fired) != 3 {
		t.Fatalf("the desks are told %+v", fired)
	}
	for i, minutes := range []hotline.Time{30, 45, 60} {
		e, entry := fired[i], r.First+1+uint64(i) // the clock entry comes first
		if e.ID != detection.ID || e.Index != entry || e.Deadline != start+minutes*60_000 || e.Overdue != (minutes == 60) {
			t.Errorf("after %d minutes the desks are told %+v", minutes, e)
		}
	}
}
