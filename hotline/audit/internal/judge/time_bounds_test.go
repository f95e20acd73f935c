package judge

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit/internal/spill"
)

// Promise: the bounds in a file of blocks equal the result of a plain search over all facts.
func TestTimeBoundsMatchAPlainSearch(t *testing.T) {
	t.Parallel()
	const size = 7*spill.BlockRecords*spill.MaxBlocks + 13
	w := &timeBounds{names: []hotline.Party{""}, number: map[hotline.Party]uint32{},
		logs: map[logID][]*spill.Array[leafBounds]{}}
	defer w.close()
	table := newLeafBoundsArray(t.TempDir(), size)
	key := logID{"XA", 1}
	w.tables, w.logs[key] = append(w.tables, table), append(w.logs[key], table)
	random := rand.New(rand.NewPCG(1, 2))
	var known, seen [size]Interval
	for range 300 {
		var err error
		at, when, by := random.Uint64N(size), hotline.Time(1+random.Uint64N(100)), hotline.Party(fmt.Sprintf("X%c", 'B'+random.IntN(5)))
		if random.IntN(2) == 0 {
			known[at] = known[at].intersect(Interval{After: when, AfterBy: by})
			err = w.addLowerBound(0, at, by, when)
		} else {
			seen[at] = seen[at].intersect(Interval{Before: when, BeforeBy: by})
			err = w.addUpperBound(0, at, by, when)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	if err := w.propagate(); err != nil {
		t.Fatal(err)
	}
	r := &Report{bounds: w}
	for entry := range uint64(size) {
		var want Interval
		for at := range known {
			if uint64(at) <= entry {
				want.After, want.AfterBy = later(want, known[at])
			}
			if uint64(at) >= entry {
				want = want.intersect(Interval{Before: seen[at].Before, BeforeBy: seen[at].BeforeBy})
			}
		}
		got, err := r.Interval("XA", 1, entry)
		if err != nil || got.After != want.After || got.Before != want.Before {
			t.Fatalf("entry %d: %+v, %v; want %+v", entry, got, err, want)
		}
	}
}

func later(a, b Interval) (hotline.Time, hotline.Party) {
	if b.After > a.After {
		return b.After, b.AfterBy
	}
	return a.After, a.AfterBy
}
