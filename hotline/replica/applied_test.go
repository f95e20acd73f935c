package replica

import (
	"errors"
	"log/slog"
	"os"
	"testing"
)

// Promise: a voter that has gone back in time and one that lags may elect a leader, but they do not
// erase a committed entry from the last member that has it.
func TestStaleMajorityErasesNothing(t *testing.T) {
	t.Parallel()
	g, ctx := startGroup(t, 3), within(t)
	g.leader(ctx).mustPropose(t, ctx, "before")
	for _, n := range g.nodes {
		n.journal.wait(t, ctx, has("before"))
	}
	must := func(errs ...error) {
		t.Helper()
		if err := errors.Join(errs...); err != nil {
			t.Fatal(err)
		}
	}
	intact, reverted, lagging := g.nodes[0], g.nodes[1], g.nodes[2]
	snapshot := t.TempDir()
	must(lagging.Close(), reverted.Close(), os.CopyFS(snapshot, os.DirFS(reverted.cfg.Dir)))
	g.restart(reverted)
	g.leader(ctx, intact, reverted).mustPropose(t, ctx, "receipted")
	intact.journal.wait(t, ctx, has("receipted"))
	must(intact.Close(), reverted.Close(), os.RemoveAll(reverted.cfg.Dir), os.CopyFS(reverted.cfg.Dir, os.DirFS(snapshot)))

	g.restart(reverted)
	g.restart(lagging)
	for lastTerm := intact.raft.CurrentTerm(); ; {
		leader := g.leader(ctx, reverted, lagging)
		leader.mustPropose(t, ctx, "instead")
		if leader.raft.CurrentTerm() > lastTerm { // or else the intact member would win
			break
		}
		must(leader.Close())
		g.restart(leader)
	}
	intact.net.close()
	intact.net = newTestNetwork(t, g.keys, intact.cfg.ID, intact.cfg.Address)
	intact.journal = newJournal()
	intact.cfg.Network, intact.cfg.Machine = intact.net, intact.journal
	m, err := Open(intact.cfg)
	if err == nil { // the leader may be faster than Open
		select {
		case err = <-intact.failed:
		case <-ctx.Done():
		}
		_ = m.Close()
	}
	if !errors.Is(err, errCommittedElsewhere) {
		t.Errorf("the start ended with %v", err)
	}

	kept := newJournal()
	must(Replay(intact.cfg.Dir, kept, slog.New(slog.DiscardHandler)))
	kept.wait(t, ctx, has("receipted"))
}
