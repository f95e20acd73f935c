package board

import (
	"slices"
	"testing"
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
