package render

import (
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit"
)

// One wrong clock contradicts every statement that passes meanwhile, and changes each duration that
// it times. A report dates that once, and marks those durations (SPEC §10.8 rule 14). The page of a
// dossier does neither: a check would then call the pages of earlier releases reworded.

// markUncertain says beside a duration that clocks differed, if they did.
func (w translator) markUncertain(span rendered, clocksDiffered bool) rendered {
	if !clocksDiffered || w.inDossier {
		return span
	}
	return rendered(noIsolates.Replace(w.book.Text("audit.clocks-differed", "span", string(span))))
}

// renderDelay returns how late a duty was done.
func (w translator) renderDelay(v audit.Verdict) rendered {
	return w.markUncertain(w.renderDuration(v.Late), v.Clocks != nil)
}

// dateClockDifferences returns one sentence for all differences of clocks, or "".
func (w translator) dateClockDifferences(list []audit.ClockDifference) string {
	if len(list) == 0 || w.inDossier {
		return ""
	}
	all := list[0]
	for _, d := range list {
		all.From, all.Until, all.By = min(all.From, d.From), max(all.Until, d.Until), max(all.By, d.By)
	}
	return w.book.Text("audit.lead-clocks", "first", audit.FormatSecond(all.From), "last", audit.FormatSecond(all.Until),
		"span", string(w.renderDuration(all.By)))
}

// splitBroken returns the broken rules with which a report begins, and those that a wrong clock can
// explain, which stand further down. No sentence dates a clock that contradicts only itself, so the
// first such observation of each party stays on top.
func (w translator) splitBroken(all []audit.Observation) (top, clocks []audit.Observation) {
	var setBack []hotline.Party
	for _, o := range all {
		switch {
		case o.Class != audit.Protocol:
		case o.Skew == 0 || w.inDossier:
			top = append(top, o)
		case o.Other == "" && !slices.Contains(setBack, o.Party):
			setBack = append(setBack, o.Party)
			top = append(top, o)
		default:
			clocks = append(clocks, o)
		}
	}
	return top, clocks
}
