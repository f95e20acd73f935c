package replica

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/hashicorp/raft"
	"github.com/quic-go/quic-go"
)

// closeForRestart closes a node so that restart can open it.
func (n *node) closeForRestart(t *testing.T) {
	t.Helper()
	if err := n.Close(); err != nil {
		t.Fatal(err)
	}
	n.failed = make(chan error, 1)
	failed := n.failed
	n.cfg.Stop = func(err error) { failed <- err }
}

// finishAll returns after the Machine of leader n has finished every entry in the log. Raft answers
// a barrier a moment before Raft counts the barrier as applied: one more turn of Raft's main loop,
// which VerifyLeader takes, ends this moment.
func (n *node) finishAll(t *testing.T, ctx context.Context) {
	t.Helper()
	if err := n.Barrier(ctx); err != nil {
		t.Fatal(err)
	}
	if err := n.raft.VerifyLeader().Error(); err != nil {
		t.Fatal(err)
	}
}

// Promise: after a flipped bit in the key of a stored vote, the member does not vote a second time.
func TestLostVoteIsNoticed(t *testing.T) {
	t.Parallel()
	ctx := within(t)
	g := startGroup(t, 1)
	n := g.leader(ctx)
	n.closeForRestart(t)
	path := filepath.Join(n.cfg.Dir, logFolder, "wal-meta.db")
	whole, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	for _, key := range [][]byte{keyTerm, keyVoteTerm, keyVoteFor} {
		flipped := bytes.Clone(key)
		flipped[len(flipped)-1] ^= 1
		damaged := bytes.ReplaceAll(whole, key, flipped)
		if bytes.Equal(damaged, whole) {
			t.Fatalf("%s does not stand in the file", key)
		}
		if err := os.WriteFile(path, damaged, 0o600); err != nil {
			t.Fatal(err)
		}
		if m, err := Open(n.cfg); !errors.Is(err, errCorrupt) {
			t.Errorf("%s is gone, and the member opens: %v", key, err)
			if err == nil {
				_ = m.Close()
			}
		}
	}
	if err := os.WriteFile(path, whole, 0o600); err != nil {
		t.Fatal(err)
	}
	g.restart(n)
	g.leader(ctx)
}

// Promise: a directory of an earlier version opens, although that version stored no value for an
// absent vote.
func TestVotesOfAnEarlierVersionAreKept(t *testing.T) {
	t.Parallel()
	s, _, tripped := newSealedLog(t)
	if err := s.SetUint64(keyTerm, 7); err != nil {
		t.Fatal(err)
	}
	for range 2 {
		if err := s.initTermAndVoteKeys(); err != nil {
			t.Fatal(err)
		}
		if term, err := s.GetUint64(keyTerm); term != 7 || err != nil {
			t.Errorf("term %d: %v", term, err)
		}
		if term, err := s.GetUint64(keyVoteTerm); term != 0 || err != nil {
			t.Errorf("a vote in term %d: %v", term, err)
		}
		if vote, err := s.Get(keyVoteFor); len(vote) != 0 || err != nil {
			t.Errorf("a vote for %q: %v", vote, err)
		}
	}
	if len(tripped.errs) > 0 {
		t.Error(tripped.errs)
	}
}

// forgetful flips a bit of one entry in the leader's memory after the entry is on disk. The entry
// is a change of members, which Raft reads only then.
type forgetful struct {
	*faultyLog
	member []byte // that the change adds
}

func (f *forgetful) StoreLogs(logs []*raft.Log) error {
	err := f.faultyLog.StoreLogs(logs)
	for _, l := range logs {
		if l.Type == raft.LogConfiguration && bytes.Contains(l.Data, f.member) {
			l.Data[0] ^= 1
		}
	}
	return err
}

// Promise: a leader with a damaged entry in memory stops. Every follower refuses such an entry, so
// nothing after it would be committed.
func TestEntryDamagedInMemoryStopsTheLeader(t *testing.T) {
	t.Parallel()
	ctx := within(t)
	g := startGroup(t, 3, func(n *node) {
		n.cfg.openLog = func(dir string, cfg *Config) (diskLog, error) {
			f := newFaultyLog()
			var err error
			f.diskLog, err = openDiskLog(dir, cfg)
			return &forgetful{f, []byte("victim")}, err
		}
	})
	l := g.leader(ctx)
	l.mustPropose(t, ctx, "before")
	if err := l.AddNonvoter(ctx, "victim", "127.0.0.1:9"); !errors.Is(err, ErrUnknown) {
		t.Errorf("a change whose entry was damaged is answered %v", err)
	}
	l.mustStop(t, ctx, errCorrupt)
	rest := without(g.nodes, l)
	g.leaderOtherThan(ctx, l, rest).mustPropose(t, ctx, "after")
}

// Promise: if the first start ended before it stored the group's members, the next start repeats
// it. Otherwise the member would know no group forever.
func TestFirstStartThatEndedEarlyBeginsAgain(t *testing.T) {
	t.Parallel()
	ctx := within(t)
	g := newGroup(t)
	n := g.prepare("XA-N1")
	n.cfg.Bootstrap = []Server{{ID: n.cfg.ID, Address: n.cfg.Address, Voter: true}}
	log := newFaultyLog()
	log.into(n)
	log.set(func() { log.store = errDisk })
	if _, err := Open(n.cfg); err == nil {
		t.Fatal("the first configuration was not stored, and the member opens")
	}
	log.set(func() { log.store = nil })
	g.restart(n)
	g.hurry()
	g.leader(ctx).mustPropose(t, ctx, "line")
}

// Promise: a member without a log that has voted does not repeat its first start: it would forget
// the term and vote in it again.
func TestMemberThatHasVotedDoesNotBeginAgain(t *testing.T) {
	t.Parallel()
	for _, voted := range []uint64{0, 3} {
		log, _, _ := newSealedLog(t)
		snapshots, _ := newSnapshots(t)
		if err := errors.Join(log.SetUint64(keyTerm, 3), log.SetUint64(keyVoteTerm, voted),
			log.Set(keyVoteFor, nil)); err != nil {
			t.Fatal(err)
		}
		begun, err := new(Member).hasStoredRaftState(log, log, snapshots)
		if err != nil || begun != (voted > 0) {
			t.Errorf("the last vote was in term %d: the member has begun: %t, %v", voted, begun, err)
		}
		if term, err := log.GetUint64(keyTerm); err != nil || term != voted {
			t.Errorf("the last vote was in term %d, and the term is now %d, %v", voted, term, err)
		}
	}
}

// Promise: leadership goes to a voter that answers, not to a silent one.
func TestHandOverPassesASilentMember(t *testing.T) {
	t.Parallel()
	for _, silent := range []int{0, 1} {
		ctx := within(t)
		g := startGroup(t, 3)
		l := g.leader(ctx)
		l.mustPropose(t, ctx, "before")
		rest := without(g.nodes, l)
		for _, n := range rest {
			n.journal.wait(t, ctx, has("before"))
		}
		rest[silent].net.cut()
		if err := l.TransferLeadership(ctx); err != nil {
			t.Fatalf("with %s silent: %v", rest[silent].cfg.ID, err)
		}
		g.leaderOtherThan(ctx, l, []*node{rest[1-silent], l}).mustPropose(t, ctx, "after")
	}
}

// Promise: if this member's own answer is too large, the outcome is unknown, not refused: the
// request may have had an effect.
func TestOwnAnswerOverTheBoundIsUnknown(t *testing.T) {
	t.Parallel()
	ctx := within(t)
	g := startGroup(t, 1, func(n *node) {
		n.cfg.Serve = func(context.Context, string, []byte) []byte { return make([]byte, MaxResponse+1) }
	})
	if _, err := g.leader(ctx).Ask(ctx, []byte("line")); !errors.Is(err, ErrUnknown) || !errors.Is(err, ErrTooLarge) {
		t.Errorf("it was served, and is answered %v", err)
	}
}

// counting is a Machine that counts its finished commands.
type counting struct {
	*journal
	finished atomic.Uint64
}

func (c *counting) Apply(commands []Command) []any {
	results := c.journal.Apply(commands)
	c.finished.Store(commands[len(commands)-1].Index)
	return results
}

// Promise: the applied index never includes a command that the Machine has not finished.
func TestAppliedIsNeverAhead(t *testing.T) {
	t.Parallel()
	ctx := within(t)
	var c *counting
	g := startGroup(t, 1, func(n *node) {
		c = &counting{journal: n.journal}
		n.cfg.Machine = c
	})
	l := g.leader(ctx)
	l.mustPropose(t, ctx, "first")
	stop := make(chan struct{})
	var wg sync.WaitGroup
	for range 2 {
		wg.Go(func() {
			for {
				select {
				case <-stop:
					return
				default:
				}
				if at := l.appliedIndex(); at > c.finished.Load() {
					t.Errorf("entry %d counts as applied, %d is", at, c.finished.Load())
					return
				}
			}
		})
	}
	for i := range 2000 {
		l.mustPropose(t, ctx, fmt.Sprint(i))
	}
	close(stop)
	wg.Wait()
	l.finishAll(t, ctx)
	if at, want := l.appliedIndex(), l.raft.LastIndex(); at != want {
		t.Errorf("all is applied to entry %d, and %d counts", want, at)
	}
}

// Promise: after a failure of the Machine, Barrier returns an error.
func TestBarrierBehindAFailedMachine(t *testing.T) {
	t.Parallel()
	ctx := within(t)
	g := startGroup(t, 1)
	l := g.leader(ctx)
	l.state.broken.Store(&brokenMachine{errMachine}) // Raft does not know of the failure yet
	if err := l.Barrier(ctx); !errors.Is(err, ErrStopped) {
		t.Errorf("the Machine has failed, and the barrier says %v", err)
	}
}

// Promise: if a follower has cut its log for an entry that proves damaged, it stops and is
// consistent after a restart. Without the stop Raft would refuse all later entries.
func TestRefusalBehindACutStops(t *testing.T) {
	t.Parallel()
	s, _, tripped := newSealedLog(t)
	list := entries(1, 6)
	if err := s.StoreLogs(list); err != nil {
		t.Fatal(err)
	}
	damaged := entries(5, 5)
	damaged[0].Extensions = entryChecksum(damaged[0])
	damaged[0].Data = []byte("other")
	if err := s.StoreLogs(damaged); err == nil || len(tripped.errs) > 0 {
		t.Fatalf("a damaged entry alone fails its request: %v %v", err, tripped.errs)
	}
	if err := s.DeleteRange(5, 6); err != nil {
		t.Fatal(err)
	}
	if err := s.StoreLogs(damaged); err == nil || len(tripped.errs) != 1 {
		t.Errorf("behind a cut it stops the process: %v %v", err, tripped.errs)
	}
	if err := s.StoreLogs(entries(5, 5)); err != nil {
		t.Fatal(err)
	}
	if err := s.DeleteRange(1, 5); err != nil { // a snapshot has replaced the whole log
		t.Fatal(err)
	}
	damaged = entries(6, 6)
	damaged[0].Extensions = entryChecksum(damaged[0])
	damaged[0].Data = []byte("other")
	if err := s.StoreLogs(damaged); err == nil || len(tripped.errs) != 1 {
		t.Errorf("when the whole log went, or something was written behind the cut, it does not: %v %v", err, tripped.errs)
	}
}

type deafNetwork struct{}

func (deafNetwork) Dial(ctx context.Context, _, _ string) (*quic.Conn, error) {
	<-ctx.Done()
	return nil, ctx.Err()
}

func (deafNetwork) Accept(ctx context.Context) (*quic.Conn, string, error) {
	<-ctx.Done()
	return nil, "", ctx.Err()
}

// Promise: after close no new dial begins.
func TestNoDialBesideClose(t *testing.T) {
	t.Parallel()
	// a context that has not ended yet
	p := newConnPool(context.WithoutCancel(t.Context()), quicConnector{deafNetwork{}})
	p.close()
	ended, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := p.getOrDial(ended, "b", "addr"); !errors.Is(err, ErrStopped) {
		t.Errorf("a closed member dials: %v", err)
	}
}

// Promise: if the log cannot be opened, Open returns the reason.
func TestUnreadableLogIsAnErrorOfOpen(t *testing.T) {
	t.Parallel()
	g := newGroup(t)
	n := g.prepare("XA-N1")
	if err := os.MkdirAll(filepath.Join(n.cfg.Dir, logFolder, "wal-meta.db"), 0o700); err != nil {
		// a directory instead of a file
		t.Fatal(err)
	}
	if m, err := Open(n.cfg); err == nil {
		_ = m.Close()
		t.Error("it opens")
	}
}
