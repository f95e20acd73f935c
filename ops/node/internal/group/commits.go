package group

import (
	"context"

	"example.org/hotline/hotline/replica"
	"example.org/hotline/hotline/timing"
)

// WatchCommits shows, until ctx ends, that this node's entries are committed while it leads. Raft
// lets a leader stay as long as its small heartbeats arrive, even if none of its entries does.
// The leader is not to blame while slowQuorum says that they wait for other voters' disks.
func WatchCommits(ctx context.Context, m *PulseMonitor, stats func() replica.Stats, slowQuorum func() bool) {
	loop := m.Watch("the leader's entries, which the other nodes do not confirm")
	defer loop.End()
	for applied := uint64(0); timing.SleepToSecond(ctx); {
		s := stats()
		if !s.IsLeader || s.Applied >= s.Last || s.Applied != applied || slowQuorum() {
			loop.Turn()
		}
		applied = s.Applied
	}
}

// WatchLeaders calls changed whenever a leader is elected or re-elected, until ctx ends. The first
// leader that it sees does not count. It polls once a second, so it may miss a shorter term.
func WatchLeaders(ctx context.Context, stats func() replica.Stats, changed func()) {
	for term := uint64(0); timing.SleepToSecond(ctx); {
		s := stats()
		if s.Leader == "" {
			continue
		}
		if term != 0 && s.Term != term {
			changed()
		}
		term = s.Term
	}
}
