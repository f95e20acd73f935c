package casefile

import (
	"slices"

	"example.org/hotline/hotline"
)

// owed returns the reports that are still to come, the weightiest first.
func (l *line) owed() []hotline.Duty {
	switch {
	case l.alert == nil || l.final != nil:
		return nil
	case l.supplement == nil:
		return []hotline.Duty{hotline.DutyFinal, hotline.DutySupplement, hotline.DutyProgress}
	}
	return []hotline.Duty{hotline.DutyFinal, hotline.DutyProgress}
}

func (f *File) acknowledged(x *Statement, by hotline.Party) bool {
	return slices.ContainsFunc(f.about[x.ID], func(y *Statement) bool {
		return y.Kind == hotline.KindAcknowledgement && y.From == by
	})
}

// verdict returns that of the newest assessment, or 0.
func (f *File) verdict() hotline.Verdict {
	for _, x := range slices.Backward(f.Statements) {
		if x.Verdict != 0 {
			return x.Verdict
		}
	}
	return 0
}

// Gap is an answer or report that was retracted with nothing in its place (SPEC §6.9). The ledger
// closed its duties, and opens none again.
type Gap struct {
	Retracted, Retraction *Statement
	To                    hotline.Party
	// Subject is the request that it answered, or the first alert that stands.
	Subject *Statement
	// Duties lists what the statement can have done and no other does, the weightiest first.
	Duties []hotline.Duty
}

// Gaps returns the gaps of the case, one for each addressee.
func (f *File) Gaps() (gaps []Gap) {
	for _, x := range f.filter(f.Retracted) {
		for _, to := range x.To {
			if subject, duties := f.leftUndone(x, to); len(duties) > 0 {
				gaps = append(gaps, Gap{x, f.Retraction(x.From, x.ID), to, subject, duties})
			}
		}
	}
	return gaps
}

func (f *File) leftUndone(x *Statement, to hotline.Party) (subject *Statement, duties []hotline.Duty) {
	for _, q := range f.requestsOf[x.Re] {
		if duty := answerDuties[q.Kind]; duty.FulfilledBy() == x.Kind && q.Asked == x.From && q.From == to &&
			!q.Withdrawn() && !q.Concluded() && q.answered < x.at {
			return q.Statement, []hotline.Duty{duty}
		}
	}
	l := f.line(x.From, to)
	if !IsReport(x.Kind) || IsAlert(x.Kind) || x.at <= l.since {
		return nil, nil
	}
	return l.alert, slices.DeleteFunc(l.owed(), func(d hotline.Duty) bool {
		if d == hotline.DutyProgress {
			return max(l.supplement.position(), l.progress.position()) > x.at
		}
		return x.Kind != hotline.KindFinal && x.Kind != d.FulfilledBy()
	})
}
