package hotline_test

import (
	"testing"

	. "example.org/hotline/hotline"
)

// Promise: an officer acts for the other seat from the instant at which its last liaison's key
// ends, and no earlier. So somebody can always acknowledge. An observer has no seat to fill.
func TestOfficerActsForAVacantSeat(t *testing.T) {
	d := &Directory{Officers: []Officer{
		{Roles: []Role{Liaison}, Seat: Diplomatic, Until: at + 1},
		{Roles: []Role{Liaison}, Seat: Technical, Until: at},
	}}
	for now, want := range map[Time]bool{at - 1: false, at: true} {
		if acts := d.ActingOfficer(&d.Officers[0], now).Serves(Technical); acts != want {
			t.Errorf("%d ms after the key's end, acting is %t", now-at, acts)
		}
	}
	observer := &Directory{Officers: []Officer{{Roles: []Role{Technician}, Until: at + 1}}}
	if vacant := observer.VacantSeats(at); vacant != 0 {
		t.Errorf("vacant at an observer: %s", vacant)
	}
}
