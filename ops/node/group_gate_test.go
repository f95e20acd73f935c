package node_test

import (
	"context"
	"testing"

	"example.org/hotline/ops/node/internal/group"
)

// Promise: a request waits for a new leader, and is turned away once the leader's term has ended.
func TestGateHoldsRequestsOnlyWhileClosed(t *testing.T) {
	t.Parallel()
	var g group.Gate
	passed := make(chan bool)
	go func() { passed <- g.Await(t.Context()) }()
	g.Open()
	if !<-passed {
		t.Error("a request did not pass the open gate")
	}
	g.Close()
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if g.Await(ctx) {
		t.Error("a request passed the closed gate")
	}
}
