package testnet

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"sync/atomic"

	"example.org/hotline/hotline"
)

// releasedCommit is the first released version. Its sources come from the history of this
// repository.
const releasedCommit = "fc86785"

// checkReleaseCommitExists returns an error unless the repository's history holds the sources of
// the released version.
func checkReleaseCommitExists() error { return checkCommitExists(releasedCommit) }

func checkCommitExists(commit string) error {
	ctx := context.Background()
	root, err := moduleDir(ctx)
	if err != nil {
		return err
	}
	if out, err := exec.CommandContext(ctx, "git", "-C", root, "cat-file", "-e",
		commit+"^{commit}").CombinedOutput(); err != nil {
		return fmt.Errorf("the history lacks the released version %s: fetch the whole history: %s",
			commit, bytes.TrimSpace(out))
	}
	return nil
}

// compileGitCommit builds programs of a released version into outputDir.
func compileGitCommit(ctx context.Context, outputDir, commit string, programs ...string) error {
	root, err := moduleDir(ctx)
	if err != nil {
		return err
	}
	source, archive := filepath.Join(outputDir, "source"), filepath.Join(outputDir, "source.tar")
	if err := os.MkdirAll(source, 0o700); err != nil {
		return err
	}
	// Without optimisation the old sources compile in half the time, and no trial measures them.
	build := []string{"go", "build", "-C", source, "-buildvcs=false", "-gcflags=./...=-N -l -dwarf=false",
		"-o", outputDir + string(filepath.Separator)}
	for _, name := range programs {
		build = append(build, "./cmd/"+name)
	}
	for _, args := range [][]string{
		{"git", "-C", root, "archive", "-o", archive, commit},
		{"tar", "-xf", archive, "-C", source},
		build,
	} {
		if out, err := exec.CommandContext(ctx, args[0], args[1:]...).CombinedOutput(); err != nil {
			return fmt.Errorf("%s of the released version: %w\n%s", args[0], err, out)
		}
	}
	return nil
}

// testRollingUpgrade tests a rolling upgrade and rollback. XA starts on the released version; under
// traffic each node is moved to this version, the leader last, and then back.
func testRollingUpgrade(ctx context.Context, x *faultTrial) error {
	released := filepath.Join(x.Dir, "released", "testnet")
	if err := compileGitCommit(ctx, filepath.Dir(released), releasedCommit, "testnet"); err != nil {
		return err
	}
	for _, n := range x.xa.Nodes {
		n.program = []string{released, "node"}
		if err := n.writeBackwardCompatibleConfig(); err != nil {
			return err
		}
	}
	return repeatRounds(func(ctx context.Context, x *faultTrial, round int) error {
		for _, version := range []struct {
			name    string
			program []string
		}{{"this version", nil}, {"the released version", []string{released, "node"}}} {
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

// writeBackwardCompatibleConfig writes a configuration with keys that every release knows.
func (n *Node) writeBackwardCompatibleConfig() error {
	c := n.network.nodeConfig(n.party, n)
	return writeTOML(n.config,
		map[string]any{"party": c.Party, "node": c.Node, "data": c.Data, "listen": c.Listen, "documents": c.Documents,
			"keys":  map[string]any{"dir": c.Keys.Dir, "passphrase": c.Keys.Passphrase},
			"group": map[string]any{"heartbeat": c.Group.Heartbeat.String(), "election": c.Group.Election.String()}})
}

// rollingRestart restarts each node of XA with the given program, the leader last, and waits for
// the network to be healthy after each.
func (x *faultTrial) rollingRestart(ctx context.Context, program []string) error {
	leader, err := x.xa.Leader(ctx, nil)
	if err != nil {
		return err
	}
	for _, n := range append(x.xa.otherNodes(leader), leader) {
		if err := n.Stop(); err != nil {
			return err
		}
		n.program = program
		if err := n.Start(ctx); err != nil {
			return err
		}
		if err := pollUntil(ctx, n.Name+" has caught up", func() error { return x.checkCaughtUp(ctx, n) }); err != nil {
			return err
		}
	}
	return nil
}

// checkCaughtUp returns an error unless the node has every entry that its group had at the time of
// the call.
func (x *faultTrial) checkCaughtUp(ctx context.Context, n *Node) error {
	group, err := n.party.otherNode(n).fetchStatus(ctx)
	if err != nil {
		return err
	}
	own, err := n.fetchStatus(ctx)
	if err == nil && (own.Size < group.Size || own.Leader == "") {
		err = fmt.Errorf("%s has %d of %d entries, leader %q", n.Name, own.Size, group.Size, own.Leader)
	}
	return err
}

// runUnderTraffic calls act while it keeps submitting alerts in the background, and returns when
// both have ended.
func (x *faultTrial) runUnderTraffic(ctx context.Context, act func() error) error {
	var stop atomic.Bool
	sent := make(chan error, 1)
	go func() { // this goroutine ends soon after being stopped, and is awaited below
		var err error
		for err == nil && !stop.Load() {
			var st *hotline.Statement
			if st, err = x.prepareAlert(ctx, hotline.Priority); err == nil {
				err = x.xa.Officer("O1").submitWithRetry(ctx, st)
			}
		}
		sent <- err
	}()
	err := act()
	stop.Store(true)
	return errors.Join(err, <-sent)
}
