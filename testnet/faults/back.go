package faults

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/ready"
	"example.org/hotline/testnet/network"
)

// testStepBack first steps back an only node, on a network of its own. Then it steps back one node
// of three in each round: the leader in even rounds, and a follower in odd ones.
func testStepBack(ctx context.Context, x *Trial) error {
	alone := x.Run
	alone.Dir = filepath.Join(x.Dir, "alone")
	err := runTrial(ctx, "back, an only node", alone, network.Options{Terms: network.FaultTerms(), Nodes: 1},
		func(ctx context.Context, x *Trial) error { return x.Net.RunWhileNodesUp(ctx, x.stepOnlyNodeBack) })
	if err != nil {
		return err
	}

	var caughtUp []time.Duration
	err = repeatRounds(func(ctx context.Context, x *Trial, round int) error {
		n, err := x.XA.Leader(ctx, nil)
		if err != nil {
			return err
		}
		if round%2 == 1 {
			n = network.OtherNode(x.XA, n)
		}
		if err := x.stepBack(ctx, n); err != nil {
			return err
		}
		begin := time.Now()
		if err := x.restartNode(ctx, n); err != nil {
			return err
		}
		caughtUp = append(caughtUp, time.Since(begin))
		return network.PollUntil(ctx, n.Name+" can sign", func() error { return checkCannotSign(ctx, n, false) })
	})(ctx, x)
	if err == nil {
		x.Tell("one node of three, from its start on old data until all logs agree: %s", formatPercentiles(caughtUp))
	}
	return err
}

// stepOnlyNodeBack expects the node to refuse a statement from its first moment on.
func (x *Trial) stepOnlyNodeBack(ctx context.Context) error {
	if err := x.Net.StartAndAwaitReady(ctx); err != nil {
		return err
	}
	n := x.XA.Nodes[0]
	if err := x.stepBack(ctx, n); err != nil {
		return err
	}
	o := network.CloneConnectedTo(x.XA.Officer("O1"), n)
	defer network.Disconnect(o)
	st, err := o.Sign(network.UnsignedText(hotline.Flash, x.XB.Code, "This would fork the log."))
	if err != nil {
		return err
	}

	begin := time.Now()
	if err := n.Start(ctx); err != nil {
		return err
	}
	var took time.Duration
	accepted := false
	err = network.PollUntil(ctx, n.Name+" reports that it cannot sign", func() error {
		if _, err := o.Submit(ctx, st, ""); err == nil {
			accepted = true
			return nil
		}
		took = time.Since(begin)
		return checkCannotSign(ctx, n, true)
	})
	if err != nil {
		return err
	}
	if accepted {
		return fmt.Errorf("%s has accepted a statement into a log that lacks entries which XB knows", n.Name)
	}
	x.Tell("an only node refuses to sign, and reports %s %v after its start on old data", ready.CannotSign,
		took.Round(time.Millisecond))
	return nil
}

// stepBack copies the data of a node, lets it take part in a FLASH each way, and puts the copy
// back. It leaves the node stopped.
func (x *Trial) stepBack(ctx context.Context, n *network.Node) error {
	data := network.DataDir(n)
	saved := data + ".earlier"
	if err := n.Kill(); err != nil {
		return err
	}
	if err := copyData(saved, data); err != nil {
		return err
	}
	if err := x.restartNode(ctx, n); err != nil {
		return err
	}

	if _, err := x.timeAlert(ctx, func() {}); err != nil {
		return err
	}
	text := network.UnsignedText(hotline.Flash, x.XA.Code, "Are you there?")
	if _, err := sayWithRetry(ctx, x.XB.Officer("L1"), text); err != nil {
		return err
	}
	if err := x.AwaitHealthy(ctx); err != nil {
		return err
	}

	if err := n.Kill(); err != nil {
		return err
	}
	return errors.Join(os.RemoveAll(data), os.Rename(saved, data))
}

// copyData copies a stopped node's data with its permissions, but without its socket.
func copyData(to, from string) error {
	return fs.WalkDir(os.DirFS(from), ".", func(name string, d fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case d.IsDir():
			return os.Mkdir(filepath.Join(to, name), 0o700)
		case !d.Type().IsRegular():
			return nil
		}
		content, err := os.ReadFile(filepath.Join(from, name))
		if err != nil {
			return err
		}
		return os.WriteFile(filepath.Join(to, name), content, 0o600)
	})
}

// checkCannotSign returns an error unless a node's readiness has the finding cannot-sign, or lacks
// it, as wanted.
func checkCannotSign(ctx context.Context, n *network.Node, want bool) error {
	o := network.CloneConnectedTo(network.PartyOf(n).Officer("U1"), n)
	defer network.Disconnect(o)
	reply, err := o.Ask(ctx, &desk.Request{Ready: &desk.ReadyRequest{}})
	if err != nil {
		return err
	}
	findings := reply.Ready.Findings
	if slices.ContainsFunc(findings, func(f ready.Finding) bool { return f.Code == ready.CannotSign }) != want {
		return fmt.Errorf("%s has the findings %v", n.Name, findings)
	}
	return nil
}
