package report

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/indicators"
	"example.org/hotline/ops/officer/board"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/ops/officer/words"
)

// section is a heading with a list, or with situations.
type section struct {
	ID, Heading string
	Account     []paragraph // above the lines
	Lines       []line
	Blocks      []block
}

func (s *section) isEmpty() bool { return s.Account == nil && s.Lines == nil && s.Blocks == nil }

// paragraph is some sentences, of which the first are in bold.
type paragraph struct{ Lead, Text string }

// line is an element of a list.
type line struct {
	Time  string // a deadline, or when it happened
	Lead  string // in bold
	Text  string
	Words string // another party's or a colleague's own
	// Translation is that of Words, if the desk can make one.
	Translation string
	Grave       bool
}

// brief lays out the sections of the brief. One without content is left out, except that the page
// says when all is calm.
func (p *page) brief() []*section {
	r := p.report
	happened := &section{ID: "happened", Heading: p.Text("report.happened")}
	decide := &section{ID: "decide", Heading: p.Text("report.decide", "party", p.PartyName(r.Party)), Lines: p.decideLines()}
	attacks := &section{ID: "attacks", Heading: p.Text("report.attacks"), Blocks: p.attackBlocks()}
	last := &section{ID: "last", Heading: p.Text("report.last")}
	if attacks.Blocks != nil {
		last.Heading = p.Text("report.last-beside")
	}
	cases := &section{ID: "cases", Heading: p.Text("report.cases")}
	marked := &section{ID: "marked", Heading: p.Say("marked")}
	wait := &section{ID: "wait", Heading: p.Text("console.we-wait"),
		Lines: p.itemLines(slices.DeleteFunc(p.board.Rest.In(board.WaitingSection), isCall))}
	business := &section{ID: "business", Heading: p.Text("console.business"), Blocks: p.businessBlocks()}
	for _, text := range p.list.SayOlderBusiness(p.Formatter) {
		business.Lines = append(business.Lines, line{Text: text})
	}
	later := &section{ID: "later", Heading: p.Text("console.due-later"), Lines: p.laterLines()}
	for i := range r.Cases {
		c := &r.Cases[i]
		last.Lines = append(last.Lines, p.lastLines(c)...)
		marked.Lines = append(marked.Lines, p.markLines(c)...)
		isTold := func(s *board.Situation) bool { return slices.Contains(s.Cases, c.ID) }
		if r.Since != 0 && !slices.ContainsFunc(p.board.Situations, isTold) {
			cases.Lines = append(cases.Lines, p.caseLine(c))
		}
	}
	marked.Lines = append(marked.Lines, p.marksOfOtherCases()...)
	order := []*section{decide, last, attacks, happened, business, cases, marked, wait, later}
	switch {
	case p.flood() != nil: // the account of one state's case would pass for that of all
		happened.Lines = p.questionLines(&r.Cases[0])
	case r.Since == 0:
		happened.Account, happened.Lines = p.account(&r.Cases[0]), p.questionLines(&r.Cases[0])
		order = []*section{happened, decide, attacks, last, business, marked, wait, later}
	default:
		happened.Account = p.accountOfPeriod()
	}
	if decide.Lines == nil && p.list.IsCalm() {
		decide.Lines = p.nothing()
	}
	return slices.DeleteFunc(order, (*section).isEmpty)
}

func (p *page) nothing() []line { return []line{{Text: p.Text("report.nothing")}} }

// accountOfPeriod tells the gravest case of a period. Beside several attacks that account would
// pass for all of them, so then there is none.
func (p *page) accountOfPeriod() []paragraph {
	cases := p.report.Cases
	attacks := 0
	for i := range cases {
		attacks += len(cases[i].Rows) + len(cardRows(&cases[i]))
	}
	if len(cases) == 0 || attacks > 1 {
		return nil
	}
	c := &cases[0]
	account := p.account(c)
	if account != nil {
		account[0].Lead = p.number(&c.ID) + p.statusPrefix(c.Status) + account[0].Lead
	}
	return account
}

// appendix returns the sections of the record that follow the statements.
func (p *page) appendix() (list []*section) {
	r := p.report
	if r.Since == 0 {
		list = append(list, &section{ID: "addresses", Heading: p.Text("report.addresses"), Lines: p.addressLines(&r.Cases[0])})
		list = append(list, &section{ID: "evidence", Heading: p.KindName(hotline.KindEvidence), Lines: p.exhibitLines(&r.Cases[0])})
	}
	if r.Notes {
		notes := &section{ID: "notes", Heading: p.Text("report.notes"), Lines: p.noteLines()}
		if notes.Lines == nil {
			notes.Lines = p.nothing()
		}
		list = append(list, notes)
	}
	return slices.DeleteFunc(list, (*section).isEmpty)
}

// caseLine is the line of a case without an attack, in the report of a period.
func (p *page) caseLine(c *board.ReportCase) line {
	return line{Time: minute(c.Opened), Words: board.Shorten(words.IsolateAddresses(p.title(c))),
		Lead: p.number(&c.ID) + p.statusPrefix(c.Status) + p.Precedence(c.Precedence),
		Text: join(p.standing(c), p.incident(c))}
}

// lastLines returns what each party of a case said last. The parties that refuse something come
// first, then those that spoke last, and then we. It leaves out what a table quotes. The brief of
// a period has only the refusals that no situation tells.
func (p *page) lastLines(c *board.ReportCase) []line {
	var parties []hotline.Party
	said := map[hotline.Party][]act{}
	isFolded := slices.ContainsFunc(p.situations, func(t *board.Text) bool { return t.IsFolded })
	for _, a := range slices.Backward(p.actsOf(c)) {
		from := a.Header.From
		isBrief := p.report.Since != 0 || p.flood() != nil
		hasWordsThere := from != p.report.Party || isFreeMessage(c, a)
		isQuoted := p.isInTable(a.ID) && (isBrief || hasWordsThere && !isFolded)
		if !isLast(c, a.ID) || isQuoted || answersRetractedCall(c, a) || isBrief && !mayRefuse(a) {
			continue
		}
		if said[from] == nil {
			parties = append(parties, from)
		}
		said[from] = slices.Insert(said[from], 0, a)
	}
	var refusing, others, ours []line
	for _, party := range parties {
		list := &others
		if slices.ContainsFunc(said[party], mayRefuse) {
			list = &refusing
		} else if party == p.report.Party {
			list = &ours
		}
		for _, a := range said[party] {
			*list = append(*list, p.lastLine(c, a))
		}
	}
	return slices.Concat(refusing, others, ours)
}

// isFreeMessage reports whether an act is a message in its author's own words. Of our statements, a
// table quotes only those.
func isFreeMessage(c *board.ReportCase, a act) bool {
	if a.Header.Kind != hotline.KindText || c.File == nil {
		return false
	}
	x := c.File.Find(a.ID)
	return x != nil && x.Says() == 0 && !x.SaysStopped()
}

// answersRetractedCall finds a reply that would pass for the answer to a later call. The record
// has it.
func answersRetractedCall(c *board.ReportCase, a act) bool {
	return a.answers == hotline.KindConsult && c.File.Retracted(c.File.Find(*a.Header.Re))
}

// lastLine names the addressees of a statement of ours that only some states of the case have got.
func (p *page) lastLine(c *board.ReportCase, a act) line {
	x := p.saying(a)
	lead := p.PartyName(x.from)
	if x.from == p.report.Party && len(x.to) < len(c.Parties) {
		lead = p.Text("console.attack-to", "party", lead, "parties", p.PartyNames(x.to))
	}
	return line{Time: minute(x.at), Lead: p.number(&c.ID) + lead, Text: x.What, Words: board.Shorten(x.Words),
		Translation: board.Shorten(x.Translation), Grave: refuses(&a.Header)}
}

// refuses reports whether the codes of a statement refuse a request.
func refuses(h *hotline.Header) bool {
	isRefused := func(o hotline.Outcome) bool { return o.Result == hotline.ResultRefused }
	return h.Disposition == hotline.Denied || slices.ContainsFunc(h.Outcomes, isRefused)
}

// mayRefuse is also true of the answer to a call for consultations, which says yes or no only in
// its author's words.
func mayRefuse(a act) bool { return refuses(&a.Header) || a.answers == hotline.KindConsult }

func (p *page) title(c *board.ReportCase) string {
	if c.Opening == nil {
		return p.Text("console.case-untitled")
	}
	return p.CaseTitle(&c.Opening.Header, c.Opening.Body, p.report.Party)
}

// incident names the event of a case by its newest coded facts, or returns "".
func (p *page) incident(c *board.ReportCase) string {
	if c.File == nil {
		return ""
	}
	facts := p.newestFacts(c.File)
	return join(p.event(facts), p.sectors(facts))
}

// number returns the number by which the report of a period refers to one of its cases, or "".
func (p *page) number(id *hotline.CaseID) string {
	is := func(c *words.CaseSummary) bool { return id != nil && c.ID == *id }
	i := slices.IndexFunc(p.report.Cases, func(c board.ReportCase) bool { return is(&c.CaseSummary) })
	if i < 0 {
		i = slices.IndexFunc(p.report.Cases, func(c board.ReportCase) bool { return slices.ContainsFunc(casesOf(&c), is) })
	}
	if i < 0 || p.report.Since == 0 {
		return ""
	}
	return "[" + strconv.Itoa(i+1) + "] "
}

// statusPrefix names EXERCISE and TEST, so that no line of a period passes for real.
func (p *page) statusPrefix(s hotline.Status) string {
	if s == hotline.Actual || s == 0 || p.report.Since == 0 {
		return ""
	}
	return p.Status(s) + " "
}

var stateNames = map[words.CaseState]codebook.Key{words.CaseOpen: "console.case-open", words.CaseClosed: "console.case-closed",
	words.CaseRetracted: "console.case-retracted", words.CaseBelow: "console.case-below", words.CaseSettled: "console.case-settled",
	words.CaseState(casefile.Unconfirmed): "console.case-unconfirmed"}

// standing returns the parties of a case, its state and its owner.
func (p *page) standing(c *board.ReportCase) string {
	var names []string
	for _, party := range c.Parties[:min(len(c.Parties), mostParties)] {
		names = append(names, p.PartyName(party))
	}
	state := stateNames[c.State]
	if p.isEndedVote(c) {
		state = "console.case-voted"
	} else if board.LacksConfirmation(&c.CaseSummary) {
		state = "console.case-closed-unconfirmed"
	}
	return join(p.List(names)+others(len(c.Parties)), p.Text(state), p.owner(c))
}

// owner names the owner of a case, if it has one.
func (p *page) owner(c *board.ReportCase) string {
	if c.Notebook.Owner == "" {
		return ""
	}
	return p.OwnerLine(c.Notebook.Owner)
}

// noteLines returns the notes of the period, the newest first.
func (p *page) noteLines() (lines []line) {
	for _, c := range p.report.Cases {
		for _, n := range slices.Backward(c.Notebook.Notes) {
			if n.At >= p.report.Since {
				lines = append(lines, line{Time: minute(n.At), Lead: p.number(&c.ID) + p.Isolate(prose.OneLine(n.By)),
					Text: strings.Join(p.NoteRemarks(&n), " "), Words: quoteLines(n.Text)})
			}
		}
	}
	slices.SortStableFunc(lines, func(a, b line) int { return cmp.Compare(b.Time, a.Time) })
	return lines
}

// mostParties limits the parties that one line names.
const mostParties = 3

func others(parties int) string {
	if parties <= mostParties {
		return ""
	}
	return " +" + strconv.Itoa(parties-mostParties)
}

func join(parts ...string) string {
	return strings.Join(slices.DeleteFunc(parts, func(s string) bool { return s == "" }), " · ")
}

// addressLines gives the sources and the targets of one case. It also counts the sources of a
// flood.
func (p *page) addressLines(c *board.ReportCase) (lines []line) {
	flood := p.flood()
	if flood != nil {
		lines = p.stateLines(flood)
	} else {
		lines = p.sampleLines(c)
	}
	shown := map[string]bool{"": true} // a source that stands in one row is not retracted by another
	var targets []string
	for _, state := range []indicators.ListingState{indicators.Added, indicators.NoLongerListed, indicators.Retracted} {
		byMark := map[string]int{}
		for _, l := range c.Addresses {
			if l.State == indicators.Added && l.Row.Target != "" && !slices.Contains(targets, l.Row.Target) {
				targets = append(targets, l.Row.Target)
			}
			value, mark := cmp.Or(prose.OneLine(l.Indicator+l.Network), l.Row.Source), p.ListingMark(&l)
			n, hasLine := byMark[mark]
			switch {
			case l.State != state || shown[value]:
				continue
			case flood != nil && l.Row.Source != "" && state == indicators.Added: // its state's line stands for it
			case hasLine:
				lines[n].Words += ", " + value
			default:
				byMark[mark] = len(lines)
				lines = append(lines, line{Lead: codebook.Sentence(p.Book.Label("indicators")), Text: mark, Words: value})
			}
			shown[value] = true
		}
	}
	if targets != nil {
		lines = append(lines, line{Lead: codebook.Sentence(p.Say("row-target")), Words: strings.Join(targets, ", ")})
	}
	return lines
}

// mostSources is how many sources of each state the report of a flood names.
const mostSources = 20

// stateLines counts the sources of each state of a flood, and names the busiest.
func (p *page) stateLines(flood *board.Text) (lines []line) {
	for _, row := range flood.Table {
		for _, l := range row.Lines {
			sources := l.Sources.Counted()
			named := sources.Named[:min(len(sources.Named), mostSources)]
			if len(named) == 0 {
				continue
			}
			list := strings.Join(named, ", ")
			if sources.Count > uint64(len(named)) {
				list += ", …"
			}
			lines = append(lines, line{Lead: p.PartyName(l.State), Text: sources.Text(p.Book), Words: list})
		}
	}
	return lines
}

// sampleLines counts the sources of each statement that has only a sample of its rows. The counts
// are not added up, because a later round may repeat a source.
func (p *page) sampleLines(c *board.ReportCase) (lines []line) {
	for _, a := range p.actsOf(c) {
		if history.TrafficOf(a.Body).Omitted == 0 || a.retracted {
			continue
		}
		count := history.SourcesIn(a.Body)
		if x := cmp.Or(c.File, new(casefile.File)).Find(a.ID); x != nil && x.Body != nil {
			count = history.SourcesOf(c.File, x)
		}
		if count.Count > 0 {
			lines = append(lines, line{Time: minute(a.Time()), Lead: count.Text(p.Book)})
		}
	}
	return lines
}

// markLines says what is disputed or late in a case. The ledger adds what it knows of our own
// missed deadlines: when the duty was done, and why it was late.
func (p *page) markLines(c *board.ReportCase) (lines []line) {
	var late []desk.LateView
	if c.Latest != nil {
		late = c.Latest.Late
	}
	prefix := p.number(&c.ID) + p.statusPrefix(c.Status)
	explained := map[int]bool{}
	var marks []history.CaseMark
	for _, x := range casesOf(c) {
		marks = append(marks, x.Marks...)
	}
	for _, m := range marks {
		l := line{Time: minute(m.Time), Lead: prefix + p.Mark(m), Grave: true}
		if i := slices.IndexFunc(c.Entries, func(e *words.Entry) bool { return e.ID == m.About }); i >= 0 {
			e := c.Entries[i]
			l.Text = p.Text("report.objects", "time", minute(e.Time()), "subject",
				p.Text("console.from", "kind", p.KindName(e.Header.Kind), "party", p.PartyName(e.Header.From)))
		}
		if i := slices.IndexFunc(late, func(x desk.LateView) bool { return x.Subject == m.About }); i >= 0 &&
			m.Kind == history.Missed && m.Party == p.report.Party {
			l.Text, explained[i] = join(l.Text, p.lateness(&late[i])), true
		}
		lines = append(lines, l)
	}
	for i := range late {
		if !explained[i] {
			lines = append(lines, line{Time: minute(late[i].Due), Lead: prefix + p.Say("overdue"), Grave: true,
				Text: join(string(late[i].Peer), p.lateness(&late[i]))})
		}
	}
	return lines
}

func (p *page) lateness(l *desk.LateView) string {
	text := p.Say("recorded-undone", "duty", p.Duty(l.Class), "due", minute(l.Due))
	if l.Done != 0 {
		text = p.Say("recorded", "duty", p.Duty(l.Class), "due", minute(l.Due), "done", minute(l.Done))
	}
	if l.Reason != "" {
		text = join(text, p.Word(codebook.Reasons, string(l.Reason)))
	}
	return text
}
