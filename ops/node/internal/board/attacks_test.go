package board

import (
	"slices"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
)

// Promise: all cases with attacks are shown while they fit. Beyond that, one peer gets only its
// share.
func TestOnePeerGetsItsShareOfTheCases(t *testing.T) {
	for cases, want := range map[int]int{maxLiveCases: maxLiveCases, maxLiveCases + 1: maxLiveCasesOfOne} {
		if got := len(chooseFairly(slices.Repeat([]liveCase{{peer: "XB"}}, cases))); got != want {
			t.Errorf("%d of %d cases are shown, want %d", got, cases, want)
		}
	}
}

// Promise: requests of ours to many states push neither a peer's attack nor an older request of
// ours out of the first cases, which are all that an older desk reads.
func TestOurRequestsComeLast(t *testing.T) {
	warning := liveCase{id: hotline.CaseID{Party: "XB"}, peer: "XB", precedence: hotline.Routine}
	older := liveCase{id: hotline.CaseID{Party: "XA"}, peer: "XB", precedence: hotline.Routine, batch: casefile.Batch{Issued: 1}}
	l := liveCases{seen: map[hotline.CaseID]liveCase{warning.id: warning, older.id: older}}
	for n := range byte(maxLiveRequests) {
		c := liveCase{id: hotline.CaseID{Party: "XA", ID: hotline.ID{n, 1}}, peer: hotline.Party([]byte{'Y', n}),
			precedence: hotline.Flash, newest: 1, batch: casefile.Batch{Issued: 2}}
		l.seen[c.id] = c
	}
	l.choose()
	if len(l.chosen) != 1+maxLiveRequests || l.more != 1 || l.chosen[0] != warning.id || l.chosen[2] != older.id {
		t.Errorf("%d cases without %d, beginning with %v", len(l.chosen), l.more, l.chosen[:3])
	}
}
