package replica

import (
	"context"
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"runtime"
	"testing"
	"time"

	"github.com/hashicorp/raft-wal/metadb"
)

// failingDisk refuses to store a vote.
type failingDisk struct{ diskLog }

func (failingDisk) Set(_, _ []byte) error { return os.ErrPermission }

// Promise: a write fails if the disk refuses it, and if the next start would not find the list of
// segments.
func TestWriteNeedsItsMetadata(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("an open file cannot be removed")
	}
	dir := t.TempDir()
	disk, err := openDiskLog(dir, &Config{Logger: slog.New(slog.DiscardHandler)})
	if err != nil {
		t.Fatal(err)
	}
	defer disk.Close()
	if err := (inPlaceLog{failingDisk{}, disk.(inPlaceLog).metadata}).Set(keyVoteFor, nil); !errors.Is(err, os.ErrPermission) {
		t.Errorf("a vote that the disk refuses: %v", err)
	}
	if err := os.Remove(filepath.Join(dir, metadb.FileName)); err != nil {
		t.Fatal(err)
	}
	if disk.StoreLogs(entries(1, 1)) == nil {
		t.Error("an entry is confirmed without the metadata")
	}
}

// Promise: input that is cut short or lacks a part is refused, and crashes nothing.
func TestIncompleteInputIsRefused(t *testing.T) {
	_, bundle := decodeBundle(make([]byte, 3))
	_, status := parseReplicationStatus(make([]byte, 15))
	for name, err := range map[string]error{
		"bundle":                    bundle,
		"status":                    status,
		"member without a name":     new(Member).AddNonvoter(t.Context(), "", "address"),
		"member without an address": new(Member).AddNonvoter(t.Context(), "XA-N2", ""),
	} {
		if err == nil {
			t.Errorf("%s: accepted", name)
		}
	}
}

// Promise: a sync fails if the next start would not find the segment.
func TestRemovedSegmentIsNotSynced(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("an open file cannot be removed")
	}
	f, err := os.CreateTemp(t.TempDir(), "segment")
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	segment, err := newSegmentFile(f)
	if err := errors.Join(err, os.Remove(f.Name())); err != nil {
		t.Fatal(err)
	}
	if segment.Sync() == nil {
		t.Error("the sync succeeds")
	}
}

// Promise: a hand-over waits for the disk only while the member leads and its caller waits.
func TestWaitForTheDiskEnds(t *testing.T) {
	t.Parallel()
	g := startGroup(t, 1)
	leader := g.leader(within(t))
	outsider := g.prepare("XA-N2")
	g.open(outsider)
	ended, cancel := context.WithCancel(t.Context())
	cancel()
	for m, want := range map[*Member]error{leader.Member: context.Canceled, outsider.Member: ErrNotLeader} {
		m.log.lockWrites()
		err := m.awaitIdleDisk(ended)
		m.log.unlockWrites()
		if !errors.Is(err, want) {
			t.Errorf("%s: %v, want %v", m.cfg.ID, err, want)
		}
	}
}

// Promise: a hand-over whose caller gives up during the wait for the disk does not begin.
func TestAbandonedHandOverIsRefused(t *testing.T) {
	t.Parallel()
	ctx, cancel := context.WithCancel(within(t))
	defer cancel()
	l := startGroup(t, 2).leader(ctx)
	l.mustPropose(t, ctx, "before")
	l.log.lockWrites()
	defer l.log.unlockWrites()
	ended := make(chan error, 1)
	go func() { ended <- l.TransferLeadership(ctx) }()
	for l.draining.Load() == 0 && len(ended) == 0 {
		time.Sleep(time.Millisecond)
	}
	cancel()
	if err := <-ended; !errors.Is(err, ErrBusy) && !errors.Is(err, ErrNotLeader) {
		t.Errorf("%v, want a refusal", err)
	}
}

// Promise: a member may lack MaxLag entries at its promotion, and no more.
func TestLagEndsAtItsLimit(t *testing.T) {
	t.Parallel()
	ctx := within(t)
	g := startGroup(t, 1)
	l := g.leader(ctx)
	lagging := g.prepare("XA-N2")
	release := make(chan struct{})
	defer close(release)
	lagging.journal.block = release
	s := Server{ID: lagging.cfg.ID, Address: lagging.cfg.Address}
	g.open(lagging)
	if err := l.AddNonvoter(ctx, s.ID, s.Address); err != nil {
		t.Fatal(err)
	}
	for lagging.appliedIndex() < l.raft.CommitIndex() && ctx.Err() == nil {
		time.Sleep(time.Millisecond)
	}
	l.mustPropose(t, ctx, "blocks")
	<-lagging.journal.entered
	for l.raft.CommitIndex() < lagging.appliedIndex()+MaxLag {
		l.mustPropose(t, ctx, "waits")
	}
	if err := l.checkCaughtUp(ctx, s); err != nil {
		t.Errorf("at the limit: %v", err)
	}
	l.mustPropose(t, ctx, "one too many")
	if err := l.checkCaughtUp(ctx, s); !errors.Is(err, ErrLagging) {
		t.Errorf("beyond the limit: %v", err)
	}
}
