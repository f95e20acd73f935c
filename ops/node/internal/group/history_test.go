package group_test

import (
	"context"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/node/internal/group"
	"example.org/hotline/ops/node/internal/nodetest"
)

// Promise: a node gets its history although the first node that it asks has none, and pauses while
// nobody has. Entries that are not the group's are an error.
func TestHistoryComesFromAnyNode(t *testing.T) {
	nodetest.Run(t, func(t *testing.T, w *nodetest.World) {
		nodes := w.Group(3)
		nodes[0].Answer(func(*group.Request) *group.Reply { return &group.Reply{} })
		for _, forged := range []bool{false, true} {
			back := time.Now().Add(time.Second)
			var asked atomic.Int32
			nodes[2].Answer(func(r *group.Request) *group.Reply {
				asked.Add(1)
				if time.Now().Before(back) {
					return &group.Reply{Code: hotline.CodeBusy}
				}
				reply := nodes[2].Group.ServeHistory(r.History)
				if forged {
					slices.Reverse(reply.Entries)
				}
				return reply
			})
			lagging := nodes[0].Lagging().Store
			ctx, cancel := context.WithTimeout(t.Context(), 5*time.Second)
			err := nodes[1].Group.WithStore(lagging).FetchHistory(ctx)
			cancel()
			if (err != nil) != forged || (lagging.Complete() != nil) != forged || asked.Load() > 10 {
				t.Errorf("forged %v: after %d requests: %v; %v", forged, asked.Load(), err, lagging.Complete())
			}
		}
	})
}
