package desks

import (
	"errors"
	"log/slog"
	"path/filepath"
	"slices"
	"testing"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/crypto/tlog"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/store"
)

// Promise: one officer gets only a share of the connections and of the watches, and all officers
// together no more than the limit.
func TestDesksEndAtTheirLimits(t *testing.T) {
	watchers := NewWatchers()
	for limit, admit := range map[int]func(keys.ID) bool{
		hotline.MaxDeskConnections: new(connLimiter).acquire,
		hotline.MaxWatchers:        func(key keys.ID) bool { return watchers.add(key) != nil },
	} {
		for officer := range limit/maxDesksPerKey + 1 {
			for n := range maxDesksPerKey + 1 {
				want := officer < limit/maxDesksPerKey && n < maxDesksPerKey
				if got := admit(keys.ID{byte(officer)}); got != want {
					t.Fatalf("limit %d: desk %d of officer %d is admitted: %v", limit, n+1, officer+1, got)
				}
			}
		}
	}
}

// Promise: a batch has no more items than a desk can decode, and stays below its size in bytes.
func TestBatchesFitAMessage(t *testing.T) {
	for size, want := range map[int][]int{0: {hotline.MaxArrayItems, 1}, maxBatchBytes / 2: {1, 1}} {
		var got []int
		err := sendInBatches(make([]bool, want[0]+want[1]), func(bool) int { return size }, func(batch []bool) error {
			got = append(got, len(batch))
			return nil
		})
		if err != nil || !slices.Equal(got, want) {
			t.Errorf("items of %d bytes go in batches of %v: %v", size, got, err)
		}
	}
}

// Promise: the hash in a cursor has only one spelling.
func TestCursorHasAHexadecimalHash(t *testing.T) {
	for hash, want := range map[string]hotline.Code{"0123abcd": "", "0123ABCD": hotline.CodeMalformed} {
		if _, err := parseCursor("XA.1.7." + hash); hotline.CodeOf(err) != want {
			t.Errorf("%s: %v", hash, err)
		}
	}
}

// Promise: many small entries are exported in batches that a desk can decode.
func TestExportedBatchHasALimitedLength(t *testing.T) {
	dir := t.TempDir()
	files, err := tlog.Open(filepath.Join(dir, "ledger"))
	if err != nil {
		t.Fatal(err)
	}
	if err := errors.Join(files.Append(make([][]byte, hotline.MaxArrayItems+1)...), files.Close()); err != nil {
		t.Fatal(err)
	}
	s, err := store.Open(dir, slog.New(slog.DiscardHandler), func([]ledger.Effect) {}, func() {})
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	var got []int
	err = (&Exporter{Store: s}).sendEntries(0, s.Size(), func(_ uint64, list [][]byte) error {
		got = append(got, len(list))
		return nil
	})
	if err != nil || !slices.Equal(got, []int{hotline.MaxArrayItems, 1}) {
		t.Errorf("batches of %v: %v", got, err)
	}
}
