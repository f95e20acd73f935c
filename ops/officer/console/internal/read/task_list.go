package read

import (
	"cmp"
	"fmt"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/officer/board"
	"example.org/hotline/ops/officer/console/internal/session"
	"example.org/hotline/ops/officer/console/internal/web"
)

// taskList is the data of the part "tasks".
type taskList struct {
	ID   string // begins the ids of its elements
	Rows []taskRow
}

// shownTasks is how many rows a list shows before it folds away the others.
const shownTasks = 8

// Shown returns the rows that are always in sight.
func (l taskList) Shown() []taskRow { return l.Rows[:min(len(l.Rows), shownTasks)] }

// Folded returns the rows after those of Shown.
func (l taskList) Folded() []taskRow { return l.Rows[len(l.Shown()):] }

// taskRow is a task as one row of a list.
type taskRow struct {
	task
	ID       string
	Title    string
	Subtitle string // names the statement that the task is about, unless Title does

	section board.Section
}

// compareTaskRows merges the rows of several conventions in one section.
func compareTaskRows(x, y taskRow) int {
	return board.CompareTasks(&board.Item{Section: x.section, Task: &x.Task}, &board.Item{Section: y.section, Task: &y.Task})
}

// newNoticeRow returns the row of an item that is no task. System has the details of most.
func newNoticeRow(r *web.Request, i *session.Session, it *board.Item) taskRow {
	x := it.Notice
	t := task{Task: board.Task{DutyView: x.Duty}, Instrument: i.Name, Link: "/system"}
	return taskRow{task: t, Title: it.Name(r.Formatter()), section: it.Section,
		ID: fmt.Sprintf("notice-%s-%s-%s-%s-%d", i.Name, x.Cause, x.Reason, x.Duty.Subject, x.Duty.Precedence)}
}

func newMarkedRow(r *web.Request, i *session.Session, it *board.Item) taskRow {
	c, p := it.Marked, r.Formatter()
	t := task{Instrument: i.Name, TLP: it.TLP, Words: p.FirstWords(c.Body), Link: i.CaseURL(c.ID)}
	t.Status, t.Opened = it.Status, c.Marks[0].Time
	row := taskRow{task: t, Title: it.Name(p), ID: fmt.Sprintf("marked-%s-%s", i.Name, c.ID.ID)}
	if c.Header != nil {
		row.Subtitle = p.Headline(c.Header, c.Body, i.Party())
	}
	return row
}

// newTaskRow returns the row of something that this officer has to do.
func newTaskRow(t task) taskRow {
	row := taskRow{task: t, Title: cmp.Or(t.Trouble, t.Report, t.Headline),
		ID: fmt.Sprintf("%s-%s-%d-%s-%d", t.Instrument, t.Subject, t.Class, t.Peer, t.Seat)}
	if t.Class == 0 {
		row.ID += string(t.Item.Cause)
	}
	if t.Header != nil && row.Title != t.Headline {
		row.Subtitle = t.Headline
	}
	return row
}

// newWaitRow returns the row of something that a colleague or another party has to do.
func newWaitRow(r *web.Request, t task) taskRow {
	row := newTaskRow(t)
	if t.Trouble == "" && t.Kind != board.StopTask {
		row.Title = describeWait(r, &t)
	}
	if t.Header != nil && t.Report != t.Headline {
		row.Subtitle = t.Headline
	}
	return row
}

// describeWait says for whom and for what we wait.
func describeWait(r *web.Request, t *task) string {
	party := r.Formatter().PartyName(t.Peer)
	switch {
	case t.Kind == board.DraftTask:
		return r.Translate("wait-signature", "officer", t.Signer)
	case t.Kind == board.CarryTask && t.Class == hotline.DutyAwait:
		return board.TaskName(r.Formatter(), &t.Task)
	case t.Class == hotline.DutyDeliver:
		return r.Translate("wait-delivery", "party", party)
	case t.Class == hotline.DutyAwait:
		return r.Translate("wait-acknowledgement", "party", party)
	case t.Class.AwaitsReport():
		return r.Translate("wait-party", "party", party, "kind", r.KindName(t.Class.Awaits().FulfilledBy()))
	case t.Class == 0:
		return r.Translate("wait-colleague", "duty", board.TaskName(r.Formatter(), &t.Task))
	}
	return r.Translate("wait-colleague", "duty", session.DutyName(r.Formatter(), t.Class))
}

// IsNotActual reports whether the task belongs to an exercise or a test.
func (t taskRow) IsNotActual() bool { return t.Status != 0 && t.Status != hotline.Actual }
