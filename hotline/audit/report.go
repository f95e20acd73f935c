package audit

import (
	"context"
	"iter"
	"runtime/debug"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit/export"
	"example.org/hotline/hotline/audit/judge"
	"example.org/hotline/hotline/audit/tally"
)

// Options configures an audit. The zero value works; set Convention to pin the convention.
type Options = judge.Options

// Report holds the findings of an audit. Its main fields are Logs, Observations and NotJudged (what
// the exports leave open). Parts that grow with the logs are read from temporary files, as often as
// needed, until Close.
//
// A report shows whether agreed procedure was followed. It attributes nothing and is no legal
// determination.
type Report judge.Report

func (r *Report) asJudgeReport() *judge.Report { return (*judge.Report)(r) }

const (
	MaxLogs         = export.MaxLogs        // most exports in one audit
	MaxObservations = judge.MaxObservations // most observations listed per class and log
	ProgressEvery   = judge.ProgressEvery   // leaves between two calls of Options.Progress
)

// Exit codes of hotline-audit.
const (
	ExitClean    = judge.ExitClean    // the audit found nothing
	ExitTerms    = judge.ExitTerms    // the audit found only missed deadlines
	ExitUnusable = judge.ExitUnusable // the input cannot be judged
	ExitProtocol = judge.ExitProtocol // a rule or a proof is broken
	// ExitReworded ends the check of a dossier whose own texts are not verified. An edit looks like
	// the wording of an earlier release.
	ExitReworded = 4
)

// Replay audits the exports in dirs. An error wraps ErrUnusable if an export cannot be judged; any
// other error is a fault of this machine, or comes from ctx. The caller must close the report.
func Replay(ctx context.Context, dirs []string, opt Options) (*Report, error) {
	r, err := judge.Replay(ctx, dirs, opt)
	return (*Report)(r), err
}

// Selection limits a report to one case, a period, or both.
type Selection = judge.Selection

// Select returns a view of the report whose streams, conduct and page show only what s selects. Its
// observations and exit code stay those of the whole audit. Close the report, not the view.
func (r *Report) Select(s Selection) (*Report, error) {
	view, err := r.asJudgeReport().Selected(s)
	return (*Report)(view), err
}

// Close removes the temporary files.
func (r *Report) Close() error { return r.asJudgeReport().Close() }

// ExitCode returns the exit code for the most severe observation.
func (r *Report) ExitCode() int { return r.asJudgeReport().ExitCode() }

// Chronology yields the events of all logs in time order.
func (r *Report) Chronology() iter.Seq2[Event, error] { return r.asJudgeReport().Chronology() }

// Statements yields the statements between parties, log by log.
func (r *Report) Statements() iter.Seq2[Statement, error] { return r.asJudgeReport().Statements() }

// Verdicts yields the duties of all logs in the order of their deadlines.
func (r *Report) Verdicts() iter.Seq2[Verdict, error] { return r.asJudgeReport().Verdicts() }

// Ladders yields the escalation steps that were reached, log by log.
func (r *Report) Ladders() iter.Seq2[Rung, error] { return r.asJudgeReport().ReachedRungs() }

// LineTests yields the line tests, log by log.
func (r *Report) LineTests() iter.Seq2[LineTest, error] { return r.asJudgeReport().LineTests() }

// Gaps yields the statements, tenders and receipts that one party's log shows and the other party's
// does not, if Options.Cross was set.
func (r *Report) Gaps() iter.Seq2[Gap, error] { return r.asJudgeReport().Gaps() }

// Interval returns the provable interval of an entry, shown or hidden. It fails if the exports lack
// the entry or show two histories of its log.
func (r *Report) Interval(party hotline.Party, generation, entry uint64) (Interval, error) {
	return r.asJudgeReport().Interval(party, generation, entry)
}

// Disclose adds the bodies in disclosure files. WritePage quotes them, and they can withhold the
// all-clear (SPEC §10.8 rule 9). dirs are the report's exports. A body that belongs to no case in
// them is refused.
func (r *Report) Disclose(dirs, files []string) error {
	return r.asJudgeReport().AddDisclosedBodies(dirs, files)
}

// Questions counts the positions on each question, in order of closing time, from the disclosure
// files given. unread lists the questions that cannot be counted because their body is sealed.
func (r *Report) Questions(disclosureFiles []string) (counts []*hotline.Count,
	unread []*hotline.Statement, err error) {
	return r.asJudgeReport().CountDisclosedQuestions(disclosureFiles)
}

// Record summarizes a party's conduct in a period, as evidence for a question about its missed
// deadlines (SPEC §4.36): its ACTUAL duties that were due, and the requests that it got. If there
// are too many duties for the size limit, the period's start moves later.
func (r *Report) Record(p hotline.Party, from, until hotline.Time) (*hotline.Record, error) {
	list := &hotline.Record{From: from, Until: until, Duties: []hotline.Recorded{}}
	for v, err := range r.Verdicts() {
		if err != nil {
			return nil, err
		}
		done := v.Outcome == InTime || v.Outcome == DoneLate
		duty := judge.OwedDutyClass(&v)
		if v.Party != p || v.Status != hotline.Actual.String() || v.Due < from || v.Due >= until ||
			!done && !v.Overdue && v.Outcome != NotDone || !duty.Recorded() {
			continue
		}
		d := hotline.Recorded{Duty: duty, Subject: v.Subject, Due: v.Due, Reason: v.Reason}
		if done {
			d.Done = v.Ended
		}
		list.Duties = append(list.Duties, d)
	}
	if over := len(list.Duties) - hotline.MaxRecorded; over > 0 {
		list.From = list.Duties[over-1].Due + 1
		for len(list.Duties) > 0 && list.Duties[0].Due < list.From {
			list.Duties = list.Duties[1:]
		}
	}
	requests, err := tally.CountRequestsToParty(r.asJudgeReport(), p, list.From, until)
	if err != nil {
		return nil, err
	}
	list.Requests = requests
	return list, nil
}

// Limits on the memory of an auditing process, for TuneMemory. Garbage may reach gcPercent of the
// live memory before a collection, as long as the whole stays below memoryLimit.
const (
	gcPercent   = 400
	memoryLimit = 112 << 20
)

// TuneMemory tunes this process's garbage collector for an audit, which allocates much and keeps
// little. The returned function restores the old settings.
func TuneMemory() (restore func()) {
	percent, limit := debug.SetGCPercent(gcPercent), debug.SetMemoryLimit(memoryLimit)
	return func() {
		debug.SetGCPercent(percent)
		debug.SetMemoryLimit(limit)
	}
}
