package attention

import (
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
)

// directorOffice is the office of the rungs that name the duty director.
const directorOffice = "director"

// Directors returns whom an officer's call to a case pages first, and all who may answer it and are
// paged after a term. Both are empty if there is nobody but the caller. It needs only Now, State
// and Officers of f.
func Directors(f *Facts, in hotline.CaseID, caller string) (first, able []string) {
	return (&lister{Facts: f, staff: newStaff(f)}).directors(in, caller)
}

// directors prefers those on call at a director's rung of the case's ladder. A ladder may name its
// offices otherwise, so the rungs at the deadline come next, and then the authorities.
func (l *lister) directors(in hotline.CaseID, caller string) (first, able []string) {
	watch := l.staff.withRoles(0, watchRoles...)
	others := func(names []string) []string {
		return slices.DeleteFunc(names, func(name string) bool { return name == caller || !slices.Contains(watch, name) })
	}
	ladder := l.State.LadderOf(l.seatOfCase(&in))
	onCall := func(fits func(hotline.Rung) bool) (names []string) {
		for _, r := range slices.Concat(ladder.Owing, ladder.Receiving) {
			if fits(r) {
				names = union(names, ladder.OnCall(r.Targets, l.Now))
			}
		}
		return others(names)
	}
	authorities := others(l.staff.withRoles(0, hotline.Authority))
	if first = onCall(func(r hotline.Rung) bool { return r.Office == directorOffice }); len(first) == 0 {
		first = onCall(func(r hotline.Rung) bool { return r.Permille == hotline.Deadline })
	}
	if len(first) == 0 {
		first = authorities
	}
	return first, union(first, authorities)
}

// directorCalls returns the open calls for the duty director. An officer has chosen to wake a
// superior, so each pages as a FLASH does, whatever the precedence of its case.
func (l *lister) directorCalls() (items []Item) {
	for _, b := range l.State.CalledCases() {
		it := newItem(desk.CauseDirector, desk.StepLook, desk.DutyView{Subject: b.Case.ID, Case: &b.Case,
			Status: b.Call.Status, Precedence: hotline.Flash, Opened: b.Call.At})
		first, able := l.directors(b.Case, b.Call.By)
		if len(first) == 0 { // the last director has gone since, and the caller has to learn that
			first = l.staff.orAnybody(nil)
			able = first
		}
		if it.Name, it.Who = b.Call.Note.String(), first; it.Duty.Urgency().IsUrgent() {
			l.ring(&it, l.arose(&it), able)
		} else {
			it.Pages.From = l.arose(&it) // an exercise shows the page, but keeps nobody awake
		}
		items = append(items, it)
	}
	return items
}
