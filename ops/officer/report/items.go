package report

import (
	"cmp"
	"slices"
	"strconv"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/board"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/ops/officer/seq"
	"example.org/hotline/ops/officer/words"
)

// decideLines returns what our party must decide or do, whichever officer does it. Alarms come first,
// then the decisions that only a director can take and the attacks. The technicians' work and
// practice come last.
func (p *page) decideLines() []line {
	var alarms, others, findings, practice []board.Item
	for _, it := range p.board.Rest.In(board.AlarmSection, board.OursSection, board.ColleagueSection, board.WaitingSection) {
		switch {
		case it.Section == board.WaitingSection && !isCall(it):
		case p.statusPrefix(it.Status) != "":
			practice = append(practice, it)
		case it.IsFinding():
			findings = append(findings, it)
		case it.Rings && it.Task.Urgency().IsUrgent():
			alarms = append(alarms, it)
		default:
			others = append(others, it)
		}
	}
	todo := func(isPractice bool) []line {
		return p.todoLines(func(t *board.Text, in board.Section) bool {
			return in != board.LaterSection && (p.statusPrefix(t.Status) != "") == isPractice
		})
	}
	lines := slices.Concat(p.itemLines(alarms), todo(false), p.itemLines(others),
		p.itemLines(findings), todo(true), p.itemLines(practice))
	if p.report.Since == 0 {
		lines = append(lines, p.standingOrders(&p.report.Cases[0])...)
	}
	return lines
}

// laterLines returns what we must do with more than a day left.
func (p *page) laterLines() []line {
	isLater := func(_ *board.Text, in board.Section) bool { return in == board.LaterSection }
	return append(p.todoLines(isLater), p.itemLines(p.board.Rest.In(board.LaterSection))...)
}

// isCall reports whether one of our officers must telephone about an item for which we wait.
func isCall(it board.Item) bool { return it.Task != nil && it.Task.Item.Step == desk.StepTelephone }

// itemLines returns a line for each item, except for marked cases, which have a section of their
// own. Equal tasks of one case share a line, with the earliest deadline.
func (p *page) itemLines(items []board.Item) (lines []line) {
	type key struct {
		name string
		in   hotline.CaseID
	}
	type group struct {
		first    board.Item
		count    uint64
		deadline hotline.Time
	}
	var order []key
	groups := map[key]*group{}
	for _, it := range items {
		if it.Kind == board.MarkedCaseItem {
			continue
		}
		k := key{p.itemName(it), *cmp.Or(it.Case, new(hotline.CaseID))}
		g := groups[k]
		if g == nil {
			g = &group{first: it}
			groups[k] = g
			order = append(order, k)
		}
		if t := it.Task; t != nil {
			g.count += t.Count
			if t.Deadline != 0 && (g.deadline == 0 || t.Deadline < g.deadline) {
				g.deadline = t.Deadline
			}
		}
	}
	for _, k := range order {
		g := groups[k]
		l := line{Lead: p.number(g.first.Case) + k.name}
		if t := g.first.Task; t != nil {
			l.Text, l.Words = p.Advice(&t.Item), p.subjectOf(t)
		}
		if g.count > 1 {
			l.Lead += " " + p.Isolate("×"+strconv.FormatUint(g.count, 10))
		}
		lines = append(lines, p.withDeadline(l, g.deadline))
	}
	return lines
}

// withDeadline gives a line a deadline, unless that is 0.
func (p *page) withDeadline(l line, deadline hotline.Time) line {
	if deadline != 0 {
		l.Time, l.Grave = minute(deadline), deadline < p.report.Made
	}
	if l.Grave {
		l.Text = join(p.Say("overdue"), l.Text)
	}
	return l
}

func (p *page) itemName(it board.Item) string {
	kind, urgency := "", ""
	if it.Task != nil {
		t := *it.Task
		if t.Action == board.Release {
			t.Action = 0 // the reader need not be the officer who signs
		}
		it.Task, kind = &t, p.graveKind(&t)
	}
	if it.Task != nil && (it.Precedence == hotline.Flash || it.Precedence == hotline.Immediate) {
		urgency = p.Precedence(it.Precedence)
	}
	return join(p.statusPrefix(it.Status)+it.Name(p.Formatter), kind, urgency)
}

// subjectOf returns the title of what a task is about, unless the table of attacks has it.
func (p *page) subjectOf(t *board.Task) string {
	isInTable := slices.ContainsFunc(p.report.Cases, func(c board.ReportCase) bool {
		return c.Rows != nil && p.number(&c.ID) == p.number(t.Case)
	})
	if t.Header == nil || isInTable {
		return ""
	}
	return board.Shorten(words.IsolateAddresses(p.CaseTitle(t.Header, t.Body, p.report.Party)))
}

// marksOfOtherCases returns a line for each disputed or late case that the report has not read.
func (p *page) marksOfOtherCases() (lines []line) {
	for _, it := range p.list.Items {
		if it.Kind == board.MarkedCaseItem && p.number(it.Case) == "" {
			lines = append(lines, line{Time: minute(it.Marked.Marks[0].Time), Grave: true,
				Lead: p.statusPrefix(it.Status) + it.Name(p.Formatter), Text: p.Isolate(string(it.Case.Party) + "/" + it.Case.ID.Short())})
		}
	}
	return lines
}

// legalDecision is what we must decide if a state will stop an attack on us only on a legal
// request.
type legalDecision struct {
	text  codebook.Key // "" if there is nothing to decide
	party hotline.Party
}

func (p *page) legalDecisionIn(a *casefile.Attack) legalDecision {
	w := a.WordOf(a.Other)
	refuses := a.Victim == p.report.Party && a.GoesOn() && w.Answer == casefile.Declined
	if !refuses || hotline.AsReply(w.Body).Ground != codeOf("ground", "needs-legal-request") {
		return legalDecision{}
	}
	switch isPassedBack := prose.PassesRefusalBack(hotline.AsReply(w.Body)); {
	case isPassedBack && a.LeadsTo != "":
		return legalDecision{"report.decide-legal", a.LeadsTo}
	case isPassedBack || w.OnTrail:
		return legalDecision{"report.decide-legal-on-trail", a.Other}
	}
	return legalDecision{"report.decide-legal", a.Other}
}

// legalDecisions words those of a situation. States for which the same is to decide share a text.
func (p *page) legalDecisions(s *board.Situation) (texts []string) {
	all := seq.Map(s.Lines, func(l *board.Line) legalDecision { return p.legalDecisionIn(l.Attack) })
	for _, same := range seq.Group(all, func(d legalDecision) codebook.Key { return d.text }) {
		if same[0].text != "" {
			states := p.List(seq.Unique(seq.Map(same, func(d legalDecision) string { return p.PartyName(d.party) })))
			texts = append(texts, p.Text(same[0].text, "to", states, "party", states))
		}
	}
	return texts
}

// standingOrders returns what we must do in a case although no task says so: defend against an
// attack of which we were warned, and see a request through that we have passed on.
func (p *page) standingOrders(c *board.ReportCase) (lines []line) {
	if slices.ContainsFunc(c.Attacks, func(a casefile.Attack) bool {
		return a.Victim == p.report.Party && a.GoesOn() && c.File.Alert(a.Other, a.Victim) != nil
	}) {
		lines = append(lines, line{Text: p.Text("console.step-act", "label", p.Label)})
	}
	if c.Move.Do == "stop" && p.passedOn(c) != "" && !slices.Contains(c.Movers, p.report.Party) {
		lines = append(lines, line{Text: p.Text("report.pass-back", "parties", p.PartyNames(c.Movers))})
	}
	return lines
}

// graveKind names the statement that waits for an acknowledgement if it is grave, so that a call
// for consultations is not counted among the messages.
func (p *page) graveKind(t *board.Task) string {
	for _, c := range p.report.Cases {
		for _, e := range c.Entries {
			if e.ID == t.Subject && t.Class == hotline.DutyAcknowledge && t.Count == 1 && isGrave(&e.Header) {
				return p.KindName(e.Header.Kind)
			}
		}
	}
	return ""
}

// isGrave reports whether a statement is more than a part of the conversation.
func isGrave(h *hotline.Header) bool {
	graveKinds := []hotline.Kind{hotline.KindDispute, hotline.KindConsult, hotline.KindSuspension, hotline.KindFinal, hotline.KindRetract}
	return casefile.IsAlert(h.Kind) || len(h.Requests)+len(h.Outcomes) > 0 || slices.Contains(graveKinds, h.Kind)
}
