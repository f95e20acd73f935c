package audit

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
	table := newBoundsTable(t.TempDir(), size)
	defer table.Close()
	type fact struct {
		entry uint64
		at    hotline.Time
	}
	var lower, upper []fact
	random := rand.New(rand.NewPCG(1, 2))
	for range 300 {
		var err error
		f := fact{random.Uint64N(size), hotline.Time(1 + random.Uint64N(100))}
		by := hotline.Party(fmt.Sprintf("X%c", 'B'+random.IntN(5)))
		if random.IntN(2) == 0 {
			lower = append(lower, f)
			err = table.AddLower(f.entry, by, f.at)
		} else {
			upper = append(upper, f)
			err = table.AddUpper(f.entry, by, f.at)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	if err := table.Propagate(); err != nil {
		t.Fatal(err)
	}
	for entry := range uint64(size) {
		var want EntryBounds
		for _, f := range lower {
			if f.entry <= entry {
				want.After = max(want.After, f.at)
			}
		}
		for _, f := range upper {
			if f.entry >= entry && (want.Before == 0 || f.at < want.Before) {
				want.Before = f.at
			}
		}
		got, err := table.At(entry)
		if err != nil || got.After != want.After || got.Before != want.Before {
			t.Fatalf("entry %d: %+v, %v; want %+v", entry, got, err, want)
		}
	}
}
