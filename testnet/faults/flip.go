package faults

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/party/config"
	"example.org/hotline/testnet/invariants"
	"example.org/hotline/testnet/network"
)

// Sizes of XB's log before bits are flipped: more than one full tile and several snapshots, so that
// every kind of file exists.
const (
	flipTexts    = 320
	flipSnapshot = 64 // commands between two snapshots
	flipAsked    = 4  // receipts requested again after each flip
)

// useFrequentSnapshots sets a configuration to take a snapshot after few commands.
func useFrequentSnapshots(c *config.Config) { c.Group.SnapshotEvery = flipSnapshot }

// bitFlipTrial counts the outcomes of all flips by kind of file.
type bitFlipTrial struct {
	*Trial
	logs invariants.Logs // from before the first flip
	came map[string]map[string]int
}

// testBitFlip flips one bit in a file of a stopped node of XB, a different bit each round, and
// starts the node. The other nodes keep running and their log grows. The node's files are restored
// before the next round.
func testBitFlip(ctx context.Context, x *Trial) error {
	if err := x.Net.StartAndAwaitReady(ctx); err != nil {
		return err
	}
	if err := network.ForEachConcurrently(ctx, flipTexts, 16,
		func(ctx context.Context, _ int) error { return x.submitTextFromXA(ctx) }); err != nil {
		return err
	}
	if err := x.AwaitHealthy(ctx); err != nil {
		return err
	}
	logs, err := x.Net.ExportAndAudit(ctx, filepath.Join(x.Dir, "exports"))
	if err != nil {
		return err
	}
	if err := x.XA.Nodes[2].Stop(); err != nil { // so that the test can pose as this node
		return err
	}
	f := &bitFlipTrial{Trial: x, logs: logs, came: map[string]map[string]int{}}
	for i := 0; i < x.Rounds; i += flipsPerStop {
		n := x.XB.Nodes[x.chance.IntN(len(x.XB.Nodes))]
		if err := f.runRounds(ctx, n, i, min(i+flipsPerStop, x.Rounds)); err != nil {
			return err
		}
	}
	for _, kind := range slices.Sorted(maps.Keys(f.came)) {
		x.Tell("%s: %v", kind, f.came[kind])
	}
	if err := x.XA.Nodes[2].Start(ctx); err != nil {
		return err
	}
	return x.CheckInvariants(ctx)
}

func (x *Trial) submitTextFromXA(ctx context.Context) error {
	_, err := sayWithRetry(ctx, x.XA.Officer("O1"), network.UnsignedText(hotline.Routine, x.XB.Code, "Are you there?"))
	return err
}

// flip identifies the file, byte and bit that a round corrupts.
type flip struct {
	file string // path under the node's data directory
	kind string
	at   int
	bit  int
}

func (p flip) String() string { return fmt.Sprintf("%s, byte %d, bit %d", p.file, p.at, p.bit) }

// flipsPerStop is the number of rounds that begin with the same files of one node. They share the
// election and the restart with sound files, which cost more than a round.
const flipsPerStop = 10

// runRounds stops a node, flips one bit of its files in each round from firstRound up to but
// excluding endRound, and brings it back with its files restored.
func (f *bitFlipTrial) runRounds(ctx context.Context, n *network.Node, firstRound, endRound int) error {
	if err := n.Stop(); err != nil {
		return err
	}
	sound, err := network.ReadTree(network.DataDir(n))
	if err != nil {
		return err
	}
	for i := firstRound; i < endRound; i++ {
		if err := f.runRound(ctx, n, sound); err != nil {
			return fmt.Errorf("round %d: %w", i+1, err)
		}
		if err := network.RestoreTree(network.DataDir(n), sound); err != nil {
			return err
		}
	}
	if err := n.Start(ctx); err != nil {
		return fmt.Errorf("%s does not start with sound files: %w", n.Name, err)
	}
	return network.PollUntil(ctx, n.Name+" has caught up",
		func() error { return checkLogsEqual(ctx, f.XB.Nodes, hasLeader) })
}

// runRound corrupts a stopped node, checks its behaviour, and kills it.
func (f *bitFlipTrial) runRound(ctx context.Context, n *network.Node, sound []network.SavedFile) error {
	p, err := f.flipBit(network.DataDir(n), sound)
	if err != nil {
		return err
	}
	came, err := f.observeDamagedNode(ctx, n)
	if err != nil {
		return fmt.Errorf("%s: %s: %w", n.Name, p, err)
	}
	if f.came[p.kind] == nil {
		f.came[p.kind] = map[string]int{}
	}
	f.came[p.kind][came]++
	if err := n.Kill(); err != nil {
		return err
	}
	// The other nodes must have all entries that the damaged node helped to commit, before the
	// damaged node gets its old files back.
	return network.PollUntil(ctx, "the others have one log", func() error {
		return checkLogsEqual(ctx, network.OtherNodes(f.XB, n), hasLeader)
	})
}

// flipBit flips one bit of a byte that is not zero, since unwritten bytes are never read. Each kind
// of file is equally likely.
func (f *bitFlipTrial) flipBit(dir string, files []network.SavedFile) (p flip, err error) {
	kinds := map[string][]string{}
	for _, file := range files {
		if kind := dataFileKind(file.Path); file.Info.Mode().IsRegular() && file.Info.Size() > 0 {
			kinds[kind] = append(kinds[kind], file.Path)
		}
	}
	names := slices.Sorted(maps.Keys(kinds))
	p.kind = names[f.chance.IntN(len(names))]
	list := kinds[p.kind]
	p.file = list[f.chance.IntN(len(list))]
	path := filepath.Join(dir, p.file)
	b, err := os.ReadFile(path)
	if err != nil {
		return p, err
	}
	for p.at = f.chance.IntN(len(bytes.TrimRight(b, "\x00")) + 1); p.at >= len(b) ||
		b[p.at] == 0; p.at = (p.at + 1) % len(b) {
		if len(bytes.Trim(b, "\x00")) == 0 {
			break // The file holds only zeros, so any byte will do.
		}
	}
	p.bit = f.chance.IntN(8)
	b[p.at] ^= 1 << p.bit
	return p, os.WriteFile(path, b, 0o600)
}

// dataFileKind returns the kind of a file below a node's data directory.
func dataFileKind(path string) string {
	parts := strings.Split(path, "/")
	if ext := filepath.Ext(path); len(parts) > 2 && parts[1] == "log" && ext != "" {
		return "raft/log" + ext
	}
	if parts[0] == "index" {
		return parts[0]
	}
	return strings.Join(parts[:min(2, len(parts))], "/")
}

// observeDamagedNode starts a corrupted node and classifies its behaviour: it either exits with a
// reason, or runs and serves only correct data. In the second case only its log output tells a
// repaired flip from one in bytes that were never read.
func (f *bitFlipTrial) observeDamagedNode(ctx context.Context, n *network.Node) (outcome string, err error) {
	if err := n.Start(ctx); err != nil {
		output, err := network.LogSinceStart(n)
		if err == nil && (strings.TrimSpace(output) == "" || strings.Contains(output, "goroutine ")) {
			err = fmt.Errorf("it ends by a panic, or does not say why:\n%s", output)
		}
		return "ends and says why", err
	}
	ends := network.ExpectExit(n)
	if err := f.submitTextFromXA(ctx); err != nil {
		// Send a text, so that the log grows while the damaged node runs.
		return "", err
	}
	err = network.PollUntil(ctx, n.Name+" has caught up or ended", func() error {
		select {
		case <-ends:
			return nil
		default:
			return checkLogsEqual(ctx, []*network.Node{n, network.OtherNode(f.XB, n)}, hasLeader)
		}
	})
	if err == nil {
		err = f.checkServedData(ctx, n)
	}
	if r, ok := errors.AsType[*hotline.Refusal](err); ok && r.Code == hotline.CodeInternal {
		// A node that has met the damage checks its files, and must then stop.
		select {
		case <-ends:
		case <-time.After(network.WaitLimit):
		}
	}
	output, readErr := network.LogSinceStart(n)
	select {
	case <-ends:
		if !strings.Contains(output, "must stop") || strings.Contains(output, "goroutine ") {
			return "", errors.Join(fmt.Errorf("it ended without a reason: %s", n.Tail()), readErr)
		}
		return "stops and says why", readErr
	default:
	}
	if err = errors.Join(err, readErr); err != nil {
		return "", fmt.Errorf("%w; it says:\n%s", err, output)
	}
	for _, repair := range []string{"damage", "corrupt", "made again", "cut back"} {
		if strings.Contains(output, repair) {
			return "runs on and says what it repaired", nil
		}
	}
	return "runs on, and all that it serves is right", nil
}

func hasLeader(s *desk.StatusView) error {
	if s.Leader == "" {
		return errors.New("it has no leader")
	}
	return nil
}

// checkServedData fetches the whole log and some receipts from a corrupted node and compares them
// with the correct ones. A refusal is acceptable; wrong data is not.
func (f *bitFlipTrial) checkServedData(ctx context.Context, n *network.Node) error {
	dir := filepath.Join(f.Net.Dir, "damaged")
	defer os.RemoveAll(dir)
	var entries [][]byte
	var err error
	again := network.PollUntil(ctx, n.Name+" exports its log", func() error {
		// a follower may learn of a commit later than its peers, and then rightly answers busy
		if entries, err = network.ExportLog(ctx, n, dir); hotline.CodeOf(err) == hotline.CodeBusy {
			return err
		}
		return nil
	})
	if err = errors.Join(err, again); err == nil {
		var log []invariants.Logged
		if log, err = invariants.ReadLog(entries); err != nil {
			return err
		}
		if len(log) < len(f.logs[f.XB.Code]) {
			return fmt.Errorf("it serves %d entries of at least %d", len(log), len(f.logs[f.XB.Code]))
		}
		err = invariants.CheckAgreement(f.logs[f.XB.Code], log)
	}
	if err != nil {
		return err
	}
	all, asked := invariants.ContentsOf[*hotline.Receipted](f.logs[f.XA.Code]), make([]*hotline.Receipted, flipAsked)
	for i := range asked {
		asked[i] = all[f.chance.IntN(len(all))]
	}
	return f.redeliver(ctx, f.XA.Nodes[2], []*network.Node{n}, f.logs[f.XA.Code], asked)
}
