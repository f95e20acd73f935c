package store

import (
	"bytes"
	"errors"
	"io"
	"path/filepath"
	"slices"
	"testing"

	"example.org/hotline/crypto/tlog"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/replica"
	"example.org/hotline/testnet/hazard"
)

func openStore(t *testing.T, dir string) *Store {
	t.Helper()
	s, err := Open(dir, noLog, func([]ledger.Effect) {}, func() {})
	must(t, err)
	t.Cleanup(func() { _ = s.Close() })
	return s
}

// firstEntry is a log of one entry, in each form in which a store can get it.
type firstEntry struct {
	command  []replica.Command
	entries  [][]byte
	root     tlog.Hash
	snapshot []byte
}

func newFirstEntry(t *testing.T, party hotline.Party) firstEntry {
	c := &ledger.Command{Type: ledger.Genesis, Time: 1, Seed: make([]byte, 32),
		Genesis: &hotline.Genesis{Party: party, Generation: 1, Convention: hotline.ID{1}, Rules: 1}}
	raw, err := hotline.Marshal(c)
	must(t, err)
	state := ledger.New()
	entries := state.Apply(c).Entries
	snapshot, err := state.Snapshot()
	must(t, err)
	return firstEntry{[]replica.Command{{Data: raw}}, entries, state.Root(), snapshot}
}

func (f firstEntry) create(dir string, size uint64, root tlog.Hash) error {
	return Create(dir, func(yield func([]byte, error) bool) { yield(f.entries[0], nil) }, size, root)
}

// Promise: whenever Raft may forget entries or has never had them, the files hold them through a
// power cut, or else the caller gets an error.
func TestEntriesThatRaftLacksSurviveAPowerCut(t *testing.T) {
	t.Parallel()
	log, disk := newFirstEntry(t, "XA"), hazard.WatchDisk(t)
	var s *Store
	for _, c := range []struct {
		name    string
		size    uint64
		prepare func() // on the open store s
		act     func() error
	}{
		{"snapshot", 1, func() { s.Apply(log.command) }, func() error {
			write, err := s.Snapshot()
			if err != nil {
				return err
			}
			return write(io.Discard)
		}},
		{"close", 1, func() { s.Apply(log.command) }, func() error { return s.Close() }},
		{"fetched history", 1, func() { must(t, s.Restore(bytes.NewReader(log.snapshot))) }, func() error { return s.Fill(0, log.entries) }},
		{"backup", 1, func() { must(t, s.Close()) }, func() error { return log.create(disk.Dir, 1, log.root) }},
		{"many entries", syncEntries, func() {
			must(t, s.files.Append(make([][]byte, syncEntries-1)...), s.files.Sync(), s.files.Append(nil))
		}, func() error { return s.Flush() }},
	} {
		disk.Restart(nil)
		disk.FailEachSync(func() func() error {
			if s != nil {
				_ = s.Close() // it may have failed
			}
			s = openStore(t, disk.Dir)
			c.prepare()
			return c.act
		})
		image := disk.Cut(hazard.Luck{})
		_ = s.Close() // it may be closed
		disk.Restart(image)
		if s = openStore(t, disk.Dir); s.Size() != c.size {
			t.Errorf("%s: a power cut leaves %d of %d entries", c.name, s.Size(), c.size)
		}
	}
}

// Promise: entries that do not lead to the group's root never stay in the files, whether they come
// from a backup, from another node, or from an earlier process.
func TestEntriesWithAnotherRootAreRefused(t *testing.T) {
	t.Parallel()
	ours, other := newFirstEntry(t, "XA"), newFirstEntry(t, "XB")
	if other.create(t.TempDir(), 1, ours.root) == nil || ours.create(t.TempDir(), 2, ours.root) == nil {
		t.Error("a backup with another root or size was taken")
	}

	s := openStore(t, t.TempDir())
	must(t, s.Restore(bytes.NewReader(ours.snapshot)))
	if _, err := s.Snapshot(); err == nil {
		t.Error("a snapshot was made of entries that the files lack")
	}
	if err := s.Fill(0, other.entries); err == nil || s.Size() != 0 || s.Complete() == nil {
		t.Errorf("%d wrong entries were kept: %v", s.Size(), err)
	}
	must(t, s.Fill(0, ours.entries), s.Complete())

	s = openStore(t, t.TempDir())
	s.Apply(other.command)
	if s.Restore(bytes.NewReader(ours.snapshot)) == nil {
		t.Error("the files of another history were taken for those of the snapshot")
	}
	if s.writeEntries(1, ours.entries, nil) == nil {
		t.Error("files and state went on with different roots")
	}
}

// Promise: history that was fetched but not yet checked is dropped after a power cut.
func TestUncheckedHistoryIsDroppedAfterAPowerCut(t *testing.T) {
	t.Parallel()
	ours, other, disk := newFirstEntry(t, "XA"), newFirstEntry(t, "XB"), hazard.WatchDisk(t)
	s := openStore(t, disk.Dir)
	must(t, s.Restore(bytes.NewReader(ours.snapshot)), s.files.Append(other.entries...), s.Close())
	disk.Restart(disk.Cut(hazard.Luck{}))
	s = openStore(t, disk.Dir)
	must(t, s.Restore(bytes.NewReader(ours.snapshot)))
	if from, to, behind := s.Missing(); from != 0 || to != 1 || !behind {
		t.Errorf("entries %d to %d are to be fetched: %v", from, to, behind)
	}
}

// Promise: a number that is saved durably survives a power cut, and Save never waits for the disk.
func TestOnlyADurableNumberIsSynced(t *testing.T) {
	t.Parallel()
	disk := hazard.WatchDisk(t)
	path := filepath.Join(disk.Dir, "number")
	n := OpenNumber(path)
	n.Store(7)
	must(t, n.saveDurably())
	if got := disk.Cut(hazard.Luck{})["number"]; string(got) != "7\n" {
		t.Errorf("a power cut leaves %q", got)
	}

	disk.BeforeSync(func(string) error { return errors.New("Save has synced") })
	n.Store(8)
	must(t, n.Save())
	if got := OpenNumber(path).Load(); got != 8 {
		t.Errorf("the file holds %d", got)
	}
}

// Promise: a flushed part of the index survives a power cut whole, and is not built again.
func TestFlushedIndexSurvivesAPowerCut(t *testing.T) {
	t.Parallel()
	disk := hazard.WatchDisk(t)
	disk.Restart(hazard.Image{"index/": nil})
	disk.FailEachSync(func() func() error {
		x := opened(t, disk.Dir, 0)
		t.Cleanup(func() { _ = x.close() })
		must(t, addRange(x, 0, 5))
		return x.flush
	})
	disk.Restart(disk.Cut(hazard.Luck{}))
	x := opened(t, disk.Dir, 5)
	holds(t, x, 5)
	must(t, x.close())
}

// Promise: while history is fetched, new entries wait in memory only up to a limit.
func TestBacklogHasALimit(t *testing.T) {
	t.Parallel()
	s := openStore(t, t.TempDir())
	must(t, s.Restore(bytes.NewReader(newFirstEntry(t, "XA").snapshot)))
	must(t, s.writeEntries(1, slices.Repeat([][]byte{make([]byte, 1<<16)}, maxBacklog>>16), nil))
	if s.writeEntries(1, [][]byte{{0}}, nil) == nil {
		t.Error("the backlog has grown beyond its limit")
	}
}

// Promise: the node hears of each snapshot, because no effect announces the documents in it.
func TestRestoreIsAnnounced(t *testing.T) {
	t.Parallel()
	s, heard := openStore(t, t.TempDir()), 0
	s.restored = func() { heard++ }
	must(t, s.Restore(bytes.NewReader(newFirstEntry(t, "XA").snapshot)))
	if heard != 1 {
		t.Errorf("announced %d times", heard)
	}
}

// Promise: a node whose files hold exactly the entries of a snapshot fetches nothing, and may sign
// at once.
func TestSnapshotThatMatchesTheFilesNeedsNoHistory(t *testing.T) {
	t.Parallel()
	log := newFirstEntry(t, "XA")
	s := openStore(t, t.TempDir())
	s.Apply(log.command)
	must(t, s.Restore(bytes.NewReader(log.snapshot)))
	must(t, s.Complete())
}

// Promise: only an entry that holds a peer's statement is read as one. For any other index the
// caller learns that there is none, which it must tell from a failing disk.
func TestOtherEntriesAreNoReceivedStatements(t *testing.T) {
	t.Parallel()
	s := openStore(t, t.TempDir())
	s.Apply(newFirstEntry(t, "XA").command)
	for name, index := range map[string]uint64{"the genesis entry": 0, "beyond the end": 1} {
		if _, err := s.Received(index); hotline.CodeOf(err) != hotline.CodeNotFound {
			t.Errorf("%s: %v, want %s", name, err, hotline.CodeNotFound)
		}
	}
}
