package report

import (
	"cmp"
	"slices"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/ops/officer/internal/seq"
	"example.org/hotline/ops/officer/view"
)

// attackTable is the table of attacks in the brief.
type attackTable struct {
	Heads [4]string
	// Practice holds the exercises and tests of a page that also has real attacks.
	Live, Ended, Practice []attackLine
}

func (t *attackTable) lines() []attackLine { return slices.Concat(t.Live, t.Ended, t.Practice) }

// attackLine is one row of the table.
type attackLine struct {
	Lead, Title string // what is attacked
	From        string
	Stands      []standsLine
	Turns       []paragraph // who must act, and how
}

// standsLine is one line of text about an attack: what a state has said last, a remark, or how the
// attack has ended.
type standsLine struct {
	Lead, Text string
	Words      string // its author's own
	Grave      bool
}

// attackTable returns nil if the report has no attack.
func (p *page) attackTable() *attackTable {
	t := &attackTable{Heads: [4]string{p.Text("report.attack-what"), p.Text("report.attack-from"),
		p.Text("report.attack-stands"), p.Text("report.attack-who")}}
	hasReal := false
	for i := range p.report.Cases { // the real ones come first
		c := &p.report.Cases[i]
		for _, rows := range groupRows(p.rowsOf(c)) {
			hasReal = hasReal || c.Status == hotline.Actual
			switch l := p.attackLine(c, rows); {
			case hasReal && c.Status != hotline.Actual:
				t.Practice = append(t.Practice, l)
			case rows[0].First.GoesOn():
				t.Live = append(t.Live, l)
			default:
				t.Ended = append(t.Ended, l)
			}
		}
	}
	if len(t.lines()) == 0 {
		return nil
	}
	return t
}

// rowsOf returns the attacks of a case. The report of one case also tells those that have ended,
// for what each state has answered.
func (p *page) rowsOf(c *view.ReportCase) []view.Attack {
	if p.report.Since == 0 {
		return c.AttackRows
	}
	return c.Rows
}

// groupRows puts together the rows of a case in which several states attack us. Otherwise the first
// sheet would have the same title a dozen times, and nothing of other cases.
func groupRows(rows []view.Attack) (groups [][]view.Attack) {
	isPlain := func(a *view.Attack) bool {
		return a.Card == nil && len(a.Cases) == 1 && len(a.Victims) == 1 && a.First.Stop != nil
	}
	for _, a := range rows {
		n := slices.IndexFunc(groups, func(g []view.Attack) bool {
			return isPlain(&a) && isPlain(&g[0]) && a.First.Victim == g[0].First.Victim && a.First.GoesOn() == g[0].First.GoesOn()
		})
		if n < 0 {
			groups = append(groups, []view.Attack{a})
		} else {
			groups[n] = append(groups[n], a)
		}
	}
	return groups
}

func (p *page) textOf(a *view.Attack) view.AttackText {
	if a.Card != nil {
		return p.CardText(a.Card, p.report.Party)
	}
	return p.AttackText(a, p.report.Party)
}

// isInTable reports whether a line of the table tells a statement of a case.
func (p *page) isInTable(c *view.ReportCase, x act) bool {
	for _, a := range slices.Concat(p.rowsOf(c), cardRows(c)) {
		for _, l := range p.AttackText(&a, p.report.Party).Lines {
			if l.Word.ID == x.ID {
				return true
			}
		}
	}
	return false
}

// attackLine words a group of rows.
func (p *page) attackLine(c *view.ReportCase, rows []view.Attack) attackLine {
	texts := make([]view.AttackText, len(rows))
	var risks, remarks []string
	var origins []hotline.Party
	for n := range rows {
		texts[n] = p.textOf(&rows[n])
		risks = append(risks, texts[n].Risk)
		remarks = append(remarks, p.remarksOn(c, &rows[n], &texts[n])...)
		origins = append(origins, rows[n].First.Origins...)
	}
	sectors := ""
	if len(p.rowsOf(c)) == len(rows) { // or else each victim may have been told its own
		sectors = p.List(p.TranslateCodes("sector", p.newestFacts(c.File).Sectors))
	}
	l := attackLine{Lead: join(p.number(&c.ID)+p.statusPrefix(c.Status)+p.Precedence(rows[0].Precedence), texts[0].On, sectors),
		Title: shorten(view.IsolateAddresses(texts[0].Title)), From: texts[0].From, Turns: p.turns(rows, texts)}
	if len(rows) > 1 {
		l.From = p.allNames(origins)
	}
	if risk := cmp.Or(risks...); risk != "" {
		l.Stands = append(l.Stands, standsLine{Lead: risk, Grave: true})
	}
	l.Stands = append(l.Stands, p.wordLines(rows, texts)...)
	if rest := join(seq.Unique(remarks)...); rest != "" {
		l.Stands = append(l.Stands, standsLine{Text: rest})
	}
	if owner := p.owner(c); owner != "" && rows[0].First.GoesOn() {
		l.Turns = append(l.Turns, paragraph{Text: owner})
	}
	return l
}

// remarksOn returns what a row says beside the words of its states. Of an attack that has ended,
// that is how it did.
func (p *page) remarksOn(c *view.ReportCase, a *view.Attack, text *view.AttackText) []string {
	remarks := []string{text.Sentence}
	switch {
	case a.First.GoesOn() || a.Card != nil:
		remarks = seq.Without(text.StepTexts, text.Advice)
	case len(p.rowsOf(c)) > 1:
		remarks[0] = p.stands(a, text)
	}
	return append(remarks, text.Trail, text.Reported)
}

// wordLines returns what the states of some rows have said. States that say the same share a line,
// and the victim's line names its addressees unless it has told all of them.
func (p *page) wordLines(rows []view.Attack, texts []view.AttackText) (lines []standsLine) {
	type word struct {
		standsLine
		said      *casefile.Statement
		other     hotline.Party // that of its row
		isVictims bool
	}
	var words []word
	for n, text := range texts {
		a := &rows[n].First
		for _, w := range text.Lines {
			if w.Word == a.Last && !a.GoesOn() && rows[n].Card == nil {
				continue // the remarks tell the end
			}
			x := word{standsLine{Lead: w.Party, Text: w.Text, Grave: w.Grave}, w.Word, a.Other, w.Word.From == a.Victim}
			if p.report.Since != 0 { // the brief of a case quotes the last words at more length
				x.Words = view.IsolateAddresses(w.Words)
			}
			words = append(words, x)
		}
	}
	rank := func(w word) int { return slices.Index([]bool{w.Grave, !w.isVictims, true}, true) }
	if len(rows) > 1 { // refusals first; a single row keeps the order of every list
		slices.SortStableFunc(words, func(x, y word) int { return rank(x) - rank(y) })
	}
	type saying struct {
		text, words, author string
		isVictims           bool
	}
	sayingOf := func(w word) saying {
		if len(rows) == 1 {
			return saying{w.Text, w.Words, w.Lead, w.isVictims}
		}
		return saying{w.Text, w.Words, "", w.isVictims}
	}
	for _, same := range seq.Group(words, sayingOf) {
		l := same[0].standsLine
		if !same[0].isVictims && len(rows) > 1 {
			l.Lead = p.allNames(seq.Map(same, func(w word) hotline.Party { return w.said.From }))
		} else if len(same) < len(rows) {
			to := seq.Map(same, func(w word) hotline.Party { return w.other })
			l.Lead = p.Text("console.attack-to", "party", l.Lead, "parties", p.allNames(to))
		}
		times := seq.Map(same, func(w word) hotline.Time { return w.said.Time })
		span := slices.Compact([]string{p.shortTime(slices.Min(times)), p.shortTime(slices.Max(times))})
		l.Lead += " " + p.Isolate(strings.Join(span, "–"))
		lines = append(lines, l)
	}
	return lines
}

// turns says who must act in some rows. Of several rows, it names the states that a move concerns.
func (p *page) turns(rows []view.Attack, texts []view.AttackText) (list []paragraph) {
	if len(rows) == 1 {
		return []paragraph{{texts[0].Who, texts[0].What}}
	}
	var moves []string
	var awaited []hotline.Party
	states := map[string][]hotline.Party{}
	for n, text := range texts {
		if text.Ours {
			moves = append(moves, text.What)
			states[text.What] = append(states[text.What], rows[n].First.Other)
		} else {
			awaited = append(awaited, rows[n].Movers...)
		}
	}
	for _, move := range seq.Unique(moves) {
		list = append(list, paragraph{Text: move + " (" + p.allNames(states[move]) + ")"})
	}
	if list != nil {
		list[0].Lead = p.Text("console.move-ours")
	}
	if awaited != nil {
		list = append(list, paragraph{Lead: p.Text("console.move-theirs", "parties", p.allNames(awaited))})
	}
	return list
}

// allNames lists some parties, however many they are.
func (p *page) allNames(parties []hotline.Party) string {
	return p.List(seq.Map(slices.Compact(slices.Sorted(slices.Values(parties))), p.PartyName))
}

// shortTime leaves out the date of the day on which the report is made.
func (p *page) shortTime(t hotline.Time) string {
	day, _, _ := strings.Cut(minute(p.report.Made), " ")
	return strings.TrimPrefix(minute(t), day+" ")
}

// cardRows returns the rows of the card that a case stands for, or nil.
func cardRows(c *view.ReportCase) []view.Attack {
	for _, a := range c.Rows {
		if a.Card != nil {
			return a.Card.Rows
		}
	}
	return nil
}

// casesOf returns a case, and the others of the card that it stands for.
func casesOf(c *view.ReportCase) []*view.CaseSummary {
	list := []*view.CaseSummary{&c.CaseSummary}
	for _, a := range cardRows(c) {
		if a.ID != c.ID {
			list = append(list, &a.CaseSummary)
		}
	}
	return list
}
