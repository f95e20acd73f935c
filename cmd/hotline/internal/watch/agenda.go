package watch

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/timing"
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

// quickParts are those that the watch reads before it rings.
const quickParts = board.StatusPart | board.AgendaPart | board.MarksPart

// readQuickParts reads the status and the tasks, and leaves the other parts to slowPartsLoop.
func (w *Watch) readQuickParts(ctx context.Context) error {
	hadFailed := w.overview.Failures(quickParts) != nil
	if err := w.Reader().ReadBoard(ctx, &w.overview, cases.BoardRequest{Parts: quickParts}); err != nil {
		return err
	}

	select {
	case <-w.toRead: // an older status
	default:
	}
	w.toRead <- w.overview.Status

	if failures := w.overview.Failures(quickParts); failures != nil && !hadFailed {
		w.printLine("%s", prose.OneLine(fault.Explain(failures[0]).Error()))
	}
	return nil
}

// refreshAlarms rings the bell if the most urgent of the alarms without a key has changed.
func (w *Watch) refreshAlarms() {
	old := w.alarms
	w.alarms = slices.DeleteFunc(slices.Clone(w.overview.Alarms), hasKey)
	if len(w.alarms) > 0 && (len(old) == 0 || old[0].Subject != w.alarms[0].Subject) {
		w.printAlarm()
		w.ringBell()
	}
}

// SlowPartsTimeout keeps the reading of many cases over a slow line from holding up a screen.
const SlowPartsTimeout = 15 * time.Second

// slowPartsPause is the least time between two readings of the slow parts.
const slowPartsPause = 2 * time.Second

// slowPartsLoop reads the slow parts for each new status until ctx ends.
func (w *Watch) slowPartsLoop(ctx context.Context, results chan<- board.Overview) {
	var slow board.Overview
	for {
		select {
		case slow.Status = <-w.toRead:
			w.Reader().ReadBoard(ctx, &slow, cases.BoardRequest{Parts: board.SlowParts,
				Unsent: flood.UnsentOf(w.Session), Timeout: SlowPartsTimeout})
			sendUnlessCanceled(ctx, results, slow)
			timing.Sleep(ctx, slowPartsPause)
		case <-ctx.Done():
			return
		}
	}
}

// retractedMark returns what follows the name of a statement that no longer stands as it is, or "".
func (w *Watch) retractedMark(id hotline.ID) string {
	for _, t := range slices.Concat(w.overview.Alarms, w.overview.Waits) {
		switch {
		case t.Subject != id:
		case t.Retracted:
			return "  " + w.Book.Word(codebook.Stages, "retracted")
		case t.Corrected:
			return "  " + w.Book.Text("console.corrected")
		case t.Overtaken:
			return "  " + board.SayOvertaken(w.sheet().Formatter(), &t)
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
	if s.overview.Status == nil || room < 2 {
		return nil
	}
	var out strings.Builder
	p, o := s.newPrinter(&out), s.overview
	p.Columns = width
	o.Status = new(*o.Status)
	o.Status.Clock = s.groupTime() // deadlines count down between two reads
	p.WriteList(o.List(o.Status.Clock).WithoutAlarms(hasKey), s.CommandFor)
	for _, err := range o.Failures(board.SlowParts) {
		p.Line(prose.OneLine(fault.Explain(err).Error()))
	}
	if out.Len() == 0 {
		return nil
	}
	lines := terminal.Wrap(strings.TrimRight(out.String(), "\n"), width)
	if len(lines) >= room || s.overview.More > 0 {
		lines = append(lines[:min(len(lines), room-2)], "…  "+p.Isolate(codebook.Command(p.Book, "hotline status")))
	}
	return append(lines, "")
}
