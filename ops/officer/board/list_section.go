package board

import (
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/history"
)

// soon is how near its deadline must be for a task to need the officer now.
const soon = hotline.Time(24 * 3600_000)

// sectionOf gives an item its section.
func (l *List) sectionOf(it *Item) Section {
	switch it.Kind {
	case TaskItem, BusinessItem:
		return l.sectionOfTask(it)
	case AttackItem:
		if slices.ContainsFunc(RowsOf(it.Attack), l.needsUs) {
			return OursSection
		}
		return WaitingSection
	case MarkedCaseItem:
		return WaitingSection // what is owed in it has items of its own
	case UnsentListItem:
		return OursSection
	case HitsItem:
		if l.MayTriage || l.pagesUrgently(it.Notice) {
			return OursSection
		}
	case AmendmentItem:
		if it.Notice.Duty.Urgency().IsUrgent() {
			return OursSection // whoever reads it must reach an authority
		}
		return LaterSection
	case NoticeItem:
		if l.pagesUrgently(it.Notice) {
			return OursSection
		}
	}
	return ColleagueSection
}

func (l *List) sectionOfTask(it *Item) Section {
	t := it.Task
	ringsForColleague := t.Action == 0 && (t.Class == hotline.DutyAcknowledge || t.Item.Step == desk.StepTelephone)
	// The convention may allow days for the answer to an urgent request, but its author waits now.
	canWait := l.ActBy(t) > l.now+soon && t.Kind != StopTask && !t.Urgency().IsUrgent()
	isOwedByUs := t.Class != 0 && history.WhoOwes(t.Class) == history.OwedByUs || t.Item.Step == desk.StepWrite
	switch {
	case it.Rings && !ringsForColleague:
		return AlarmSection
	case it.isOwn && canWait:
		return LaterSection
	case it.isOwn:
		return OursSection
	case isOwedByUs, t.Kind == DraftTask, t.Item.Cause == desk.CauseDirector:
		return ColleagueSection
	}
	return WaitingSection
}

// ActBy returns the time by which a task should be done, or 0. That is its deadline, unless it is
// about a call for consultations that proposes an earlier time which is still ahead.
func (l *List) ActBy(t *Task) hotline.Time {
	call, isCall := t.Body.(*hotline.Consult)
	if isCall && call.Proposed > l.now && (t.Deadline == 0 || call.Proposed < t.Deadline) {
		return call.Proposed
	}
	return t.Deadline
}

// RowsOf returns the rows that a folded row stands for.
func RowsOf(a *AttackRow) []AttackRow {
	if a.Flood != nil {
		return a.Flood.Rows
	}
	return []AttackRow{*a}
}

func (l *List) needsUs(a AttackRow) bool { return slices.Contains(a.Movers, l.self) }

// pagesUrgently reports whether the group pages this officer for an urgent item.
func (l *List) pagesUrgently(x *desk.Item) bool {
	return x.TakenBy == "" && slices.Contains(x.Who, l.Officer) && x.Duty.Urgency().IsUrgent()
}

// PrecedenceOf returns the precedence of a task if it says how soon somebody has to act, and
// otherwise 0. A report or a ratification has the precedence of its warning, but days or weeks.
func PrecedenceOf(t *Task) hotline.Precedence {
	if casefile.Action(t.Item.Cause).Rests() {
		return 0 // it is listed as ROUTINE, whatever its case is
	}
	timed := []hotline.Duty{hotline.DutyAcknowledge, hotline.DutyAlert, hotline.DutyDeliver, hotline.DutyAwait, hotline.DutyReply}
	isSetbackOrStep := t.Item.Cause != "" && t.Item.Cause != desk.CauseDuty || t.Item.Step == desk.StepTelephone
	isUrgentForUs := t.Urgency().IsUrgent() && t.Item.Step != desk.StepWait
	if t.Kind == DraftTask || isSetbackOrStep || isUrgentForUs || slices.Contains(timed, t.Class) {
		return t.Precedence
	}
	return 0
}

// IsCalm reports whether a screen may say that nothing needs the officer. That needs proof, so a
// part that is missing or outdated forbids it.
func (l *List) IsCalm() bool {
	return l.IsComplete() && !l.Named && !l.PressesColleague() && !slices.ContainsFunc(l.Items, forbidsCalm)
}

func forbidsCalm(it Item) bool {
	isLoud := it.Rings && it.Task.AlarmSound() != RingChime
	// Nobody can end an attack with a party that has left, so it would forbid calm for a month.
	canEnd := func(a AttackRow) bool { return !a.First.Absence.HasLeft() }
	isAttack := it.Kind == AttackItem && slices.ContainsFunc(RowsOf(it.Attack), canEnd)
	return it.Section == AlarmSection || it.Section == OursSection || isAttack || isLoud
}

// IsComplete reports whether every part was read in full, from a node that has caught up.
func (l *List) IsComplete() bool {
	return !l.Pending && !l.Stale && l.More == 0 && l.UnreadCases == 0 && len(l.Unread) == 0
}

// PressesColleague reports whether something urgent of ours waits that this officer cannot do. A
// ladder may page anybody for it.
func (l *List) PressesColleague() bool {
	return l.ForColleague || slices.ContainsFunc(l.Items, l.isPressingBusiness)
}

// Presses reports whether an item that does not ring is a reason for PressesColleague.
func (l *List) Presses(it Item) bool {
	return l.isPressingBusiness(it) || it.Task != nil && it.Section == ColleagueSection && NeedsColleague(*it.Task)
}

func (l *List) isPressingBusiness(it Item) bool {
	if it.Kind != BusinessItem || it.Section != ColleagueSection {
		return false
	}
	actBy := l.ActBy(it.Task)
	meetsSoon := actBy != it.Task.Deadline && actBy <= l.now+soon
	return meetsSoon || it.Task.Urgency().IsUrgent()
}

// NeedsColleague reports whether a task is ours and presses, but this officer cannot do it.
func NeedsColleague(t Task) bool {
	ours := t.Kind == DraftTask || t.Class != 0 && history.WhoOwes(t.Class) == history.OwedByUs || t.Item.Step == desk.StepWrite
	if step := casefile.Action(t.Item.Cause); step == casefile.Confirm || step == casefile.ConfirmEnd {
		return false // We watch the traffic, and that can take days.
	}
	return ours && t.Action == 0 && (t.Overdue || t.Kind == StopTask || t.Urgency().IsUrgent())
}

// CountOurTurn returns how many attacks, tasks and rows of business need this officer soon, without
// the alarms. A flood counts once. An attack in which we only go on reporting counts by its tasks,
// so not while the report is due in a month.
func (l *List) CountOurTurn() (count uint64) {
	ours := slices.DeleteFunc(slices.Clone(l.Attacks), func(a AttackRow) bool {
		return !slices.Contains(a.Movers, l.self) || a.First.Move == casefile.MoveReport
	})
	// The node may list a step in a row that, as this desk reads it, is not our turn.
	theirs := slices.DeleteFunc(slices.Clone(l.Attacks), l.needsUs)
	isTold := func(t *Task) bool { return t.IsToldBy(ours) || t.Class == 0 && t.IsToldBy(theirs) }
	for _, it := range slices.Concat(l.Items, l.InRows) {
		if it.Section == OursSection && it.Task != nil && !it.Follows && !isTold(it.Task) {
			count++
		}
	}
	return count + uint64(len(FoldFloods(ours)))
}
