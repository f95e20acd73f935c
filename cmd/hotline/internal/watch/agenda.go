package watch

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"sync"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/timing"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/board"
	"example.org/hotline/ops/officer/cases"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/flood"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/ops/officer/terminal"
)

// The watch has keys for acknowledgements, releases and telephone calls. This file shows whatever
// else is on the list of what needs a person, so that a new cause cannot be missing.

// hasKey reports whether the watch shows a task by itself, with a key that does it.
func hasKey(t board.Task) bool {
	return t.Class == hotline.DutyAcknowledge || t.Action == board.Release && !t.Outdated ||
		t.Item.Step == desk.StepTelephone && t.Item.Rings
}

// refreshAgenda reads the tasks of a status, and rings the bell if the most urgent of the alarms
// without a key has changed.
func (w *Watch) refreshAgenda(ctx context.Context, status *desk.StatusView) {
	old, failed := w.alarms, w.agenda != nil && len(w.agenda.Unread) > 0
	o := w.Reader().Overview(ctx, status, w.agenda)
	w.status, w.agenda = status, &o.Agenda
	w.marked, w.markedCut = o.Marked, o.MarkedCut
	select {
	case <-w.toRead: // an older status
	default:
	}
	w.toRead <- status
	if len(w.agenda.Unread) > 0 && !failed {
		w.printLine("%s", prose.OneLine(fault.Explain(w.agenda.Unread[0]).Error()))
	}
	w.alarms = slices.DeleteFunc(slices.Clone(w.agenda.Alarms), hasKey)
	if len(w.alarms) > 0 && (len(old) == 0 || old[0].Subject != w.alarms[0].Subject) {
		w.printAlarm()
		w.ringBell()
	}
}

// slowPartsTimeout keeps the reading of many cases over a slow line from holding up a screen.
const slowPartsTimeout = 15 * time.Second

// AddSlowParts adds to an overview the parts for which no alarm may wait, and why any is missing.
func AddSlowParts(ctx context.Context, s *officer.Session, o *board.Overview, status *desk.StatusView) {
	ctx, cancel := context.WithTimeout(ctx, slowPartsTimeout)
	defer cancel()
	var failed [3]error
	var wg sync.WaitGroup
	wg.Go(func() { o.Attacks, o.UnreadCases, failed[0] = s.Reader().Attacks(ctx, new(cases.Index), status) })
	wg.Go(func() { o.Business, o.OlderBusiness, failed[1] = s.Reader().Business(ctx, status) })
	o.Unsent, failed[2] = flood.Unsent(ctx, s)
	wg.Wait()
	for _, err := range failed {
		if err != nil {
			o.Unread = append(o.Unread, err)
		}
	}
}

// slowPartsPause is the least time between two readings of the slow parts.
const slowPartsPause = 2 * time.Second

// slowPartsLoop reads the slow parts for each new status until ctx ends.
func (w *Watch) slowPartsLoop(ctx context.Context, results chan<- board.Overview) {
	for {
		select {
		case status := <-w.toRead:
			var slow board.Overview
			AddSlowParts(ctx, w.Session, &slow, status)
			sendUnlessCanceled(ctx, results, slow)
			timing.Sleep(ctx, slowPartsPause)
		case <-ctx.Done():
			return
		}
	}
}

// retractedMark returns what follows the name of a statement that is retracted or corrected, or "".
func (w *Watch) retractedMark(id hotline.ID) string {
	a := cmp.Or(w.agenda, new(board.Agenda))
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
	return w.statusLabel(t.Status) + " " + p.Precedence(t.Precedence) + "  " + board.TaskName(p.Formatter(), t) + "  " +
		p.Isolate(codebook.Command(p.Book, cmp.Or(w.CommandFor(t), t.Subject.Short())))
}

// printAlarm prints alarmLine, unless the screen shows it.
func (w *Watch) printAlarm() {
	if w.screen == nil && !w.JSON && len(w.alarms) > 0 {
		p := w.sheet()
		w.printLine("%s  %s", p.Isolate(prose.Clock(w.groupTime())), p.Paint(w.alarms[0].Status, w.alarmLine(p)))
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
	o := s.slow
	o.Agenda, o.Marked, o.MarkedCut = *s.agenda, s.marked, s.markedCut
	p.WriteList(terminal.OpenItems(&o, &now).WithoutAlarms(hasKey), &now, s.CommandFor)
	for _, err := range s.slow.Unread {
		p.Line(prose.OneLine(fault.Explain(err).Error()))
	}
	if out.Len() == 0 {
		return nil
	}
	lines := terminal.Wrap(strings.TrimRight(out.String(), "\n"), width)
	if len(lines) >= room || s.agenda.More > 0 {
		lines = append(lines[:min(len(lines), room-2)], "…  "+p.Isolate(codebook.Command(p.Book, "hotline status")))
	}
	return append(lines, "")
}
