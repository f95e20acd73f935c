package watch

import (
	"cmp"
	"context"
	"slices"
	"strconv"
	"strings"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/sleep"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/terminal"
	"example.org/hotline/ops/officer/view"
)

// The watch has keys for acknowledgements, releases and telephone calls. This file shows whatever
// else is on the list of what needs a person, so that a new cause cannot be missing.

// hasKey reports whether the watch shows a task by itself, with a key that does it.
func hasKey(t view.Task) bool {
	return t.Class == hotline.DutyAcknowledge || t.Action == view.Release && !t.Outdated ||
		t.Item.Step == desk.StepTelephone && t.Item.Rings
}

// refreshAgenda reads the tasks of a status, and rings the bell if the most urgent of the alarms
// without a key has changed.
func (w *Watch) refreshAgenda(ctx context.Context, status *desk.StatusView) {
	old, failed := w.alarms, w.agenda != nil && len(w.agenda.Unread) > 0
	w.status, w.agenda = status, &w.Reader().Overview(ctx, status, w.agenda).Agenda
	select {
	case <-w.toRead: // an older status
	default:
	}
	w.toRead <- status
	if len(w.agenda.Unread) > 0 && !failed {
		w.printLine("%s", view.OneLine(officer.Explain(w.agenda.Unread[0]).Error()))
	}
	w.alarms = slices.DeleteFunc(slices.Clone(w.agenda.Alarms), hasKey)
	if len(w.alarms) > 0 && (len(old) == 0 || old[0].Subject != w.alarms[0].Subject) {
		w.printAlarm()
		w.ringBell()
	}
}

// attackList is a result of Reader.Attacks.
type attackList struct {
	rows   []view.Attack
	unread int
	err    error
}

// attacksPause is the least time between two readings of the attacks.
const attacksPause = 2 * time.Second

// attacksLoop reads the attacks of each new status until ctx ends. That takes several round trips,
// for which no alarm may wait.
func (w *Watch) attacksLoop(ctx context.Context, results chan<- attackList) {
	for {
		select {
		case status := <-w.toRead:
			var list attackList
			list.rows, list.unread, list.err = w.Reader().Attacks(ctx, new(officer.Cases), status)
			sendUnlessCanceled(ctx, results, list)
			sleep.For(ctx, attacksPause)
		case <-ctx.Done():
			return
		}
	}
}

// retractedMark returns what follows the name of a statement that is retracted or corrected, or "".
func (w *Watch) retractedMark(id hotline.ID) string {
	a := cmp.Or(w.agenda, new(view.Agenda))
	for _, t := range slices.Concat(a.Alarms, a.Waits) {
		switch {
		case t.Subject != id:
		case t.Retracted:
			return "  " + w.Book.Word(codebook.Stages, "retracted")
		case t.Corrected:
			return "  " + w.Book.Text("console.corrected")
		}
	}
	return ""
}

// alarmLine names the most urgent of the alarms without a key, and its command.
func (w *Watch) alarmLine(p *terminal.Sheet) string {
	t := &w.alarms[0]
	return w.statusLabel(t.Status) + " " + p.Precedence(t.Precedence) + "  " + p.Formatter().TaskName(t) + "  " +
		p.Isolate(cmp.Or(w.CommandFor(t), t.Subject.Short()))
}

// printAlarm prints alarmLine, unless the screen shows it.
func (w *Watch) printAlarm() {
	if w.screen == nil && !w.JSON && len(w.alarms) > 0 {
		p := w.sheet()
		w.printLine("%s  %s", p.Isolate(view.Clock(w.groupTime())), p.Paint(w.alarms[0].Status, w.alarmLine(p)))
	}
}

// listLines returns all that has no key, in at most room lines. If it is cut, the last one says so.
func (s *Screen) listLines(width, room int) []string {
	if s.agenda == nil || room < 2 {
		return nil
	}
	var out strings.Builder
	p, now := s.newPrinter(&out), *s.status
	p.Columns, now.Clock = width, s.groupTime()
	o := &view.Overview{Agenda: *s.agenda, Attacks: s.attacks.rows, UnreadCases: s.attacks.unread}
	untold := func(tasks []view.Task) []view.Task {
		return slices.DeleteFunc(slices.Clone(tasks), func(t view.Task) bool { return t.Count <= 1 && t.IsToldBy(o.Attacks) })
	}
	p.WriteTasks(p.Text("console.needs-you"), slices.Concat(s.alarms, untold(o.Tasks)), &now, s.CommandFor)
	for _, it := range view.AttentionFromStatus(&now).Items {
		if it.Cause != desk.CauseDuty && it.Duty.Subject.IsZero() && it.Step != desk.StepTelephone {
			p.Line(lineOfItemWithoutSubject(p, &it))
		}
	}
	p.WriteAttacks(o, &now, s.CommandFor)
	if s.attacks.err != nil {
		p.Line(view.OneLine(officer.Explain(s.attacks.err).Error()))
	}
	p.WriteTasks(p.Text("console.we-wait"), untold(o.Waits), &now, s.CommandFor)
	if out.Len() == 0 {
		return nil
	}
	lines := terminal.Wrap(strings.TrimRight(out.String(), "\n"), width)
	if len(lines) >= room || s.agenda.More > 0 {
		lines = append(lines[:min(len(lines), room-2)], "…  "+p.Isolate("hotline status"))
	}
	return append(lines, "")
}

// lineOfItemWithoutSubject names an item that is about no statement, and the command that shows it.
func lineOfItemWithoutSubject(p *terminal.Sheet, it *desk.Item) string {
	text, command := view.OneLine(string(it.Cause)), "ready"
	switch {
	case it.Cause == desk.CauseHit:
		text, command = p.Text("console.shift-hits", "count", strconv.FormatUint(it.Count, 10)), "triage"
	case it.Version != 0:
		text, command = p.Text("attention.amendment", "version", strconv.FormatUint(it.Version, 10),
			"time", p.Clock(it.ValidFrom)), "documents"
	case it.Cause == desk.CauseFinding || it.Cause == desk.CauseSuspension:
		text = p.First(codebook.Key("finding."+cmp.Or(string(it.Reason), string(it.Cause))), "finding.alarm")
	}
	return text + "  " + p.Isolate("hotline "+command)
}
