package store

import (
	"bytes"
	"errors"
	"io"
	"testing"
	"testing/iotest"

	"example.org/hotline/hotline/ledger"
)

// Promise: a snapshot is read whole or refused, and one that is too large is not read to its end.
func TestSnapshotHasALimit(t *testing.T) {
	const limit = 100
	for size, want := range map[int]int{limit: limit, limit + 1: 0, 10 * limit: 0} {
		r := bytes.NewReader(make([]byte, size))
		b, err := readSnapshot(r, limit)
		if len(b) != want || (err != nil) != (want == 0) || size-r.Len() > limit+1 {
			t.Errorf("of %d bytes, %d are returned and %d unread: %v", size, len(b), r.Len(), err)
		}
	}
	if err := new(Store).Restore(iotest.ErrReader(io.ErrClosedPipe)); !errors.Is(err, io.ErrClosedPipe) {
		t.Errorf("a snapshot that breaks off: %v", err)
	}
}

// Promise: the cache of commands holds 1,024 of them, or 4 MiB. One more evicts the oldest eighth.
func TestRecentCommandsEndAtTheirLimits(t *testing.T) {
	for size, fit := range map[int]int{1: 1024, 64 << 10: 64} {
		var x recentCommands
		entries := [][]byte{make([]byte, size)}
		for i := range fit + 1 {
			if len(x.list) != i {
				t.Fatalf("size %d: %d of %d commands are held", size, len(x.list), i)
			}
			x.add(&Applied{Command: new(ledger.Command), Result: &ledger.Result{First: uint64(i), Entries: entries}})
		}
		if len(x.list) != fit/8*7 || x.commandAt(uint64(fit)) == nil {
			t.Errorf("size %d: %d commands stay", size, len(x.list))
		}
	}
}
