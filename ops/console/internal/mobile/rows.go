package mobile

import (
	"context"
	"fmt"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/internal/business"
	"example.org/hotline/ops/internal/worklist"
	"example.org/hotline/ops/officer/situation"
	"example.org/hotline/ops/officer/view"
)

// maxRows limits each list on a telephone.
const maxRows = 8

// lists is the screen with all that waits.
type lists struct {
	Rings, Owed  []taskRow
	Attacks      []attackRow
	More         uint64 // tasks that are left out
	MoreAttacks  int    // cases that are left out
	Calm         bool
	ForColleague bool
	Broken       []string // see Board
	Incomplete   bool     // something may wait that the rows do not show
	Certificate  string   // warns of its end
}

// marks is the first line of a row.
type marks struct {
	Key        string // opens the row
	Status     hotline.Status
	Precedence hotline.Precedence
	Label      hotline.TLP // 0 if the row quotes nothing
	timeLeft
}

// timeLeft is the time until a deadline. Left is "" if there is none.
type timeLeft struct {
	Left string
	Late bool
}

type taskRow struct {
	marks
	Card
	IsDraft bool   // it waits for this officer's signature
	Button  bool   // its screen can end it
	Case    string // its short id, which tells like rows apart
	Folded  string
}

type attackRow struct {
	marks
	Text   *situation.Text // nil if all of it is above the label
	Lines  []plainRow
	AtDesk string      // names the states whose rows are above the label, or is ""
	States []stateLink // lead to the screen of each row
}

type plainRow struct {
	situation.PlainLine
	timeLeft
	Task *taskRow // that the line tells, for its button; or nil
}

type stateLink struct{ Key, Name string }

// rowWriter words the rows for one call.
type rowWriter struct {
	*Site
	*call
	format *view.Formatter
}

func (w *rowWriter) lists(ctx context.Context) *lists {
	b := &w.board
	l := &lists{More: b.More, MoreAttacks: b.UnreadCases + max(0, len(b.Attacks)-maxRows),
		Calm: b.Calm && b.Owed == nil, Incomplete: b.Incomplete, ForColleague: b.ForColleague, Broken: b.Broken}
	rowsOf := func(tasks []view.Task) (rows []taskRow) {
		for _, t := range tasks[:min(len(tasks), maxRows)] {
			rows = append(rows, w.task(ctx, &t))
		}
		l.More += uint64(len(tasks) - len(rows))
		return rows
	}
	l.Rings = rowsOf(b.Rings)
	owed := slices.Clone(b.Owed)
	for _, s := range b.Attacks[:min(len(b.Attacks), maxRows)] {
		row := w.attack(ctx, s)
		l.Attacks = append(l.Attacks, row)
		owed = slices.DeleteFunc(owed, row.shows)
	}
	l.Owed = rowsOf(owed)
	if ends := w.port.health().CertificateEnds; ends != 0 {
		l.Certificate = CertificateNotice(w.format, ends)
	}
	return l
}

// alsoRings returns the first alarm that a screen lacks, or nil. On the screen of a task, it must
// be at least as urgent as that.
func (w *rowWriter) alsoRings(x *screen) *taskRow {
	for _, t := range w.board.Rings {
		isShown := func(shown view.Task) bool { return keyOf(&shown) == keyOf(&t) }
		if x.task == nil || !isShown(*x.task) && !slices.ContainsFunc(x.alike, isShown) && view.CompareUrgency(&t, x.task) <= 0 {
			return &taskRow{marks: marks{Status: t.Status, Precedence: t.Precedence}}
		}
	}
	return nil
}

func (w *rowWriter) timeUntil(due hotline.Time) timeLeft {
	if due == 0 {
		return timeLeft{}
	}
	now := w.state.Time() + w.state.Drift
	return timeLeft{Left: w.format.TimeLeft(due, now), Late: due < now}
}

func (w *rowWriter) task(ctx context.Context, t *view.Task) taskRow {
	f := w.format
	r := taskRow{Card: w.desk.Card(w.book, t), IsDraft: t.Action == view.Release, Button: hasButton(t),
		marks: marks{Key: keyOf(t), Status: t.Status, Precedence: t.Precedence, timeLeft: w.timeUntil(t.Deadline)}}
	if r.Unhurried {
		r.Precedence = 0
	}
	if t.Count > 1 && t.Parts == nil {
		r.Folded = f.Say("folded", "count", fmt.Sprint(t.Count), "late", fmt.Sprint(t.Late))
	} else if t.Case != nil {
		r.Case = t.Case.ID.Short()
	}
	if !t.Subject.IsZero() {
		if label := w.state.labelOf(ctx, t); w.mayShow(label) {
			r.Label = label
		} else {
			r.Card = w.withoutContent(t, r.Trouble)
		}
	}
	if t.Class == hotline.DutyAcknowledge && t.Action == 0 {
		r.Advice = f.Text("console.not-yours")
	}
	return r
}

// withoutContent returns the card of a task that is above the label.
func (w *rowWriter) withoutContent(t *view.Task, trouble string) Card {
	f := w.format
	switch {
	case t.Action == view.Telephone || t.Item.Cause == desk.CauseDirector:
		// Whom to telephone and why is about the line, and tells nothing of the content.
		return Card{Heading: trouble, Advice: f.Advice(&t.Item)}
	case t.Class == hotline.DutyAcknowledge:
		return Card{Heading: f.Text("mobile.waits", "party", f.PartyName(t.Peer)), Advice: f.Advice(&t.Item)}
	case t.Action == view.Release:
		return Card{Heading: f.Text("console.draft-for-you", "precedence", f.Precedence(t.Precedence))}
	case t.Peer != "":
		return Card{Heading: f.Text("mobile.at-desk-with", "party", f.PartyName(t.Peer))}
	}
	return Card{Heading: f.Text("mobile.at-desk")}
}

func (w *rowWriter) attack(ctx context.Context, s *situation.Situation) attackRow {
	r := attackRow{marks: marks{Status: s.Status, Precedence: s.Precedence}}
	var withheld []*view.Attack
	for _, a := range s.Rows {
		if a.First.GoesOn() || a.Movers != nil {
			r.States = append(r.States, stateLink{keyOfAttack(a), w.format.PartyName(otherParty(a, w.state.Party()))})
		}
		if !w.mayShow(a.TLP) {
			withheld = append(withheld, a)
		}
	}
	r.AtDesk = w.format.PartyNames(s.StatesIn(withheld))
	part := s.UpTo(w.config.label)
	if part == nil {
		return r
	}
	writer := &situation.Writer{Formatter: w.format}
	r.Text, r.Label = writer.Write(part), part.Label
	for _, l := range writer.Plain(r.Text, business.Minute) {
		line := plainRow{PlainLine: l, timeLeft: w.timeUntil(l.Due)}
		if l.Todo != nil && l.Todo.Item != nil && w.board.findTask(keyOf(l.Todo.Item.Task)) != nil {
			line.Task = new(w.task(ctx, l.Todo.Item.Task))
		}
		r.Lines = append(r.Lines, line)
	}
	return r
}

// shows reports whether a task stands inside the attack.
func (r attackRow) shows(t view.Task) bool {
	return r.Text != nil && slices.ContainsFunc(r.Text.Tasks, func(it worklist.Item) bool { return keyOf(it.Task) == keyOf(&t) })
}

// otherParty returns the state with which a party deals in an attack.
func otherParty(a *view.Attack, self hotline.Party) hotline.Party {
	if a.First.Other == self {
		return a.First.Victim
	}
	return a.First.Other
}
