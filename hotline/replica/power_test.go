package replica

import (
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft-wal/fs"
	"github.com/hashicorp/raft-wal/metadb"
	"github.com/hashicorp/raft-wal/types"

	"example.org/hotline/testnet/hazard"
)

// openSmallLog opens the log in dir as a member does, but with segments that are quick to copy.
func openSmallLog(t *testing.T, dir string, meta types.MetaStore, segmentSize int) (_ *checksummedLog, closeLog func()) {
	t.Helper()
	disk, err := openWAL(dir, segmentFS{fs.New()}, meta, segmentSize, hclog.NewNullLogger())
	if err != nil {
		t.Fatal(err)
	}
	tail, err := openLastIndexFile(dir)
	if err != nil {
		t.Fatal(err)
	}
	closeLog = func() { _, _ = disk.Close(), tail.close() }
	t.Cleanup(closeLog)
	return newChecksummedLog(disk, tail, new(trips).memberStopper(), time.Minute), closeLog
}

// Promise: an entry that the log has confirmed survives a power cut. So does the log while its end
// is cut off on purpose: the next start does not mistake that for damage.
func TestConfirmedEntriesSurviveAPowerCut(t *testing.T) {
	t.Parallel()
	disk := hazard.WatchDisk(t)
	open := func() (*checksummedLog, func()) { return openSmallLog(t, disk.Dir, new(metadb.BoltMetaDB), 8<<10) }
	mustReach := func(image hazard.Image, want uint64) {
		t.Helper()
		disk.Restart(image)
		log, closeLog := open()
		defer closeLog()
		last, err := log.LastIndex()
		if err = errors.Join(err, log.verifyAll()); err != nil || last < want {
			t.Fatalf("after a power cut the log ends at %d, want %d: %v", last, want, err)
		}
	}
	log, closeLog := open()
	if err := log.StoreLogs(entries(1, 20)); err != nil {
		t.Fatal(err)
	}
	closeLog()
	stored := disk.Cut(hazard.Luck{})
	disk.Settle() // in time, the last index reaches the disk by itself
	log, closeLog = open()
	images := disk.During(func() {
		if err := log.DeleteRange(16, 20); err != nil {
			t.Fatal(err)
		}
	})
	closeLog()
	mustReach(stored, 20)
	for _, image := range images {
		mustReach(image, 15)
	}
}

// Promise: a sync that fails confirms no entry and no cut.
func TestFailedSyncConfirmsNothing(t *testing.T) {
	t.Parallel()
	disk := hazard.WatchDisk(t)
	disk.FailEachSync(func() func() error {
		log, closeLog := openSmallLog(t, disk.Dir, new(metadb.BoltMetaDB), 8<<10)
		return func() error {
			defer closeLog()
			if err := log.StoreLogs(entries(1, 20)); err != nil {
				return err
			}
			return log.DeleteRange(16, 20)
		}
	})
}

// unwritableMeta stops a change of segment between its two steps.
type unwritableMeta struct {
	types.MetaStore
	stopped chan struct{}
}

func (m unwritableMeta) CommitState(s types.PersistentState) error {
	if len(s.Segments) < 2 {
		return m.MetaStore.CommitState(s)
	}
	close(m.stopped)
	return os.ErrClosed
}

// Promise: a start that finishes a change of segment syncs the segment first. A killed process may
// have left it in the page cache only, and the metadata must not call a lost segment sealed.
func TestSegmentIsSyncedBeforeItCountsAsSealed(t *testing.T) {
	t.Parallel()
	disk := hazard.WatchDisk(t)
	meta := unwritableMeta{new(metadb.BoltMetaDB), make(chan struct{})}
	log, closeLog := openSmallLog(t, disk.Dir, meta, smallSegment)
	disk.Settle()
	written := make(chan error)
	go func() { written <- log.StoreLogs(entries(1, 20)) }() // the disk does not see this goroutine's sync
	if err := <-written; err != nil {
		t.Fatal(err)
	}
	<-meta.stopped
	closeLog()
	_, closeLog = openSmallLog(t, disk.Dir, new(metadb.BoltMetaDB), smallSegment)
	closeLog()
	disk.Restart(disk.Cut(hazard.Luck{}))
	log, _ = openSmallLog(t, disk.Dir, new(metadb.BoltMetaDB), smallSegment)
	last, err := log.LastIndex()
	if err = errors.Join(err, log.verifyAll()); err != nil || last != 20 {
		t.Fatalf("after a power cut the log ends at %d: %v", last, err)
	}
}

// Promise: before a member can vote, a power cut no longer loses the folders that hold its vote.
func TestFoldersAreDurableBeforeTheFirstVote(t *testing.T) {
	t.Parallel()
	disk := hazard.WatchDisk(t)
	cfg := newGroup(t).prepare("XA-N1").cfg
	cfg.Dir = filepath.Join(disk.Dir, "raft")
	if err := cfg.applyDefaults(); err != nil {
		t.Fatal(err)
	}
	cfg.openLog = func(dir string, _ *Config) (diskLog, error) {
		if err := os.Mkdir(dir, 0o700); err != nil {
			return nil, err
		}
		return openWAL(dir, segmentFS{fs.New()}, new(metadb.BoltMetaDB), smallSegment, hclog.NewNullLogger())
	}
	m := newMember(cfg)
	err := m.start() // Open would start it on a goroutine that the disk does not see
	close(m.started)
	image := disk.Cut(hazard.Luck{})
	if err := errors.Join(err, m.Close()); err != nil {
		t.Fatal(err)
	}
	if len(image["raft/"+logFolder+"/"+metadb.FileName]) == 0 {
		t.Error("a power cut loses the file of the term and the vote")
	}
}

// Promise: a finished snapshot survives a power cut, also the first one of a seeded member.
func TestSnapshotSurvivesAPowerCut(t *testing.T) {
	t.Parallel()
	disk, log := hazard.WatchDisk(t), slog.New(slog.DiscardHandler)
	disk.FailEachSync(func() func() error {
		return func() error { return Seed(disk.Dir, Server{ID: "a", Address: "a"}, strings.NewReader("state"), log) }
	})
	disk.Restart(disk.Cut(hazard.Luck{}))
	snapshots, err := openSnapshots(disk.Dir, newRaftLogger(log, "raft"), new(trips).memberStopper())
	if err != nil {
		t.Fatal(err)
	}
	if list, err := snapshots.List(); len(list) != 1 || err != nil {
		t.Errorf("a power cut leaves %d snapshots: %v", len(list), err)
	}
}

// Promise: a new segment has a durable name and size, since later syncs cover only its data.
func TestNewSegmentSurvivesAPowerCut(t *testing.T) {
	t.Parallel()
	disk := hazard.WatchDisk(t)
	f, err := segmentFS{fs.New()}.Create(disk.Dir, "segment", smallSegment)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	if size := len(disk.Cut(hazard.Luck{})["segment"]); size != smallSegment {
		t.Errorf("a power cut leaves %d bytes", size)
	}
}
