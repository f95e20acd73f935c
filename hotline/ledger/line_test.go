package ledger_test

import (
	"slices"
	"testing"

	"example.org/hotline/hotline"
)

// Promise: of an even number of parties, each has one partner for the watch test in each slot. The
// last party takes the one that would have none (SPEC §6.12 rule 4).
func TestWatchTestsOfFourParties(t *testing.T) {
	s := &story{t: t}
	s.block([]string{"world parties=XA,XB,XC,XD rogue=XA,XC,XD line-test watch-test"})
	interval := hotline.Time(s.w.convention.Terms.WatchTest)
	// XB has place 1, so its slots are 1+0, 1+2 and 1+1, modulo 3.
	for peer, want := range map[hotline.Party]hotline.Time{"XA": 1, "XC": 0, "XD": 2} {
		var slots []hotline.Time
		for _, d := range s.w.members["XB"].state.Duties(nil, peer) {
			if d.Class == hotline.DutyWatchTest {
				slots = append(slots, d.Deadline/interval%3)
			}
		}
		if !slices.Equal(slots, []hotline.Time{want}) {
			t.Errorf("XB tests %s in the slots %v, want %d", peer, slots, want)
		}
	}
}
