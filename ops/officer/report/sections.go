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
	"example.org/hotline/ops/internal/prose"
	"example.org/hotline/ops/officer/view"
)

// section is a heading with a list.
type section struct {
	ID, Heading string
	Account     []paragraph // above the lines
	Lines       []*line
	most        int // lines that the section gets before the statements have theirs
}

// shown counts the lines that have got room on the page.
func (s *section) shown() (n int) {
	for _, l := range s.Lines {
		n += min(l.rows, 1)
	}
	return n
}

// spare returns the shown lines that a full page may take away.
func (s *section) spare() []*line {
	return slices.DeleteFunc(slices.Clone(s.Lines), func(l *line) bool { return l.rows == 0 || l.stays })
}

func (s *section) isEmpty() bool { return s.Account == nil && s.shown() == 0 }

// paragraph is some sentences, of which the first are in bold.
type paragraph struct{ Lead, Text string }

// line is an element of a list.
type line struct {
	Time  string // a deadline, or when it happened
	Lead  string // in bold
	Text  string
	Words string // another party's or a colleague's own
	Grave bool

	routine bool // a deadline that can wait, which is the first thing that a full page leaves out
	stays   bool // the reader must see it, so it leaves the page only with its case
	passage
}

func (l *line) lead() string { return l.Lead + " · " + l.Text }

// addSections lays out all but the timeline and the statements. A section without content is left
// out, except that the page says when nothing is to be decided.
func (p *page) addSections() {
	r := p.report
	happened := &section{ID: "happened", Heading: p.Text("report.happened"), most: len(r.Cases) + 5}
	last := &section{ID: "last", Heading: p.Text("report.last"), most: mostLastWords}
	marked := &section{ID: "marked", Heading: p.Say("marked"), most: 6}
	cases := &section{ID: "cases", Heading: p.Text("report.cases"), most: len(r.Cases)}
	for i := range r.Cases {
		c := &r.Cases[i]
		if r.Since == 0 {
			happened.Account, happened.Lines, last.Lines = p.account(c), p.voteLines(c), p.lastLines(c)
			if lines := p.addressLines(c); lines != nil {
				p.Addresses = &section{ID: "addresses", Heading: p.Text("report.addresses"), Lines: lines, most: 5}
			}
		} else if c.Rows == nil {
			cases.Lines = append(cases.Lines, &line{Time: minute(c.Opened), Words: p.title(c),
				Lead: p.number(&c.ID) + p.statusPrefix(c.Status) + p.Precedence(c.Precedence),
				Text: join(p.standing(c), p.incident(c))})
		}
		marked.Lines = append(marked.Lines, p.markLines(c)...)
	}
	p.Attacks = p.attackTable()
	// There is room for one account only. Beside several attacks it would pass for all of them.
	hasCard := slices.ContainsFunc(r.Cases, func(c view.ReportCase) bool { return cardRows(&c) != nil })
	several := r.Since != 0 && p.Attacks != nil && (len(p.Attacks.lines()) > 1 || hasCard)
	if r.Since != 0 && len(r.Cases) > 0 && !several {
		c := &r.Cases[0]
		if happened.Account = p.account(c); happened.Account != nil {
			happened.Account[0].Lead = p.number(&c.ID) + p.statusPrefix(c.Status) + happened.Account[0].Lead
		}
	}
	decide := &section{ID: "decide", Heading: p.Text("report.decide", "party", p.PartyName(r.Party)),
		Lines: p.taskLines(r.Ours), most: 8}
	timed := 0 // a full page cuts the list at its end, and urgent deadlines stay before all else
	for n, l := range decide.Lines {
		if l.Time != "" && !l.routine {
			timed = n + 1
		}
	}
	decide.Lines = slices.Insert(decide.Lines, timed, p.legalLines()...)
	if r.Since == 0 {
		decide.Lines = append(decide.Lines, p.standingOrders(&r.Cases[0])...)
	}
	wait := &section{ID: "wait", Heading: p.Text("console.we-wait"), Lines: p.taskLines(r.Theirs), most: 4}
	p.Lead = slices.DeleteFunc([]*section{happened, cases, last, decide, wait, marked},
		func(s *section) bool { return (s != happened || several) && s != decide && s.Lines == nil })
	if r.Notes {
		p.Record = []*section{{ID: "notes", Heading: p.Text("report.notes"), Lines: p.noteLines(), most: 6}}
	}
	for _, s := range slices.Concat(p.Lead, p.Record) {
		if s.Account == nil && s.Lines == nil {
			s.Lines, s.most = []*line{{Text: p.Text("report.nothing")}}, 1
		}
	}
}

const mostLastWords = 4

// lastLines returns the newest statement that stands of each party, the newest first. It names the
// addressees of one that only some states of the case have got.
func (p *page) lastLines(c *view.ReportCase) (lines []*line) {
	seen := map[hotline.Party]bool{}
	for _, x := range slices.Backward(p.Said) {
		if x.weight > minor && !x.Retracted && !seen[x.from] {
			seen[x.from], x.last = true, len(lines) < mostLastWords
			lead := p.PartyName(x.from)
			if x.from == p.report.Party && x.to != nil && len(x.to) < len(c.Parties) {
				lead = p.Text("console.attack-to", "party", lead, "parties", p.PartyNames(x.to))
			}
			lines = append(lines, &line{Time: minute(x.at), Lead: lead, Text: x.What, Words: x.Words, stays: x.last})
		}
	}
	return lines
}

func (p *page) title(c *view.ReportCase) string {
	if c.Opening == nil {
		return p.Text("console.case-untitled")
	}
	return p.CaseTitle(&c.Opening.Header, c.Opening.Body, p.report.Party)
}

// incident names the event of a case by its newest coded facts, or returns "". A page that is down
// to its smallest type names only the sectors.
func (p *page) incident(c *view.ReportCase) string {
	if c.File == nil {
		return ""
	}
	facts := p.newestFacts(c.File)
	sectors := p.List(p.TranslateCodes("sector", facts.Sectors))
	if p.Points == recordSize {
		return sectors
	}
	return join(p.event(facts), sectors)
}

// legalLines returns a line for each state that will stop an attack on us only on a legal request.
func (p *page) legalLines() (lines []*line) {
	legal := codeOf("ground", "needs-legal-request")
	for i := range p.report.Cases {
		c := &p.report.Cases[i]
		earlier := len(lines)
		var attacks []casefile.Attack
		for _, x := range casesOf(c) {
			attacks = append(attacks, x.Attacks...)
		}
		for _, a := range attacks {
			w := a.WordOf(a.Other)
			if a.Victim != p.report.Party || !a.GoesOn() || w.Answer != casefile.Declined || hotline.AsReply(w.Body).Ground != legal {
				continue
			}
			text := p.Text("report.decide-legal", "to", p.PartyName(a.Other))
			switch isPassedBack := prose.PassesRefusalBack(hotline.AsReply(w.Body)); {
			case isPassedBack && a.LeadsTo != "":
				text = p.Text("report.decide-legal", "to", p.PartyName(a.LeadsTo))
			case isPassedBack || w.OnTrail:
				text = p.Text("report.decide-legal-on-trail", "party", p.PartyName(a.Other))
			}
			prefix := p.statusPrefix(c.Status)
			lines = append(lines, &line{routine: prefix != "", stays: prefix == "" && len(lines)-earlier < mostRequests,
				Lead: p.number(&c.ID) + prefix + text})
		}
	}
	return lines
}

// number returns the number by which the report of a period refers to one of its cases, or "".
func (p *page) number(id *hotline.CaseID) string {
	is := func(c *view.CaseSummary) bool { return id != nil && c.ID == *id }
	i := slices.IndexFunc(p.report.Cases, func(c view.ReportCase) bool { return is(&c.CaseSummary) })
	if i < 0 {
		i = slices.IndexFunc(p.report.Cases, func(c view.ReportCase) bool { return slices.ContainsFunc(casesOf(&c), is) })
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

var stateNames = map[view.CaseState]codebook.Key{view.CaseOpen: "console.case-open", view.CaseClosed: "console.case-closed",
	view.CaseRetracted: "console.case-retracted", view.CaseBelow: "console.case-below", view.CaseSettled: "console.case-settled",
	view.CaseState(casefile.Unconfirmed): "console.case-unconfirmed"}

// standing returns the parties of a case, its state and its owner.
func (p *page) standing(c *view.ReportCase) string {
	var names []string
	for _, party := range c.Parties[:min(len(c.Parties), mostParties)] {
		names = append(names, p.PartyName(party))
	}
	return join(p.List(names)+others(len(c.Parties)), p.Text(stateNames[c.State]), p.owner(c))
}

// owner names the owner of a case, if it has one.
func (p *page) owner(c *view.ReportCase) string {
	if c.Notebook.Owner == "" {
		return ""
	}
	return p.OwnerLine(c.Notebook.Owner)
}

// standingOrders returns what we must do in a case although no task says so: defend against an
// attack of which we were warned, and see a request through that we have passed on.
func (p *page) standingOrders(c *view.ReportCase) (lines []*line) {
	if slices.ContainsFunc(c.Attacks, func(a casefile.Attack) bool {
		return a.Victim == p.report.Party && a.GoesOn() && c.File.Alert(a.Other, a.Victim) != nil
	}) {
		lines = append(lines, &line{Text: p.Text("console.step-act", "label", p.Label), routine: true})
	}
	if c.Move.Do == "stop" && p.passedOn(c) != "" && !slices.Contains(c.Movers, p.report.Party) {
		lines = append(lines, &line{Text: p.Text("report.pass-back", "parties", p.PartyNames(c.Movers))})
	}
	return lines
}

// noteLines returns the notes of the period, the newest first.
func (p *page) noteLines() (lines []*line) {
	for _, c := range p.report.Cases {
		p.left.lines += c.Notebook.Count - len(c.Notebook.Notes)
		for _, n := range slices.Backward(c.Notebook.Notes) {
			if n.At >= p.report.Since {
				lines = append(lines, &line{Time: minute(n.At), Lead: p.number(&c.ID) + p.Isolate(view.OneLine(n.By)),
					Text: strings.Join(p.NoteRemarks(&n), " "), Words: strings.Join(strings.Fields(view.OneLine(n.Text)), " ")})
			}
		}
	}
	slices.SortStableFunc(lines, func(a, b *line) int { return cmp.Compare(b.Time, a.Time) })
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

// addressLines gives the sources and the targets of one case.
func (p *page) addressLines(c *view.ReportCase) (lines []*line) {
	shown := map[string]bool{"": true} // a source that stands in one row is not retracted by another
	var targets []string
	for _, state := range []indicators.ListingState{indicators.Added, indicators.NoLongerListed, indicators.Retracted} {
		byMark := map[string]*line{}
		for _, l := range c.Addresses {
			if l.State == indicators.Added && l.Row.Target != "" && !slices.Contains(targets, l.Row.Target) {
				targets = append(targets, l.Row.Target)
			}
			value, mark := cmp.Or(view.OneLine(l.Indicator+l.Network), l.Row.Source), p.ListingMark(&l)
			switch {
			case l.State != state || shown[value]:
				continue
			case byMark[mark] == nil:
				byMark[mark] = &line{Lead: codebook.Sentence(p.Book.Label("indicators")), Text: mark, Words: value}
				lines = append(lines, byMark[mark])
			default:
				byMark[mark].Words += ", " + value
			}
			shown[value] = true
		}
	}
	if targets != nil {
		lines = append(lines, &line{Lead: codebook.Sentence(p.Say("row-target")), Words: strings.Join(targets, ", ")})
	}
	return lines
}

func (p *page) voteLines(c *view.ReportCase) (lines []*line) {
	for _, q := range c.Questions {
		lines = append(lines, &line{Time: minute(q.Count.Closes), Lead: p.Text("console.case-count"), Text: p.VoteSummary(q.Count)})
	}
	return lines
}

// markLines says what is disputed or late in a case. The ledger adds what it knows of our own
// missed deadlines: when the duty was done, and why it was late.
func (p *page) markLines(c *view.ReportCase) (lines []*line) {
	var late []desk.LateView
	if c.Latest != nil {
		late = c.Latest.Late
	}
	prefix := p.number(&c.ID) + p.statusPrefix(c.Status)
	explained := map[int]bool{}
	var marks []view.CaseMark
	for _, x := range casesOf(c) {
		marks = append(marks, x.Marks...)
	}
	for _, m := range marks {
		l := &line{Time: minute(m.Time), Lead: prefix + p.Mark(m), Grave: true}
		if i := slices.IndexFunc(c.Entries, func(e *view.Entry) bool { return e.ID == m.About }); i >= 0 {
			e := c.Entries[i]
			l.Text = p.Text("report.objects", "time", minute(e.Time()), "subject",
				p.Text("console.from", "kind", p.KindName(e.Header.Kind), "party", p.PartyName(e.Header.From)))
		}
		if i := slices.IndexFunc(late, func(x desk.LateView) bool { return x.Subject == m.About }); i >= 0 &&
			m.Kind == view.Missed && m.Party == p.report.Party {
			l.Text, explained[i] = join(l.Text, p.lateness(&late[i])), true
		}
		lines = append(lines, l)
	}
	for i := range late {
		if !explained[i] {
			lines = append(lines, &line{Time: minute(late[i].Due), Lead: prefix + p.Say("overdue"), Grave: true,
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

// taskLines returns a line for each task. Equal tasks of one case share a line, with the earliest
// deadline.
func (p *page) taskLines(tasks []view.Task) (lines []*line) {
	type key struct {
		name string
		in   hotline.CaseID
	}
	first, count := map[key]*view.Task{}, map[key]uint64{}
	var order []key
	// A full page cuts the list at its end.
	for _, t := range slices.SortedStableFunc(slices.Values(tasks), func(a, b view.Task) int { return p.rank(&a) - p.rank(&b) }) {
		if t.Action == view.Release {
			t.Action = 0 // the reader need not be the officer who signs
		}
		k := key{name: join(p.statusPrefix(t.Status)+p.TaskName(&t), p.graveKind(&t))}
		if t.Case != nil {
			k.in = *t.Case
		} else if t.Precedence == hotline.Flash {
			k.name = join(k.name, p.Precedence(t.Precedence))
		}
		if x := first[k]; x == nil {
			first[k], order = &t, append(order, k)
		} else if t.Deadline != 0 && t.Deadline < x.Deadline {
			x.Deadline = t.Deadline
		}
		count[k] += t.Count
	}
	for _, k := range order {
		t := first[k]
		l := &line{Lead: p.number(t.Case) + k.name, Text: p.Advice(&t.Item)}
		if count[k] > 1 {
			l.Lead += " " + p.Isolate("×"+strconv.FormatUint(count[k], 10))
		}
		if t.Deadline != 0 {
			l.Time, l.Grave = minute(t.Deadline), t.Deadline < p.report.Made
		}
		l.routine = p.isRoutine(t)
		l.stays = p.isLateFlashWithoutCase(t) && len(lines) < mostParties
		if l.Grave {
			l.Text = join(p.Say("overdue"), l.Text)
		}
		if t.Header != nil && p.number(t.Case) == "" {
			l.Words = p.CaseTitle(t.Header, t.Body, p.report.Party)
		}
		lines = append(lines, l)
	}
	return lines
}

// isRoutine reports whether a task is practice among real cases, or has a deadline that has not
// passed and is of the lowest urgency, like those of the reports. So is waiting, within its term,
// for the receipt, the acknowledgement or the reply to anything but a FLASH.
func (p *page) isRoutine(t *view.Task) bool {
	waits := slices.Contains([]hotline.Duty{hotline.DutyDeliver, hotline.DutyAwait, hotline.DutyAwaitReply}, t.Class) &&
		t.Precedence != hotline.Flash
	return p.statusPrefix(t.Status) != "" ||
		t.Class != 0 && !t.Stop && t.Deadline >= p.report.Made && (waits || t.Urgency().Precedence == hotline.Routine)
}

// isLateFlashWithoutCase reports whether a task is overdue and of the highest urgency, and no row
// of a case would tell of it if a full page left it out.
func (p *page) isLateFlashWithoutCase(t *view.Task) bool {
	return t.Case == nil && t.Status == hotline.Actual && t.Precedence == hotline.Flash &&
		t.Deadline != 0 && t.Deadline < p.report.Made
}

// rank puts first what is urgent and overdue, and last what is only practice.
func (p *page) rank(t *view.Task) int {
	switch {
	case p.statusPrefix(t.Status) != "":
		return 3
	case p.isRoutine(t):
		return 2
	case p.isLateFlashWithoutCase(t):
		return -1
	case t.Urgency().IsUrgent() && t.Deadline != 0 && t.Deadline < p.report.Made:
		return 0
	}
	return 1
}

// graveKind names the statement that waits for an acknowledgement if it is grave, so that a call
// for consultations is not counted among the messages.
func (p *page) graveKind(t *view.Task) string {
	for _, c := range p.report.Cases {
		for _, e := range c.Entries {
			if e.ID == t.Subject && t.Class == hotline.DutyAcknowledge && t.Count == 1 && p.weigh(e) == grave {
				return p.KindName(e.Header.Kind)
			}
		}
	}
	return ""
}
