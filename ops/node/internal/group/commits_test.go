package group

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"example.org/hotline/hotline/replica"
	_ "example.org/hotline/testnet/quick"
)

// Promise: a leader is stuck if its entries wait and none is committed. One that is idle, that
// replays a long log, waits for slow disks, or has lost the lead is not.
func TestLeaderThatCommitsNothingIsStuck(t *testing.T) {
	for name, c := range map[string]struct {
		stats replica.Stats
		pace  uint64 // entries applied each second
		slow  bool   // the quorum needs a slow disk
		stuck bool
	}{
		"entries wait":     {replica.Stats{IsLeader: true, Applied: 7, Last: 8}, 0, false, true},
		"slow followers":   {replica.Stats{IsLeader: true, Applied: 7, Last: 8}, 0, true, false},
		"idle":             {replica.Stats{IsLeader: true, Applied: 8, Last: 8}, 0, false, false},
		"a long replay":    {replica.Stats{IsLeader: true, Applied: 7, Last: 1e6}, 1, false, false},
		"without a quorum": {replica.Stats{Applied: 7, Last: 8}, 0, false, false},
	} {
		synctest.Test(t, func(t *testing.T) {
			var m PulseMonitor
			go m.Run(t.Context())
			go WatchCommits(t.Context(), &m, func() replica.Stats {
				c.stats.Applied += c.pace
				return c.stats
			}, func() bool { return c.slow })
			time.Sleep(time.Minute)
			if err := m.Stuck(); (err != nil) != c.stuck {
				t.Errorf("%s: %v", name, err)
			}
		})
	}
}

// Promise: each new leader counts once. The first does not, nor does an election that nobody wins.
func TestChangesOfLeaderAreCounted(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		seen := []replica.Stats{{Term: 1}, {Leader: "A", Term: 2}, {Term: 3}, {Term: 4}, {Leader: "B", Term: 4},
			{Term: 4}, {Leader: "B", Term: 4}, {Leader: "B", Term: 5}}
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		changes := 0
		WatchLeaders(ctx, func() replica.Stats {
			next := seen[0]
			seen = seen[1:]
			if len(seen) == 0 {
				cancel()
			}
			return next
		}, func() { changes++ })
		if changes != 2 {
			t.Errorf("%d changes", changes)
		}
	})
}
