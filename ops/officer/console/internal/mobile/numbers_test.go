package mobile

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/card"
)

// Promise: a screen has the numbers of its states, and without a group all. Ours ring in offices
// that may be empty, so they come last and folded, and only where they are asked for.
func TestWhichNumbersAreShown(t *testing.T) {
	b := newBed(t, "L1")
	b.site.numbers.contacts = []card.Contact{{Party: "XA"}, {Party: "XB"}, {Party: "XB"}, {Party: "XC"}, {Party: "XD"}}
	check := func(x *screen, want ...string) {
		t.Helper()
		var got []string
		for n, p := range b.site.numbersFor(english(), &b.desk.state, x) {
			got = append(got, fmt.Sprint(p.Party, " has ", len(p.Contacts)))
			if p.Open != (n < 3 && p.Party != "XA") {
				t.Errorf("row %d is open: %v", n, p.Open)
			}
		}
		if !slices.Equal(got, want) {
			t.Errorf("%q, want %q", got, want)
		}
	}
	check(&screen{})
	check(&screen{call: []hotline.Party{"XA", "", "XB", "XE", "XB"}}, "XB has 2", "XE has 0", "XA has 1")
	check(&screen{call: []hotline.Party{"XB"}}, "XB has 2")
	check(&screen{isNumbers: true}, "XB has 2", "XC has 1", "XD has 1", "XA has 1")
	b.desk.state.Lost = desk.ErrUnreachable
	b.site.numbers.contacts = []card.Contact{{Party: "XC"}}
	check(&screen{}, "XC has 1")
}

// Promise: the last numbers stay when their files cannot be read, and the fault is reported once.
func TestNumbersOutlastTheirFiles(t *testing.T) {
	s := newBed(t, "L1").desk.state.Session.Session
	begin := s.Now()
	c := &numberCache{contacts: []card.Contact{{Party: "XB"}}, readAt: begin}
	warnings := 0
	for minutes, want := range []int{0, 1, 1} {
		s.Now = func() time.Time { return begin.Add(time.Duration(minutes) * time.Minute) }
		if got := c.read(s, func(error) { warnings++ }); len(got) != 1 || warnings != want {
			t.Errorf("after %d minutes: %v and %d warnings, want %d", minutes, got, warnings, want)
		}
	}
}
