package testnet

import (
	"context"
	"syscall"
)

// FreePorts is freePorts for tests that start daemons by themselves.
var FreePorts = freePorts

// Wearing tests the fault harness itself: one node exits unexpectedly in each round while the run
// waits for it.
var Wearing = Fault{Name: "wearing", run: repeatRounds(func(ctx context.Context, x *trial, _ int) error {
	n := x.xb.Nodes[0]
	if err := n.signal(syscall.SIGKILL); err != nil {
		return err
	}
	return x.awaitHealthy(ctx)
})}
