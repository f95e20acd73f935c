package cases

import (
	"encoding/binary"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/hotlinetest"
)

// Promise: a handover finds the cases of its shift, and does no work for each older case.
func TestHandoverSkipsOldCases(t *testing.T) {
	const old, now = 2000, 1000 * oneDay
	var index Index
	var entries uint64
	add := func(at hotline.Time, kind hotline.Kind) hotline.CaseID {
		entries++
		in := hotline.CaseID{Party: "XB"}
		binary.BigEndian.PutUint64(in.ID[:], entries)
		index.indexStatements([]desk.InboxItem{{Index: entries, Time: at, ID: in.ID, Case: &in, Kind: kind,
			From: "XB", To: []hotline.Party{"XA"}, Status: hotline.Actual}})
		return in
	}
	called := add(oneDay, hotline.KindInformation)
	for range old {
		add(oneDay, hotline.KindDispute)
	}
	add(now, hotline.KindInformation)
	disputed := add(now, hotline.KindDispute)

	viewpoint := casefile.Viewpoint{Self: "XA", Now: now, Convention: hotlinetest.Convention(
		hotlinetest.Terms("crisis"), hotlinetest.NewParty("XA", "index"), hotlinetest.NewParty("XB", "index"))}
	filter := CaseFilter{MarkedSince: now - oneDay, Also: map[hotline.CaseID]bool{called: true}}
	allocations := testing.AllocsPerRun(1, func() {
		list := index.List(viewpoint, filter, nil, hotline.MaxOpenCases).Cases
		if len(list) != 2 || list[0].ID != disputed || list[1].ID != called {
			t.Fatalf("%d cases; want the disputed one, and the one with a call", len(list))
		}
		if changed, complete := index.ChangedSince(now-oneDay, 2); len(changed) != 2 || !complete {
			t.Fatalf("%d changed cases, complete: %v; want both", len(changed), complete)
		}
	})
	if allocations > old/4 {
		t.Errorf("%.0f allocations beside %d old cases", allocations, old)
	}
}
