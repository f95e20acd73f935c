package console

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/view"
)

// alarm is a statement to acknowledge, a draft to release, a peer to telephone, or an urgent duty
// that is overdue.
type alarm struct {
	view.Task
	in   *conventionSession
	turn int // set by sortByDeadline
}

// summarySentence returns a sentence that says which alarm waits, without any of the statement's
// content.
func (a *alarm) summarySentence(b *codebook.Book) string {
	f, precedence := &view.Formatter{Book: b}, b.Precedence(a.Precedence)
	if a.Status != hotline.Actual {
		precedence = b.Status(a.Status) + " " + precedence
	}
	switch trouble := f.Trouble(&a.Item); {
	case a.Action == view.Release:
		return b.Text("console.draft-for-you", "precedence", precedence)
	case a.Stalled:
		return precedence + ": " + f.TaskName(&a.Task)
	case a.Action == view.FillForm:
		return precedence + ": " + dutyName(f, a.Class)
	case trouble != "":
		return precedence + ": " + trouble
	}
	return b.Text("console.waits", "precedence", precedence, "party", f.PartyName(a.Peer))
}

// alarms returns the alarms of all conventions, the most urgent first.
func (c *Console) alarms() (list []alarm) {
	for _, i := range c.conventionSessions() {
		if p := i.currentStatus(); p.Agenda != nil {
			for _, t := range p.Agenda.Alarms {
				list = append(list, alarm{Task: t, in: i})
			}
		}
	}
	if len(c.current) > 1 { // A flood under one convention must not hide a warning under another.
		slices.SortStableFunc(list, func(a, b alarm) int {
			return cmp.Or(view.CompareUrgency(&a.Task, &b.Task), cmp.Compare(a.Count, b.Count),
				cmp.Compare(b.Opened, a.Opened))
		})
	}
	return list
}

// sortByDeadline puts alarms into the order of Now: equally urgent ones by deadline. The parties
// still take turns, so that none can fill the cards. What rings is announced in the group's order,
// which has the newest first.
func sortByDeadline(list []alarm) []alarm {
	type queue struct {
		in      *conventionSession
		peer    hotline.Party
		class   hotline.Duty
		urgency hotline.Urgency
	}
	deadline := func(a *alarm) hotline.Time { return cmp.Or(a.Deadline, math.MaxInt64) }
	slices.SortStableFunc(list, func(a, b alarm) int {
		return cmp.Or(cmp.Compare(min(a.Count, 2), min(b.Count, 2)), cmp.Compare(deadline(&a), deadline(&b)))
	})
	turns := map[queue]int{}
	for n, a := range list {
		q := queue{a.in, a.Peer, a.Class, hotline.Urgency{Status: a.Status, Precedence: a.Precedence}}
		list[n].turn = turns[q]
		turns[q]++
	}
	slices.SortStableFunc(list, func(a, b alarm) int {
		return cmp.Or(view.CompareUrgency(&a.Task, &b.Task), cmp.Compare(a.turn, b.turn))
	})
	return list
}

const (
	shownFor    = 10 * time.Minute // how long the console shows a recent page
	justDoneFor = time.Minute      // and a recent acknowledgement
)

// bellPauses holds the time between two bells in the terminal.
var bellPauses = map[view.Ring]time.Duration{view.RingFlash: 3 * time.Second, view.RingSlow: time.Minute,
	view.RingChime: 10 * time.Minute}

// alarmSoundState says whether the desk rings, and why.
type alarmSoundState struct {
	Ring view.Ring
	// why the desk rings, without a statement's content, so that a locked screen may show it
	Reason string
	Waits  string      // a sentence that announces Urgent, also without its content
	Urgent *alarm      // the most urgent alarm, or nil
	Call   *desk.Event // the newest page that calls this officer, or nil
	// every page shows a notice, because an alarm is a FLASH or is for this officer to answer
	Intrudes bool
	Waiting  uint64 // the number of things that need this officer
	// Causes has a word for each thing that rings. A window sounds at once for a new one.
	Causes []string
}

func (c *Console) currentAlarmSoundState(translations *codebook.Book) (a alarmSoundState) {
	for _, i := range c.conventionSessions() {
		p := i.currentStatus()
		for _, e := range p.Calls {
			if i.Time()+p.Drift-e.Time < hotline.Time(shownFor.Milliseconds()) && p.stillCalls(&e) {
				a.Call, a.Ring = &e, view.RingSlow
				a.Causes = append(a.Causes, fmt.Sprintf("call-%d", e.Time))
				a.Reason = translations.Text("console.called", "office", translations.Word(codebook.Offices, e.Office))
			}
		}
		if p.Lost != nil { // An unreachable group rings, because its alarms cannot arrive.
			a.Ring, a.Reason = view.RingSlow, translations.Text("console.group-lost", "instrument", i.Name)
			a.Causes = append(a.Causes, "lost-"+i.Name)
		}
		if p.Agenda != nil {
			soon, _ := p.splitTasksByUrgency(i.Time() + p.Drift)
			a.Waiting += uint64(len(soon))
		}
	}
	alarms := c.alarms()
	for _, x := range alarms {
		a.Causes = append(a.Causes, x.Subject.String())
		a.Intrudes = a.Intrudes || x.Action != 0 || x.Stalled || x.AlarmSound() == view.RingFlash
		if x.Action != 0 || x.AlarmSound() != view.RingChime {
			a.Waiting += x.Count
		}
		// Ring for the loudest alarm, not the first: an actual ROUTINE report sorts before an
		// exercise's FLASH, and must not mute it.
		if a.Ring == "" || bellPauses[x.AlarmSound()] < bellPauses[a.Ring] {
			a.Ring, a.Reason = x.AlarmSound(), x.summarySentence(translations)
		}
	}
	if len(alarms) > 0 {
		a.Urgent, a.Waits = &alarms[0], alarms[0].summarySentence(translations)
	}
	return a
}

// splitTasksByUrgency returns the officer's tasks that are due soon, and the others.
func (p *cachedStatus) splitTasksByUrgency(now hotline.Time) (soon, later []view.Task) {
	for _, t := range slices.Concat(keepFirstReportPerCase(p.Agenda.Tasks), p.Questions) {
		switch {
		case t.Form == hotline.KindPosition && t.Deadline <= now:
			// The question has closed.
		case t.Deadline-now > hotline.Time(dueSoon.Milliseconds()) && !t.Stop:
			later = append(later, t)
		default:
			soon = append(soon, t)
		}
	}
	return soon, later
}

// keepFirstReportPerCase sorts tasks by deadline, and keeps only the first report that a party owes
// in a case. The page of the case lists them all.
func keepFirstReportPerCase(tasks []view.Task) []view.Task {
	type debt struct {
		in hotline.CaseID
		by hotline.Party // "" for our party
	}
	seen := map[debt]bool{}
	tasks = slices.Clone(tasks)
	slices.SortStableFunc(tasks, func(x, y view.Task) int { return view.CompareDeadlines(&x, &y) })
	return slices.DeleteFunc(tasks, func(t view.Task) bool {
		if t.Case == nil || t.Count > 1 || t.Deadline == 0 || !slices.Contains(casefile.ReportDuties, t.Class) {
			return false
		}
		d := debt{in: *t.Case}
		if t.Class.AwaitsReport() {
			d.by = t.Peer
		}
		repeated := seen[d]
		seen[d] = true
		return repeated
	})
}
