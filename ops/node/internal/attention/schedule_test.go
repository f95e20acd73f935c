package attention

import (
	"slices"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/ledger"
)

const minute hotline.Time = 60_000

func waiting(subject byte, precedence hotline.Precedence, pages Pages, who ...string) Item {
	it := newItem(desk.CauseRejected, desk.StepTelephone, desk.DutyView{Subject: hotline.ID{subject}, Peer: "XB",
		Status: hotline.Actual, Precedence: precedence})
	it.Pages, it.Who = pages, who
	return it
}

// Promise: an item pages once a term or just once, and similar ones share a page, but nothing holds
// back a higher precedence.
func TestPagesAreFewAndNoneIsMissed(t *testing.T) {
	each := func(from hotline.Time) Pages { return Pages{From: from * minute, Every: 10 * minute} }
	shift := func(now hotline.Time) string { return []string{"XA-L1", "XA-L2"}[now/(15*minute)%2] }
	for name, test := range map[string]struct {
		at   func(now hotline.Time) []Item
		want []hotline.Time // minutes
	}{
		"a flood": {func(hotline.Time) (list []Item) {
			for n := range byte(20) {
				list = append(list, waiting(n, hotline.Flash, Pages{From: minute + hotline.Time(n)*1000, Every: 10 * minute}))
			}
			return list
		}, []hotline.Time{1, 2, 12, 22}},
		"a FLASH after an IMMEDIATE": {func(hotline.Time) []Item {
			return []Item{waiting(1, hotline.Immediate, each(1)),
				waiting(2, hotline.Flash, Pages{From: minute + 1000, Every: 20 * minute})}
		}, []hotline.Time{1, 1, 11, 21, 21}},
		"the next shift is paged at once": {func(now hotline.Time) []Item {
			return []Item{waiting(1, hotline.Flash, each(1), shift(now))}
		}, []hotline.Time{1, 11, 15, 25}},
		"but not for what pages once": {func(now hotline.Time) []Item {
			return []Item{waiting(1, hotline.Flash, Pages{From: minute}, shift(now))}
		}, []hotline.Time{1}},
		"hits wait for their pause": {func(now hotline.Time) []Item {
			return []Item{waiting(byte(now/(5*minute)), hotline.Immediate, Pages{From: atOnce, MergeFor: 20 * minute})}
		}, []hotline.Time{0, 20}},
	} {
		var s Schedule
		var got []hotline.Time
		for now := hotline.Time(1000); now < 30*minute; now += 1000 {
			_, due := s.Update(test.at(now), now)
			for range due {
				got = append(got, now/minute)
			}
		}
		if !slices.Equal(got, test.want) {
			t.Errorf("%s: pages after %d minutes, want %d", name, got, test.want)
		}
	}
}

// Promise: a restarted node goes on with the same alarm, and with a number that no receiver has
// seen.
func TestRestartKeepsTheKeyAndNoNumber(t *testing.T) {
	items := []Item{waiting(1, hotline.Flash, Pages{From: minute, Every: 10 * minute})}
	var before, after Schedule
	before.Update(items, minute)
	last, _ := before.Update(items, 11*minute)
	next, _ := after.Update(items, 12*minute)
	if next[0].Key != last[0].Key || next[0].Repeat <= last[0].Repeat {
		t.Errorf("%+v follows %+v", next[0], last[0])
	}
}

// Promise: a take silences, for four hours, only what the officer can have seen of that peer.
func TestTakeIsLimited(t *testing.T) {
	const at = day
	shared := Shared{Takes: []Take{{Peer: "XB", By: "XA-O1", At: at, Seen: at - minute}}}
	for name, test := range map[string]struct {
		peer       hotline.Party
		since, now hotline.Time
		rings      bool
	}{
		"seen":               {"XB", at - hour, at + TakenFor - 1, false},
		"four hours later":   {"XB", at - hour, at + TakenFor, true},
		"not on the screen":  {"XB", at - 1, at + minute, true},
		"another peer":       {"XC", at - hour, at + minute, true},
		"from a wrong clock": {"XB", at - 2*hour, at - hour, true},
	} {
		it := waiting(1, hotline.Flash, Pages{From: test.since, Every: minute})
		it.Cause, it.Duty.Peer, it.Rings = desk.CauseDuty, test.peer, true
		l := &lister{Facts: &Facts{Now: test.now, Shared: shared, Officers: []*hotline.Officer{{Name: "XA-O1"}},
			State: ledger.New(), Leads: &Leads{listed: map[leadKey]firstSight{}}}}
		l.applyTake(&it, test.since, 0)
		if it.Rings != test.rings || (it.Pages.From != 0) != test.rings || (it.TakenBy == "") != test.rings {
			t.Errorf("%s: %+v", name, it)
		}
	}
}

// Promise: nodes agree on the newest take and the earliest upgrade, in whatever order they hear.
func TestNodesAgreeOnTakes(t *testing.T) {
	a := Shared{Since: 5, Takes: []Take{{Peer: "XB", By: "XA-O1", At: 10}, {Peer: "XC", By: "XA-O1", At: 10}}}
	b := Shared{Since: 7, Takes: []Take{{Peer: "XB", By: "XA-L1", At: 20}, a.Takes[1]}}
	a.Takes[1].OnlyLate = true // b has its copy from an older node
	want := Shared{Since: 5, Takes: []Take{b.Takes[0], a.Takes[1]}}
	if x, y := a.Merge(b, 30), b.Merge(a, 30); !x.Equal(want) || !y.Equal(want) {
		t.Errorf("%+v and %+v, want %+v", x, y, want)
	}
}

// Promise: a second item rings at an on-call service that has the incident of the first.
func TestNewItemGetsANewKey(t *testing.T) {
	items := []Item{waiting(1, hotline.Flash, Pages{From: minute}), waiting(2, hotline.Flash, Pages{From: 2 * minute})}
	var s Schedule
	first, _ := s.Update(items, minute)
	if open, _ := s.Update(items, 2*minute); len(open) != 1 || open[0].Key == first[0].Key || open[0].Count != 2 {
		t.Errorf("%+v follows %+v", open, first)
	}
}

// Promise: a repetition keeps its key, so no incident ends while its item waits.
func TestRepetitionStaysWithItsItem(t *testing.T) {
	items := []Item{waiting(1, hotline.Flash, Pages{From: minute, Every: 5 * minute}),
		waiting(2, hotline.Flash, Pages{From: 2 * minute, Every: 5 * minute})}
	var s Schedule
	s.Update(items, minute)
	second, _ := s.Update(items, 2*minute)
	if open, _ := s.Update(items, 7*minute); len(open) != 1 || open[0].Key != second[0].Key || open[0].Repeat == second[0].Repeat {
		t.Errorf("%+v follows %+v", open, second)
	}
}
