package render

import (
	"cmp"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit/internal/human"
	"example.org/hotline/hotline/audit/internal/judge"
	"example.org/hotline/hotline/audit/internal/tally"
	"example.org/hotline/hotline/codebook"
)

// The headline is the result of an audit in a few sentences. People quote it without what stands
// below it, and suspect whom it names. So it says whose word each claim is, names who refused or
// stalled a request, and does not name a party for an old date of detection that it gave itself.

// maxOfKind limits the sentences of one kind in a headline.
const maxOfKind = 3

// lead is a sentence of the headline, with the findings that it sums up.
type lead struct {
	name    string
	codes   []tally.FindingCode
	others  naming
	alleged bool // missed deadlines that rest on the word of others alone
}

// naming says how a lead names the other parties of its findings.
type naming uint8

const (
	unnamed naming = iota
	singly         // each has a sentence of its own
	jointly
)

// leads has what parties signed themselves first, then what others say, then gaps in the evidence.
var leads = []lead{
	{name: "broken", codes: []tally.FindingCode{tally.Broken}},
	{name: "either", codes: []tally.FindingCode{tally.BrokenByEither}},
	{name: "set-back", codes: []tally.FindingCode{tally.ClockSetBack}},
	{name: "missed", codes: []tally.FindingCode{tally.NotDone, tally.Late, tally.Automatic}},
	{name: "other-clock", codes: []tally.FindingCode{tally.InTimeByOther}},
	{name: "retracted", codes: []tally.FindingCode{tally.AnswerRetracted}},
	{name: "refused", codes: []tally.FindingCode{tally.Refused, tally.Denied}, others: singly},
	{name: "refused-further", codes: []tally.FindingCode{tally.RefusedFurther}, others: singly},
	{name: "refusal-on-trail", codes: []tally.FindingCode{tally.RefusalOnTrail}, others: singly},
	{name: "not-passed-on", codes: []tally.FindingCode{tally.NotPassedOn}, others: singly},
	{name: "unanswered", codes: []tally.FindingCode{tally.NoOutcome, tally.OnlyInterim, tally.Pending}, others: singly},
	{name: "alleged", codes: []tally.FindingCode{tally.NotDone, tally.Late}, others: singly, alleged: true},
	{name: "unreadable", codes: []tally.FindingCode{tally.Unreadable}, others: singly},
	{name: "rejected", codes: []tally.FindingCode{tally.RejectedWarning}, others: singly},
	{name: "continues", codes: []tally.FindingCode{tally.Continues}, others: singly},
	{name: "unreachable", codes: []tally.FindingCode{tally.Unreachable}, others: jointly},
	{name: "wait", codes: []tally.FindingCode{tally.UnexplainedWait}, others: singly},
	{name: "root", codes: []tally.FindingCode{tally.RootUnconfirmed}},
	{name: "lost", codes: []tally.FindingCode{tally.LostLog}},
	{name: "missing", codes: []tally.FindingCode{tally.NoExport}},
	{name: "partial", codes: []tally.FindingCode{tally.PartialExport}},
	{name: "stale", codes: []tally.FindingCode{tally.StaleExport}},
	{name: "unjudged", codes: []tally.FindingCode{tally.NotJudged}},
}

func (l *lead) sumsUp(f tally.Finding) bool {
	return slices.Contains(l.codes, f.Code) && l.alleged == (f.Source == tally.OthersWord)
}

// headline returns the sentences of the headline. floods may be nil.
func (w translator) headline(c *tally.Conduct, floods []judge.Flood) (list []string) {
	for _, l := range leads {
		// Exercises are never added to real events.
		for _, status := range []hotline.Status{hotline.Actual, hotline.Exercise, hotline.Test} {
			for _, sentence := range w.leadSentences(c, &l, status) {
				list = append(list, w.underStatus(status, sentence))
			}
		}
	}
	if c.AllClear { // one line, so that nobody quotes it without its limits
		return []string{w.joinSentences(slices.Concat([]string{w.book.Text("audit.kept")}, list, w.limits(c))...)}
	}
	return slices.Concat(list, w.floodSentences(floods), w.blameless(c, len(list) > 0), w.limits(c))
}

// leadSentences returns what one lead says about the findings of one status.
func (w translator) leadSentences(c *tally.Conduct, l *lead, status hotline.Status) (list []string) {
	concerned := map[string][]hotline.Party{} // by the names of the others
	for _, p := range c.Parties {
		for _, f := range p.Findings {
			if !l.sumsUp(f) || cmp.Or(hotline.StatusByName(f.Status), hotline.Actual) != status {
				continue
			}
			for _, others := range l.others.groups(f.Others) {
				names := w.partyNames(others)
				concerned[names] = slices.Compact(append(concerned[names], p.Party))
			}
		}
	}
	var more []hotline.Party
	for _, others := range slices.Sorted(maps.Keys(concerned)) {
		if len(list) == maxOfKind {
			more = append(more, concerned[others]...)
			continue
		}
		list = append(list, w.book.Text(codebook.Key("audit.lead-"+l.name), "others", others,
			"parties", w.partyNames(concerned[others])))
	}
	if slices.Sort(more); len(more) > 0 {
		list = append(list, w.book.Text("audit.lead-more", "parties", w.partyNames(slices.Compact(more))))
	}
	return list
}

// groups returns the others that each sentence names.
func (n naming) groups(others []hotline.Party) [][]hotline.Party {
	switch n {
	case singly:
		return slices.Collect(slices.Chunk(others, 1))
	case jointly:
		return [][]hotline.Party{others}
	}
	return [][]hotline.Party{nil}
}

// limits says what the exports leave out, and when they end.
func (w translator) limits(c *tally.Conduct) (list []string) {
	var partial, missing []hotline.Party
	var ends []string
	named := partiesWhere(c, func(p *tally.PartyConduct) bool {
		return slices.ContainsFunc(p.Findings, func(f tally.Finding) bool {
			return f.Code == tally.NoExport || f.Code == tally.PartialExport
		})
	})
	for _, x := range c.Exports {
		switch {
		case x.Observer, x.Uninvolved && !x.Missing:
		case !x.Missing:
			if ends = append(ends, x.Until, cmp.Or(x.PartUntil, x.Until)); x.Partial && !slices.Contains(named, x.Party) {
				partial = append(partial, x.Party)
			}
		case !slices.Contains(named, x.Party):
			missing = append(missing, x.Party)
		}
	}
	if unseen := slices.DeleteFunc(tally.PartiesWith(c, tally.Refused), func(p hotline.Party) bool {
		return !slices.ContainsFunc(c.Exports, func(x tally.Reach) bool { return x.Party == p && (x.Partial || x.Missing) })
	}); len(unseen) > 0 {
		list = append(list, w.book.Text("audit.lead-refusal-unseen", "parties", w.partyNames(unseen)))
	}
	if own := tally.PartiesWith(c, tally.OwnProgram); len(own) > 0 {
		list = append(list, w.book.Text("audit.lead-own-program", "parties", w.partyNames(own)))
	}
	if c.EmptyPeriod {
		list = append(list, w.book.Text("audit.lead-empty"))
	}
	if c.OneCase {
		list = append(list, w.book.Text("audit.lead-one-case"))
	} else if len(partial) > 0 {
		list = append(list, w.book.Text("audit.lead-partial", "parties", w.partyNames(partial)))
	}
	if len(missing) > 0 {
		list = append(list, w.book.Text("audit.lead-missing", "parties", w.partyNames(missing)))
	}
	if len(ends) == 0 {
		return list
	}
	first, last := slices.Min(ends), slices.Max(ends)
	if first == last {
		return append(list, w.book.Text("audit.lead-end", "last", last))
	}
	return append(list, w.book.Text("audit.lead-ends", "first", first, "last", last))
}

// blameless says what withholds the all-clear and is nobody's lapse, and clears the parties that no
// lead names. A slow warning is mentioned only if nothing else explains the missing all-clear.
func (w translator) blameless(c *tally.Conduct, hasLeads bool) (list []string) {
	if c.Disputed > 0 {
		text := w.book.Text("audit.lead-disputed")
		if len(c.DisputedCases) > 0 {
			text = w.joinSentences(text, w.see("cases", c.DisputedCases, c.MoreDisputedCases))
		}
		list = append(list, text)
	}
	if c.Timers > 0 {
		list = append(list, w.book.Text("audit.lead-timers"))
	}
	if !hasLeads && len(list) == 0 {
		list = append(list, w.book.Text("audit.lead-slow"))
	}
	parties := partiesWhere(c, func(p *tally.PartyConduct) bool {
		return !slices.ContainsFunc(leads, func(l lead) bool { return slices.ContainsFunc(p.Findings, l.sumsUp) })
	})
	if len(parties) > 0 {
		list = append(list, w.book.Text("audit.lead-clear", "parties", w.partyNames(parties)))
	}
	return list
}

func partiesWhere(c *tally.Conduct, holds func(*tally.PartyConduct) bool) (list []hotline.Party) {
	for i := range c.Parties {
		if holds(&c.Parties[i]) {
			list = append(list, c.Parties[i].Party)
		}
	}
	return list
}

// floodSentences names the floods during which deadlines were missed, the worst first.
func (w translator) floodSentences(floods []judge.Flood) (list []string) {
	floods = slices.DeleteFunc(slices.Clone(floods), func(f judge.Flood) bool { return f.Missed == 0 })
	slices.SortStableFunc(floods, func(a, b judge.Flood) int { return cmp.Compare(b.Missed, a.Missed) })
	for _, f := range floods[:min(len(floods), maxOfKind)] {
		list = append(list, w.book.Text("audit.lead-flood", "party", string(f.Party), "peer", string(f.From),
			"day", human.Day(f.Began), "status", noIsolates.Replace(w.statusBadge(f.Status).Word),
			"count", formatCount(f.Peak), "missed", formatCount(f.Missed)))
	}
	if more := len(floods) - maxOfKind; more > 0 {
		list = append(list, w.book.Text("audit.lead-floods", "count", formatCount(uint64(more))))
	}
	return list
}

// writeHeadline begins a text report with the disclaimer and the headline, in English.
func writeHeadline(r *judge.Report, w io.Writer) (*tally.Conduct, error) {
	c, err := tally.NewConduct(r)
	if err != nil {
		return nil, err
	}
	fmt.Fprintf(w, "%s\n\n%s\n", Disclaimer, strings.Join(english().headline(c, r.Floods), "\n"))
	return c, nil
}
