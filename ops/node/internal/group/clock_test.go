package group

import (
	"testing"

	"example.org/hotline/hotline"
)

// Promise: the leader counts a clock as agreeing up to the same skew as the ledger does.
func TestClocksAgreeUpToTheSkew(t *testing.T) {
	skew := Millis(hotline.MaxClockSkew)
	for offset, agrees := range map[hotline.Time]bool{skew: true, -skew: true, skew + 1: false, -skew - 1: false} {
		if got := (clockOffsets{"XA-1": 0, "XA-2": offset}).confirm(0, 3); got != agrees {
			t.Errorf("a second clock that is %d ms off confirms: %v", offset, got)
		}
	}
}
