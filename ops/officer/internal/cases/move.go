package cases

import (
	"cmp"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/internal/history"
	"example.org/hotline/ops/officer/view"
)

// nextMove returns who must act next in some attacks of a case, and how. Without one that needs a
// move, the duties and steps of the case decide, and the reports that can wait for days come last.
func nextMove(c *view.CaseSummary, v casefile.Viewpoint, attacks []casefile.Attack) ([]hotline.Party, view.CaseAction) {
	if replyToPassBack(c.File, v, attacks) != nil {
		return []hotline.Party{v.Self}, view.CaseAction{Do: "form", Form: hotline.KindReply}
	}
	for _, m := range []casefile.Move{casefile.MoveStop, casefile.MoveDecide, casefile.MoveConfirm, casefile.MoveAsk} {
		if parties := moversOf(attacks, m); parties != nil {
			return parties, view.CaseAction{Do: string(m)}
		}
	}
	if parties, move := nextDutyOrStep(c, v); parties != nil {
		return parties, move
	}
	if warners := moversOf(attacks, casefile.MoveReport); warners != nil { // of whom the terms demand no report
		return warners, view.CaseAction{Do: string(casefile.MoveStop)}
	}
	return nil, view.CaseAction{}
}

// replyToPassBack returns the step of a reply that gives the victim of one of the attacks the
// further states' answers, or nil.
func replyToPassBack(f *casefile.File, v casefile.Viewpoint, attacks []casefile.Attack) *casefile.Step {
	for _, a := range attacks {
		if v.Linked == nil || !a.GoesOn() || a.Other != v.Self || a.Stop == nil {
			continue
		}
		if s := f.Next(v, a.Stop.ID); s != nil && s.Do == casefile.PassBack && s.Form == hotline.KindReply {
			return s
		}
	}
	return nil
}

func moversOf(attacks []casefile.Attack, m casefile.Move) (parties []hotline.Party) {
	for _, a := range attacks {
		if a.Move == m {
			parties = append(parties, a.Movers...)
		}
	}
	return history.SortedParties(parties)
}

func nextDutyOrStep(c *view.CaseSummary, v casefile.Viewpoint) ([]hotline.Party, view.CaseAction) {
	self := v.Self
	// Nobody has to move for an acknowledgement that is on its way.
	owed := slices.DeleteFunc(slices.Clone(c.Owed), func(d desk.DutyView) bool {
		x := c.File.Find(d.Subject)
		if (d.Class == hotline.DutySupplement || d.Class == hotline.DutyProgress) && v.Convention.Terms.Final != 0 {
			return c.File.IsOver(d.Subject) // the final report does for these
		}
		return d.Class == hotline.DutyDeliver && x != nil && x.Kind == hotline.KindAcknowledgement
	})
	notOursToRead := func(d desk.DutyView) bool { return d.Class != hotline.DutyAcknowledge }
	for _, later := range []func(desk.DutyView) bool{notOursToRead, isReportDuty} {
		if parties, move := owing(slices.DeleteFunc(slices.Clone(owed), later), self); parties != nil {
			return parties, move
		}
	}
	steps := c.File.AllSteps(v)
	if n := slices.IndexFunc(steps, func(s casefile.Step) bool { return s.Form != 0 }); n >= 0 {
		return []hotline.Party{self}, view.CaseAction{Do: "form", Form: steps[n].Form}
	}
	if len(steps) > 0 {
		d := &desk.DutyView{Class: steps[0].Duty, Peer: steps[0].Party}
		return []hotline.Party{d.Peer}, view.CaseAction{Do: "duty", Duty: d}
	}
	return owing(owed, self)
}

// owing returns the duty that is due first, and all who owe one of its class.
func owing(duties []desk.DutyView, self hotline.Party) (parties []hotline.Party, move view.CaseAction) {
	if len(duties) == 0 {
		return nil, move
	}
	first := slices.MinFunc(duties, func(a, b desk.DutyView) int { return cmp.Compare(a.Deadline, b.Deadline) })
	for _, d := range duties {
		if view.WhoOwes(d.Class) == view.Ours {
			d.Peer = self
		}
		if d.Class == first.Class {
			parties = append(parties, d.Peer)
		}
	}
	return history.SortedParties(parties), view.CaseAction{Do: "duty", Duty: &first}
}

func isReportDuty(d desk.DutyView) bool { return slices.Contains(casefile.ReportDuties, d.Class) }
