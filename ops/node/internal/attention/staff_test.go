package attention

import (
	"slices"
	"testing"

	"example.org/hotline/hotline"
)

// Promise: a page goes first to the lowest rung that names an officer who can act. If the ladder
// names no such officer, it goes to all of them.
func TestPageSkipsOfficersWhoCannotAct(t *testing.T) {
	const expired, technician = "XA-L3", "XA-T1"
	officer := func(name string, role hotline.Role, until hotline.Time) *hotline.Officer {
		return &hotline.Officer{Name: name, Roles: []hotline.Role{role}, Until: until}
	}
	s := newStaff(&Facts{Now: start, Officers: []*hotline.Officer{
		officer("XA-L1", hotline.Liaison, start+hour),
		officer("XA-L2", hotline.Liaison, start+hour),
		officer(expired, hotline.Liaison, start-hour),
		officer(technician, hotline.Technician, start+hour),
	}})
	for _, c := range []struct{ rungs, first, wider []string }{
		{[]string{"XA-L2", "XA-L1"}, []string{"XA-L2"}, []string{"XA-L1", "XA-L2"}},
		{[]string{expired, "XA-L2"}, []string{"XA-L2"}, []string{"XA-L2"}},
		{[]string{technician, "XA-L1"}, []string{"XA-L1"}, []string{"XA-L1"}},
		{[]string{expired, technician}, []string{"XA-L1", "XA-L2"}, []string{"XA-L1", "XA-L2"}},
	} {
		ladder := new(hotline.Ladder)
		for _, name := range c.rungs {
			ladder.Receiving = append(ladder.Receiving, hotline.Rung{Targets: []string{name}})
		}
		a := s.audience(ladder, receiving, 0, hotline.Liaison)
		if !slices.Equal(a.first, c.first) || !slices.Equal(a.wider, c.wider) {
			t.Errorf("the rungs %v page %v, and then %v", c.rungs, a.first, a.wider)
		}
	}
}

// Promise: a warning for a seat pages that seat's liaison. If the seat is vacant, it pages the
// other liaisons, then the rest of the watch, and last those whose keys have expired.
func TestVacantSeatStillPagesSomebody(t *testing.T) {
	liaison, operator := []hotline.Role{hotline.Liaison}, []hotline.Role{hotline.Operator}
	inOrder := []*hotline.Officer{
		{Name: "XA-L1", Roles: liaison, Until: start + hour, Seat: hotline.Technical},
		{Name: "XA-L2", Roles: liaison, Until: start + hour, Seat: hotline.Diplomatic},
		{Name: "XA-O1", Roles: operator, Until: start + hour},
		{Name: "XA-O2", Roles: operator, Until: start - hour},
	}
	for i, want := range inOrder {
		s := newStaff(&Facts{Now: start, Officers: inOrder[i:]})
		a := s.audience(new(hotline.Ladder), receiving, hotline.Technical, hotline.Liaison)
		if !slices.Equal(a.first, []string{want.Name}) {
			t.Errorf("without the first %d officers, %v are paged, want %s", i, a.first, want.Name)
		}
	}
}
