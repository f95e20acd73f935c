package read

import (
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/console/internal/session"
	"example.org/hotline/ops/console/internal/web"
	"example.org/hotline/ops/internal/worklist"
	"example.org/hotline/ops/officer/view"
)

// queueRows returns the rows of the attacks as Now shows them.
func queueRows(r *web.Request, i *session.Session, l *worklist.List) []attackRow {
	rows := newAttackRows(r, i, l)
	now := r.Site.GroupTime()
	for n := range rows {
		a := &rows[n]
		a.Notes = summarizeNotes(r, i, a.ID, a.Status)
		if a.needsUs() {
			a.omitOurTurn()
		}
		if a.Card != nil {
			continue // it names who has not answered, and opens to the row of each state
		}
		a.addTheirDuty(r, now)
		form := formOfDuty(r, i, &a.Attack, l.InRows)
		if a.fitsShortRow(now) {
			a.shorten(form.Path)
		} else if form.Path != "" {
			a.offerForm(form)
		}
	}
	return rows
}

// omitOurTurn leaves out the words "Our turn", which the heading above the row has. The move takes
// their place.
func (a *attackRow) omitOurTurn() {
	if a.Ours {
		a.Who, a.What = a.What, ""
	}
	if a.States != nil {
		for n := range a.States.Rows {
			a.States.Rows[n].omitOurTurn()
		}
	}
}

// addTheirDuty adds the other side's next deadline. While it is our turn, that matters only once it
// has passed.
func (a *attackRow) addTheirDuty(r *web.Request, now hotline.Time) {
	var first *desk.DutyView
	for n := range a.Owed {
		d := &a.Owed[n]
		subject := a.File.Find(d.Subject)
		// No officer waits for the receipt of an acknowledgement.
		isRoutine := d.Class == hotline.DutyDeliver && (subject == nil || !subject.Kind.Rules().OpensAck)
		isAwaited := view.WhoOwes(d.Class) == view.Theirs && !slices.Contains(a.Uncarried, d.Peer)
		if isAwaited && !isRoutine && (first == nil || d.Deadline < first.Deadline) {
			first = d
		}
	}
	if first == nil || a.First.Absence.IsAbsent() || a.Ours && first.Deadline >= now {
		return
	}
	text := r.Formatter().OwedName(first)
	if !slices.Equal(a.Movers, []hotline.Party{first.Peer}) { // the turn does not name who owes it
		text = r.Translate("wait-party", "party", r.Formatter().PartyName(first.Peer), "kind", text)
	}
	a.TheirDuty = &rowDuty{Text: text, Due: first.Deadline, of: first}
}

// fitsShortRow reports whether we only wait, and nothing about the attack needs a second look.
func (a *attackRow) fitsShortRow(now hotline.Time) bool {
	hasRemark := a.Risk != "" || a.Reported != "" || len(a.StepTexts) > 0
	isLate := slices.ContainsFunc(a.Owed, func(d desk.DutyView) bool { return d.Overdue || d.Deadline < now })
	return !a.needsUs() && !hasRemark && !isLate
}

// needsUs reports whether the row belongs under "Our turn".
func (a *attackRow) needsUs() bool { return a.section == worklist.Ours }

// shorten leaves out the buttons, so our deadline links to its form.
func (a *attackRow) shorten(formPath string) {
	a.Short = true
	for _, d := range a.Duties {
		a.OurDuty = &rowDuty{Text: d.Text, Due: d.Due, Path: formPath}
	}
	a.Duties = nil
}

// showsWait reports whether the row shows the very duty for which a task waits, so that no other
// list needs it. A wait about which somebody must telephone keeps its own row.
func (a attackRow) showsWait(t *view.Task) bool {
	if a.TheirDuty == nil || t.Count > 1 || t.Item.Cause != desk.CauseDuty || t.Item.Step != desk.StepWait {
		return false
	}
	d := a.TheirDuty.of
	return d.Class == t.Class && d.Subject == t.Subject && d.Peer == t.Peer && d.Seat == t.Seat
}

// formOfDuty returns the button of the first duty that is shown as part of an attack's row, or
// zero.
func formOfDuty(r *web.Request, i *session.Session, a *view.Attack, inRows []worklist.Item) web.Link {
	for _, it := range inRows {
		t := it.Task
		if t.Class == 0 || t.Action == 0 || it.Follows || !t.IsToldBy([]view.Attack{*a}) {
			continue
		}
		if t.Class == hotline.DutyFinal && awaitsAcknowledgement(a) {
			continue // nobody should close a case that the other state has not even seen
		}
		if held := newTask(r, i, *t); held.Act != "" {
			return web.Link{Path: held.Act, Label: held.Label}
		}
	}
	return web.Link{}
}

// awaitsAcknowledgement reports whether a state of the row has not acknowledged our warning.
func awaitsAcknowledgement(a *view.Attack) bool {
	return slices.ContainsFunc(a.Owed, func(d desk.DutyView) bool {
		x := a.File.Find(d.Subject)
		return (d.Class == hotline.DutyDeliver || d.Class == hotline.DutyAwait) && x != nil && casefile.IsAlert(x.Kind)
	})
}
