package board

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/ops/officer/seq"
)

// Row is one row of the table: a state, or several that stand alike.
type Row struct {
	Lines  []*Line
	States string
	Count  int // of the states, if they are several; otherwise 0
	Role   string
	// Sources is a number, "at least 2", "?" or "". SourcesNote says what the first round had.
	Sources, SourcesNote string
	They, We, Next       []Note
}

// Turn returns whose turn it is in the row.
func (r Row) Turn() Turn { return r.Lines[0].Turn }

// IsLarge reports whether the states of the row are too many for a column.
func (r Row) IsLarge() bool { return r.Count > maxUnfolded }

// maxUnfolded is the most lines that each keep a row of their own.
const maxUnfolded = 8

// Table words the lines of an attack.
func (w *Writer) Table(s *Situation) (rows []Row) {
	mayFold := len(s.Lines) > maxUnfolded && !w.Unfolded
	keyOf := func(l *Line) string {
		if mayFold {
			return l.likeness(s.list.Now())
		}
		return fmt.Sprintf("%p", l)
	}
	lines := s.Lines
	if w.Terse {
		lines = seq.Map(lines, (*Line).terse)
	}
	for _, alike := range seq.Group(lines, keyOf) {
		rows = append(rows, w.row(s, alike))
	}
	return rows
}

// terse returns a copy of the line without the messages that follow a last word, and without the
// deadlines of deliveries and acknowledgements.
func (l *Line) terse() *Line {
	short := *l
	for _, cell := range []*[]Saying{&short.They, &short.We} {
		if len(*cell) > 1 {
			*cell = slices.DeleteFunc(slices.Clone(*cell), func(x Saying) bool { return x.isMessage() && !x.isUrgentMessage() && (*cell)[0].IsWord })
		}
	}
	short.Deadlines = slices.DeleteFunc(slices.Clone(l.Deadlines), func(d Deadline) bool {
		return d.Duty == hotline.DutyDeliver || d.Duty == hotline.DutyAwait
	})
	return &short
}

// likeness is the same for the lines that can share a row. They differ only in their times, their
// sources and their own words.
func (l *Line) likeness(now hotline.Time) string {
	var b strings.Builder
	fmt.Fprint(&b, l.Role, l.Turn, l.Attack.Traffic, l.newer() == l.newestOf(l.They))
	if l.Role == Reporter {
		fmt.Fprint(&b, l.Attack.Origins)
	}
	for _, cell := range [][]Saying{l.They, l.We} {
		b.WriteString("|")
		for _, x := range cell {
			st := cmp.Or(x.Statement, new(casefile.Statement))
			fmt.Fprint(&b, x.Code, x.IsEarlier, x.Corrects, x.Tone, x.Further, x.Ground, x.Outcomes, x.Others, x.Claim, cmp.Or(x.Former, new(Saying)).Claim)
			if x.isUrgentMessage() {
				fmt.Fprint(&b, st.Precedence)
			}
			if x.Code == codeOther {
				fmt.Fprint(&b, st.Kind, st.Disposition)
			}
		}
	}
	for _, d := range l.Deadlines {
		fmt.Fprint(&b, d.Duty, d.Of, d.Seat, d.Due < now)
	}
	return b.String()
}

// newestOf returns the newest saying of a cell that is more than a message or a remark, or nil.
func (l *Line) newestOf(cell []Saying) (newest *Saying) {
	for n := range cell {
		if x := &cell[n]; x.Label != 0 && (newest == nil || x.Statement.Index > newest.Statement.Index) {
			newest = x
		}
	}
	return newest
}

// newer returns the newer of the two sides' words, or nil if neither has spoken.
func (l *Line) newer() *Saying {
	theirs, ours := l.newestOf(l.They), l.newestOf(l.We)
	if theirs == nil || ours != nil && ours.Statement.Index > theirs.Statement.Index {
		return ours
	}
	return theirs
}

func (w *Writer) row(s *Situation, alike []*Line) Row {
	l := alike[0]
	r := Row{Lines: alike, States: w.states(history.SortedParties(seq.Map(alike, func(l *Line) hotline.Party { return l.State }))),
		They: w.cell(s, alike, func(l *Line) []Saying { return l.They }),
		We:   w.cell(s, alike, func(l *Line) []Saying { return l.We }),
		Next: w.next(alike)}
	if len(alike) > 1 {
		r.Count = len(alike)
	}
	if l.Role != "" {
		r.Role = w.Text(codebook.Key("situation.role-"+string(l.Role)), "parties", cmp.Or(w.PartyNames(l.Attack.Origins), "?"))
	}
	r.Sources, r.SourcesNote = w.sources(alike)
	return r
}

func (w *Writer) sources(alike []*Line) (number, note string) {
	var sum Sources
	for _, l := range alike {
		add := history.SourceCount.Plus
		if l.Role == Victim { // the victims of one warning share its sources
			add = history.SourceCount.Union
		}
		sum.now, sum.first = add(sum.now, l.Sources.now), add(sum.first, l.Sources.first)
		sum.Partial = sum.Partial || l.Sources.Partial
	}
	if sum.now.Count > 0 {
		number = sum.now.Number(w.Book)
	}
	if sum.Partial && number != "" {
		number += " + ?"
	} else if sum.Partial {
		number = "?"
	}
	if sum.first.Count != sum.now.Count {
		note = w.Text("situation.first-round", "count", sum.first.Number(w.Book))
	}
	return number, note
}

// maxQuoted is how many states a shared row quotes, if the table has more than maxNamed.
const maxQuoted = 3

// cell words one side's sayings in some lines that stand alike. Each has the newest of their times.
func (w *Writer) cell(s *Situation, alike []*Line, of func(*Line) []Saying) (notes []Note) {
	first := of(alike[0])
	if first == nil && alike[0].Turn == Unknown { // it may have said what is withheld
		return nil
	}
	if first == nil && alike[0].Attack.Traffic == casefile.TakenBack {
		return []Note{{Code: "nothing", Text: w.Text("situation.said-nothing-stands")}}
	}
	if first == nil {
		return []Note{{Code: "nothing", Text: w.Text("situation.said-nothing")}}
	}
	for n := range first {
		note := w.saying(s, &first[n])
		note.IsBold, note.Quotes = alike[0].newer() == &first[n], nil
		unquoted := 0
		for _, l := range alike {
			x := &of(l)[n]
			note.At = max(note.At, x.At())
			for _, q := range w.quoteInLine(s, l, x) {
				switch {
				case len(s.Lines) > maxNamed && len(note.Quotes) == maxQuoted:
					unquoted++
				case x.From != l.State && slices.Contains(note.Quotes, q): // we have told them all the same
				case x.From == l.State && len(alike) > 1:
					note.Quotes = append(note.Quotes, Quotation{w.PartyName(l.State), q.Words})
				default:
					note.Quotes = append(note.Quotes, q)
				}
			}
		}
		notes = append(notes, note)
		if unquoted > 0 {
			notes = append(notes, Note{Text: w.Text("situation.unquoted", "count", strconv.Itoa(unquoted))})
		}
	}
	return notes
}

// quoteInLine leaves out the words that the title has already, and ours where a code tells them.
func (w *Writer) quoteInLine(s *Situation, l *Line, x *Saying) []Quotation {
	isTitle := x.Statement != nil && x.Statement.ID == l.Row.Subject && history.TitleOf(x.Statement.Body) == ""
	isOurs := x.From != l.State && x.IsWord && x.Former == nil
	if isTitle || isOurs || w.Terse {
		return nil
	}
	return w.quote(s, x.Quote())
}

// saidByUs holds the codes whose text differs if the word is ours.
var saidByUs = []string{"declined", "not-ours", "passes-back", "passes-back-of", codeDenied}

func (w *Writer) saying(s *Situation, x *Saying) Note {
	n := Note{Code: x.Code, At: x.At(), Tone: x.Tone, Quotes: w.quote(s, x.Quote())}
	key := "situation.said-" + x.Code
	if x.From == s.list.Self() && slices.Contains(saidByUs, x.Code) {
		key = "situation.we-" + x.Code
	}
	if x.Corrects {
		key = "situation.said-source-corrected"
	}
	claim := w.claim(x.Claim)
	switch st := x.Statement; {
	case x.Code == codeClaim, x.IsWord && claim != "" && (x.Code == "warns" || x.Code == "warns-incident"):
		n.Text, claim = claim, ""
	case x.Code == codeOther && st.Disposition != 0:
		n.Text = codebook.Sentence(w.KindName(st.Kind)) + " (" + w.Disposition(st.Disposition) + ")"
	case x.Code == codeOther:
		n.Text = codebook.Sentence(w.KindName(st.Kind))
	default:
		n.Text = w.Text(codebook.Key(key), "party", w.PartyName(x.Further))
	}
	if x.IsEarlier { // below the last word, it would pass for a newer one
		n.Text = w.Text("situation.earlier", "what", n.Text)
	}
	if x.isUrgentMessage() {
		n.Details = append(n.Details, w.Precedence(x.Statement.Precedence))
	}
	if x.Others > 0 {
		n.Details = append(n.Details, w.Text("situation.other-messages", "count", strconv.Itoa(x.Others)))
	}
	for _, o := range x.Outcomes {
		n.Details = append(n.Details, w.outcome(o))
	}
	if x.Ground != 0 {
		n.Details = append(n.Details, w.Fact("ground", int(x.Ground)))
	}
	if claim != "" {
		n.Details = append(n.Details, claim+".")
	}
	if x.Former != nil {
		n.Details = append(n.Details, w.Text("situation.before", "nature", prose.NatureName(w.Book, x.Former.Claim.Nature)))
	}
	if x.isMessage() && n.Quotes == nil && x.Quote().Text != "" {
		n.Details = append(n.Details, w.Text("situation.stricter"))
	}
	return n
}

// claim says what a state calls an event, such as "An attack, by a non-State actor".
func (w *Writer) claim(c Claim) string {
	nature := w.Text("situation.incident")
	if !prose.SaysNothing("nature", c.Nature) {
		nature = prose.NatureName(w.Book, c.Nature)
	}
	switch {
	case c.Actor != 0:
		nature = w.Text(codebook.Key("situation.by-"+codeName("actor", c.Actor)), "nature", nature)
	case c.Nature == 0:
		return ""
	}
	return codebook.Sentence(nature)
}

func (w *Writer) outcome(o hotline.Outcome) string {
	if o.Result == hotline.ResultDone && o.Request != hotline.RequestStop {
		return w.Text(codebook.Key("situation.done-" + o.Request.String()))
	}
	return prose.OutcomesAsText(w.Book, []hotline.Outcome{o}, 0)
}

var endings = map[casefile.Traffic]codebook.Key{casefile.Ended: "situation.ended", casefile.ReportedEnded: "situation.reported-ended",
	casefile.TakenBack: "console.case-retracted", casefile.EndNotConfirmed: "console.case-unconfirmed"}

// next says whose turn it is in some lines that stand alike, and gives their earliest deadlines.
func (w *Writer) next(alike []*Line) (notes []Note) {
	l := alike[0]
	deadlines := slices.Clone(l.Deadlines)
	for _, x := range alike {
		for n, d := range x.Deadlines {
			deadlines[n].Due = min(deadlines[n].Due, d.Due)
		}
	}
	owesAnswer := func(d Deadline) bool { return d.Duty.AwaitsReport() }
	switch {
	case l.Turn == Theirs && slices.ContainsFunc(deadlines, owesAnswer): // that deadline says so
	case l.Turn != "":
		notes = []Note{{Code: string(l.Turn), Text: w.Text(codebook.Key("situation.turn-" + string(l.Turn))), IsBold: l.Turn == Ours}}
	case l.Attack.Traffic == casefile.Ended && len(deadlines) > 0: // the victim's cell says so
	case !l.Attack.GoesOn() && endings[l.Attack.Traffic] != "":
		notes = []Note{{Code: string(l.Attack.Traffic), Text: w.Text(endings[l.Attack.Traffic])}}
	}
	return append(notes, w.deadlines(deadlines)...)
}

func (w *Writer) deadlines(list []Deadline) (notes []Note) {
	for _, d := range list {
		if !d.Follows || w.AllReports {
			notes = append(notes, Note{Code: d.Duty.String(), Due: d.Due, IsOurs: history.WhoOwes(d.Duty) == history.OwedByUs,
				Text: w.Text(codebook.Key("situation.due-"+cmp.Or(d.Of, d.Duty.String()))) + w.DutySeatSuffix(d.Seat)})
		}
	}
	return notes
}
