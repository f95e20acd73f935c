package testnet

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strings"
	"time"

	"example.org/hotline/hotline"
)

// replacedWithin limits the time from the stall of a leader's disk to the next commit under another
// leader.
const replacedWithin = 5 * time.Second

// testDiskStall blocks the disk of XA's leader and submits a statement at another node. Each node
// has a disk of its own.
func testDiskStall(ctx context.Context, x *faultTrial) error {
	disks := map[*Node]*disk{}
	for _, n := range x.xa.Nodes {
		d, err := x.putNodesOnDisk(ctx, "disk-"+n.Name, n)
		if err != nil {
			return err
		}
		disks[n] = d
	}
	err := repeatRounds(func(ctx context.Context, x *faultTrial, _ int) error {
		leader, err := x.xa.Leader(ctx, nil)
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

func (x *faultTrial) stallLeader(ctx context.Context, n *Node, d *disk) error {
	ends := n.expectExit()
	if err := d.stall(); err != nil {
		return err
	}
	err := x.commitViaOtherNode(ctx, n)
	if err == nil {
		err = pollUntil(ctx, n.Name+" says that it stops", func() error {
			const want = "the process must stop"
			got, err := n.output()
			if err == nil && !strings.Contains(got, want) {
				err = fmt.Errorf("the log of %s does not say %q", n.Name, want)
			}
			return err
		})
	}
	// The kernel cannot end the process before its disk answers again.
	if err = errors.Join(err, d.resume()); err != nil {
		return err
	}
	select {
	case <-ends:
	case <-time.After(waitLimit):
		return fmt.Errorf("%s lives on", n.Name)
	}
	if err := n.Kill(); err != nil {
		return err
	}
	return x.restartNode(ctx, n)
}

// commitViaOtherNode submits a text at a node of XA other than n, and records how long the commit
// takes.
func (x *faultTrial) commitViaOtherNode(ctx context.Context, n *Node) error {
	o := x.xa.Officer("O1").cloneConnectedTo(x.xa.otherNode(n))
	defer o.close()
	st, err := o.Sign(unsignedText(hotline.Routine, x.xb.Code, "Are you there?"))
	if err != nil {
		return err
	}
	begin := time.Now()
	if err := o.submitWithRetry(ctx, st); err != nil {
		return err
	}
	x.commits = append(x.commits, time.Since(begin))
	return nil
}

// expectExit marks an exit of the running process as expected. The returned channel is closed when
// it has exited.
func (n *Node) expectExit() <-chan struct{} {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.running.asked.Store(true)
	return n.running.done
}

// output returns what the node has logged since its last start.
func (n *Node) output() (string, error) {
	b, err := os.ReadFile(n.Log)
	return string(b[min(n.logStart, int64(len(b))):]), err
}
