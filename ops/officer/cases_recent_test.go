package officer_test

import (
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/officer/cases"
)

// endedWith returns the ended attacks that list a source, while the list of open attacks is full.
func (d *memoryDesk) endedWith(e *cases.EndedAttacks, source string) cases.Elsewhere {
	d.Helper()
	var index cases.Index
	for done := false; !done; {
		var err error
		done, err = index.Read(d.Context(), d.session.Connection(), d.session.Time())
		d.must(err)
	}
	return e.AttacksListing(d.Context(), d.session.Log(), &index, nil, &d.status, []string{source})
}

// Promise: open cases, however many, neither hide an attack that has ended nor put the search in
// doubt.
func TestEndedAttackAmongManyOpenOnes(t *testing.T) {
	d := newMemoryDesk(t)
	d.tell(d.ask("XA", "XB", firstSource), hotline.TrafficEnded)
	for n := range 320 {
		if request := d.ask("XB", "XA", secondSource); n%8 == 0 {
			d.tell(request, hotline.TrafficContinues)
		}
	}
	if got := d.endedWith(new(cases.EndedAttacks), firstSource); len(got.Attacks) != 1 || got.Incomplete {
		t.Errorf("%d attacks, incomplete: %t", len(got.Attacks), got.Incomplete)
	}
}

// Promise: a search that cannot read all ended attacks at once says so, and the next one goes on.
func TestManyEndedAttacksAreReadInSteps(t *testing.T) {
	d := newMemoryDesk(t)
	d.tell(d.ask("XA", "XB", firstSource), hotline.TrafficEnded)
	for range 40 {
		d.tell(d.ask("XA", "XB", secondSource), hotline.TrafficEnded)
	}
	var e cases.EndedAttacks
	if got := d.endedWith(&e, firstSource); !got.Incomplete {
		t.Errorf("%d attacks, and no doubt", len(got.Attacks))
	}
	if got := d.endedWith(&e, firstSource); len(got.Attacks) != 1 || got.Incomplete {
		t.Errorf("the second time %d attacks, incomplete: %t", len(got.Attacks), got.Incomplete)
	}
}
