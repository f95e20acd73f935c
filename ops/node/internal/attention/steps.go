package attention

import (
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/desk"
)

// CaseStep is a next step in a case, for which no deadline runs.
type CaseStep struct {
	casefile.Step
	In *casefile.File
}

// caseSteps returns their items. None pages: a peer must not be able to keep us awake by saying
// that the traffic continues.
func (l *lister) caseSteps() (items []Item) {
	for _, s := range l.Steps {
		it := newItem(desk.Cause(s.Do), desk.StepWait, desk.DutyView{Class: s.Duty, Subject: s.About.ID, Case: &s.In.ID,
			Peer: s.Party, Status: s.About.Status, Precedence: s.About.Precedence, Opened: s.Since})
		if it.Sealed = s.Sealed; s.Do.Rests() {
			it.Duty.Precedence = hotline.Routine // so it is listed last, and folds with the peer's others
		}
		if s.Form != 0 {
			ladder := l.State.LadderOf(l.seatOfCase(&s.In.ID))
			it.Step, it.Who = desk.StepWrite, l.staff.audience(ladder, owing, 0, s.Form.Rules().Authors[0]...).wider
		}
		items = append(items, it)
	}
	return items
}
