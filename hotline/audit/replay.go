package audit

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"slices"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/crypto/tlog"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit/export"
	"example.org/hotline/hotline/audit/internal/spill"
	"example.org/hotline/hotline/codebook"
)

// Options configures an audit. The zero value works.
type Options struct {
	// Convention is the id of the convention of all logs, from a source that the auditor trusts.
	// With a zero id the logs name the convention themselves, and the report says so.
	Convention hotline.ID
	// Witnesses are the keys of outside witnesses that the auditor trusts; see tlog.ParseCosigner.
	Witnesses []tlog.Cosigner
	// OwnProgram lists the parties that the auditor knows to run another program. Their logs are
	// not replayed, but judged by what other parties can see (SPEC §10.9).
	OwnProgram []hotline.Party
	// Cross adds Report.Exchanges and Report.Gaps: each statement and receipt is looked up in the
	// log of the other side.
	Cross bool
	// Workers is the number of goroutines that verify signatures. Zero means one for each
	// processor.
	Workers int
	// TempDir is the directory for temporary files, which take about 100 bytes per leaf plus the
	// chronology. If it is empty, the system's default is used.
	TempDir string
	// Proofs is the directory for proofs of forks, created if missing. If it is empty, none are
	// written. Each file proves one fork to a reader who has no export (SPEC §7.11).
	Proofs string
	// Forks lists files that prove a fork, such as export.Gathered.Forks. Each is reported like a
	// fork that the exports show. A dossier takes none.
	Forks []string
	// Archives holds, for parties without a log, the directories of the archives that they show
	// (SPEC §5.5 rule 9).
	Archives map[hotline.Party][]string
	// Withhold lists the parts that a new dossier leaves out of every disclosed body. If they
	// include the observations, a text that seems to hold an address is refused unless
	// DespiteAddresses is set.
	Withhold         []hotline.BodyPart
	DespiteAddresses bool
	// WithRota makes a new dossier keep the ladders, rungs and pages that its exports show.
	WithRota bool
	// SkipDisclosure, if set, is asked about each disclosed body that a report or a new dossier
	// would refuse, such as one of another case. If it returns true, that file is left out instead.
	SkipDisclosure func(file string, why error) bool
	// Language is the language of a new dossier's page; English if it is empty.
	Language codebook.Language
	// Progress runs on the caller's goroutine after every ProgressEvery leaves, and at the end.
	Progress func(done, total uint64)
}

// ProgressEvery is the number of leaves between two calls of Options.Progress.
const ProgressEvery = 256

// Replay audits the exports in dirs. An error wraps export.ErrUnusable if an export cannot be
// judged; any other error is a fault of this machine, or comes from ctx. The caller closes the
// report.
func Replay(ctx context.Context, dirs []string, opt Options) (*Report, error) {
	open, err := export.OpenAll(dirs)
	if err != nil {
		return nil, err
	}
	defer open.Close()
	if err := checkSameConvention(open, opt.Convention); err != nil {
		return nil, err
	}
	if opt.Proofs != "" {
		if err := os.MkdirAll(opt.Proofs, 0o700); err != nil {
			return nil, fmt.Errorf("directory for proofs: %w", err)
		}
	}
	slices.SortStableFunc(open, func(x, y *export.Dir) int {
		// Sort the exports, so that the report does not depend on the order of dirs.
		a, b := &x.Head, &y.Head
		return cmp.Or(cmp.Compare(a.Party, b.Party), cmp.Compare(a.Generation, b.Generation),
			cmp.Compare(a.Kind, b.Kind), cmp.Compare(a.With, b.With))
	})
	tmp, err := keys.MkdirPrivateTemp(opt.TempDir, "hotline-audit-")
	if err != nil {
		return nil, fmt.Errorf("temporary directory: %w", err)
	}
	report := NewReport(Streams{Dir: tmp})
	report.outside, report.ownProgram = opt.Witnesses, opt.OwnProgram
	report.skipDisclosure = opt.SkipDisclosure
	report.Convention, report.Pinned = open[0].Convention.String(), !opt.Convention.IsZero()
	if err := report.judgeExports(ctx, open, opt); err != nil {
		report.Close()
		return nil, err
	}
	return report, nil
}

// checkSameConvention refuses exports of different conventions, and one export given twice.
func checkSameConvention(exports export.Set, wantConvention hotline.ID) error {
	for i, x := range exports {
		if !wantConvention.IsZero() && x.Convention != wantConvention {
			return export.Foreign(export.UnusableErrorf(x.Path, export.FileHead,
				"is of convention %s, not of %s which was demanded", x.Convention, wantConvention))
		}
		if x.Convention != exports[0].Convention {
			return export.UnusableErrorf(x.Path, export.FileHead, "is of another convention than %s: audit them apart",
				exports[0].Path)
		}
		for _, y := range exports[:i] {
			if filepath.Clean(x.Path) == filepath.Clean(y.Path) {
				return export.UnusableErrorf(x.Path, "", "was given twice")
			}
		}
	}
	return nil
}

func (r *Report) judgeExports(ctx context.Context, open export.Set, opt Options) error {
	workers := opt.Workers
	if workers <= 0 {
		workers = runtime.GOMAXPROCS(0)
	}
	progress := NewProgressCallback(open, &opt)
	archives, err := export.OpenArchives(opt.Archives)
	if err != nil {
		return err
	}
	cross := newCrossCheck(r, opt.Proofs)
	defer cross.close()
	rows := newDutyRows(r.streams.Dir)
	r.duties, r.cases = rows.all, spill.NewSorter(r.streams.Dir, "cases", compareCaseRows)
	r.logged = spill.NewSorter(r.streams.Dir, "logged", compareLoggedRows)
	var sides *spill.Sorter[exchangeSide]
	if opt.Cross {
		sides = spill.NewSorter(r.streams.Dir, "sides", compareByStatementID)
	}
	for _, x := range open {
		j := newLogAudit(x, r, rows, open.CoversEntry)
		j.sides, j.archives, j.earlier = sides, archives, cross.exportsOfLog(j.logID)
		if j.own != nil && len(j.earlier) > 0 {
			j.own.recorded = j.earlier[0].own.recorded
		}
		cross.logs = append(cross.logs, j)
		if err := j.auditSingleLog(ctx, workers, progress); err != nil {
			return err
		}
		r.addDocuments(j.docs)
	}
	if err := errors.Join(r.checkOwnProgramParties(), cross.computeDuties()); err != nil {
		return err
	}
	r.bounds = newTimeBounds(r.streams.Dir, cross.logs)
	cross.bounds = r.bounds
	if err := cross.checkAllLogs(); err != nil {
		return err
	}
	if err := cross.reportAdmittedLapses(rows.lapses); err != nil {
		return err
	}
	if err := cross.compareExchanges(sides); err != nil {
		return err
	}
	cross.markDoubtfulEntries()
	for _, j := range cross.logs {
		if err := addLogFindings(r, j); err != nil {
			return err
		}
	}
	if err := cmp.Or(mergeStatements(r, cross.logs), r.collectRejections(),
		addProvenForks(r, cross, opt.Forks, open[0].Convention)); err != nil {
		return err
	}
	cross.explainHeadsByForks()
	cross.explainDoubts()
	r.sortFindings()
	r.Provable, err = summarizeAlertTimeBounds(r, rows.notifications)
	return err
}

// addDocuments keeps those of one log that are newer than the report's.
func (r *Report) addDocuments(docs *documents) {
	r.chains = append(r.chains, docs.conventions)
	if len(docs.conventions) > len(r.conventions) {
		r.conventions, r.signers = docs.conventions, signersOf(docs.conventions)
	}
	for p := range docs.directories {
		if d, known := docs.newestDirectory(p), r.directories[p]; known == nil || d.Number > known.Number {
			r.directories[p] = d
		}
		r.addFirstDirectories(p, docs.directories[p])
	}
}

// addLogFindings adds the findings of one log to the report.
func addLogFindings(r *Report, j *logAudit) error {
	if err := j.chronology.flush(); err != nil {
		return err
	}
	r.streams.Events = append(r.streams.Events, j.chronology.events)
	r.streams.Statements = append(r.streams.Statements, j.chronology.rows)
	r.streams.Rungs = append(r.streams.Rungs, j.chronology.ladder.rungs)
	r.streams.Tests = append(r.streams.Tests, j.chronology.lines.tests)
	r.Logs = append(r.Logs, j.log)
	r.countInputs = append(r.countInputs, j.countInputs...)
	r.Observations = append(r.Observations, j.observations...)
	r.MoreProtocol += j.more[Protocol]
	r.MoreTerms += j.more[Terms]
	return nil
}

// NewProgressCallback returns a function to call for each leaf read. It drives Options.Progress.
func NewProgressCallback(all export.Set, opt *Options) (onLeafRead func()) {
	total, done := uint64(0), uint64(0)
	for _, x := range all {
		total += x.Head.Size
	}
	return func() {
		if done++; opt.Progress != nil && (done%ProgressEvery == 0 || done == total) {
			opt.Progress(done, total)
		}
	}
}
