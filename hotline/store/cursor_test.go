package store

import (
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"reflect"
	"testing"

	"example.org/hotline/crypto/tlog"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/hotline/ledger"
)

// Promise: a cursor reads what the store reads, in any order, across bundles and at the end of the
// log. StatementsOfKindAfter yields exactly the later statements of its kind, with and without the
// index.
func TestCursorAgreesWithTheStore(t *testing.T) {
	a, b := hotlinetest.NewParty("XA", "cursor"), hotlinetest.NewParty("XB", "cursor")
	hotlinetest.Convention(hotlinetest.Terms("crisis"), a, b)
	const at, last = hotlinetest.Epoch, 2*readBatch + 2
	j := hotlinetest.NewJournal(a, at)
	for i := range uint64(last) {
		if i%100 == 0 { // entries 1, 101, 201 and so on
			j.Send(a.Text(at+hotline.Time(i), "XB", "words"), at)
		} else {
			j.Send(a.LineTest(at, "XB", i+1, 1), at)
		}
	}
	dir := t.TempDir()
	files, err := tlog.Open(filepath.Join(dir, "ledger"))
	if err != nil {
		t.Fatal(err)
	}
	if err := errors.Join(files.Append(j.Entries...), files.Close()); err != nil {
		t.Fatal(err)
	}
	s, err := Open(dir, slog.New(slog.DiscardHandler), func([]ledger.Effect) {}, func() {})
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	c := &Cursor{Store: s}
	for _, i := range []uint64{last, 2, 2 * readBatch, readBatch, readBatch - 1, 2*readBatch - 1, 1} {
		got, _, _, err := c.Statement(i)
		want, _, _, wantErr := s.Statement(i)
		if err != nil || wantErr != nil || got.ID != want.ID {
			t.Fatalf("entry %d differs: %v, %v", i, err, wantErr)
		}
		var later, wantLater []any
		for _, content := range c.EntriesWithContentAfter(i) {
			later = append(later, content)
		}
		for k := i + 1; k <= last; k++ {
			_, content, err := ReadEntry(s, k)
			if err != nil {
				t.Fatal(err)
			}
			wantLater = append(wantLater, content)
		}
		if uint64(len(later)) != last-i || !reflect.DeepEqual(later, wantLater) {
			t.Errorf("the %d entries after entry %d differ from the store's %d", len(later), i, len(wantLater))
		}
	}
	if _, _, _, err := c.Statement(last + 1); hotline.CodeOf(err) != hotline.CodeNotFound {
		t.Errorf("an entry beyond the log: %v", err)
	}
	var want []any
	for i := uint64(201); i <= last; i += 100 {
		_, _, content, _ := s.Statement(i)
		want = append(want, content)
	}
	for range 2 {
		var got []any
		for _, content := range StatementsOfKindAfter(s, hotline.KindText, 101) {
			got = append(got, content)
		}
		if !reflect.DeepEqual(got, want) {
			t.Errorf("got %d texts after entry 101, want these %d in order", len(got), len(want))
		}
		if err := s.BuildIndex(t.Context()); err != nil {
			t.Fatal(err)
		}
	}

	// A changed or missing entry is never returned.
	path := filepath.Join(dir, "ledger", "tile", "entries", "000")
	data, err := os.ReadFile(path)
	must(t, err)
	data[len(data)-1] ^= 1
	for _, damaged := range [][]byte{data, data[:len(data)-1]} {
		must(t, os.WriteFile(path, damaged, 0o600))
		if _, _, err := (&Cursor{Store: s}).ReadEntry(readBatch - 1); !errors.Is(err, tlog.ErrCorrupt) {
			t.Errorf("a damaged bundle of %d bytes: %v", len(damaged), err)
		}
	}
}
