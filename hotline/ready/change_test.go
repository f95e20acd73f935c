package ready_test

import (
	"slices"
	"strings"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/hotline/ready"
)

// Promise: a preview lists each change and its consequences, and detects a lock-out.
func TestPreview(t *testing.T) {
	party := hotlinetest.NewParty("XA", "preview")
	only := func(names ...string) func(*hotline.Directory) {
		return func(d *hotline.Directory) {
			var kept []hotline.Officer
			for _, name := range names {
				kept = append(kept, *d.OfficerByName(name))
			}
			d.Officers = kept
		}
	}
	page := func(number uint64) *hotline.Directory {
		d := party.Page(number)
		for i := range d.Officers {
			d.Officers[i].From, d.Officers[i].Until = now-day, now+1000*day
		}
		return d
	}
	for _, test := range []struct {
		name     string
		change   func(*hotline.Directory)
		says     string
		locksOut bool
	}{
		{"nothing", func(*hotline.Directory) {}, "XA-A1 suspended the key of XA-L2", false},
		{"an address", func(d *hotline.Directory) { d.Nodes[0].Addr = "192.0.2.9:1" }, "address of node XA-1: 192.0.2.9:1", false},
		{"the officer on the ladder leaves", only("XA-A1", "XA-O1"), "the ladder names XA-L1", false},
		{"the other liaison is suspended", only("XA-A1", "XA-L2"), "no officer of XA can acknowledge", false},
		{"only a suspended key stays", only("XA-L2"), "officer XA-A1 is removed", true},
		{"only an auditor and a technician stay", only("XA-T1", "XA-U1"), "officer XA-L1 is removed", true},
		{"all begin tomorrow", func(d *hotline.Directory) {
			for i := range d.Officers {
				d.Officers[i].From = now + day
			}
		}, "is valid from: 2024-10-05", true},
	} {
		f := sound()
		f.Directory = page(1)
		f.Suspended = []ready.Suspension{{Officer: "XA-L2", Key: party.Officer("L2").Public().ID(), By: "XA-A1", Since: now}}
		ladder("XA-L1", 0)(f)
		next := page(2)
		test.change(next)
		if p := f.Preview(next); p.LocksOut != test.locksOut || !strings.Contains(p.String(), test.says) {
			t.Errorf("%s: locks out %v:\n%s", test.name, p.LocksOut, p)
		}
	}
}

// Promise: the review of a directory has a line of its own for a seat that changes, so that a lost
// seat cannot be read as one that stays.
func TestReviewNamesALostSeat(t *testing.T) {
	f, next := sound(), sound().Directory
	f.Directory.Officers[1].Seat = hotline.Technical
	next.Officers[1].Roles = []hotline.Role{hotline.Operator, hotline.Liaison}
	want := []string{"roles of officer XA-L1: operator, liaison, was liaison",
		"seat of officer XA-L1: both seats, was the technical seat"}
	if got := f.Preview(next).Changes; !slices.Equal(got, want) {
		t.Errorf("%q, want %q", got, want)
	}
}
