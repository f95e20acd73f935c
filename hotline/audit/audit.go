// Package audit reads exported logs and judges them. It checks every signature and tree, makes
// every decision again with package ledger, and compares the signed proofs of each log with the
// other logs. Replay returns the Report; start there. log.go judges one log, cross.go one log
// against another, docket.go follows duties, report.go and the files *_write.go print.
//
// Memory does not grow with the logs: entries pass through, and temporary files (spool, array,
// sorter) hold the facts of each entry.
package audit

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"slices"

	"example.org/hotline/hotline"
)

// Options are the settings of an audit. The zero value is good.
type Options struct {
	// Convention is the id of the convention of all logs, from a source that the auditor trusts.
	// With a zero id the logs name the convention themselves, and the report says so.
	Convention hotline.ID
	// Cross adds Report.Exchanges and Report.Gaps: each statement and receipt is looked up in the
	// log of the other side.
	Cross bool
	// Workers is the number of goroutines that verify signatures; 0: one for each processor.
	Workers int
	// TempDir holds the temporary files, some 100 bytes a leaf and the chronology; "": the system's
	// directory.
	TempDir string
	// Proofs is the directory for proofs of forks, created if missing; "": none are written. Each
	// file proves one fork to a reader without any export (SPEC §7.11).
	Proofs string
	// Archives holds, for parties without a log, the directories of the archives that they show
	// (SPEC §5.5 rule 9).
	Archives map[hotline.Party][]string
	// Progress runs on the caller's goroutine after every ProgressEvery leaves, and at the end.
	Progress func(done, total uint64)
}

// ProgressEvery is the number of leaves between two calls of Options.Progress.
const ProgressEvery = 256

// MaxLogs bounds the exports of one audit.
const MaxLogs = 512

// Bounds of the memory of an auditing process, for TuneMemory. Garbage may reach gcPercent of the
// live memory before a collection, as long as the whole stays below memoryLimit.
const (
	gcPercent   = 400
	memoryLimit = 112 << 20
)

// TuneMemory sets the garbage collector of this process for an audit, which allocates much and
// keeps little. restore sets the old values back.
func TuneMemory() (restore func()) {
	percent, limit := debug.SetGCPercent(gcPercent), debug.SetMemoryLimit(memoryLimit)
	return func() {
		debug.SetGCPercent(percent)
		debug.SetMemoryLimit(limit)
	}
}

// Replay audits the exports in dirs. An error wraps ErrUnusable if an export cannot be judged; any
// other error is a fault of this machine, or comes from ctx. The caller closes the report.
func Replay(ctx context.Context, dirs []string, opt Options) (*Report, error) {
	open, err := openAll(dirs)
	if err != nil {
		return nil, err
	}
	defer open.close()
	if err := agree(open, opt.Convention); err != nil {
		return nil, err
	}
	if opt.Proofs != "" {
		if err := os.MkdirAll(opt.Proofs, 0o700); err != nil {
			return nil, fmt.Errorf("directory for proofs: %w", err)
		}
	}
	slices.SortStableFunc(open, func(x, y *export) int {
		// the report does not depend on the order of dirs
		a, b := &x.head, &y.head
		return cmp.Or(cmp.Compare(a.Party, b.Party), cmp.Compare(a.Generation, b.Generation),
			cmp.Compare(a.Kind, b.Kind), cmp.Compare(a.With, b.With))
	})
	tmp, err := os.MkdirTemp(opt.TempDir, "hotline-audit-")
	if err != nil {
		return nil, fmt.Errorf("temporary directory: %w", err)
	}
	report := &Report{Convention: open[0].convention.String(), Pinned: !opt.Convention.IsZero(), dir: tmp,
		Observations: []Observation{}, NotJudged: []string{}}
	if err := report.judge(ctx, open, opt); err != nil {
		report.Close()
		return nil, err
	}
	return report, nil
}

// agree refuses exports of different conventions, and one export given twice.
func agree(open exports, pin hotline.ID) error {
	for i, x := range open {
		if !pin.IsZero() && x.convention != pin {
			return unusable(x.dir, FileHead, "is of convention %s, not of %s which was demanded", x.convention, pin)
		}
		if x.convention != open[0].convention {
			return unusable(x.dir, FileHead, "is of another convention than %s: audit them apart", open[0].dir)
		}
		for _, y := range open[:i] {
			if filepath.Clean(x.dir) == filepath.Clean(y.dir) {
				return unusable(x.dir, "", "was given twice")
			}
		}
	}
	return nil
}

func (r *Report) judge(ctx context.Context, open exports, opt Options) error {
	workers := opt.Workers
	if workers <= 0 {
		workers = runtime.GOMAXPROCS(0)
	}
	progress := open.counter(&opt)
	archives, err := openArchives(opt.Archives)
	if err != nil {
		return err
	}
	cross := newCrossing(r, opt.Proofs)
	defer cross.close()
	rows := newDocketRows(r.dir)
	r.duties = rows.all
	var sides *sorter[side]
	if opt.Cross {
		sides = newSorter(r.dir, "sides", compareSides)
	}
	for _, x := range open {
		j := newJudged(x, r.dir, rows, open.show)
		j.sides, j.archives = sides, archives
		j.earlier = cross.of(&x.head)
		cross.logs = append(cross.logs, j)
		if err := j.read(ctx, workers, progress); err != nil {
			return err
		}
	}
	r.weave = newWeave(r.dir, cross.logs)
	cross.weave = r.weave
	if err := cross.check(); err != nil {
		return err
	}
	if err := cross.exchange(sides); err != nil {
		return err
	}
	for _, j := range cross.logs {
		if err := r.collect(j); err != nil {
			return err
		}
	}
	if err := r.bringTogether(cross.logs); err != nil {
		return err
	}
	r.sort()
	r.Provable, err = r.widths(rows.notifications)
	return err
}

// collect adds the findings of one log to the report.
func (r *Report) collect(j *judged) error {
	if err := j.teller.end(); err != nil {
		return err
	}
	r.events = append(r.events, j.teller.events)
	r.statements = append(r.statements, j.teller.rows)
	r.rungs = append(r.rungs, j.teller.ladder.rungs)
	r.tests = append(r.tests, j.teller.lines.tests)
	r.Logs = append(r.Logs, j.log)
	r.voices = append(r.voices, j.voices...)
	if len(j.chain.conventions) > len(r.conventions) {
		r.conventions = j.chain.conventions
	}
	r.Observations = append(r.Observations, j.observations...)
	r.NotJudged = append(r.NotJudged, j.notJudged...)
	r.limits = append(r.limits, j.limits...)
	r.MoreProtocol += j.more[Protocol]
	r.MoreTerms += j.more[Terms]
	return nil
}
