package board

import (
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/words"
)

// Only a victim can confirm that an attack has ended. The other state's report takes the attack off
// the lists, so the desk asks the victim, and shows no all-clear until it has answered.

// EndMark is the code of Facts.State that says "ended".
var EndMark = uint8(slices.Index(hotline.FactCodes["state"], "ended") + 1)

// SaysEnded reports whether a body marks its event as ended.
func SaysEnded(body hotline.Body) bool { return markOf(body) == EndMark }

func markOf(body hotline.Body) uint8 {
	if progress, ok := body.(*hotline.Progress); ok {
		return progress.State
	}
	if facts := history.FactsOf(body); facts != nil {
		return facts.State
	}
	return 0
}

// ReportOfEnd returns the report in which the other state now tells our party that an attack on it
// has ended. It returns nil if there is none, or if we have said since what we see.
func ReportOfEnd(a *casefile.Attack, self hotline.Party) *casefile.Statement {
	isVictim := a.Victim == self && !a.PassedOn && !slices.Contains(a.Origins, self)
	if !isVictim || a.Traffic == casefile.Ended || a.Absence.IsAbsent() {
		return nil
	}

	var report *casefile.Statement
	for _, x := range a.Lists {
		if x.From == a.Other && markOf(x.Body) != 0 {
			report = x
		}
	}
	if report == nil || !SaysEnded(report.Body) {
		report = nil
		if a.Traffic == casefile.ReportedEnded { // Lists lacks an addition without addresses
			report = a.Last
		}
	}

	if ours := a.WordOf(self).Statement; report != nil && ours != nil && ours.Index > report.Index {
		return nil
	}
	return report
}

// AskAboutEnd returns the question that a victim gets about a party's report of an end.
func AskAboutEnd(p *words.Formatter, from hotline.Party) string {
	return p.Text("console.step-confirm-report", "party", p.PartyName(from))
}

// LacksConfirmation reports whether a case is closed, although a victim has not said that the
// traffic has ended.
func LacksConfirmation(c *words.CaseSummary) bool {
	return c.State == words.CaseClosed && slices.ContainsFunc(c.Attacks, func(a casefile.Attack) bool {
		return a.Traffic != casefile.Ended && a.Traffic != casefile.TakenBack
	})
}
