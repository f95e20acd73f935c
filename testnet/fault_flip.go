package testnet

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/config"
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
	*faultTrial
	logs Logs // from before the first flip
	came map[string]map[string]int
}

// testBitFlip flips one bit in a file of a stopped node of XB, a different bit each round, and
// starts the node. The other nodes keep running and their log grows. The node's files are restored
// before the next round.
func testBitFlip(ctx context.Context, x *faultTrial) error {
	if err := x.w.startAndAwaitReady(ctx); err != nil {
		return err
	}
	if err := forEachConcurrently(ctx, flipTexts, 16,
		func(ctx context.Context, _ int) error { return x.submitTextFromXA(ctx) }); err != nil {
		return err
	}
	if err := x.awaitHealthy(ctx); err != nil {
		return err
	}
	logs, err := x.w.exportAndAudit(ctx, filepath.Join(x.Dir, "exports"))
	if err != nil {
		return err
	}
	if err := x.xa.Nodes[2].Stop(); err != nil { // so that the test can pose as this node
		return err
	}
	f := &bitFlipTrial{faultTrial: x, logs: logs, came: map[string]map[string]int{}}
	for i := 0; i < x.Rounds; i += flipsPerStop {
		n := x.xb.Nodes[x.chance.IntN(len(x.xb.Nodes))]
		if err := f.runRounds(ctx, n, i, min(i+flipsPerStop, x.Rounds)); err != nil {
			return err
		}
	}
	for _, kind := range slices.Sorted(maps.Keys(f.came)) {
		x.Tell("%s: %v", kind, f.came[kind])
	}
	if err := x.xa.Nodes[2].Start(ctx); err != nil {
		return err
	}
	return x.checkInvariants(ctx)
}

func (x *faultTrial) submitTextFromXA(ctx context.Context) error {
	_, err := x.xa.Officer("O1").sayWithRetry(ctx, unsignedText(hotline.Routine, x.xb.Code, "Are you there?"))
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
func (f *bitFlipTrial) runRounds(ctx context.Context, n *Node, firstRound, endRound int) error {
	if err := n.Stop(); err != nil {
		return err
	}
	sound, err := readFileTree(n.dataDir())
	if err != nil {
		return err
	}
	for i := firstRound; i < endRound; i++ {
		if err := f.runRound(ctx, n, sound); err != nil {
			return fmt.Errorf("round %d: %w", i+1, err)
		}
		if err := restoreFileTree(n.dataDir(), sound); err != nil {
			return err
		}
	}
	if err := n.Start(ctx); err != nil {
		return fmt.Errorf("%s does not start with sound files: %w", n.Name, err)
	}
	return pollUntil(ctx, n.Name+" has caught up", func() error { return checkLogsEqual(ctx, f.xb.Nodes, hasLeader) })
}

// savedFile is a file or directory in memory. Its content lacks the zeros at the end, which are
// nearly all of the 64 MiB of Raft's log.
type savedFile struct {
	path    string // relative to the root of the tree
	info    fs.FileInfo
	content []byte
}

// readFileTree reads dir and everything below it, each directory before its files.
func readFileTree(dir string) (files []savedFile, err error) {
	err = filepath.Walk(dir, func(path string, info fs.FileInfo, err error) error {
		var content []byte
		if err == nil && !info.IsDir() {
			content, err = os.ReadFile(path)
		}
		files = append(files, savedFile{strings.TrimPrefix(path[len(dir):], "/"), info, bytes.Clone(bytes.TrimRight(content, "\x00"))})
		return err
	})
	return files, err
}

// restoreFileTree replaces dir by the files that readFileTree has read.
func restoreFileTree(dir string, files []savedFile) error {
	errs := []error{os.RemoveAll(dir)}
	for _, f := range files {
		if path := filepath.Join(dir, f.path); f.info.IsDir() {
			errs = append(errs, os.Mkdir(path, f.info.Mode().Perm()))
		} else {
			errs = append(errs, os.WriteFile(path, f.content, f.info.Mode()), os.Truncate(path, f.info.Size()))
		}
	}
	return errors.Join(errs...)
}

// runRound corrupts a stopped node, checks its behaviour, and kills it.
func (f *bitFlipTrial) runRound(ctx context.Context, n *Node, sound []savedFile) error {
	p, err := f.flipBit(n.dataDir(), sound)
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
	return pollUntil(ctx, "the others have one log", func() error {
		return checkLogsEqual(ctx, f.xb.otherNodes(n), hasLeader)
	})
}

// flipBit flips one bit of a byte that is not zero, since unwritten bytes are never read. Each kind
// of file is equally likely.
func (f *bitFlipTrial) flipBit(dir string, files []savedFile) (p flip, err error) {
	kinds := map[string][]string{}
	for _, file := range files {
		if kind := dataFileKind(file.path); file.info.Mode().IsRegular() && file.info.Size() > 0 {
			kinds[kind] = append(kinds[kind], file.path)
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
func (f *bitFlipTrial) observeDamagedNode(ctx context.Context, n *Node) (outcome string, err error) {
	if err := n.Start(ctx); err != nil {
		output, err := n.output()
		if err == nil && (strings.TrimSpace(output) == "" || strings.Contains(output, "goroutine ")) {
			err = fmt.Errorf("it ends by a panic, or does not say why:\n%s", output)
		}
		return "ends and says why", err
	}
	ends := n.expectExit()
	if err := f.submitTextFromXA(ctx); err != nil {
		// Send a text, so that the log grows while the damaged node runs.
		return "", err
	}
	err = pollUntil(ctx, n.Name+" has caught up or ended", func() error {
		select {
		case <-ends:
			return nil
		default:
			return checkLogsEqual(ctx, []*Node{n, f.xb.otherNode(n)}, hasLeader)
		}
	})
	if err == nil {
		err = f.checkServedData(ctx, n)
	}
	if r, ok := errors.AsType[*hotline.Refusal](err); ok && r.Code == hotline.CodeInternal {
		// A node that has met the damage checks its files, and must then stop.
		select {
		case <-ends:
		case <-time.After(waitLimit):
		}
	}
	output, readErr := n.output()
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
func (f *bitFlipTrial) checkServedData(ctx context.Context, n *Node) error {
	dir := filepath.Join(f.w.Dir, "damaged")
	defer os.RemoveAll(dir)
	var entries [][]byte
	var err error
	again := pollUntil(ctx, n.Name+" exports its log", func() error {
		// a follower may learn of a commit later than its peers, and then rightly answers busy
		if entries, err = n.exportLog(ctx, dir); hotline.CodeOf(err) == hotline.CodeBusy {
			return err
		}
		return nil
	})
	if err = errors.Join(err, again); err == nil {
		var log []Logged
		if log, err = ReadLog(entries); err != nil {
			return err
		}
		if len(log) < len(f.logs[f.xb.Code]) {
			return fmt.Errorf("it serves %d entries of at least %d", len(log), len(f.logs[f.xb.Code]))
		}
		err = CheckAgreement(f.logs[f.xb.Code], log)
	}
	if err != nil {
		return err
	}
	all, asked := contentsOf[*hotline.Receipted](f.logs[f.xa.Code]), make([]*hotline.Receipted, flipAsked)
	for i := range asked {
		asked[i] = all[f.chance.IntN(len(all))]
	}
	return f.redeliver(ctx, f.xa.Nodes[2], []*Node{n}, f.logs[f.xa.Code], asked)
}
