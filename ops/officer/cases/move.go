package cases

import (
	"cmp"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/board"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/words"
)

// moveOf returns who has the turn in some attacks that are in the same state, and what they must
// do. owed holds the duties of their row.
func moveOf(attacks []casefile.Attack, owed []desk.DutyView, self hotline.Party) (movers []hotline.Party, move words.CaseAction) {
	for _, a := range attacks {
		movers = append(movers, a.Movers...)
	}
	a := &attacks[0]
	move = words.CaseAction{Do: string(a.Move), Step: a.Step}
	switch {
	case movers == nil:
		return nil, move
	case a.Move == casefile.MoveTell && a.GoesOn():
		move.Do, move.Form = "form", a.Step.Form
	case a.Move == casefile.MoveReport:
		move.Do = string(casefile.MoveStop) // applies if no duty to report is found below
		reports := slices.DeleteFunc(slices.Clone(owed), func(d desk.DutyView) bool {
			return !isReportDuty(d) || (history.WhoOwes(d.Class) == history.OwedByUs) != (a.Other == self)
		})
		if parties, report := owing(reports, self); parties != nil {
			move = report
		}
	}
	return history.SortedParties(movers), move
}

// showOwedReply makes it our move if we owe the reply to a corrected request, although our answer
// to the old one has given the victim the turn. The row must not tell us to wait while our deadline
// runs. The victim's desk still shows the victim's turn.
func showOwedReply(row *board.AttackRow, self hotline.Party) {
	step := row.First.FirstReplyStep(self)
	if step == nil || row.Movers == nil || slices.Contains(row.Movers, self) {
		return
	}
	row.First.Step, row.Movers, row.Calm = step, []hotline.Party{self}, false
	row.Move = words.CaseAction{Do: "form", Form: step.Form, Step: step}
	for n, d := range row.Owed {
		if d.Class == hotline.DutyReply && d.Subject == step.About.ID {
			row.Move.Duty = &row.Owed[n]
		}
	}
}

// nextMove returns who must act next in a case, and how. The gravest attack in which somebody must
// act decides that. If there is none, the duties and steps of the case decide.
func nextMove(c *board.Case, v casefile.Viewpoint) ([]hotline.Party, words.CaseAction) {
	for _, row := range c.AttackRows {
		if row.Movers != nil {
			return row.Movers, row.Move
		}
	}
	return nextDutyOrStep(&c.CaseSummary, v)
}

func nextDutyOrStep(c *words.CaseSummary, v casefile.Viewpoint) ([]hotline.Party, words.CaseAction) {
	self := v.Self
	// Nobody has to move for a statement on its way that needs no acknowledgement.
	owed := slices.DeleteFunc(slices.Clone(c.Owed), func(d desk.DutyView) bool {
		if d.Class.AwaitsReport() && c.File.AbsenceOf(v, d.Peer, d.Subject).IsAbsent() {
			return true // its missed deadline is listed, but nobody should wait for it
		}
		x := c.File.Find(d.Subject)
		if (d.Class == hotline.DutySupplement || d.Class == hotline.DutyProgress) && v.Convention.Terms.Final != 0 {
			return c.File.IsOver(d.Subject) // the final report does for these
		}
		return d.Class == hotline.DutyDeliver && x != nil && !x.Kind.Rules().OpensAck
	})
	notOursToRead := func(d desk.DutyView) bool { return d.Class != hotline.DutyAcknowledge }
	for _, later := range []func(desk.DutyView) bool{notOursToRead, isReportDuty} {
		if parties, move := owing(slices.DeleteFunc(slices.Clone(owed), later), self); parties != nil {
			return parties, move
		}
	}
	steps := slices.DeleteFunc(c.File.AllSteps(v), func(s casefile.Step) bool { return s.Idle })
	if n := slices.IndexFunc(steps, func(s casefile.Step) bool { return s.Form != 0 }); n >= 0 {
		return []hotline.Party{self}, words.CaseAction{Do: "form", Form: steps[n].Form, Step: &steps[n]}
	}
	if len(steps) > 0 {
		d := &desk.DutyView{Class: steps[0].Duty, Peer: steps[0].Party}
		return []hotline.Party{d.Peer}, words.CaseAction{Do: "duty", Duty: d}
	}
	return owing(owed, self)
}

// owing returns the duty that is due first, and all who owe one of its class.
func owing(duties []desk.DutyView, self hotline.Party) (parties []hotline.Party, move words.CaseAction) {
	if len(duties) == 0 {
		return nil, move
	}
	first := slices.MinFunc(duties, func(a, b desk.DutyView) int { return cmp.Compare(a.Deadline, b.Deadline) })
	for _, d := range duties {
		if history.WhoOwes(d.Class) == history.OwedByUs {
			d.Peer = self
		}
		if d.Class == first.Class {
			parties = append(parties, d.Peer)
		}
	}
	return history.SortedParties(parties), words.CaseAction{Do: "duty", Duty: &first}
}

func isReportDuty(d desk.DutyView) bool { return slices.Contains(casefile.ReportDuties, d.Class) }
