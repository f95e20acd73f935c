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

// replacedWithin bounds the time from the stall of a leader's disk to the next commit under another
// leader.
const replacedWithin = 5 * time.Second

// tryStall blocks the disk of XA's leader and submits a statement at another node. Each node has a
// disk of its own.
func tryStall(ctx context.Context, x *field) error {
	disks := map[*Node]*disk{}
	for _, n := range x.xa.Nodes {
		d, err := x.newDisk(ctx, "disk-"+n.Name, n)
		if err != nil {
			return err
		}
		disks[n] = d
	}
	err := rounds(func(ctx context.Context, x *field, _ int) error {
		leader, err := x.xa.Leader(ctx, nil)
		if err != nil {
			return err
		}
		return x.stalled(ctx, leader, disks[leader])
	})(ctx, x)
	if err == nil {
		x.Tell("from the stall of the leader's disk to the next commit: %s; %s; each stalled leader stopped itself",
			spread(x.commits), slower(x.commits, replacedWithin))
	}
	return err
}

func (x *field) stalled(ctx context.Context, n *Node, d *disk) error {
	logged, err := n.logged()
	if err != nil {
		return err
	}
	ends := n.mayEnd()
	if err := d.stall(); err != nil {
		return err
	}
	err = x.commitBeside(ctx, n)
	if err == nil {
		err = until(ctx, n.Name+" says that it stops", func() error { return n.says(logged, "the process must stop") })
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
	return x.restart(ctx, n)
}

// commitBeside lets XA commit a statement through another node than n, and records the time.
func (x *field) commitBeside(ctx context.Context, n *Node) error {
	o := x.xa.Officer("O1").at(x.xa.beside(n))
	defer o.close()
	st, err := o.Sign(Letter{Kind: hotline.KindText, Precedence: hotline.Routine, To: []hotline.Party{x.xb.Code},
		Body: &hotline.Note{Text: "Are you there?"}})
	if err != nil {
		return err
	}
	begin := time.Now()
	if err := o.insist(ctx, st); err != nil {
		return err
	}
	x.commits = append(x.commits, time.Since(begin))
	return nil
}

// mayEnd allows the running process to end without failing the network. The returned channel is
// closed when the process has ended.
func (n *Node) mayEnd() <-chan struct{} {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.running.mu.Lock()
	defer n.running.mu.Unlock()
	n.running.asked = true
	return n.running.done
}

// logged returns the size of the node's log output, in bytes.
func (n *Node) logged() (int64, error) {
	f, err := os.Stat(n.Log)
	if err != nil {
		return 0, err
	}
	return f.Size(), nil
}

// since returns the node's log output after an offset.
func (n *Node) since(at int64) (string, error) {
	b, err := os.ReadFile(n.Log)
	if err != nil {
		return "", err
	}
	return string(b[min(at, int64(len(b))):]), nil
}

// says returns an error unless the node's log output after an offset holds the text.
func (n *Node) says(at int64, text string) error {
	got, err := n.since(at)
	if err == nil && !strings.Contains(got, text) {
		err = fmt.Errorf("the log of %s does not say %q", n.Name, text)
	}
	return err
}
