package board

import (
	"cmp"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/prose"
)

// NeedsCase reports whether a task may be about a follow-up or a part of a correction, so that
// its case is worth reading.
func NeedsCase(t *Task) bool {
	if t.Case == nil || t.Header == nil {
		return false
	}
	if t.Class == hotline.DutyAwait || t.Class == hotline.DutyDeliver {
		return t.Header.Reason == "mistaken"
	}
	return t.Class == hotline.DutyAcknowledge &&
		(t.Header.Reason == "mistaken" || t.Header.Kind == hotline.KindSupplement ||
			t.Count > 1 && casefile.IsReport(t.Header.Kind))
}

// FoldCorrection turns the alarms about the parts of a correction into one, at the place of the
// first. waiting holds the duties to acknowledge in its case.
func FoldCorrection(alarms []Task, c *casefile.Correction, waiting []desk.DutyView) (list []Task) {
	parts := map[hotline.ID]bool{}
	for _, x := range c.Parts() {
		parts[x.ID] = true
	}
	at := -1
	for _, t := range alarms {
		alike := uint64(0) // a row of several must hide no other statement
		for _, d := range waiting {
			if parts[d.Subject] && d.Precedence == t.Precedence && d.Seat == t.Seat {
				alike++
			}
		}
		if t.Class != hotline.DutyAcknowledge || !parts[t.Subject] || t.Count > max(1, alike) {
			list = append(list, t)
			continue
		}
		if at < 0 {
			at, list = len(list), append(list, t)
		}
		one := &list[at]
		one.Correction, one.Parts, one.Count = c, append(one.Parts, t), 1
		one.Deadline, one.Overdue = min(one.Deadline, t.Deadline), one.Overdue || t.Overdue
		if t.Subject == c.Main.ID {
			one.Subject, one.Header, one.Body = t.Subject, t.Header, t.Body
		}
	}
	return list
}

// FoldAwaited leaves one row while we wait for a peer to receive or acknowledge a correction. It
// is due with the first of its parts.
func FoldAwaited(waits []Task, c *casefile.Correction) (list []Task) {
	for _, t := range waits {
		awaited := (t.Class == hotline.DutyAwait || t.Class == hotline.DutyDeliver) && t.Count == 1
		if awaited && slices.ContainsFunc(c.Parts(), func(x *casefile.Statement) bool { return x.ID == t.Subject }) {
			t.Parts, t.Correction = []Task{t}, c
			n := slices.IndexFunc(list, func(x Task) bool { return x.Correction == c && x.Peer == t.Peer && x.Seat == t.Seat })
			if n >= 0 {
				parts := append(list[n].Parts, t.Parts...)
				deadline := min(t.Deadline, list[n].Deadline)
				overdue := t.Overdue || list[n].Overdue
				if t.Subject == c.Main.ID {
					list[n] = t
				}
				list[n].Parts, list[n].Deadline, list[n].Overdue = parts, deadline, overdue
				continue
			}
		}
		list = append(list, t)
	}
	return list
}

// DescribeTask adds to a task its rank, and what follows from the header of its subject.
func DescribeTask(t *Task, now hotline.Time) {
	const hour = 3600_000
	if casefile.Action(t.Item.Cause).Rests() {
		t.Rank = 1
	} else if t.Deadline > now+hour && slices.Contains(casefile.ReportDuties, t.Class) {
		t.Rank = 2
	}
	if t.Header == nil {
		return
	}
	if t.Class == hotline.DutyReply && slices.Contains(t.Header.Requests, hotline.RequestStop) {
		t.Kind = StopTask
	}
	do := casefile.Action(t.Item.Cause)
	if form, _ := do.Form(); form != 0 && t.Action != 0 {
		about := casefile.Of(&hotline.Statement{ID: t.Subject, Header: *t.Header}, 0, nil)
		t.Command = Command(&casefile.Step{Do: do, Party: t.Peer, Form: form, About: &about})
	}
}

// MarkTask says whether the subject of a task is retracted or corrected.
func MarkTask(t *Task, f *casefile.File) {
	if x := f.Find(t.Subject); x != nil && t.Correction == nil {
		t.Retracted = f.Retracted(x) && !f.Stands(x)
		t.Corrected = f.CorrectedBy(x.ID) != nil
		t.Wrong, t.Quoted = prose.AllWrongIn(f, x), hotline.StrictestTLP(t.Quoted, x.TLP)
	}
}

// WordOf returns what the statement that a task must acknowledge says of the traffic, or 0.
func WordOf(t *Task) hotline.Confirmation {
	if t.Class != hotline.DutyAcknowledge || t.Case == nil || t.Count > 1 || t.Header == nil {
		return 0
	}
	return cmp.Or(t.Header.Confirms, casefile.PhraseIn(t.Header.Kind, t.Body))
}

// MarkOvertaken sets Overtaken in some alarms, or an officer would take an old word for the newest.
// recent holds what was said lately in their cases, acknowledged or not. It may be incomplete.
func MarkOvertaken(alarms []Task, recent history.Files) {
	for n := range alarms {
		t := &alarms[n]
		says := WordOf(t)
		if says == 0 {
			continue
		}

		isNewerAlarm := func(x Task) bool {
			return WordOf(&x) != 0 && *x.Case == *t.Case && x.Peer == t.Peer && x.Header.Issued > t.Header.Issued
		}
		f := cmp.Or(recent[*t.Case], new(casefile.File))
		isNewerWord := func(x *casefile.Statement) bool {
			asksAgain := says == hotline.TrafficEnded && slices.Contains(x.Requests, hotline.RequestStop)
			return (x.Says() != 0 || asksAgain) && x.From == t.Peer && x.Issued > t.Header.Issued && !f.Retracted(x)
		}
		t.Overtaken = slices.ContainsFunc(alarms, isNewerAlarm) || slices.ContainsFunc(f.Statements, isNewerWord)
	}
}
