package membership

import (
	"context"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"sync/atomic"
	"time"

	"example.org/hotline/hotline/timing"
	"example.org/hotline/ops/node/internal/endpoint"
	"example.org/hotline/ops/node/internal/group"
)

// obstaclePause is the time between two checks. An election or a join normally takes less.
const obstaclePause = 10 * time.Second

// ObstacleCheck finds out why a node is not part of its group. Raft cannot tell: a new node only
// waits for the leader, and a refused key looks to it like any lost connection.
//
// A node without a leader dials all the others. A node with one dials those that have no vote.
type ObstacleCheck struct {
	Self   string
	Roster *endpoint.RosterTracker
	Group  *group.Group
	Log    *slog.Logger
	// Try returns why this node and another cannot talk, or nil if they can.
	Try func(ctx context.Context, node string) error

	found atomic.Pointer[map[string]string]
}

// Run searches until ctx ends, and logs each new obstacle.
func (c *ObstacleCheck) Run(ctx context.Context) {
	for timing.Sleep(ctx, obstaclePause) {
		_, led := c.Group.Leader()
		voters, before, found := c.Group.OtherVoters(), c.Obstacles(), map[string]string{}
		for name, node := range c.Roster.Get().Nodes {
			if name == c.Self || led && slices.Contains(voters, name) {
				continue
			}
			err := c.Try(ctx, name)
			if err == nil || ctx.Err() != nil {
				continue
			}
			found[name] = fmt.Sprintf("%s at %s: %v", name, node.Addr, err)
			if found[name] != before[name] {
				c.Log.Warn("this node cannot talk to another node of its group", "member", name, "address", node.Addr,
					"why", err)
			}
		}
		c.found.Store(&found)
	}
}

// Obstacles returns a text for each node that the last search could not talk to, by name.
func (c *ObstacleCheck) Obstacles() map[string]string {
	if found := c.found.Load(); found != nil {
		return maps.Clone(*found)
	}
	return nil
}
