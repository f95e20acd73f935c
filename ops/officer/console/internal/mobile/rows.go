package mobile

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/board"
	"example.org/hotline/ops/officer/words"
)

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
	Button   bool   // its screen has more than the card
	Case     string // its short id, which tells like rows apart
	Title    string // of its case, if the card does not tell that
	Folded   string
	Withheld bool   // a part is above the label
	Step     string // says what is to be done by a colleague or at a desk, or is ""
	When     string // says when it paged this officer or was acknowledged, or is ""

	name string // what is to be done; "" above the label
}

type attackRow struct {
	marks
	Text   *board.Text // nil if all of it is above the label
	Lines  []plainRow
	AtDesk string      // names the states whose rows are above the label, or is ""
	States []stateLink // lead to the screen of each row
}

type plainRow struct {
	board.PlainLine
	timeLeft
	Task *taskRow // that the line tells, for its button; or nil
}

type stateLink struct{ Key, Name string }

// rowWriter words the rows for one call.
type rowWriter struct {
	*Site
	*call
	format *words.Formatter
}

// alsoRings returns the first alarm that a screen lacks, or nil. On the screen of a task, it must
// be at least as urgent as that.
func (w *rowWriter) alsoRings(x *screen) *taskRow {
	for _, t := range w.board.Rings {
		isShown := func(shown board.Task) bool { return keyOf(&shown) == keyOf(&t) }
		if x.task == nil || !isShown(*x.task) && !slices.ContainsFunc(x.alike, isShown) && board.CompareUrgency(&t, x.task) <= 0 {
			return &taskRow{marks: marks{Key: keyOf(&t), Status: t.Status, Precedence: t.Precedence}, Button: isForReading(&t)}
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

func (w *rowWriter) task(ctx context.Context, t *board.Task) taskRow {
	f := w.format
	part, isWhole := board.TaskUpTo(t, w.config.label)
	r := taskRow{Card: w.desk.Card(w.book, cmp.Or(part, t)), Button: isForReading(t),
		marks: marks{Key: keyOf(t), Status: t.Status, Precedence: t.Precedence, timeLeft: w.timeUntil(t.Deadline)}}
	if r.Unhurried {
		r.Precedence = 0
	}
	if t.Count > 1 && t.Parts == nil {
		r.Folded = f.Say("folded", "count", fmt.Sprint(t.Count), "late", fmt.Sprint(t.Late))
	} else if t.Case != nil {
		r.Case = t.Case.ID.Short()
	}
	if part != nil {
		r.Label, r.Withheld = part.TLP(), !isWhole
		r.name = board.TaskName(f, t)
	} else {
		r.Card = w.withoutContent(t, r.Card)
	}
	switch whom := w.state.WhoCanDo(t); {
	case t.Item.Cause == desk.CauseDirector:
		w.addTitle(ctx, &r, t)
	case whom != nil && !t.Stalled:
		r.Step = f.Text("mobile.task-for", "officers", f.List(whom), "task", cmp.Or(r.name, r.Heading))
	case t.Class == hotline.DutyAcknowledge && t.Action == 0 && t.OtherSeat:
		r.Step = f.Text("console.not-your-seat", "seat", f.Word(codebook.Seats, t.Seat.String()))
	case t.Class == hotline.DutyAcknowledge && t.Action == 0:
		r.Step = f.Text("console.not-yours")
	case t.Kind == board.LostTask:
		r.Step = f.Text("mobile.task-at-desk", "task", f.Text("attention.resend"))
	case t.Action == board.FillForm && part != nil:
		r.Step = f.Text("mobile.task-at-desk", "task", r.name)
	case awaitsPeer(t) && r.Trouble == "":
		r.Step = r.name
	}
	return r
}

// addTitle adds the title of the case to which the duty director is called.
func (w *rowWriter) addTitle(ctx context.Context, r *taskRow, t *board.Task) {
	switch source := w.state.ReadCaseTitleSource(ctx, &hotline.Header{Kind: hotline.KindText, Case: t.Case}); {
	case source == nil:
	case w.mayShow(source.Label()):
		r.Title = w.format.CaseTitle(&source.Header, source.Body, w.state.Party())
		r.Label = hotline.StrictestTLP(r.Label, source.Label())
	default:
		r.Withheld = true
	}
}

// acknowledged returns the row of something that can be read again.
func (w *rowWriter) acknowledged(ctx context.Context, t *board.Task) taskRow {
	r := w.task(ctx, t)
	r.Key, r.Button, r.Step = keyOfAcknowledged(t), true, ""
	r.When = w.format.Text("mobile.again-at", "time", words.Minute(t.Opened))
	if !w.mayShow(t.TLP()) {
		r.Card = Card{Heading: w.format.Text("mobile.at-desk-with", "party", w.format.PartyName(t.Peer))}
	}
	return r
}

// withoutContent returns the card of a task that is above the label.
func (w *rowWriter) withoutContent(t *board.Task, whole Card) Card {
	f, trouble := w.format, whole.Trouble
	switch {
	case t.Item.Cause == desk.CauseDirector:
		return Card{Heading: trouble, Advice: whole.Advice} // It only says who calls whom.
	case trouble != "" && (asksForCall(t) || t.Item.Step == desk.StepLook):
		// What has gone wrong is about the line or our own party, and tells nothing of the content.
		return Card{Heading: trouble, Advice: f.Advice(&t.Item)}
	case t.Class == hotline.DutyAcknowledge:
		return Card{Heading: f.Text("mobile.waits", "party", f.PartyName(t.Peer)), Advice: f.Advice(&t.Item)}
	case t.Action == board.Release:
		return Card{Heading: f.Text("console.draft-for-you", "precedence", f.Precedence(t.Precedence))}
	case t.Peer != "":
		return Card{Heading: f.Text("mobile.at-desk-with", "party", f.PartyName(t.Peer))}
	}
	return Card{Heading: f.Text("mobile.at-desk")}
}

func (w *rowWriter) attack(ctx context.Context, s *board.Situation) attackRow {
	r := attackRow{marks: marks{Status: s.Status, Precedence: s.Precedence}}
	var withheld []*board.AttackRow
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
	writer := &board.Writer{Formatter: w.format}
	r.Text, r.Label = writer.Write(part), part.Label
	for _, l := range writer.Plain(r.Text, words.Minute) {
		line := plainRow{PlainLine: l, timeLeft: w.timeUntil(l.Due)}
		if l.Todo != nil && l.Todo.Item != nil && w.board.findTask(keyOf(l.Todo.Item.Task)) != nil {
			line.Task = new(w.task(ctx, l.Todo.Item.Task))
		}
		r.Lines = append(r.Lines, line)
	}
	return r
}

// hasCase reports whether the card of an attack tells a case. in may be nil.
func (r attackRow) hasCase(in *hotline.CaseID) bool {
	return r.Text != nil && in != nil && slices.Contains(r.Text.Cases, *in)
}

// shows reports whether the card of an attack has a line for an entry.
func (r attackRow) shows(e entry) bool {
	isIt := func(it board.Item) bool { return e.Task != nil && keyOf(it.Task) == keyOf(e.Task) }
	return r.Text != nil && (slices.ContainsFunc(r.Text.Tasks, isIt) || slices.ContainsFunc(r.Text.InLines, isIt))
}

// otherParty returns the state with which a party deals in an attack.
func otherParty(a *board.AttackRow, self hotline.Party) hotline.Party {
	if a.First.Other == self {
		return a.First.Victim
	}
	return a.First.Other
}
