package replica

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/quic-go/quic-go"
)

// Promise: a member that ended while installing the leader's snapshot starts again. Its log ends
// before the snapshot, and would leave a gap.
func TestEndWhileASnapshotIsTakenUp(t *testing.T) {
	t.Parallel()
	ctx := within(t)
	g := startGroup(t, 3, func(n *node) { n.cfg.Trailing = 1 })
	l := g.leader(ctx)
	l.mustPropose(t, ctx, "first")
	f := without(g.nodes, l)[0]
	f.journal.wait(t, ctx, has("first"))
	f.closeForRestart(t)
	for i := range 20 {
		l.mustPropose(t, ctx, fmt.Sprint("command ", i))
	}
	if err := l.Snapshot(ctx); err != nil {
		t.Fatal(err)
	}
	f.net.close()
	f.net, f.journal = newTestNetwork(t, g.keys, f.cfg.ID, f.cfg.Address), newJournal()
	f.journal.refuse = errDisk // fails during the restore
	f.cfg.Network, f.cfg.Machine = f.net, f.journal
	g.open(f)
	f.mustStop(t, ctx, errMachine)
	f.closeForRestart(t)
	if err := l.TransferLeadership(ctx); err != nil { // to a leader that has sent no snapshot
		t.Fatal(err)
	}
	l = g.leaderOtherThan(ctx, l, without(without(g.nodes, f), l))
	g.restart(f)
	l.mustPropose(t, ctx, "after")
	f.journal.wait(t, ctx, has("after"))
}

// Promise: a member does not start with a gap between its snapshot and its log. The error gives a
// hint.
func TestGapBehindASnapshotIsRefusedAtOpen(t *testing.T) {
	t.Parallel()
	ctx := within(t)
	g := startGroup(t, 1)
	n := g.leader(ctx)
	n.mustPropose(t, ctx, "in the snapshot")
	if err := n.Snapshot(ctx); err != nil {
		t.Fatal(err)
	}
	n.mustPropose(t, ctx, "lost")
	lost := n.raft.LastIndex()
	n.mustPropose(t, ctx, "behind the gap")
	n.closeForRestart(t)
	disk, err := openDiskLog(filepath.Join(n.cfg.Dir, logFolder), &Config{Logger: slog.New(slog.DiscardHandler)})
	if err != nil {
		t.Fatal(err)
	}
	if err := errors.Join(disk.DeleteRange(1, lost), disk.Close()); err != nil {
		t.Fatal(err)
	}
	if m, err := Open(n.cfg); !errors.Is(err, errCorrupt) || !strings.Contains(err.Error(), rebuildAdvice) {
		t.Errorf("the member opens: %v", err)
		if err == nil {
			_ = m.Close()
		}
	}
}

// Promise: the hash of a snapshot covers its index, term and members.
func TestSnapshotMetadataIsBound(t *testing.T) {
	t.Parallel()
	s, _ := newSnapshots(t)
	sink := newSink(t, s, 10)
	if err := finish(sink); err != nil {
		t.Fatal(err)
	}
	path := filepath.Join(s.dir, sink.ID(), "meta.json")
	whole, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	for _, field := range []string{`"Version":`, `"ID":"`, `"Index":`, `"Term":`, `"ConfigurationIndex":`} {
		damaged := bytes.Clone(whole)
		damaged[bytes.Index(whole, []byte(field))+len(field)] ^= 1
		if err := os.WriteFile(path, damaged, 0o600); err != nil {
			t.Fatal(err)
		}
		if err := s.cleanAndVerifyNewest(); err == nil {
			t.Errorf("a bit of %s flipped, and the snapshot opens", field)
		}
	}
	if err := os.WriteFile(path, whole, 0o600); err != nil {
		t.Fatal(err)
	}
	if err := s.cleanAndVerifyNewest(); err != nil {
		t.Error(err)
	}
}

// Promise: a leader with an unreadable newest snapshot stops. Otherwise it would send a new member
// an older snapshot again and again, or none.
func TestUnreadableSnapshotIsNotPassedOver(t *testing.T) {
	t.Parallel()
	for finished := 1; finished <= retainSnapshots; finished++ {
		for _, damage := range []func(dir string) error{
			func(dir string) error { return os.Truncate(filepath.Join(dir, "meta.json"), 7) },
			func(dir string) error { return os.Remove(filepath.Join(dir, "meta.json")) },
		} {
			s, tripped := newSnapshots(t)
			var newest string
			for i := range finished {
				sink := newSink(t, s, uint64(10+i))
				if err := finish(sink); err != nil {
					t.Fatal(err)
				}
				newest = sink.ID()
			}
			if list, err := s.List(); len(list) != finished || err != nil || len(tripped.errs) > 0 {
				t.Fatalf("%d of %d snapshots are listed: %v %v", len(list), finished, err, tripped.errs)
			}
			if err := damage(filepath.Join(s.dir, newest)); err != nil {
				t.Fatal(err)
			}
			if list, err := s.List(); err == nil || len(tripped.errs) == 0 {
				t.Errorf("the newest of %d snapshots is damaged, and %d are listed: %v", finished, len(list), err)
			}
			if _, _, err := s.Open(newest); err == nil || len(tripped.errs) < 2 {
				t.Errorf("a damaged snapshot counts as superseded: %v", err)
			}
		}
	}
}

// Promise: if newer snapshots replace one that is still being written, the member continues.
func TestSupersededSnapshotStopsNobody(t *testing.T) {
	t.Parallel()
	s, tripped := newSnapshots(t)
	old := newSink(t, s, 150)
	for _, index := range []uint64{200, 300} {
		if err := finish(newSink(t, s, index)); err != nil {
			t.Fatal(err)
		}
	}
	if err := finish(old); err == nil {
		t.Error("a snapshot that is gone counts as written")
	}
	if len(tripped.errs) > 0 {
		t.Errorf("the process must stop: %v", tripped.errs)
	}
}

// fenced is a Network that the test can disconnect and connect again.
type fenced struct {
	Network
	mu    sync.Mutex
	shut  bool
	conns []*quic.Conn
}

func (f *fenced) fence(shut bool) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.shut = shut
	for _, c := range f.conns {
		_ = c.CloseWithError(closedByUs, "cut off")
	}
	f.conns = nil
}

func (f *fenced) keep(conn *quic.Conn) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.shut {
		_ = conn.CloseWithError(closedByUs, "cut off")
		return
	}
	f.conns = append(f.conns, conn)
}

func (f *fenced) Dial(ctx context.Context, member, addr string) (*quic.Conn, error) {
	conn, err := f.Network.Dial(ctx, member, addr)
	if err == nil {
		f.keep(conn)
	}
	return conn, err
}

func (f *fenced) Accept(ctx context.Context) (*quic.Conn, string, error) {
	conn, from, err := f.Network.Accept(ctx)
	if err == nil {
		f.keep(conn)
	}
	return conn, from, err
}

// slowWriter is a Machine that can delay the writing of its state.
type slowWriter struct {
	*journal
	slow           atomic.Bool
	begun, release chan struct{}
}

func (s *slowWriter) Snapshot() (func(io.Writer) error, error) {
	write, err := s.journal.Snapshot()
	return func(w io.Writer) error {
		if s.slow.Load() {
			close(s.begun)
			<-s.release
		}
		return write(w)
	}, err
}

// Promise: an older snapshot that finishes late does not replace the leader's newer one. Otherwise
// the member would believe in a shorter log, and vote for members without committed entries.
func TestOlderSnapshotDoesNotReplaceTheLeaders(t *testing.T) {
	t.Parallel()
	ctx := within(t)
	nets, writers := map[string]*fenced{}, map[string]*slowWriter{}
	g := startGroup(t, 3, func(n *node) {
		n.cfg.Trailing = 1
		nets[n.cfg.ID] = &fenced{Network: n.net}
		writers[n.cfg.ID] = &slowWriter{journal: n.journal, begun: make(chan struct{}), release: make(chan struct{})}
		n.cfg.Network, n.cfg.Machine = nets[n.cfg.ID], writers[n.cfg.ID]
	})
	l := g.leader(ctx)
	l.mustPropose(t, ctx, "first")
	f := without(g.nodes, l)[0]
	f.journal.wait(t, ctx, has("first"))
	net, machine := nets[f.cfg.ID], writers[f.cfg.ID]
	machine.slow.Store(true)
	own := make(chan error, 1)
	go func() { own <- f.Snapshot(ctx) }()
	<-machine.begun
	net.fence(true)
	for i := range 20 {
		l.mustPropose(t, ctx, fmt.Sprint("command ", i))
	}
	if err := l.Snapshot(ctx); err != nil {
		t.Fatal(err)
	}
	net.fence(false)
	f.journal.wait(t, ctx, has("command 19"))
	_ = f.raft.VerifyLeader().Error() // Raft answers after the snapshot is installed
	net.fence(true)
	last := f.raft.LastIndex()
	close(machine.release)
	if err := <-own; err == nil {
		t.Error("a snapshot that lies before the leader's counts as taken")
	}
	if now := f.raft.LastIndex(); now < last {
		t.Errorf("the member held %d entries, and takes them for %d now", last, now)
	}
	if list, err := filepath.Glob(filepath.Join(f.cfg.Dir, snapshotFolder, "*")); len(list) != 1 || err != nil {
		t.Errorf("%v are left, want the leader's alone: %v", list, err)
	}
	net.fence(false)
	g.leader(ctx, l).mustPropose(t, ctx, "after")
	f.journal.wait(t, ctx, has("after"))
}

// Promise: the content of a snapshot counts as applied before the next command. Otherwise a member
// with only a snapshot would never get a vote.
func TestSnapshotCountsAsApplied(t *testing.T) {
	t.Parallel()
	ctx := within(t)
	g := startGroup(t, 1, func(n *node) { n.cfg.Trailing = 1 })
	n := g.leader(ctx)
	for i := range 20 {
		n.mustPropose(t, ctx, fmt.Sprint(i))
	}
	if err := n.Snapshot(ctx); err != nil {
		t.Fatal(err)
	}
	n.closeForRestart(t)
	g.restart(n)
	g.hurry()
	g.leader(ctx).finishAll(t, ctx) // without any command
	if at, want := n.appliedIndex(), n.raft.LastIndex(); at != want || !n.Current() {
		t.Errorf("all is applied to entry %d, and %d counts; current: %t", want, at, n.Current())
	}
	added := g.prepare("XA-N2")
	g.open(added)
	if err := n.AddNonvoter(ctx, added.cfg.ID, added.cfg.Address); err != nil {
		t.Fatal(err)
	}
	added.journal.wait(t, ctx, has("19"))
	for {
		err := n.Promote(ctx, added.cfg.ID)
		if err == nil {
			break
		}
		if !errors.Is(err, ErrLagging) || ctx.Err() != nil {
			t.Fatal(err)
		}
	}
}
