package replica

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/hashicorp/raft"
)

// Promise: over real QUIC and files, a group of 1 or 3 elects a leader, and every member applies
// the same commands in the same order. Replication is not pipelined, which would let a command be
// committed before the leader's disk holds it.
func TestGroupsElectAndCommit(t *testing.T) {
	t.Parallel()
	for _, size := range []int{1, 3} {
		t.Run(fmt.Sprint(size), func(t *testing.T) {
			ctx := within(t)
			g := startGroup(t, size)
			l := g.leader(ctx)
			if _, err := l.trans.AppendEntriesPipeline("", ""); !errors.Is(err, raft.ErrPipelineReplicationNotSupported) {
				t.Fatalf("replication is pipelined: %v", err)
			}
			var want []string
			for i := range 20 {
				want = append(want, fmt.Sprintf("command %d", i))
				if got := l.mustPropose(t, ctx, want[i]); got != i+1 {
					t.Fatalf("result %v of command %d", got, i)
				}
			}
			for _, n := range g.nodes {
				if got := n.journal.wait(t, ctx, has(want[19])); !slices.Equal(got, want) {
					t.Fatalf("%s applied %q", n.cfg.ID, got)
				}
				if n == l {
					continue
				}
				if _, err := n.Propose(ctx, []byte("x")); !errors.Is(err, ErrNotLeader) {
					t.Fatalf("follower proposed: %v", err)
				}
				if s := n.Stats(); s.IsLeader || s.Leader != l.cfg.ID || len(s.Members) != size || s.Term == 0 {
					t.Fatalf("follower's stats %+v", s)
				}
			}
			for _, n := range g.nodes {
				if err := n.Close(); err != nil {
					t.Fatal(err)
				}
			}
		})
	}
}

// Promise: if the leader disappears, another member takes over with every committed command.
func TestLeaderVanishes(t *testing.T) {
	t.Parallel()
	ctx := within(t)
	g := startGroup(t, 3)
	old := g.leader(ctx)
	old.mustPropose(t, ctx, "before")
	changes := old.changesAfterElection(t, ctx)
	old.net.cut()

	rest := slices.DeleteFunc(slices.Clone(g.nodes), func(n *node) bool { return n == old })
	next := g.leaderOtherThan(ctx, old, rest)
	next.mustPropose(t, ctx, "after")
	for _, n := range rest {
		if got := n.journal.wait(t, ctx, has("after")); !slices.Equal(got, []string{"before", "after"}) {
			t.Fatalf("%s applied %q", n.cfg.ID, got)
		}
	}
	select {
	case leads := <-changes:
		if leads {
			t.Fatal("cut-off leader still leads")
		}
	case <-ctx.Done():
		t.Fatal("cut-off leader did not step down")
	}
}

// Promise: Close hands leadership over, ends every goroutine, and may be called twice.
func TestCloseHandsLeadershipOver(t *testing.T) {
	t.Parallel()
	ctx := within(t)
	g := startGroup(t, 3)
	old := g.leader(ctx)
	for _, n := range g.nodes { // from now on no member starts an election by itself
		c := n.raft.ReloadableConfig()
		c.HeartbeatTimeout, c.ElectionTimeout = 10*patience, 10*patience
		if err := n.raft.ReloadConfig(c); err != nil {
			t.Fatal(err)
		}
	}
	if err := old.Close(); err != nil {
		t.Fatal(err)
	}
	if err := old.Close(); err != nil {
		t.Fatal(err)
	}
	rest := slices.DeleteFunc(slices.Clone(g.nodes), func(n *node) bool { return n == old })
	next := g.leaderOtherThan(ctx, old, rest)
	next.mustPropose(t, ctx, "after")
	if _, err := old.Propose(ctx, []byte("x")); !errors.Is(err, ErrStopped) {
		t.Fatalf("closed member proposed: %v", err)
	}
	if _, err := old.Ask(ctx, []byte("x")); !errors.Is(err, ErrStopped) {
		t.Fatalf("closed member asked: %v", err)
	}
}

// Promise: leadership moves on request, and every watcher learns the change.
func TestTransferLeadership(t *testing.T) {
	t.Parallel()
	ctx := within(t)
	g := startGroup(t, 3)
	old := g.leader(ctx)
	changes := old.changesAfterElection(t, ctx)
	if err := old.TransferLeadership(ctx); err != nil {
		t.Fatal(err)
	}
	select {
	case leads := <-changes:
		if leads {
			t.Fatal("still leading behind the hand-over")
		}
	case <-ctx.Done():
		t.Fatal("watcher was not told")
	}
	g.leader(ctx).mustPropose(t, ctx, "after")
}

// Promise: a restart keeps every committed command, in groups of 1 and of 3.
func TestRestartKeepsEverything(t *testing.T) {
	t.Parallel()
	for _, size := range []int{1, 3} {
		t.Run(fmt.Sprint(size), func(t *testing.T) {
			ctx := within(t)
			g := startGroup(t, size)
			var want []string
			for round := range 3 {
				l := g.leader(ctx)
				for i := range 10 {
					line := fmt.Sprintf("round %d command %d", round, i)
					want = append(want, line)
					l.mustPropose(t, ctx, line)
				}
				if round == 1 {
					for _, n := range g.nodes {
						n.journal.wait(t, ctx, has(want[len(want)-1]))
						if err := n.Snapshot(ctx); err != nil {
							t.Fatal(err)
						}
					}
				}
				for _, n := range g.nodes {
					if err := n.Close(); err != nil {
						t.Fatal(err)
					}
				}
				for _, n := range g.nodes {
					g.restart(n)
				}
				g.hurry()
			}
			for _, n := range g.nodes {
				if got := n.journal.wait(t, ctx, has(want[29])); !slices.Equal(got, want) {
					t.Fatalf("%s has %q", n.cfg.ID, got)
				}
				if n.journal.restored != 1 {
					t.Fatalf("%s restored %d snapshots, want 1", n.cfg.ID, n.journal.restored)
				}
			}
		})
	}
}

// Promise: a new member restores the snapshot, catches up, and only then gets a vote. It can be
// removed again, and so can a voter and the leader.
func TestMembership(t *testing.T) {
	t.Parallel()
	ctx := within(t)
	g := startGroup(t, 1, func(n *node) { n.cfg.Trailing = 1 })
	l := g.leader(ctx)
	for i := range 100 {
		l.mustPropose(t, ctx, fmt.Sprint(i))
	}
	if err := l.Snapshot(ctx); err != nil {
		t.Fatal(err)
	}
	l.mustPropose(t, ctx, "behind the snapshot")
	added := g.prepare("XA-N2")
	g.open(added)
	if err := l.Promote(ctx, "XA-N2"); !errors.Is(err, ErrNotMember) {
		t.Fatalf("promoted a stranger: %v", err)
	}
	if err := l.AddNonvoter(ctx, "XA-N2", added.cfg.Address); err != nil {
		t.Fatal(err)
	}
	if got := added.journal.wait(t, ctx, has("behind the snapshot")); len(got) != 101 || added.journal.restored != 1 {
		t.Fatalf("new member has %d commands after %d snapshots", len(got), added.journal.restored)
	}
	if err := l.AddNonvoter(ctx, "XA-N3", added.cfg.Address); err == nil || errors.Is(err, ErrUnknown) {
		t.Fatalf("two members at one address: %v", err)
	}
	if err := l.Remove(ctx, "XA-N1"); err == nil || errors.Is(err, ErrUnknown) {
		t.Fatalf("removed the only voter: %v", err)
	}
	if err := l.Promote(ctx, "XA-N2"); err != nil {
		t.Fatal(err)
	}
	want := []Server{{"XA-N1", l.cfg.Address, true}, {"XA-N2", added.cfg.Address, true}}
	if got, err := l.Members(); err != nil || !slices.Equal(got, want) {
		t.Fatalf("members %v, %v", got, err)
	}
	if err := l.Remove(ctx, "XA-N1"); err != nil {
		t.Fatal(err)
	}
	next := g.leaderOtherThan(ctx, l, []*node{added})
	next.mustPropose(t, ctx, "alone")
	if got, _ := next.Members(); !slices.Equal(got, want[1:]) {
		t.Fatalf("members %v", got)
	}
	if l.IsLeader() {
		t.Fatal("removed leader still leads")
	}
}

// Promise: Promote refuses a member that lacks entries or whose CaughtUp returns an error.
func TestPromoteRefusesLagging(t *testing.T) {
	t.Parallel()
	ctx := within(t)
	g := startGroup(t, 1)
	l := g.leader(ctx)
	for i := range MaxLag + 10 {
		l.mustPropose(t, ctx, fmt.Sprint(i))
	}
	lagging := g.prepare("XA-N2")
	release := make(chan struct{})
	lagging.journal.block = release
	unfit := make(chan error, 1)
	lagging.cfg.CaughtUp = func() error {
		select {
		case err := <-unfit:
			return err
		default:
			return nil
		}
	}
	if err := l.AddNonvoter(ctx, "XA-N2", lagging.cfg.Address); err != nil {
		t.Fatal(err)
	}
	g.open(lagging)
	<-lagging.journal.entered // the member has the log and has applied no command
	if err := l.Promote(ctx, "XA-N2"); !errors.Is(err, ErrLagging) {
		t.Fatalf("promoted a lagging member: %v", err)
	}
	close(release)
	lagging.journal.wait(t, ctx, has(fmt.Sprint(MaxLag+9)))
	unfit <- errors.New("history is still being fetched")
	if err := l.Promote(ctx, "XA-N2"); !errors.Is(err, ErrLagging) {
		t.Fatalf("promoted an unfit member: %v", err)
	}
	if err := l.Promote(ctx, "XA-N2"); err != nil {
		t.Fatal(err)
	}
}

// Promise: a command that may have been committed is reported as unknown, never as refused. This
// holds if leadership is lost after the write, and if the caller's time ends.
func TestAmbiguousProposalIsUnknown(t *testing.T) {
	t.Parallel()
	ctx := within(t)
	logs := map[string]*faultyLog{}
	g := startGroup(t, 3, func(n *node) {
		logs[n.cfg.ID] = newFaultyLog()
		logs[n.cfg.ID].into(n)
	})
	l := g.leader(ctx)
	log := logs[l.cfg.ID]
	propose := func(ctx context.Context, line string) chan error {
		outcome := make(chan error, 1)
		go func() {
			_, err := l.Propose(ctx, []byte(line))
			outcome <- err
		}()
		<-log.stalled
		return outcome
	}
	first, second := make(chan struct{}), make(chan struct{})
	log.set(func() { log.stall = first })
	impatient, cancel := context.WithCancel(ctx)
	abandoned := propose(impatient, "abandoned")
	cancel()
	if err := <-abandoned; !errors.Is(err, ErrUnknown) {
		t.Fatalf("abandoned proposal: %v", err)
	}
	log.set(func() { log.stall = nil })
	close(first)
	l.journal.wait(t, ctx, has("abandoned")) // the command was committed

	for _, log := range logs { // a follower that answered before the cut would decide the command
		log.set(func() { log.stall = second })
	}
	cutOff := propose(ctx, "cut off")
	l.net.cut()
	close(second)
	if err := <-cutOff; !errors.Is(err, ErrUnknown) {
		t.Fatalf("proposal of a leader cut off: %v", err)
	}
}

// Promise: a membership change is validated against the result of the one before it, even if that
// one's caller has given up.
func TestChangeWaitsForAnUndecidedChange(t *testing.T) {
	t.Parallel()
	ctx := within(t)
	disk := newFaultyLog()
	l := startGroup(t, 1, disk.into).leader(ctx)
	release := make(chan struct{})
	defer close(release)
	disk.set(func() { disk.stall = release })
	impatient, giveUp := context.WithCancel(ctx)
	go func() { <-disk.stalled; giveUp() }()
	if err := l.AddNonvoter(impatient, "XA-N2", "no address"); !errors.Is(err, ErrUnknown) {
		t.Fatalf("the first change: %v", err)
	}
	short, cancel := context.WithTimeout(ctx, 10*time.Millisecond)
	defer cancel()
	if err := l.Promote(short, "XA-N2"); !errors.Is(err, context.DeadlineExceeded) {
		t.Errorf("the second change did not wait: %v", err)
	}
}
