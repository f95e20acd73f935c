package faults

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"sync/atomic"

	"example.org/hotline/hotline"
	"example.org/hotline/testnet/network"
)

// checkReleaseCommitExists returns an error unless the repository's history holds the sources of
// the last release.
func checkReleaseCommitExists() error { return network.CheckCommit(network.LastRelease) }

// testRollingUpgrade tests a rolling upgrade and rollback. XA starts on the last release; under
// traffic each node is moved to this version, the leader last, and then back.
func testRollingUpgrade(ctx context.Context, x *Trial) error {
	released := filepath.Join(x.Dir, "released", "testnet")
	if err := network.BuildCommit(ctx, filepath.Dir(released), network.LastRelease, "testnet"); err != nil {
		return err
	}
	for _, n := range x.XA.Nodes {
		network.SetProgram(n, []string{released, "node"})
	}
	return repeatRounds(func(ctx context.Context, x *Trial, round int) error {
		for _, version := range []struct {
			name    string
			program []string
		}{{"this version", nil}, {"the last release", []string{released, "node"}}} {
			x.Tell("round %d: XA changes to %s", round+1, version.name)
			if err := x.runUnderTraffic(ctx, func() error {
				return x.rollingRestart(ctx, version.program)
			}); err != nil {
				return fmt.Errorf("change to %s: %w", version.name, err)
			}
		}
		return nil
	})(ctx, x)
}

// rollingRestart restarts each node of XA with the given program, the leader last, and waits for
// the network to be healthy after each.
func (x *Trial) rollingRestart(ctx context.Context, program []string) error {
	leader, err := x.XA.Leader(ctx, nil)
	if err != nil {
		return err
	}
	for _, n := range append(network.OtherNodes(x.XA, leader), leader) {
		if err := n.Stop(); err != nil {
			return err
		}
		network.SetProgram(n, program)
		if err := n.Start(ctx); err != nil {
			return err
		}
		if err := network.PollUntil(ctx, n.Name+" has caught up",
			func() error { return x.CheckCaughtUp(ctx, n) }); err != nil {
			return err
		}
	}
	return nil
}

// CheckCaughtUp returns an error unless the node has every entry that its group had at the time of
// the call.
func (x *Trial) CheckCaughtUp(ctx context.Context, n *network.Node) error {
	group, err := network.FetchStatus(ctx, network.OtherNode(network.PartyOf(n), n))
	if err != nil {
		return err
	}
	own, err := network.FetchStatus(ctx, n)
	if err == nil && (own.Size < group.Size || own.Leader == "") {
		err = fmt.Errorf("%s has %d of %d entries, leader %q", n.Name, own.Size, group.Size, own.Leader)
	}
	return err
}

// runUnderTraffic calls act while it keeps submitting alerts in the background, and returns when
// both have ended.
func (x *Trial) runUnderTraffic(ctx context.Context, act func() error) error {
	var stop atomic.Bool
	sent := make(chan error, 1)
	go func() { // this goroutine ends soon after being stopped, and is awaited below
		var err error
		for err == nil && !stop.Load() {
			var st *hotline.Statement
			if st, err = x.PrepareAlert(ctx, hotline.Priority); err == nil {
				err = network.SubmitWithRetry(ctx, x.XA.Officer("O1"), st)
			}
		}
		sent <- err
	}()
	err := act()
	stop.Store(true)
	return errors.Join(err, <-sent)
}
