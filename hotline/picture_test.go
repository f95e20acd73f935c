package hotline

import (
	"slices"
	"testing"
)

// Promise: no count of a picture stands for fewer than LeastSeen events. Small sectors are added
// up, and a small rest is left out.
func TestPictureHidesSingleVictims(t *testing.T) {
	monday := LastWeek(1_767_225_600_000) // Thursday, 2026-01-01
	if monday != 1_766_361_600_000 {
		t.Errorf("the last week of 2026-01-01 begins at %d, not on 2025-12-22", monday)
	}
	one := func(n HitNature, sector uint16, times int) []SeenCount {
		return slices.Repeat([]SeenCount{{Nature: n, Sector: sector, Count: 1}}, times)
	}
	p := PictureOf(monday, slices.Concat(one(HitAttack, 5, 7), one(HitAttack, 1, 3), one(HitAttack, 2, 2),
		one(HitInfected, 5, 4), one(HitExposure, 0, 5)))
	want := []SeenCount{{Nature: HitAttack, Count: 5}, {Nature: HitAttack, Sector: 5, Count: 7}, {Nature: HitExposure, Count: 5}}
	if !slices.Equal(p.Seen, want) || p.Sum() != 17 {
		t.Errorf("%+v", p.Seen)
	}
	if err := p.Validate(); err != nil {
		t.Error(err)
	}
}
