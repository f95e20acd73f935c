package audit

import (
	"errors"
	"io"
	"testing"

	"example.org/hotline/hotline"
)

// Promise: each bound names the party whose signature proves it. Of equal times an entry's own
// counts, and then the first party in the alphabet, so that the order of the exports plays no part.
func TestBoundsNameTheirSigners(t *testing.T) {
	for _, signers := range [][]hotline.Party{{"XC", "XD"}, {"XD", "XC"}} {
		table := newBoundsTable(t.TempDir(), 3)
		defer table.Close()
		err := errors.Join(table.AddLower(0, "XB", 10), table.AddUpper(2, "XB", 20))
		for _, p := range signers {
			err = errors.Join(err, table.AddLower(1, p, 10), table.AddUpper(1, p, 20))
		}
		if err := errors.Join(err, table.Propagate()); err != nil {
			t.Fatal(err)
		}
		for entry, want := range []EntryBounds{{10, "XB", 20, "XC"}, {10, "XC", 20, "XC"}, {10, "XC", 20, "XB"}} {
			if got, err := table.At(uint64(entry)); err != nil || got != want {
				t.Errorf("%v, entry %d: %+v, %v; want %+v", signers, entry, got, err, want)
			}
		}
	}
}

// Promise: the signers survive the way through the file.
func TestLeafIsStoredWhole(t *testing.T) {
	want, stored := leaf{1, 2, 3, 4}, make([]byte, leafSize)
	encodeLeaf(stored, &want)
	var got leaf
	decodeLeaf(stored, &got)
	if got != want {
		t.Errorf("%+v, want %+v", got, want)
	}
}

// faultyLeaves fails one update.
type faultyLeaves struct {
	leafArray
	good   int // updates before that one
	closed bool
}

func (f *faultyLeaves) Close() { f.closed = true }

func (f *faultyLeaves) Update(uint64, func(*leaf)) error {
	f.good--
	if f.good == -1 {
		return io.ErrShortWrite
	}
	return nil
}

// Promise: a fault of the temporary file fails the audit, and does not just weaken its bounds.
func TestFaultOfTheFileIsReported(t *testing.T) {
	for good := range 2 {
		leaves := &faultyLeaves{good: good}
		table := &boundsTable{size: 1, leaves: leaves}
		err := table.Propagate()
		table.Close()
		if !errors.Is(err, io.ErrShortWrite) || !leaves.closed {
			t.Errorf("after %d updates: %v; closed: %v", good, err, leaves.closed)
		}
	}
}
