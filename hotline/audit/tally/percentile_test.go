package tally

import (
	"math/rand/v2"
	"os"
	"slices"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit/internal/spill"
)

// Promise: percentiles are exact by nearest rank even if memory cannot hold all delays. Groups that
// are too small have none.
func TestPercentilesAreExact(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	k := newDelays(dir)
	random := rand.New(rand.NewPCG(1, 2))
	groups := make([][]hotline.Time, 5)
	for i := range spill.MaxInMemory*spill.MaxRuns + 3*spill.MaxInMemory/2 {
		g := uint64(i % 3)
		if i == 7 {
			g = 3
		}
		if i%10_000 == 8 {
			g = 4
		}
		d := hotline.Time(random.Int64N(1 << 33))
		groups[g] = append(groups[g], d)
		if err := k.Add(g, d); err != nil {
			t.Fatal(err)
		}
	}
	files, err := os.ReadDir(dir)
	if err != nil || len(files) == 0 || len(files) > spill.MaxRuns {
		t.Errorf("%d temporary files, %v", len(files), err)
	}
	told := 0
	if err := k.Visit(5, []uint64{50, 95}, func(g uint64, values []hotline.Time) {
		told++
		all := groups[g]
		slices.Sort(all)
		n := len(all)
		if want := []hotline.Time{all[(n*50+99)/100-1], all[(n*95+99)/100-1]}; !slices.Equal(values, want) {
			t.Errorf("group %d: %d, want %d", g, values, want)
		}
	}); err != nil {
		t.Fatal(err)
	}
	if told != 4 {
		t.Errorf("%d groups are told, want 4", told)
	}
}
