package bench

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os/exec"
	"path/filepath"
	"slices"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/party/config"
	"example.org/hotline/testnet/network"
)

// ageNote is the report's caveat for the benchmarks of a node whose log is years old.
const ageNote = "age: one hotlined of a convention of 20, its peers stopped; the log's line tests are copies without " +
	"valid signatures, spread over four years; the state has no open duty; the files are in the page cache"

// Limits of the log length in the section "age", in entries: from enough to fill one page of the
// inbox to about 50 GB.
const minAged, maxAged = 6000, 60_000_000

// measureAgedLogs measures the real programs on logs of many years. It runs only when it is named:
// it takes minutes and gigabytes.
func (b *runner) measureAgedLogs(ctx context.Context) error {
	if !slices.Contains(b.opt.Only, "age") {
		return nil
	}
	b.report.Notes = append(b.report.Notes, ageNote)
	programs, err := b.buildPrograms(ctx)
	if err != nil {
		return err
	}
	sizes := b.opt.Entries
	if len(sizes) == 0 {
		sizes = b.count.aged
	}
	for _, size := range sizes {
		r := &agedLogBench{runner: b, programs: programs, size: size}
		if err := r.run(ctx); err != nil {
			return fmt.Errorf("age at %d entries: %w", size, err)
		}
	}
	return nil
}

// buildPrograms returns the directory with the programs, and builds them unless the options name
// one.
func (b *runner) buildPrograms(ctx context.Context) (dir string, err error) {
	if b.opt.Programs != "" {
		return b.opt.Programs, nil
	}
	dir = filepath.Join(b.opt.Dir, "bin")
	b.logf("building the programs")
	const cmd = "example.org/hotline/cmd/"
	build := exec.CommandContext(ctx, "go", "build", "-buildvcs=false", "-o", dir+"/",
		cmd+"hotline", cmd+"hotlined", cmd+"hotline-audit")
	if out, err := build.CombinedOutput(); err != nil {
		return "", fmt.Errorf("build the programs in the repository, or name their directory: %w\n%s", err, out)
	}
	return dir, nil
}

// agedLogBench measures the performance of a node whose log has a given number of entries.
type agedLogBench struct {
	*runner
	*agedLog
	programs string
	size     uint64
	node     *network.Node
	peaks    []float64 // peak memory of each run of the node
}

func (r *agedLogBench) addFigure(name, unit string, values ...float64) *Figure {
	return r.add(fmt.Sprintf("age, %d entries: %s", r.size, name), unit, 1, values)
}

func (r *agedLogBench) run(ctx context.Context) (err error) {
	r.logf("a log of %d entries", r.size)
	w, err := network.New(network.Options{Dir: filepath.Join(r.opt.Dir, fmt.Sprintf("age-%d", r.size)),
		Parties: AgedParties, Nodes: 1,
		Terms: TermsWithoutAutomaticTraffic(), Age: AgedSpan + time.Hour, Tune: useProductionSettings,
		Program: []string{filepath.Join(r.programs, "hotlined"), "run", "--config"}})
	if err != nil {
		return err
	}
	defer func() { err = w.CloseAndAttachLogTails(err) }()
	r.node = w.Parties[0].Nodes[0]
	if r.agedLog, err = writeBackdatedLog(ctx, w, r.size); err != nil {
		return err
	}
	r.addFigure("index built from nothing", "ms", ToMilliseconds(r.indexing))
	// Kill first: a clean stop would flush the end of the index.
	if err := errors.Join(r.startAndAwaitIndex(ctx), r.recordPeakMemoryAndStop(r.node.Kill)); err != nil {
		return err
	}
	if err := r.measureRestarts(ctx, "restart after kill -9", r.node.Kill); err != nil {
		return err
	}
	if err := r.startAndAwaitIndex(ctx); err != nil {
		return err
	}
	if err := errors.Join(r.measureCommands(ctx), r.measureBackupAndExport(ctx, w.Dir),
		r.recordPeakMemoryAndStop(r.node.Stop)); err != nil {
		return err
	}
	if err := r.measureRestarts(ctx, "restart after a stop", r.node.Stop); err != nil {
		return err
	}
	r.addFigure("memory of the node, peak of all runs", "MiB", slices.Max(r.peaks)).
		setBaseline(memoryAtStart, r.floor["memory"]).limitRatioToBaseline(5.5)
	return nil
}

// startAndAwaitIndex starts the node, and waits until it leads, finds its oldest statement, and has
// indexed its whole log. The index is complete once the node answers "not found" for an unknown id.
func (r *agedLogBench) startAndAwaitIndex(ctx context.Context) error {
	n := r.node
	// Node.Start would wait for a startup message on standard output, which the real hotlined does
	// not print.
	if err := network.Launch(n); err != nil {
		return err
	}
	if err := awaitServing(ctx, n, r.size, r.oldest, true); err != nil {
		return err
	}
	o := network.CloneConnectedTo(network.PartyOf(n).Officer("A1"), n)
	defer network.Disconnect(o)
	return network.PollEvery(ctx, answerPause, "the index is complete", func() error {
		_, _, err := o.Show(ctx, hotline.ID{1})
		if hotline.CodeOf(err) == hotline.CodeNotFound {
			return nil
		}
		return fmt.Errorf("an unknown id: %w", err)
	})
}

func (r *agedLogBench) recordPeakMemoryAndStop(stopNode func() error) error {
	u, err := readProcessUsage(r.node.PID())
	r.peaks = append(r.peaks, toMebibytes(u.peak))
	return errors.Join(err, stopNode())
}

func (r *agedLogBench) measureRestarts(ctx context.Context, figureName string, stopNode func() error) error {
	var took, processor, read []float64
	for range r.opt.Repeats {
		r.logf("%s", figureName)
		began := time.Now()
		if err := r.startAndAwaitIndex(ctx); err != nil {
			return err
		}
		took = append(took, ToMilliseconds(time.Since(began)))
		u, err := readProcessUsage(r.node.PID())
		if err = errors.Join(err, r.recordPeakMemoryAndStop(stopNode)); err != nil {
			return err
		}
		processor, read = append(processor, ToMilliseconds(u.processor)), append(read, toMebibytes(u.read))
	}
	r.addFigure(figureName+", until it serves", "ms", took...).
		setBaseline("the election timeout",
			ToMilliseconds(config.Default().Group.Election.Duration)).limitRatioToBaseline(12.5)
	r.addFigure(figureName+", processor time", "ms", processor...)
	r.addFigure(figureName+", read", "MiB", read...)
	return nil
}

// runHotline runs the officers' program. It returns the output, the time, and the processor time of
// program and node together.
func (r *agedLogBench) runHotline(ctx context.Context, officerPost string,
	args ...string) (out []byte, wallMillis, cpuMillis float64, err error) {
	node, err := processorTimes(func() (err error) {
		began := time.Now()
		out, cpuMillis, err = runCommand(ctx, network.PartyOf(r.node).Officer(officerPost),
			filepath.Join(r.programs, "hotline"), args...)
		wallMillis = ToMilliseconds(time.Since(began))
		return err
	}, r.node.PID())
	return out, wallMillis, cpuMillis + node[0], err
}

func (r *agedLogBench) measureCommands(ctx context.Context) error {
	old := r.oldest.String()[:8]
	for _, c := range []struct {
		what, shows string
		args        []string
	}{
		{"status", r.node.Name, []string{"status"}},
		{"inbox", "--before", []string{"inbox"}},
		{"inbox --json", "line-reply", []string{"inbox", "--json"}},
		{"inbox of a kind that only the oldest statement has", old, []string{"inbox", "--kind", "ladder"}},
		{"show of the oldest statement", old, []string{"show", r.oldest.String()[:16]}},
	} {
		r.logf("hotline %s", c.what)
		var times, processor []float64
		for range 1 + r.opt.Repeats {
			// One extra run, because an officer's first command verifies all documents.
			out, took, spent, err := r.runHotline(ctx, "L1", c.args...)
			if err != nil {
				return err
			}
			if !bytes.Contains(out, []byte(c.shows)) {
				return fmt.Errorf("hotline %v does not show %q:\n%s", c.args, c.shows, out)
			}
			times, processor = append(times, took), append(processor, spent)
		}
		r.addFigure(c.what, "ms", times[1:]...).
			setBaseline("the start of a process", r.floor["start of a process"]).limitRatioToBaseline(10)
		r.addFigure(c.what+", processor time", "ms", processor[1:]...)
	}
	return nil
}

// measureBackupAndExport measures one backup, and one incremental export of a day's entries.
func (r *agedLogBench) measureBackupAndExport(ctx context.Context, dir string) error {
	for _, verb := range []string{"backup", "export"} {
		r.logf("hotline %s after a day", verb)
		out, took, spent, err := r.runHotline(ctx, "T1", verb, filepath.Join(dir, verb), "--previous",
			r.yesterday, "--json")
		if err != nil {
			return err
		}
		var told struct{ Size, Reused uint64 }
		if err := json.Unmarshal(out, &told); err != nil {
			return err
		}
		r.addFigure(verb+" after a day, fetched", "entries", float64(told.Size-told.Reused)).
			setBaseline("the entries of a day", agedDay).limitRatioToBaseline(2)
		r.addFigure(verb+" after a day, verified whole", "ms", took)
		r.addFigure(verb+" after a day, processor time", "ms", spent)
	}
	return nil
}
