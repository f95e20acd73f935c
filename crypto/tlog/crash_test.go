package tlog

import (
	"encoding/binary"
	"errors"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"testing"

	"pgregory.net/rapid"

	"example.org/hotline/testnet/hazard"
	"example.org/hotline/testnet/long"
)

var errCrash = errors.New("crash")

// crashAt ends the process before its n-th change to the files.
func crashAt(n int) func(op, path string) error {
	return func(string, string) error {
		if n--; n < 0 {
			return errCrash
		}
		return nil
	}
}

// A crash at any point of Truncate leaves a log that opens, with a prefix of the old entries at
// least as long as the new size; a second Truncate then finishes. This holds even if that Open
// crashes too.
func TestTruncateCrashOrder(t *testing.T) {
	t.Parallel()
	long.Test(t, "crashes at each step of a truncation")
	const size = 1030
	ref := newReference(t, size)
	for _, synced := range []int{0, size} {
		dir := storeOf(t, synced)
		s := openStore(t, dir)
		appendRange(t, s, synced, size)
		closeStore(t, s)
		files := snapshot(t, dir)
		for _, target := range []int{0, 300, 512, 767, 1024, 1025} {
			for n, finished := 0, false; !finished; n++ {
				restore(t, dir, files)
				finished = crashTruncate(t, dir, n, target)
				if s, err := openWithFileOpHook(dir, crashAt(n%4)); err == nil {
					closeStore(t, s)
				} else if !errors.Is(err, errCrash) {
					t.Fatal(err)
				}
				s := openStore(t, dir)
				got := int(s.Size())
				if got < target || got > size || finished && got != target {
					t.Fatalf("truncate %d to %d, crash at change %d: size %d", size, target, n, got)
				}
				checkPrefix(t, s, ref, got)
				if err := s.Truncate(uint64(target)); err != nil {
					t.Fatal(err)
				}
				checkPrefix(t, s, ref, target)
				closeStore(t, s)
			}
		}
	}
}

// crashTruncate reports whether Truncate came to its end before change n.
func crashTruncate(t *testing.T, dir string, n, target int) bool {
	t.Helper()
	s := openStore(t, dir)
	s.hook = crashAt(n)
	err := s.Truncate(uint64(target))
	if err != nil && !errors.Is(err, errCrash) {
		t.Fatal(err)
	}
	if err != nil && !errors.Is(s.Append(nil), errCrash) {
		t.Fatal("a failed log accepts an append")
	}
	closeStore(t, s)
	return err == nil
}

// drawLuck lets each unsynced change be complete, torn or missing, in any combination.
func drawLuck(t *rapid.T) hazard.Luck {
	return hazard.Luck{
		Name: func(path string) bool { return rapid.Bool().Draw(t, "name kept "+path) },
		Content: func(path string, synced, current []byte) []byte {
			kept := rapid.IntRange(0, len(current)).Draw(t, "kept of "+path)
			torn := append(current[:kept:kept], synced[min(kept, len(synced)):]...)
			if len(torn) < len(current) && rapid.Bool().Draw(t, "zeros in "+path) {
				torn = append(torn, make([]byte, len(current)-len(torn))...)
			}
			return torn
		},
	}
}

// Whatever a power failure does to unsynced files and folders, the log opens, holds everything that
// was synced, and never holds an entry that Truncate removed. Some processes are only killed, and
// leave their unsynced changes to the next one.
func TestLossOfPower(t *testing.T) {
	t.Parallel()
	disk := hazard.WatchDisk(t)
	rapid.Check(t, func(t *rapid.T) {
		disk.Restart(nil)
		var history [][]byte // the allowed contents
		promised := 0        // how much of it must be found
		for round := range rapid.IntRange(2, 6).Draw(t, "rounds") {
			s, err := Open(filepath.Join(disk.Dir, "log"))
			if err != nil {
				t.Fatalf("round %d: %v", round, err)
			}
			got := int(s.Size())
			if got < promised || got > len(history) {
				t.Fatalf("round %d: size %d, promised %d of %d", round, got, promised, len(history))
			}
			history = history[:got:got]
			promised = got
			checkHistory(t, s, history)
			s.hook = crashAt(rapid.SampledFrom([]int{math.MaxInt, 1, 2, 3, 5, 8, 12, 20, 40}).Draw(t, "dying"))
			history, promised = liveOn(t, s, history, promised)
			if err := s.Close(); err != nil {
				t.Fatal(err)
			}
			if rapid.IntRange(0, 3).Draw(t, "only killed") < 3 {
				disk.Restart(disk.Cut(drawLuck(t)))
			}
		}
	})
}

// liveOn uses the log until it crashes or has done a few things.
func liveOn(t *rapid.T, s *Store, history [][]byte, promised int) ([][]byte, int) {
	for range rapid.IntRange(1, 6).Draw(t, "acts") {
		var err error
		switch rapid.SampledFrom([]string{"append", "append", "sync", "truncate"}).Draw(t, "act") {
		case "append":
			n := rapid.SampledFrom([]int{1, 3, 100, 255, 256, 300, 600}).Draw(t, "entries")
			var list [][]byte
			salt := rapid.Uint32().Draw(t, "salt")
			for i := range n {
				list = append(list, binary.BigEndian.AppendUint32(binary.AppendUvarint(nil, uint64(i)), salt))
			}
			history = append(history, list...)
			err = s.Append(list...)
		case "sync":
			if err = s.Sync(); err == nil {
				promised = len(history)
			}
		case "truncate":
			n := rapid.IntRange(0, len(history)).Draw(t, "to")
			promised = min(promised, n)
			if err = s.Truncate(uint64(n)); err == nil {
				history = history[:n:n]
			}
		}
		if err != nil {
			if !errors.Is(err, errCrash) {
				t.Fatal(err)
			}
			break
		}
	}
	return history, promised
}

func checkHistory(t *rapid.T, s *Store, history [][]byte) {
	var f Frontier
	for _, e := range history {
		f.Append(LeafHash(e))
	}
	if s.Root() != f.Root() {
		t.Fatalf("the log of size %d is not a prefix of its history", s.Size())
	}
	if _, err := s.Scrub(0, s.Size()); err != nil {
		t.Fatal(err)
	}
}

// Once Open or Truncate returns, stale tiles beyond a gap are durably gone. Otherwise they would
// join the log when it grew to reach them.
func TestNothingOfRemovedHistorySurvives(t *testing.T) {
	t.Parallel()
	const size = 1100
	files := snapshot(t, storeOf(t, size))
	disk := hazard.WatchDisk(t)
	dir := filepath.Join(disk.Dir, "log")
	mustBeDurable := func() {
		t.Helper()
		left := disk.Cut(hazard.Kill)
		for name := range disk.Cut(hazard.Luck{}) {
			if _, ok := left[name]; !ok {
				t.Errorf("a loss of power can bring back %s", name)
			}
		}
	}
	restore(t, dir, files)
	disk.Settle()
	s := openStore(t, dir)
	if err := s.Truncate(300); err != nil {
		t.Fatal(err)
	}
	closeStore(t, s)
	mustBeDurable()
	// Simulate another process that crashed during Truncate.
	for _, p := range []string{"tile/0/002", "tile/entries/002", "tile/0/003", "tile/entries/003", "edge/4"} {
		writeFile(t, filepath.Join(dir, p), files[p])
	}
	disk.Settle()
	s = openStore(t, dir)
	mustBeDurable()
	f := s.Frontier()
	var list [][]byte
	for i := range 500 {
		list = append(list, []byte(fmt.Sprint("another ", i)))
		f.Append(LeafHash(list[i]))
	}
	if err := s.Append(list...); err != nil {
		t.Fatal(err)
	}
	closeStore(t, s)
	s = openStore(t, dir)
	if s.Size() != f.Size || s.Root() != f.Root() {
		t.Fatalf("size %d: entries of the removed history are back", s.Size())
	}
}

// Entries survive Sync even if their bundle becomes full while Sync runs and never reaches the
// disk.
func TestSyncBesideCompletionOfItsBundle(t *testing.T) {
	t.Parallel()
	ref := newReference(t, 520)
	dir := filepath.Join(t.TempDir(), "log")
	s := openStore(t, dir)
	appendRange(t, s, 0, 300)
	s.hook = func(op, p string) error {
		if op == "sync" && p == edgeDir {
			s.hook = nil
			appendRange(t, s, 300, 520)
		}
		return nil
	}
	if err := s.Sync(); err != nil {
		t.Fatal(err)
	}
	closeStore(t, s)
	for _, p := range []string{"tile/0/001", "tile/entries/001", "edge/2"} {
		if err := os.Remove(filepath.Join(dir, p)); err != nil {
			t.Fatal(err)
		}
	}
	s = openStore(t, dir)
	if s.Size() < 300 {
		t.Fatalf("size %d after a Sync of 300", s.Size())
	}
	checkPrefix(t, s, ref, int(s.Size()))
}

// Promise: Open syncs what a crashed process left unsynced: directory entries, a shortened tail
// file, removed tail files. Otherwise a power failure could bring old data back among new entries.
func TestOpenSyncsWhatACrashLeft(t *testing.T) {
	t.Parallel()
	for _, target := range []int{0, 300, 512, 590} {
		for n, finished := 0, false; !finished; n++ {
			dir := filepath.Join(t.TempDir(), "log")
			finished = crashFirstOpen(t, dir, n)
			s := openStore(t, dir)
			appendRange(t, s, 0, 600)
			if err := s.Sync(); err != nil {
				t.Fatal(err)
			}
			closeStore(t, s)
			finished = crashTruncate(t, dir, n, target) && finished
			synced := map[string]bool{}
			s, err := openWithFileOpHook(dir, func(op, p string) error {
				if synced[p] = op == "sync"; op != "sync" {
					delete(synced, p)
				}
				return nil
			})
			if err != nil {
				t.Fatal(err)
			}
			for _, p := range []string{"..", ".", edgeDir, tailFilePath(fullTileCount(s.Size(), 0))} {
				if !synced[p] {
					t.Errorf("truncate to %d, crash at change %d: Open leaves %s unsynced", target, n, p)
				}
			}
			closeStore(t, s)
		}
	}
}

// crashFirstOpen simulates a crash before the n-th file change of the first Open, and reports
// whether Open finished first.
func crashFirstOpen(t *testing.T, dir string, n int) bool {
	t.Helper()
	s, err := openWithFileOpHook(dir, crashAt(n))
	if err != nil && !errors.Is(err, errCrash) {
		t.Fatal(err)
	}
	if err == nil {
		closeStore(t, s)
	}
	return err == nil
}
