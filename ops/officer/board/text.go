package board

import (
	"cmp"
	"slices"
	"strconv"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/ops/officer/seq"
	"example.org/hotline/ops/officer/words"
)

// Writer puts situations into the reader's words.
type Writer struct {
	*words.Formatter
	// Covered is the label of a page that quotes even messages which are stricter than their
	// situation, or 0.
	Covered hotline.TLP
	// AllReports also gives the deadline of a report that is due after another.
	AllReports bool
	// Unfolded gives each state a row, however many they are.
	Unfolded bool
	// Terse is for a text of limited size. Its table has only the last words, the turn and the
	// replies that are owed, so that more states share a row. It says that it is a part.
	Terse bool
}

// Text is a situation in the reader's words. Every screen shows its parts in this order.
type Text struct {
	*Situation
	Title string // of an attack, its author's own; otherwise ours
	Words string // of other business: its author's own
	Route string // from where to where the traffic goes
	Risk  string // says that life is at risk, or is ""
	Table []Row
	// IsFolded is set if states that stand alike share a row.
	IsFolded bool
	Parts    []Part
	Remarks  []string
	// Stalled says in which rows no answer will come unless we ask again or telephone.
	Stalled []string
	Todo    []Todo
	Awaited string // says for which states we wait, or is ""
}

// Note is one line of text in a cell or a part.
type Note struct {
	Code    string // of a saying, or of a duty
	Text    string
	At      hotline.Time // when it was said, or 0
	Due     hotline.Time // a deadline, or 0
	Details []string     // what further codes say
	Quotes  []Quotation
	Tone    Tone
	IsBold  bool   // as the newer of the two sides' words is
	IsOurs  bool   // it tells a duty of ours
	Path    string // a screen may set it, to link the text
}

// Quotation is a state's own words. It is never joined with ours, so each screen can mark it.
type Quotation struct {
	By    string // its author, in a row of several states; otherwise ""
	Words string
}

// Part is what stands below the table about one matter.
type Part struct {
	Heading string // "" if the situation has no other
	Notes   []Note
}

// Todo is something that our party must do: take its turn in some rows, or a task.
type Todo struct {
	Note
	Rows []*AttackRow
	Item *Item
}

// Write puts a situation into words.
func (w *Writer) Write(s *Situation) *Text {
	t := &Text{Situation: s}
	if s.IsAttack() {
		w.addHeading(t)
		t.Table = w.Table(s)
		t.IsFolded = len(t.Table) < len(s.Lines)
		w.addTurns(t)
		t.Remarks = append(t.Remarks, w.announcements(s)...)
	} else {
		m := s.Matters[0]
		t.Title = m.Name(w.Formatter)
		if m.Item.Kind != BusinessItem {
			t.Title = w.Headline(m.Header, m.Body, s.list.Self())
		}
		t.Words = shortWords(cmp.Or(history.TitleOf(m.Body), prose.AsRead(w.Book, history.TextOf(m.Body))))
	}
	for _, m := range s.Matters {
		t.addPart(w.matter(s, m))
	}
	for _, x := range s.Others {
		w.addOther(t, x)
	}
	t.addPart(Part{w.Text("console.owed-by-us"), w.deadlines(s.Deadlines)})
	t.addPart(Part{w.Text("console.we-wait"), seq.Map(s.Waits, w.wait)})
	for n := range s.Tasks {
		t.Todo = append(t.Todo, w.task(s, &s.Tasks[n]))
	}
	if s.Incomplete {
		t.Remarks = append(t.Remarks, w.Text("console.attack-card-incomplete"))
	}
	if s.Withheld || w.Terse {
		t.Remarks = append(t.Remarks, w.Text("situation.withheld"))
	}
	return t
}

func (t *Text) addPart(p Part) {
	if p.Notes != nil {
		t.Parts = append(t.Parts, p)
	}
}

// addHeading words all rows as one, which has their origins and their victims.
func (w *Writer) addHeading(t *Text) {
	whole := *t.Rows[0]
	whole.First.Origins, whole.Victims = nil, nil
	for _, a := range t.Rows {
		whole.First.Origins = append(whole.First.Origins, a.First.Origins...)
		whole.Victims = append(whole.Victims, a.Victims...)
	}
	whole.First.Origins, whole.Victims = history.SortedParties(whole.First.Origins), history.SortedParties(whole.Victims)
	text := TextOfRow(w.Formatter, &whole, t.list.Self())
	t.Title, t.Route = text.Title, text.Route
	if t.IsFlood {
		t.Title = TitleOfFlood(w.Formatter, whole.Body, len(t.Rows))
	}
	if t.LifeAtRisk {
		t.Risk = w.Text("console.attack-risk")
	}
}

// TitleOfFlood names a flood by one of its requests. The first source of that request would be no
// name for all of them.
func TitleOfFlood(f *words.Formatter, request hotline.Body, states int) string {
	return cmp.Or(history.TitleOf(request), f.Text("console.attack-card", "count", strconv.Itoa(states)))
}

// maxRemarks limits the remarks below a table, since each state of a flood may have some.
const maxRemarks = 6

// addTurns adds the remarks on each row, our moves, and for whom we wait. In a flood or a folded
// table, the same move towards several states is one line.
func (w *Writer) addTurns(t *Text) {
	self := t.list.Self()
	var awaited []hotline.Party
	for _, a := range t.Rows {
		text := TextOfRow(w.Formatter, a, self)
		if a.Reporters != nil {
			t.Remarks = append(t.Remarks, w.Text("console.attack-reported-by", "parties", w.PartyNames(a.Reporters)))
		}
		t.Remarks = append(t.Remarks, text.Trail, text.Advice)
		if why := whyStalled(w.Formatter, &a.First, self); why != "" {
			t.Stalled = append(t.Stalled, why)
		}
		if a.TakenBack != nil {
			t.Remarks = slices.Concat(t.Remarks, prose.TakenBack(w.Book, a.TakenBack), []string{w.Text("console.attack-correct-too")})
		}
		n := slices.IndexFunc(t.Todo, func(x Todo) bool { return x.Text == text.What })
		switch {
		case !text.Ours:
			awaited = append(awaited, seq.Without(a.Movers, a.Uncarried...)...)
		case n >= 0 && (t.IsFlood || t.IsFolded):
			t.Todo[n].Rows = append(t.Todo[n].Rows, a)
		default:
			t.Todo = append(t.Todo, Todo{Note: Note{Text: text.What, IsOurs: true}, Rows: []*AttackRow{a}})
		}
	}
	t.Remarks = seq.Unique(seq.Without(t.Remarks, ""))
	if !w.Unfolded {
		t.Remarks, t.Stalled = seq.Abridge(t.Remarks, maxRemarks), seq.Abridge(t.Stalled, maxRemarks)
	}
	for n := range t.Todo {
		if x := &t.Todo[n]; len(t.Rows) > 1 {
			x.Text += " (" + w.states(t.StatesIn(x.Rows)) + ")"
		}
	}
	if awaited != nil {
		t.Awaited = w.Text("console.move-theirs", "parties", w.PartyNames(history.SortedParties(awaited)))
	}
}

// StatesIn returns the other states of some rows, without those further along a trail.
func (s *Situation) StatesIn(rows []*AttackRow) (states []hotline.Party) {
	for _, a := range rows {
		states = append(append(states, a.Victims...), a.First.Other)
	}
	return history.SortedParties(seq.Without(states, s.list.Self()))
}

var headings = map[hotline.Kind]codebook.Key{
	hotline.KindAssistanceRequest: "situation.help",
	hotline.KindConsult:           "situation.consultations",
	hotline.KindQuestion:          "situation.vote",
	hotline.KindAdmission:         "situation.adviser",
	hotline.KindFinding:           "situation.adviser",
}

func (w *Writer) matter(s *Situation, m *Matter) (p Part) {
	if s.IsAttack() {
		p.Heading = w.Text(cmp.Or(headings[m.Header.Kind], "situation.other"))
		p.Notes = []Note{{Text: m.Name(w.Formatter), At: m.At}}
		if m.Header.From != s.list.Self() || m.Count != nil { // we know what we have asked
			p.Notes[0].Quotes = w.quote(s, Quote{history.TextOf(m.Body), m.Label})
		}
	}
	for n, line := range m.Lines(w.Formatter) {
		switch last := len(p.Notes) - 1; {
		case line.IsDeadline:
			if m.Item.Section == WaitingSection { // or else our task has that deadline
				p.Notes = append(p.Notes, Note{Text: w.Text("situation.closes"), Due: m.Count.Closes})
			}
		case line.Answer != nil:
			p.Notes = append(p.Notes, w.answer(s, m, line))
		case line.Words != "":
			if quotes := w.quote(s, Quote{codebook.WithoutIsolates(line.Words), m.Label}); quotes != nil {
				p.Notes = append(p.Notes, Note{Text: line.Text, Quotes: quotes})
			}
		case m.Count != nil: // each option has a line of its own, after the verdict
			p.Notes = append(p.Notes, Note{Text: line.Text, IsBold: n == 0})
		case last < 0 || n > 0 && m.Answers != nil:
			p.Notes = append(p.Notes, Note{Text: line.Text})
		default:
			p.Notes[last].Details = append(p.Notes[last].Details, line.Text)
		}
	}
	return p
}

// answer words a line that tells a state's answer to a matter, or names who has given none.
func (w *Writer) answer(s *Situation, m *Matter, line words.BusinessLine) Note {
	a := line.Answer
	n := Note{Text: line.Text, Due: s.dueFrom(m, a.Party)}
	if !a.ID.IsZero() {
		n.Text, n.At, n.Quotes = a.Says(w.Formatter), a.Time, w.quote(s, Quote{a.OwnWords(), m.Label})
	}
	if a.Refuses() {
		n.Tone = Grave
	}
	return n
}

// addOther adds what a state without a line has said. Findings share one part, and so does the
// rest.
func (w *Writer) addOther(t *Text, x Saying) {
	heading := w.Text(cmp.Or(headings[x.Statement.Kind], "situation.other"))
	note := w.saying(t.Situation, &x)
	note.Text = w.Isolate(w.PartyName(x.From)) + ": " + note.Text
	if n := slices.IndexFunc(t.Parts, func(p Part) bool { return p.Heading == heading }); n >= 0 {
		t.Parts[n].Notes = append(t.Parts[n].Notes, note)
		return
	}
	t.addPart(Part{heading, []Note{note}})
}

func (w *Writer) wait(x Wait) Note {
	t := x.Item.Task
	n := Note{Due: t.Deadline, Text: TaskName(w.Formatter, t)}
	if t.Class != 0 {
		duty := t.DutyView
		duty.Seat = x.Seat
		n.Text = w.Text("situation.owed-by", "what", w.OwedName(&duty), "parties", w.states(history.SortedParties(x.Parties)))
	}
	if t.Header != nil && t.Count <= 1 {
		n.Text += " (" + w.KindName(t.Header.Kind) + ")"
	}
	return n
}

func (w *Writer) task(s *Situation, it *Item) Todo {
	t := it.Task
	x := Todo{Item: it, Note: Note{Text: TaskName(w.Formatter, t), Due: t.Deadline, IsOurs: true}}
	if it.Kind == BusinessItem && t.Header.Kind == hotline.KindAdmission {
		x.Text = w.Text("write.does-finding")
	}
	if t.Count > 1 {
		x.Text += " " + w.Isolate("×"+strconv.FormatUint(t.Count, 10))
	}
	if it.Section == ColleagueSection {
		x.Text = w.Text("console.wait-colleague", "duty", x.Text)
	}
	if !s.isMatter(t.Subject) {
		x.Quotes = w.quote(s, Quote{history.TextOf(t.Body), labelOf(it.TLP)})
	}
	return x
}

// quote returns a state's words, unless their label is stricter than that of the situation.
func (w *Writer) quote(s *Situation, q Quote) []Quotation {
	if words := shortWords(prose.AsRead(w.Book, q.Text)); words != "" && q.Label >= hotline.StrictestTLP(s.Label, w.Covered) {
		return []Quotation{{Words: words}}
	}
	return nil
}

// shortWords makes a text of another party fit for a list. The conversation has all of it.
func shortWords(text string) string { return codebook.WithoutIsolates(Shorten(prose.OneLine(text))) }

// maxNamed is the most states that a list gives by name. A longer one has their codes.
const maxNamed = 12

// states lists some states, however many they are.
func (w *Writer) states(list []hotline.Party) string {
	if len(list) > maxNamed {
		return w.List(hotline.Strings(list))
	}
	return w.List(seq.Map(list, w.PartyName))
}
