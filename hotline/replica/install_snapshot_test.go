package replica

import (
	"bytes"
	"context"
	"fmt"
	"slices"
	"testing"

	"github.com/hashicorp/raft"
)

// patient gives a follower long timeouts, so that it waits for a leader played by the test.
func patient(n *node) {
	n.cfg.Timing.Heartbeat, n.cfg.Timing.Election, n.cfg.Timing.Lease = patience, patience, patience/2
}

// leads lets the scripted member lead a term, in which it sends the lines as entries and commits
// the first ones. It returns the index and the term before them.
func (s *scripted) leads(t *testing.T, n *node, term uint64, committed int, lines ...string) (before raft.Log) {
	t.Helper()
	if _, err := s.heartbeat(n, term); err != nil {
		t.Fatal(err)
	}
	if err := n.log.readVerified(n.raft.LastIndex(), &before); err != nil {
		t.Fatal(err)
	}
	var entries []*raft.Log
	for i, line := range lines {
		entries = append(entries, sealedEntry(before.Index+1+uint64(i), term, line))
	}
	s.mustAppend(t, n, raft.AppendEntriesRequest{Term: term, PrevLogEntry: before.Index, PrevLogTerm: before.Term, Entries: entries,
		LeaderCommitIndex: before.Index + uint64(committed)})
	return before
}

func sealedEntry(index, term uint64, line string) *raft.Log {
	l := &raft.Log{Index: index, Term: term, Data: []byte(line)}
	l.Extensions = entryChecksum(l)
	return l
}

func (s *scripted) mustAppend(t *testing.T, n *node, m raft.AppendEntriesRequest) {
	t.Helper()
	m.RPCHeader = s.header()
	var answer raft.AppendEntriesResponse
	if err := s.AppendEntries(raft.ServerID(n.cfg.ID), raft.ServerAddress(n.cfg.ID), &m, &answer); err != nil || !answer.Success {
		t.Fatalf("entries were refused: %+v, %v", answer, err)
	}
}

// install sends a snapshot with these lines as its state.
func (s *scripted) install(n *node, index, term uint64, lines ...string) (raft.InstallSnapshotResponse, error) {
	var answer raft.InstallSnapshotResponse
	members := n.raft.GetConfiguration()
	if err := members.Error(); err != nil {
		return answer, err
	}
	var state bytes.Buffer
	frames, err := newFrameWriter(&state, hashSnapshotMeta(index, term, members.Configuration(), 1))
	if err != nil {
		return answer, err
	}
	j := newJournal()
	j.lines = lines
	write, err := j.Snapshot()
	if err == nil {
		err = write(frames)
	}
	if err == nil {
		err = frames.finish()
	}
	if err != nil {
		return answer, err
	}
	err = s.InstallSnapshot(raft.ServerID(n.cfg.ID), raft.ServerAddress(n.cfg.ID), &raft.InstallSnapshotRequest{
		RPCHeader: s.header(), SnapshotVersion: raft.SnapshotVersionMax, Term: n.raft.CurrentTerm(), LastLogIndex: index, LastLogTerm: term,
		Configuration: raft.EncodeConfiguration(members.Configuration()), ConfigurationIndex: 1, Size: int64(state.Len()),
	}, &answer, &state)
	return answer, err
}

// Promise: a follower keeps the entries that come after a snapshot from the leader. It has
// acknowledged them, and a new leader commits them.
func TestSnapshotCostsNoEntryBehindIt(t *testing.T) {
	t.Parallel()
	ctx := within(t)
	n, leader := startScripted(t, ctx, patient)
	for i, committed := range []int{1, 3} {
		// the follower has applied less than the snapshot holds, or more
		term := n.raft.CurrentTerm() + 1
		lines := []string{fmt.Sprint(i, " first"), fmt.Sprint(i, " second"), fmt.Sprint(i, " third"), fmt.Sprint(i, " fourth")}
		before := leader.leads(t, n, term, committed, lines...)
		if answer, err := leader.install(n, before.Index+2, term, "not taken up"); err != nil || !answer.Success {
			t.Fatalf("snapshot: %+v, %v", answer, err)
		}
		leader.mustAppend(t, n, raft.AppendEntriesRequest{Term: term, PrevLogEntry: before.Index + 4,
			PrevLogTerm: term, LeaderCommitIndex: before.Index + 4})
		got := n.journal.wait(t, ctx, has(lines[3]))
		if !slices.Equal(got[len(got)-4:], lines) {
			t.Fatalf("the follower applied %q", got)
		}
	}
}

// Promise: a follower with entries that were never committed replaces them with the snapshot, and
// follows the leader after a restart. That holds also if it ends before it has deleted them.
func TestSnapshotReplacesUncommittedEntries(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		covered uint64 // how many of the three entries the snapshot covers
		restore error
		stop    error
	}{
		"longer log":         {2, nil, errReplacedLog},
		"log of same length": {3, nil, errReplacedLog},
		"end during restore": {2, errDisk, errMachine},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			ctx := within(t)
			g, n, leader := newScripted(t, ctx, patient, func(n *node) { n.journal.refuse = c.restore })
			term := n.raft.CurrentTerm() + 2
			last := leader.leads(t, n, term-1, 0, "never committed", "nor this", "nor that").Index + c.covered
			if _, err := leader.heartbeat(n, term); err != nil {
				t.Fatal(err)
			}
			// fails if the member stops before it answers
			_, _ = leader.install(n, last, term, "committed")
			n.mustStop(t, ctx, c.stop)
			n.closeForRestart(t)
			g.restart(n)
			leader.followsSnapshot(t, ctx, n, last, term)
		})
	}
}

// followsSnapshot checks that a restarted follower takes an entry after the leader's snapshot,
// which ends at index last of the given term and holds the line "committed".
func (s *scripted) followsSnapshot(t *testing.T, ctx context.Context, n *node, last, term uint64) {
	t.Helper()
	s.awaitReachable(t, ctx, n, term)
	s.mustAppend(t, n, raft.AppendEntriesRequest{Term: term, PrevLogEntry: last, PrevLogTerm: term,
		Entries: entriesAfter(last, term, "after"), LeaderCommitIndex: last + 1})
	if got := n.journal.wait(t, ctx, has("after")); !slices.Equal(got, []string{"committed", "after"}) {
		t.Fatalf("the follower applied %q", got)
	}
}

// awaitReachable sends heartbeats until the streams from before a restart have failed.
func (s *scripted) awaitReachable(t *testing.T, ctx context.Context, n *node, term uint64) {
	t.Helper()
	for _, err := s.heartbeat(n, term); err != nil; _, err = s.heartbeat(n, term) {
		if ctx.Err() != nil {
			t.Fatal(err)
		}
	}
}
