package rota

import (
	"reflect"
	"slices"
	"testing"
	"time"

	"example.org/hotline/hotline"
)

// on returns a watch between two minutes.
func on(from, until hotline.Time, officers ...string) Watch {
	return Watch{From: from * Minute, Until: until * Minute, Officers: officers}
}

func unplanned(w Watch) Watch {
	w.Unplanned = true
	return w
}

func covered(w Watch) Watch {
	w.Covered = true
	return w
}

func rotaOf(watches ...Watch) *Rota {
	return &Rota{Name: "desk", People: []string{"L1", "L2"}, Watches: watches}
}

func ladderOf(watches ...Watch) *hotline.Ladder {
	return &hotline.Ladder{From: watches[0].From, Until: watches[len(watches)-1].Until,
		Rotas: []hotline.Rota{Pack(rotaOf(watches...))}}
}

func wantWatches(t *testing.T, what string, got []Watch, want ...Watch) {
	t.Helper()
	if !reflect.DeepEqual(got, want) {
		t.Errorf("%s: %v, want %v", what, got, want)
	}
}

// Promise: a signed ladder keeps each watch with its marks, and no short watch reads as a mark.
func TestLadderKeepsItsWatches(t *testing.T) {
	all := []Watch{on(10, 11, "L1"), on(11, 20, "L3"), covered(on(20, 30, "L3")), unplanned(on(30, 40, "L1", "L2")),
		covered(unplanned(on(40, 50, "L1")))}
	for name, c := range map[string]struct{ packed, want []Watch }{
		"each mark":            {all, all},
		"as short as a mark":   {[]Watch{on(10, 13, "L1"), covered(on(13, 20, "L1"))}, []Watch{covered(on(10, 20, "L1"))}},
		"no room for its mark": {[]Watch{covered(on(10, 12, "L1"))}, []Watch{on(10, 12, "L1")}},
	} {
		wantWatches(t, name, Unpack(ladderOf(c.packed...), 0)[0].Watches, c.want...)
	}
}

// Promise: a change touches only its own minutes and officers.
func TestChangesLeaveTheRest(t *testing.T) {
	first, second := on(10, 20, "L1"), on(20, 30, "L2")
	for name, c := range map[string]struct {
		set  Watch
		want []Watch
	}{
		"across a handover": {on(15, 25, "L3"), []Watch{on(10, 15, "L1"), on(15, 25, "L3"), on(25, 30, "L2")}},
		"the same officer":  {on(20, 30, "L1"), []Watch{on(10, 30, "L1")}},
		"backwards":         {on(25, 15, "L3"), []Watch{first, second}},
	} {
		r := rotaOf(first, second)
		r.Set(c.set)
		wantWatches(t, name, r.Watches, c.want...)
	}
	r := rotaOf(first)
	r.Extend(5*Minute, 25*Minute)
	wantWatches(t, "extended", r.Watches, unplanned(on(5, 10, "L1", "L2")), first, unplanned(on(20, 25, "L1", "L2")))
	emptied := r.Remove([]string{"L1"})
	if len(emptied) != 1 || emptied[0].From != first.From || slices.Contains(r.People, "L1") {
		t.Errorf("without L1, the people are %v, and nobody has %v", r.People, emptied)
	}
}

// Promise: where shifts overlap all their officers are on call, and a gap stays a gap.
func TestShiftsOverlap(t *testing.T) {
	wantWatches(t, "three shifts", Overlay([]Watch{on(40, 50, "L2"), on(15, 30, "L2"), on(10, 20, "L1")}),
		on(10, 15, "L1"), on(15, 20, "L1", "L2"), on(20, 30, "L2"), on(40, 50, "L2"))
}

// Promise: a rota runs out where its plan next ends, however long the ladder lasts.
func TestRotaRunsOutWithItsPlan(t *testing.T) {
	l := ladderOf(on(10, 20, "L1"), unplanned(on(20, 30, "L1", "L2")), on(30, 40, "L2"), unplanned(on(40, 50, "L1", "L2")))
	for now, want := range map[hotline.Time]hotline.Time{19: 20, 20: 40, 45: 40} {
		if got := FirstEnd(l, now*Minute) / Minute; got != want {
			t.Errorf("in minute %d it runs out at %d, want %d", now, got, want)
		}
	}
}

// Promise: a comparison names who is replaced from now on, and where a cover may be undone.
func TestComparisonNamesWhoIsReplaced(t *testing.T) {
	before := ladderOf(on(10, 20, "L1"), on(20, 30, "L2"), covered(on(30, 40, "L1")))
	want := []Difference{
		{Rota: "desk", Watch: on(15, 20, "L2"), Replaces: []string{"L1"}},
		{Rota: "desk", Watch: on(30, 40, "L2"), Replaces: []string{"L1"}, UndoesCover: true},
		{Rota: "desk", Watch: on(40, 50, "L2")},
	}
	if got := Compare(before, ladderOf(on(10, 50, "L2")), 15*Minute+1); !reflect.DeepEqual(got, want) {
		t.Errorf("%+v, want %+v", got, want)
	}
}

// Promise: a ladder takes no program, and nobody whose key has ended.
func TestWhoIsEligible(t *testing.T) {
	d := &hotline.Directory{Officers: []hotline.Officer{
		{Name: "in force", Until: 11},
		{Name: "expired", Until: 10},
		{Name: "revoked", Until: 11, Revoked: 5},
		{Name: "reader", Until: 11, Roles: []hotline.Role{hotline.ReaderAmber}},
		{Name: "reporter", Until: 11, Roles: []hotline.Role{hotline.Reporter}},
	}}
	if got := Eligible(d, 10); !slices.Equal(got, []string{"in force"}) {
		t.Errorf("%q", got)
	}
}

// Promise: a local time means the same on each machine, also on the days when the clocks change.
func TestLocalTimesAreResolved(t *testing.T) {
	for _, name := range []string{"", "Local", "Europe/Nowhere"} {
		if _, ok := LoadZone(name); ok {
			t.Errorf("%q is taken for a zone", name)
		}
	}
	zone, _ := LoadZone("Europe/Vienna")
	for _, c := range []struct {
		month                  time.Month
		day, hour, first, last int // the last two are hours of UTC
		exists                 bool
	}{
		{time.March, 28, 1, 0, 0, true},
		{time.March, 28, 2, 1, 1, false},
		{time.March, 28, 3, 1, 1, true},
		{time.October, 31, 2, 0, 1, true},
	} {
		at := func(hour int) time.Time { return time.Date(2027, c.month, c.day, hour, 30, 0, 0, time.UTC) }
		first, last, exists := Resolve(at(c.hour), zone)
		if int64(first) != at(c.first).UnixMilli() || int64(last) != at(c.last).UnixMilli() || exists != c.exists {
			t.Errorf("%+v: %v, %v, %v", c, first, last, exists)
		}
	}
}
