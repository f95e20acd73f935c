package faults

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/testnet/network"
)

// replacedWithin limits the time from the stall of a leader's disk to the next commit under another
// leader.
const replacedWithin = 5 * time.Second

// testDiskStall blocks the disk of XA's leader and submits a statement at another node. Each node
// has a disk of its own.
func testDiskStall(ctx context.Context, x *Trial) error {
	disks := map[*network.Node]*network.LoopDisk{}
	for _, n := range x.XA.Nodes {
		d, err := x.putNodesOnDisk(ctx, "disk-"+n.Name, n)
		if err != nil {
			return err
		}
		disks[n] = d
	}
	err := repeatRounds(func(ctx context.Context, x *Trial, _ int) error {
		leader, err := x.XA.Leader(ctx, nil)
		if err != nil {
			return err
		}
		return x.stallLeader(ctx, leader, disks[leader])
	})(ctx, x)
	if err == nil {
		x.Tell("from the stall of the leader's disk to the next commit: %s; %s; each stalled leader stopped itself",
			formatPercentiles(x.commits), formatCountOverLimit(x.commits, replacedWithin))
	}
	return err
}

func (x *Trial) stallLeader(ctx context.Context, n *network.Node, d *network.LoopDisk) error {
	ends := network.ExpectExit(n)
	if err := d.Stall(); err != nil {
		return err
	}
	err := x.commitViaOtherNode(ctx, n)
	if err == nil {
		err = network.PollUntil(ctx, n.Name+" says that it stops", func() error {
			const want = "the process must stop"
			got, err := network.LogSinceStart(n)
			if err == nil && !strings.Contains(got, want) {
				err = fmt.Errorf("the log of %s does not say %q", n.Name, want)
			}
			return err
		})
	}
	// The kernel cannot end the process before its disk answers again.
	if err = errors.Join(err, d.Resume()); err != nil {
		return err
	}
	select {
	case <-ends:
	case <-time.After(network.WaitLimit):
		return fmt.Errorf("%s lives on", n.Name)
	}
	if err := n.Kill(); err != nil {
		return err
	}
	return x.restartNode(ctx, n)
}

// commitViaOtherNode submits a text at a node of XA other than n, and records how long the commit
// takes.
func (x *Trial) commitViaOtherNode(ctx context.Context, n *network.Node) error {
	o := network.CloneConnectedTo(x.XA.Officer("O1"), network.OtherNode(x.XA, n))
	defer network.Disconnect(o)
	st, err := o.Sign(network.UnsignedText(hotline.Routine, x.XB.Code, "Are you there?"))
	if err != nil {
		return err
	}
	begin := time.Now()
	if err := network.SubmitWithRetry(ctx, o, st); err != nil {
		return err
	}
	x.commits = append(x.commits, time.Since(begin))
	return nil
}
