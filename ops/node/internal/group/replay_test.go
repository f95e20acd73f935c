package group_test

import (
	"testing"

	"example.org/hotline/ops/node/internal/group"
	"example.org/hotline/ops/node/internal/nodetest"
)

// Promise: a node may page from its state as soon as anybody has seen it catch up.
func TestAnyCatchUpEndsTheReplay(t *testing.T) {
	nodetest.Run(t, func(t *testing.T, w *nodetest.World) {
		g := group.New(group.Config{})
		g.Member = w.Group(3)[1].Group.Member
		if g.Replayed.Await(t.Context()) {
			t.Fatal("the replay has ended before the node has caught up")
		}
		nodetest.Must(t, g.CatchUp(t.Context()))
		if !g.Replayed.Await(t.Context()) {
			t.Error("the node has caught up, but its replay has not ended")
		}
	})
}
