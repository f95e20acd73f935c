package read

import (
	"cmp"
	"fmt"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/ops/officer/board"
	"example.org/hotline/ops/officer/console/internal/session"
	"example.org/hotline/ops/officer/console/internal/web"
	"example.org/hotline/ops/officer/history"
)

// situationRow is a situation with its links and buttons, for the part "situation".
type situationRow struct {
	*board.Text
	ID, Instrument, Path string
	Notes                notesSummary
	Marks                []string // what is disputed or late, on a screen that has no list of that
	Table                stateTable
	States               stateTable // a row for each state, if Table is folded
	Todo                 []todoRow
	Buttons              []button  // those that take no turn
	Ticks                *tickForm // nil unless it is a flood
	Awaited              string    // "" under a heading that says that we wait
}

// stateTable is the data of the part "states".
type stateTable struct {
	Title string // the id of the element that names it
	Rows  []stateRow
}

// stateRow is a row of the table, with the box that ticks its state.
type stateRow struct {
	board.Row
	ID, Path  string // Path leads to the state's own case, in a flood
	IsCurrent bool   // the page shows that case
	Box, Form string // the value of the box, and the id of its form; "" if there is no box
}

// todoRow is something that we must do, with the buttons that do it.
type todoRow struct {
	board.Note
	Who     string // says for whom it waits instead, or is ""
	Buttons []button
}

// tickForm signs for the ticked states of a flood.
type tickForm struct {
	ID, Action string
	Acts       []web.Option
	IsInSight  bool // before any box is ticked, because our move needs it
}

// situationLayout makes the rows of the situations of one convention.
type situationLayout struct {
	r      *web.Request
	i      *session.Session
	writer board.Writer
	drafts []board.Task    // and the other tasks of the agenda
	onPage *hotline.CaseID // the case whose page shows the situations, or nil
}

func newSituationLayout(r *web.Request, i *session.Session, l *board.List) *situationLayout {
	return &situationLayout{r: r, i: i, writer: board.Writer{Formatter: r.Formatter()}, drafts: slices.Concat(l.Alarms, l.Tasks, l.Waits)}
}

func (x *situationLayout) row(s *board.Situation) *situationRow {
	t := x.writer.Write(s)
	row := &situationRow{Text: t, Instrument: x.i.Name, Awaited: t.Awaited}
	if s.IsAttack() {
		x.addAttack(row)
	} else {
		business := newTask(x.r, x.i, *s.Business().Task)
		row.ID, row.Path = fmt.Sprintf("business-%s-%s", x.i.Name, business.Subject), business.Link
	}
	for _, todo := range t.Todo {
		if todo.Item == nil {
			row.Todo = append(row.Todo, x.turn(s, todo))
			continue
		}
		task := newTask(x.r, x.i, *todo.Item.Task)
		next := todoRow{Note: todo.Note, Who: task.Who}
		if task.Act != "" {
			next.Buttons = []button{{Link: web.Link{Path: task.Act, Label: task.Label}}}
		}
		row.Todo = append(row.Todo, next)
	}
	if len(row.Todo) == 1 { // which saves a line
		row.Todo[0].Buttons, row.Buttons = append(row.Todo[0].Buttons, row.Buttons...), nil
	}
	for _, todo := range row.Todo {
		describe(todo.Buttons, row.TitleID())
	}
	describe(row.Buttons, row.TitleID())
	return row
}

// describe makes some buttons quiet, and lets the title of their situation tell them apart.
func describe(buttons []button, titleID string) {
	for n := range buttons {
		buttons[n].Quiet, buttons[n].DescribedBy = true, titleID
	}
}

// TitleID returns the id of the element that names the situation.
func (s *situationRow) TitleID() string { return "title-" + s.ID }

// Badges returns the status and the precedence of the situation.
func (s *situationRow) Badges() hotline.Urgency {
	if !s.IsAttack() && s.Section == board.WaitingSection {
		return hotline.Urgency{Status: s.Status} // nothing is urgent for us
	}
	return hotline.Urgency{Status: s.Status, Precedence: s.Precedence}
}

func (x *situationLayout) addAttack(row *situationRow) {
	first := row.Rows[0]
	row.ID, row.Path = idOfAttack(x.i, row.Situation), x.i.CaseURL(first.ID)
	for _, a := range row.Rows {
		notes := summarizeNotes(x.r, x.i, a.ID, a.Status)
		row.Notes.Owner, row.Notes.Called = cmp.Or(row.Notes.Owner, notes.Owner), row.Notes.Called || notes.Called
		if a.First.HasOriginLeft() {
			row.Buttons = append(row.Buttons, turnButtons(x.r, x.i, a)...)
		} else if !row.IsFolded || row.IsFlood && x.isOnPage(a) {
			row.Buttons = append(row.Buttons, absenceButtons(x.r, x.i, &a.First)...)
		}
	}
	if row.IsFlood {
		row.Path = x.i.CaseURL(row.Lines[0].Row.ID) // the gravest state
		row.Ticks = x.tickForm(row.ID, row.Text)
	}
	if x.offersFreshLog(row.Situation) {
		path := "/report/" + x.i.Name + "?flood=" + first.ID.Key() + "#log-file"
		row.Buttons = append(row.Buttons, button{Link: web.Link{Path: path, Label: x.r.Translate("attack-card-fresh-log")}})
	}
	row.Table = x.table(row, row.Text.Table, !row.IsFolded)
	if row.IsFolded && row.IsFlood {
		each := x.writer
		each.Unfolded = true
		row.States = x.table(row, each.Table(row.Situation), true)
	}
}

// idOfAttack returns an id that stays when the gravest state changes. The browser would otherwise
// forget what is open and ticked.
func idOfAttack(i *session.Session, s *board.Situation) string {
	a := slices.MinFunc(s.Rows, func(x, y *board.AttackRow) int {
		return cmp.Or(cmp.Compare(x.First.Other, y.First.Other), cmp.Compare(x.First.Victim, y.First.Victim))
	})
	if s.IsFlood {
		return fmt.Sprintf("flood-%s-%s", i.Name, a.ID.ID.Short())
	}
	id := fmt.Sprintf("attack-%s-%s-%s-%s", i.Name, a.ID.ID.Short(), a.First.Victim, a.First.Other)
	if a.First.IsPart() {
		id += "-" + string(cmp.Or(a.First.Origins...))
	}
	return id
}

// offersFreshLog reports whether this officer can read a later round of a flood. One from a single
// state differs from other attacks by its list.
func (x *situationLayout) offersFreshLog(s *board.Situation) bool {
	a := s.Rows[0]
	newest := history.NewestRound(a.File, a.First.Lists)
	hasList := newest != nil && history.TrafficOf(newest.Body).Omitted > 0
	return a.First.Victim == x.i.Party() && (s.IsFlood || hasList) && x.i.MaySignKind(hotline.KindInquiry)
}

// tickForm returns nil if this officer can sign nothing for the states of a flood.
func (x *situationLayout) tickForm(id string, t *board.Text) *tickForm {
	isShared := func(todo board.Todo) bool { return len(todo.Rows) > 1 }
	f := &tickForm{ID: id + "-states-form", Action: "/together/" + x.i.Name, IsInSight: slices.ContainsFunc(t.Todo, isShared)}
	if x.i.MaySignKind(hotline.KindText) {
		f.Acts = []web.Option{{Value: "continues", Text: x.r.Translate("step-continues")},
			{Value: "ended", Text: x.r.Translate("step-ended")}}
	}
	if x.i.Profile().MayAcknowledge(0) {
		f.Acts = append(f.Acts, web.Option{Value: "acknowledge", Text: x.r.Translate("acknowledge")})
	}
	if f.Acts == nil {
		return nil
	}
	return f
}

// table adds the links to some rows. hasEachState says that no states share a row.
func (x *situationLayout) table(of *situationRow, rows []board.Row, hasEachState bool) stateTable {
	t := stateTable{Title: of.TitleID()}
	for _, r := range rows {
		l, row := r.Lines[0], stateRow{Row: r}
		if hasEachState {
			row.ID = fmt.Sprintf("state-%s-%s-%s", of.ID, l.Row.ID.ID.Short(), l.State)
		}
		if of.IsFlood && r.Count == 0 {
			row.Path, row.IsCurrent = x.i.CaseURL(l.Row.ID), x.onPage != nil && *x.onPage == l.Row.ID
		}
		if about := cmp.Or(l.Attack.About, l.Attack.Began); of.Ticks != nil && hasEachState && about != nil {
			row.Box, row.Form = string(l.State)+"/"+about.ID.String(), of.Ticks.ID
		}
		// While it is not our turn, no button leads to the form of our deadline.
		if n := slices.IndexFunc(r.Next, func(n board.Note) bool { return n.IsOurs }); n >= 0 && x.onPage == nil &&
			r.Count == 0 && !slices.Contains(l.Row.Movers, x.i.Party()) {
			row.Next[n].Path = x.formOfDuty(of.Situation, l.Row).Path
		}
		t.Rows = append(t.Rows, row)
	}
	return t
}

// turn returns our move in some rows of an attack. It has the buttons of a single row, unless a
// draft already takes that step.
func (x *situationLayout) turn(s *board.Situation, todo board.Todo) todoRow {
	row, a := todoRow{Note: todo.Note}, todo.Rows[0]
	own := slices.IndexFunc(todo.Rows, x.isOnPage)
	isOnPage := own >= 0
	open := button{Link: web.Link{Path: x.i.CaseURL(cmp.Or(append(slices.Clip(a.Untold), a.ID)...)), Label: x.r.Translate("open-case")}}
	switch n := slices.IndexFunc(x.drafts, func(t board.Task) bool { return isTurnDraftedIn(a, &t) }); {
	case isOnPage && s.IsFlood:
		row.Buttons = refusalButtons(x.r, x.i, todo.Rows[own])
	case len(todo.Rows) > 1 && s.IsFlood: // the ticks do it
		return row
	case len(todo.Rows) > 1:
	case isOnPage && a.First.IsPart():
		row.Buttons = turnButtons(x.r, x.i, a)
	case isOnPage: // the page has the other buttons among its next steps
		row.Buttons = refusalButtons(x.r, x.i, a)
	case n >= 0:
		row.Who = x.r.Translate("wait-signature", "officer", x.drafts[n].Signer)
	case a.Untold != nil:
	default:
		if len(a.Victims) == 1 {
			row.Buttons = append(turnButtons(x.r, x.i, a), refusalButtons(x.r, x.i, a)...)
		}
		if form := x.formOfDuty(s, a); form.Path != "" && len(row.Buttons) < 2 && !a.Calm {
			row.Buttons = append(row.Buttons, button{Link: form})
		}
	}
	if row.Buttons == nil && !isOnPage {
		row.Buttons = []button{open}
	}
	return row
}

// isOnPage reports whether the page is that of one of a row's cases.
func (x *situationLayout) isOnPage(a *board.AttackRow) bool {
	return x.onPage != nil && slices.Contains(a.Cases, *x.onPage)
}

// isTurnDraftedIn reports whether t is a draft of the statement that we must send next.
func isTurnDraftedIn(a *board.AttackRow, t *board.Task) bool {
	step, h := a.First.Step, t.Header
	if t.Kind != board.DraftTask || h == nil || step == nil || h.Kind != step.Form || !slices.Contains(h.To, step.Addressee()) {
		return false
	}
	if h.Kind == hotline.KindReply {
		return *h.Re == step.About.ID
	}
	return h.Case != nil && slices.Contains(a.Cases, *h.Case) || h.Re != nil && a.File.Find(*h.Re) != nil
}

// formOfDuty returns the button of the first duty of ours that a row stands for, or zero.
func (x *situationLayout) formOfDuty(s *board.Situation, a *board.AttackRow) web.Link {
	for _, it := range s.InLines {
		t := it.Task
		if t.Class == 0 || t.Action == 0 || it.Follows || !t.IsToldBy([]board.AttackRow{*a}) {
			continue
		}
		if t.Class == hotline.DutyFinal && awaitsAcknowledgement(a) {
			continue // nobody should close a case that the other state has not even seen
		}
		if held := newTask(x.r, x.i, *t); held.Act != "" {
			return web.Link{Path: held.Act, Label: held.Label}
		}
	}
	return web.Link{}
}

// awaitsAcknowledgement reports whether a state of the row has not acknowledged our warning.
func awaitsAcknowledgement(a *board.AttackRow) bool {
	for _, d := range a.Owed {
		x := a.File.Find(d.Subject)
		if (d.Class == hotline.DutyDeliver || d.Class == hotline.DutyAwait) && x != nil && casefile.IsAlert(x.Kind) {
			return true
		}
	}
	return false
}

// situationList is the data of the part "situations".
type situationList struct {
	ID   string // begins the ids of its elements
	Rows []*situationRow
}

func (l *situationList) add(row *situationRow) { l.Rows = append(l.Rows, row) }

// Shown returns the rows that are always in sight: each attack, and the first of the other
// business.
func (l situationList) Shown() (rows []*situationRow) {
	business := 0
	for _, row := range l.Rows {
		if !row.IsAttack() {
			business++
		}
		if row.IsAttack() || business <= shownTasks {
			rows = append(rows, row)
		}
	}
	return rows
}

// Folded returns the rows that Shown lacks.
func (l situationList) Folded() []*situationRow {
	shown := l.Shown()
	return slices.DeleteFunc(slices.Clone(l.Rows), func(row *situationRow) bool { return slices.Contains(shown, row) })
}
