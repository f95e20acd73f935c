package spill

import (
	"cmp"
	"testing"

	"example.org/hotline/hotline"
)

// Promise: values come in order from memory and from files. Equal values keep the order of adding,
// and each call yields the same.
func TestSorterIsStable(t *testing.T) {
	t.Parallel()
	type delay struct {
		Group uint64
		Time  hotline.Time
	}
	s := NewSorter(t.TempDir(), "values", func(a, b *delay) int { return cmp.Compare(a.Group, b.Group) })
	const n = 2*MaxRuns*MaxInMemory + MaxInMemory/2
	for i := range n {
		if err := s.Add(&delay{uint64(i % 7), hotline.Time(i)}); err != nil {
			t.Fatal(err)
		}
	}
	if len(s.inMemory) >= MaxInMemory {
		t.Errorf("%d values are in memory", len(s.inMemory))
	}
	for range 2 {
		last, count := delay{Time: -1}, 0
		for v, err := range s.All() {
			if err != nil || v.Group < last.Group || v.Group == last.Group && v.Time <= last.Time {
				t.Fatalf("%+v after %+v, %v", v, last, err)
			}
			last, count = v, count+1
		}
		if count != n {
			t.Errorf("%d values of %d", count, n)
		}
	}
}
