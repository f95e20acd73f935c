package store

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"log/slog"
	"math/bits"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"example.org/hotline/crypto/tlog"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/hotline/ledger"
)

var noLog = slog.New(slog.DiscardHandler)

func must(t *testing.T, errs ...error) {
	t.Helper()
	if err := errors.Join(errs...); err != nil {
		t.Fatal(err)
	}
}

func opened(t *testing.T, dir string, size uint64) *index {
	t.Helper()
	x, err := openIndex(dir, size, noLog)
	must(t, err)
	return x
}

// Entry i of the made-up log has the statement idAt(i) of kind kindAt(i).
func idAt(i uint64) hotline.ID { return sha256.Sum256(fmt.Append(nil, i)) }

func kindAt(i uint64) hotline.ID { return kindKey(hotline.Kind(1+bits.TrailingZeros64(i+1)), false) }

func addRange(x *index, from, to uint64) error {
	var rows []row
	for i := from; i < to; i++ {
		rows = append(rows, row{idAt(i), i}, row{kindAt(i), i})
	}
	return x.add(from, to-from, rows)
}

// holds checks every lookup against a log of size entries.
func holds(t *testing.T, x *index, size uint64) {
	t.Helper()
	for i := range size + 1 {
		id := idAt(i)
		at, ok, searched := x.findStatementEntry(id)
		list, _ := x.findIDsWithPrefix(id[:6], 8)
		if ok != (i < size) || ok && at != i || searched != size || ok != slices.Equal(list, []hotline.ID{id}) {
			t.Fatalf("entry %d of %d is found at %d (%v) among %d, by prefix as %v", i, size, at, ok, searched, list)
		}
	}
	if list, _ := x.findIDsWithPrefix(make([]byte, 4), 8); len(list) > 0 {
		t.Fatalf("keys of kinds are found as ids: %v", list)
	}
	for _, keys := range []map[hotline.ID]bool{{kindAt(0): true}, {kindAt(0): true, kindAt(1): true}, {kindAt(63): true}} {
		var got, want []uint64
		for i := size; i > 0; i-- {
			if keys[kindAt(i-1)] {
				want = append(want, i-1)
			}
		}
		for before := size; before > 0; {
			list, rest, ok := x.findNewestEntriesByKeys(keys, before)
			if !ok || rest >= before {
				t.Fatalf("no progress before entry %d", before)
			}
			got, before = append(got, list...), rest
		}
		if !slices.Equal(got, want) {
			t.Fatalf("by kind: got %v, want %v", got, want)
		}
	}
}

// Promise: the index leaves out no entry, in memory, in merged segments and after a restart. A kill
// loses only what was in memory, and the number of files stays small.
func TestIndexHasNoGapsAndSurvivesAKill(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	x := opened(t, dir, 0)
	must(t, addRange(x, 0, 2), addRange(x, 4, 6)) // Apply went on while history was being fetched
	holds(t, x, 2)
	for size := uint64(100); size <= 700; size += 100 {
		must(t, addRange(x, max(size, 101)-101, size), x.flush(), x.repairAndCompact())
	}
	must(t, addRange(x, 700, 1000))
	holds(t, x, 1000)
	if len(x.segments) != 3 {
		t.Errorf("7 flushes leave %d segments, want 3", len(x.segments))
	}
	// Simulate a kill during two merges: one has not removed its inputs, the other has not
	// finished.
	s, err := writeMergedSegment(x.dir, x.segments[1:])
	must(t, err, s.file.Close(), os.WriteFile(filepath.Join(x.dir, ".new-1"), []byte("half"), 0o600))
	must(t, os.WriteFile(filepath.Join(dir, "index.db"), nil, 0o600))
	x = opened(t, dir, 1000)
	holds(t, x, 700)
	if left, _ := filepath.Glob(filepath.Join(dir, "index*", "*")); len(left) != 2 {
		t.Errorf("files after the start: %v", left)
	}
	must(t, addRange(x, 700, 750), x.close())
	x = opened(t, dir, 1000)
	holds(t, x, 750)
	must(t, x.close())
	x = opened(t, dir, 749) // a power cut truncated the log, and the index must not be ahead of it
	holds(t, x, 700)
	must(t, x.close())
}

// Promise: a flipped bit anywhere in the index never hides a statement or shows the wrong one. The
// lookup says that it is incomplete, and the damaged part is built again.
func TestDamagedIndexIsMadeAgain(t *testing.T) {
	t.Parallel()
	x := opened(t, t.TempDir(), 0)
	must(t, addRange(x, 0, 8), x.flush(), addRange(x, 8, 12), x.flush())
	for at := 0; at < 8*rowSize; at += 13 {
		file := x.segments[1].file.Name()
		b, err := os.ReadFile(file)
		b[at] ^= 1 << (at % 8)
		must(t, err, os.WriteFile(file, b, 0o600))
		for i := range uint64(12) {
			if got, ok, searched := x.findStatementEntry(idAt(i)); ok && got != i || !ok && searched > i {
				t.Fatalf("byte %d: entry %d is found at %d (%v) among %d", at, i, got, ok, searched)
			}
		}
		must(t, addRange(x, 12, 16), x.flush(), x.repairAndCompact()) // a merge reads every row
		holds(t, x, 8)
		must(t, addRange(x, 8, 12), x.flush())
	}
	holds(t, x, 12)
	must(t, x.close())
}

// Promise: statements are listed by kind also while the index is built, and the assessment in an
// automatic alert is found by its id but not listed.
func TestStoreListsKindsWithAndWithoutIndex(t *testing.T) {
	t.Parallel()
	a, b := hotlinetest.NewParty("XA", "index"), hotlinetest.NewParty("XB", "index")
	hotlinetest.Convention(hotlinetest.Terms("crisis"), a, b)
	const at = hotlinetest.Epoch
	assessment := a.Assessment(at, a.Detection(at), []hotline.Party{"XB"})
	j := hotlinetest.NewJournal(a, at)
	j.Send(a.AutomaticAlert(at, assessment, 1), at)
	text := a.Text(at, "XB", "words")
	j.Send(text, at)
	for i := range uint64(readBatch) {
		j.Send(a.LineTest(at, "XB", i+1, 1), at)
	}
	dir := t.TempDir()
	files, err := tlog.Open(filepath.Join(dir, "ledger"))
	must(t, err)
	must(t, files.Append(j.Entries...), files.Close())
	s, err := Open(dir, noLog, func([]ledger.Effect) {}, func() {})
	must(t, err)
	kinds := []hotline.Kind{hotline.KindAutomaticAlert, hotline.KindAssessment, hotline.KindText}
	for _, step := range []func() error{s.Index, s.index.flush, s.Flush} {
		for inCases, want := range map[bool][]uint64{false: {2, 1}, true: {1}} {
			var got []uint64
			for before := s.Size(); before > 0; {
				list, rest, err := s.NewestOfKinds(kinds, inCases, before)
				must(t, err)
				got, before = append(got, list...), rest
			}
			if !slices.Equal(got, want) {
				t.Errorf("%d entries indexed, in cases %v: got %v, want %v", s.index.indexedCount(), inCases, got, want)
			}
		}
		must(t, step())
		for _, st := range []*hotline.Statement{text, assessment} {
			own, _, _ := s.FindSameBody(st, 9)
			others, _, err := s.FindSameBody(&hotline.Statement{ID: hotline.ID{1}, Header: st.Header}, 9)
			if len(own) != 0 || len(others) != 1 || err != nil {
				t.Errorf("the body of the %s is in %d others, and its copy in %d: %v", st.Header.Kind, len(own), len(others), err)
			}
		}
	}
	if i, ok, _ := s.Find(assessment.ID); !ok || i != 1 {
		t.Errorf("the assessment is found at %d: %v", i, ok)
	}
	must(t, s.Close())
}

// Promise: a node lists every statement of a case after an upgrade, whatever index the earlier
// program left, both while the new index is built and afterwards.
func TestCaseIsListedAfterAnUpgrade(t *testing.T) {
	t.Parallel()
	a, b := hotlinetest.NewParty("XA", "index"), hotlinetest.NewParty("XB", "index")
	hotlinetest.Convention(hotlinetest.Terms("crisis"), a, b)
	const at = hotlinetest.Epoch
	detection, j := a.Detection(at), hotlinetest.NewJournal(a, at)
	j.Send(detection, at)
	j.Send(a.Detection(at+1), at)
	j.Send(a.Text(at, "XB", "words"), at)
	j.Send(a.Assessment(at, detection, []hotline.Party{"XB"}), at)
	dir, size := t.TempDir(), uint64(len(j.Entries))
	files, err := tlog.Open(filepath.Join(dir, "ledger"))
	must(t, err)
	must(t, files.Append(j.Entries...), files.Close())

	// The released program keeps index.db. Later ones wrote segments without the keys of cases.
	rows := slices.DeleteFunc(rowsForEntries(0, j.Entries), func(r row) bool {
		return r.key == indexKeyForCase(detection.ID)
	})
	x := opened(t, dir, size)
	must(t, x.add(0, size, rows), x.close(), os.WriteFile(filepath.Join(dir, "index.db"), []byte("old"), 0o600))
	must(t, os.Rename(filepath.Join(x.dir, x.segments[0].fileName()),
		filepath.Join(x.dir, fmt.Sprintf("0-%d-%d", size, len(rows)))))

	s, err := Open(dir, noLog, func([]ledger.Effect) {}, func() {})
	must(t, err)
	for _, step := range []func() error{s.Index, s.index.flush, s.Close} {
		var got []uint64
		for before := s.Size(); before > 0; {
			list, rest, err := s.NewestInCase(detection.ID, before)
			must(t, err)
			got, before = append(got, list...), rest
		}
		if want := []uint64{4, 1}; !slices.Equal(got, want) {
			t.Errorf("%d entries indexed: got %v, want %v", s.index.indexedCount(), got, want)
		}
		must(t, step())
	}
	if _, err := os.Stat(filepath.Join(dir, "index.db")); !os.IsNotExist(err) || s.index.indexedCount() != size {
		t.Errorf("%d of %d entries are indexed; index.db: %v", s.index.indexedCount(), size, err)
	}
}

// Promise: a search returns no more than its limit from the files.
func TestSearchesKeepTheirLimit(t *testing.T) {
	t.Parallel()
	x, body := opened(t, t.TempDir(), 0), bodyKey(new(hotline.Header))
	var rows []row
	for i := range uint64(3) {
		rows = append(rows, row{hotline.ID{7, byte(i)}, i}, row{body, i})
	}
	must(t, x.add(0, 3, rows), x.flush())
	entries, _ := x.findBodyEntries(body, 2)
	ids, _ := x.findIDsWithPrefix([]byte{7}, 2)
	if len(entries) != 2 || len(ids) != 2 {
		t.Errorf("with a limit of 2, found %v and %v", entries, ids)
	}
	must(t, x.close())
}
