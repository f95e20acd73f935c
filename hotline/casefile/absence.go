package casefile

import (
	"iter"
	"slices"

	"example.org/hotline/hotline"
)

// Absence says why a party can no longer answer in a case. It is zero if the party can.
type Absence struct {
	Party hotline.Party
	// Recovery is the directory with which the party began a new log, after it had lost the one
	// that knew the case. It is nil if the party has left the convention, or only observes.
	Recovery *hotline.SignedDirectory `json:"-"`
}

// IsAbsent reports whether the party cannot answer.
func (a Absence) IsAbsent() bool { return a.Party != "" }

// HasLeft reports whether that is because the party no longer takes part.
func (a Absence) HasLeft() bool { return a.IsAbsent() && a.Recovery == nil }

// HasLostLog reports whether that is because the party has lost its log. That is its own word, so
// it must end no page and hide no missed deadline.
func (a Absence) HasLostLog() bool { return a.Recovery != nil }

// AbsenceOf says whether a party can still answer in a case. about is the statement to answer, or
// zero for any. newestFirst yields the case's statements, of which only ID, Re, Kind, From and Time
// are read.
//
// A loss counts only if the party wrote in the case before it, since otherwise the statement may
// have reached the new log. The ledger's deadlines and refusals take no notice of either absence.
func (v *Viewpoint) AbsenceOf(p hotline.Party, in hotline.CaseID, about hotline.ID, newestFirst iter.Seq[*Statement]) Absence {
	if v.Convention != nil && !v.speaks(p) {
		return Absence{Party: p}
	}
	if v.Directories == nil {
		return Absence{}
	}
	recovery := Recovery(v.Directories(p))
	if recovery == nil || recovery.Issued > v.Now {
		return Absence{}
	}
	// A new log learns of another party's case from that party's next statement, but never of its
	// own.
	isOwnCase := in.Party == p
	for x := range newestFirst {
		wrote := x.From == p && x.Kind != hotline.KindReject
		switch {
		case wrote && x.Time < recovery.Issued:
			return Absence{p, recovery}
		case wrote && (isOwnCase || about.IsZero() || x.Re == about):
			return Absence{}
		case x.ID == about && !isOwnCase:
			return Absence{}
		}
	}
	return Absence{}
}

// AbsenceOf is [Viewpoint.AbsenceOf] for the statements of the file.
func (f *File) AbsenceOf(v Viewpoint, p hotline.Party, about hotline.ID) Absence {
	return v.AbsenceOf(p, f.ID, about, func(yield func(*Statement) bool) {
		for _, x := range slices.Backward(f.Statements) {
			if !yield(x) {
				return
			}
		}
	})
}

// absenceIn returns the absence of one side of an attack from its newest warning or request. A
// victim does not need the third state that reported the attack, but one that it names.
func (v *Viewpoint) absenceIn(a *Attack) Absence {
	if own := a.file.AbsenceOf(*v, v.Self, hotline.ID{}); own.HasLeft() {
		return own
	}
	if a.Report != nil && a.Victim == v.Self {
		if len(a.Origins) > 0 && !slices.ContainsFunc(a.Origins, func(p hotline.Party) bool { return !v.hasLeft(p) }) {
			return Absence{Party: a.Origins[0]}
		}
		return Absence{}
	}
	var about hotline.ID
	for _, x := range a.Lists {
		if x.isWarning() || x.Kind == hotline.KindInquiry {
			about = x.ID
		}
	}
	return a.file.AbsenceOf(*v, a.Peer(v.Self), about)
}

// hasLeft reports whether a state no longer takes part. A report may also name one that never did,
// and so has no directory.
func (v *Viewpoint) hasLeft(p hotline.Party) bool {
	return v.Convention != nil && !v.speaks(p) && v.Directories != nil && len(v.Directories(p)) > 0
}

// HasOriginLeft reports whether the states that a third party has reported as the origin have all
// left. The victim can ask none of them, but can still tell the reporter of the end.
func (a *Attack) HasOriginLeft() bool {
	return a.Report != nil && a.Absence.HasLeft() && a.Absence.Party != a.Victim && a.Absence.Party != a.Other
}

// MustAskAnew reports whether a victim can reach the other state only in a new case.
func (a *Attack) MustAskAnew(self hotline.Party) bool {
	return a.GoesOn() && a.Victim == self && a.Absence.HasLostLog()
}

// isAskedAnewIn reports whether b may stand for an attack that the other state has lost. It must
// hide no risk to life while it goes on.
func (a *Attack) isAskedAnewIn(b *Attack) bool {
	hidesRisk := a.LifeAtRisk != nil && b.GoesOn() && b.LifeAtRisk == nil
	return b.Other == a.Other && !b.Absence.IsAbsent() && b.Stop.Time >= a.Began.Time && !hidesRisk
}

// IsEndForOldLog reports whether a statement says that the traffic has ended, in a way that a party
// rejects if it has lost the case.
func IsEndForOldLog(h *hotline.Header, body hotline.Body, p hotline.Party) bool {
	isInItsCase := h.Case != nil && h.Case.Party == p
	return h.Confirms == hotline.TrafficEnded || isInItsCase && PhraseIn(h.Kind, body) == hotline.TrafficEnded
}

// isInVain reports whether a step of a case needs a party that cannot answer. A party that has lost
// the case sends nothing in it, and rejects a confirmation. Our other steps remain, since it must
// not end what we owe by a loss.
func (v *Viewpoint) isInVain(f *File, s *Step) bool {
	for _, linked := range v.Linked {
		if linked.byID[s.About.ID] != nil {
			f = linked
		}
	}
	absence := f.AbsenceOf(*v, s.Party, s.About.ID)
	return absence.HasLeft() || absence.HasLostLog() && (s.Form == 0 || s.Form == hotline.KindInformation)
}

// Recovery returns the directory with which a party began its present log after a loss, or nil if
// it has lost none. directories are the party's, the oldest first.
func Recovery(directories []*hotline.SignedDirectory) *hotline.SignedDirectory {
	for _, d := range directories {
		if d.Generation > 1 && d.Generation == directories[len(directories)-1].Generation {
			return d
		}
	}
	return nil
}
