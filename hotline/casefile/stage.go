package casefile

import (
	"slices"

	"example.org/hotline/hotline"
)

// Stage says whether a case is open, or how it ended.
type Stage string

// The stages of a case.
const (
	Open        Stage = "open"              // something is owed or awaited, or an attack goes on
	Closed      Stage = "closed"            // each warned party has acknowledged the final report
	Retracted   Stage = "retracted"         // see [File.TakenBack]
	Below       Stage = "below-threshold"   // nobody had to be warned
	Settled     Stage = "settled"           // there was no alert, and nothing is left to do
	Unconfirmed Stage = "end-not-confirmed" // it fell silent while it was open
)

// Stage returns the stage of a case for one party. running holds the duties in the case whose
// deadlines run in that party's ledger, which alone knows of rejections, seats and former parties.
// The stage depends on no other case. Without bodies it lacks fresh traffic, and the end that a
// third state reports.
func (f *File) Stage(v Viewpoint, running []hotline.Duty) Stage {
	stage := f.stageOfReports(v.Self)
	// A retracted case does not open again just for a receipt or an acknowledgement.
	keepsOpen := func(d hotline.Duty) bool {
		return stage != Retracted || d != hotline.DutyDeliver && d != hotline.DutyAcknowledge && d != hotline.DutyAwait
	}
	// A list cannot tell whether a body has ended, or brought back, what was only reported.
	isOpen := func(a Attack) bool {
		reported := a.Traffic == Reported || a.Report != nil && a.MayResume
		return a.Traffic == Seen || a.Traffic == Unclear && a.Stop != nil || reported && !f.isSilent(v.Now)
	}
	switch {
	case stage == Open || slices.ContainsFunc(running, keepsOpen):
		return Open
	case !slices.ContainsFunc(f.AttacksFor(v, true), isOpen) &&
		!slices.ContainsFunc(f.Steps(v), func(s Step) bool { return s.Do == Replace }):
		return stage
	case f.isSilent(v.Now):
		return Unconfirmed
	}
	return Open
}

func (f *File) stageOfReports(self hotline.Party) Stage {
	alerted := false
	for d, l := range f.lines {
		if l.alert == nil {
			continue
		}
		alerted = true
		closed := l.final.position() > l.supplement.position() && f.acknowledged(l.final, d.to)
		if !closed && (d.from == self || d.to == self) {
			return Open
		}
	}
	switch {
	case alerted:
		return Closed
	case f.TakenBack():
		return Retracted
	case len(f.Statements) == 0 || f.Opening().Kind != hotline.KindDetection:
		return Settled
	case f.verdict() == hotline.BelowThreshold:
		return Below
	}
	return Open
}
