package bench

import (
	"context"
	"fmt"
	"path/filepath"
	"time"

	"example.org/hotline/crypto/tlog"
	"example.org/hotline/hotline"
	"example.org/hotline/testnet/network"
)

// restartTimes holds the restart timings for one log length. edge is the time to read the hashes at
// the tree's right edge, up to 255 tiles per level, so it does not grow linearly with the log. It
// overlaps with other startup work, so it is reported separately and not subtracted.
type restartTimes struct{ snapshot, edge, up, ready, memory []float64 }

// measureRestart starts a node on a short log and on a long one.
func (b *runner) measureRestart(ctx context.Context) error {
	if !b.shouldRun("restart") {
		return nil
	}
	var of [2]*restartTimes
	for i, size := range []uint64{b.count.small, b.count.large} {
		r, err := b.timeRestarts(ctx, size)
		if err != nil {
			return fmt.Errorf("restart at %d entries: %w", size, err)
		}
		of[i] = r
	}
	short, long := of[0], of[1]
	name := func(size uint64, what string) string { return fmt.Sprintf("%d entries: %s", size, what) }
	beside := fmt.Sprintf("the same at %d entries", b.count.small)
	for _, part := range []struct {
		what        string
		unit        string
		short, long []float64
		on          string
		floor       float64
		promised    bool
	}{
		{"snapshot", "ms", short.snapshot, long.snapshot, "one append and fdatasync",
			b.floor["append and fdatasync"] / 1000, true},
		{"reading the tile edge", "ms", short.edge, long.edge, "start of a process",
			b.floor["start of a process"], false},
		{"restart until the node accepts connections", "ms", short.up, long.up, "start of a process",
			b.floor["start of a process"], true},
		{"restart until it leads and answers", "ms", short.ready, long.ready, "start of a process",
			b.floor["start of a process"], true},
		{"memory after the restart", "MiB", short.memory, long.memory, "this program before it does anything",
			b.floor["memory"], false},
	} {
		base := b.add(name(b.count.small, part.what), part.unit, 1, part.short).setBaseline(part.on, part.floor).Median
		f := b.add(name(b.count.large, part.what), part.unit, 1, part.long).setBaseline(beside, base)
		if part.promised {
			f.limitRatioToBaseline(1.5)
		}
	}
	return nil
}

// timeRestarts writes a log of size entries and starts a node on it, first without measuring and
// then once for each repeat.
func (b *runner) timeRestarts(ctx context.Context, size uint64) (r *restartTimes, err error) {
	b.logf("a log of %d entries", size)
	w, err := network.New(network.Options{Dir: filepath.Join(b.opt.Dir, fmt.Sprintf("log-%d", size)), Parties: 2,
		Nodes: 1, Terms: TermsWithoutAutomaticTraffic(), Program: b.opt.Program,
		Age: time.Duration(size/2+8) * growthStep, Tune: useProductionSettings})
	if err != nil {
		return nil, err
	}
	defer func() { err = w.CloseAndAttachLogTails(err) }()
	n := w.Parties[0].Nodes[0]
	g, snapshots, err := growLog(ctx, n, w.Documents, size, b.opt.Repeats)
	if err != nil {
		return nil, err
	}
	r = &restartTimes{snapshot: snapshots}
	for i := range 1 + b.opt.Repeats {
		b.logf("restart on %d entries", size)
		began := time.Now()
		if err := n.Start(ctx); err != nil {
			return nil, err
		}
		up := time.Since(began)
		if err := awaitServing(ctx, n, size, g.last, i == 0); err != nil {
			return nil, err
		}
		ready := time.Since(began)
		u, err := readProcessUsage(n.PID())
		if err != nil {
			return nil, err
		}
		if err := n.Stop(); err != nil {
			return nil, err
		}
		edge, err := timeLogOpen(n)
		if err != nil {
			return nil, err
		}
		if i > 0 {
			r.edge = append(r.edge, ToMilliseconds(edge))
			r.up, r.ready, r.memory = append(r.up, ToMilliseconds(up)), append(r.ready, ToMilliseconds(ready)),
				append(r.memory, toMebibytes(u.resident))
		}
	}
	return r, nil
}

// timeLogOpen measures how long it takes to open the log files of a stopped node, as the node does
// at startup.
func timeLogOpen(n *network.Node) (time.Duration, error) {
	began := time.Now()
	store, err := tlog.Open(filepath.Join(network.DataDir(n), "ledger"))
	took := time.Since(began)
	if err != nil {
		return 0, err
	}
	return took, store.Close()
}

// TermsWithoutAutomaticTraffic returns terms under which the log of a quiet party holds only its
// officers' statements.
func TermsWithoutAutomaticTraffic() hotline.Terms {
	terms, _ := hotline.Profile("crisis")
	terms.LineTest = 0
	return terms
}

// answerPause is the pause between two requests to a node that has just started.
const answerPause = 5 * time.Millisecond

// awaitServing waits until the node leads with a log of at least minEntries entries. If awaitIndex
// is set, it also waits until the node finds the statement newest, because a first start has to
// build the index.
func awaitServing(ctx context.Context, n *network.Node, minEntries uint64, newest hotline.ID, awaitIndex bool) error {
	o := network.CloneConnectedTo(network.PartyOf(n).Officer("A1"), n)
	defer network.Disconnect(o)
	return network.PollEvery(ctx, answerPause, "node "+n.Name+" is ready", func() error {
		s, err := o.Status(ctx)
		switch {
		case err != nil:
			return err
		case s.Leader != n.Name || s.Size < minEntries || s.Directory == 0:
			return fmt.Errorf("it has %d entries, and its leader is %q", s.Size, s.Leader)
		case awaitIndex:
			_, _, err = o.Show(ctx, newest)
		}
		return err
	})
}
