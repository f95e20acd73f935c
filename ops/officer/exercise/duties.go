package exercise

import (
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/home"
)

// Holds reports whether a statement, or its case, belongs to the exercise. The case may be nil. The
// announcement does not belong to it, since that is real.
func (e *Exercise) Holds(id hotline.ID, in *hotline.CaseID) bool {
	if in != nil {
		return slices.Contains(e.Record.Cases, *in)
	}
	return slices.Contains(e.Signals, id) || e.Record.indexOf(id) >= 0
}

// Owed returns the open duties that our party has in the exercise.
func (e *Exercise) Owed(status *desk.StatusView) (list []desk.DutyView) {
	for _, d := range status.Duties {
		if d.Status == hotline.Exercise && history.WhoOwes(d.Class) == history.OwedByUs && e.Holds(d.Subject, d.Case) {
			list = append(list, d)
		}
	}
	return list
}

// ClosingKind returns the kind of statement that does away with a duty at the end of an exercise.
func ClosingKind(d hotline.Duty) hotline.Kind {
	switch {
	case d == hotline.DutyAcknowledge:
		return hotline.KindAcknowledgement
	case d == hotline.DutyAlert: // a warning would begin the exercise anew
		return hotline.KindAssessment
	case slices.Contains(casefile.ReportDuties, d):
		return hotline.KindFinal
	}
	return d.FulfilledBy()
}

// MayClose reports whether an officer may sign what does away with a duty.
func MayClose(p *home.Profile, d *desk.DutyView) bool {
	kind := ClosingKind(d.Class)
	if kind == hotline.KindAcknowledgement {
		return p.MayAcknowledge(d.Seat)
	}
	return kind != 0 && p.Self.Has(kind.Rules().Authors[0]...)
}
