package render

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit"
	"example.org/hotline/hotline/audit/tally"
	"example.org/hotline/hotline/codebook"
)

// The headline is the result of an audit in a few sentences. People quote it without what stands
// below it, and suspect whom it names. So it names a party only for a broken rule that the logs
// prove, and says of all else only that it occurs (SPEC §10.8 rule 8).

// maxFloods limits the floods that a conclusion names.
const maxFloods = 3

// lead is a sentence, with the findings that it sums up.
type lead struct {
	key   codebook.Key
	codes []tally.FindingCode
	// alleged takes the missed deadlines that rest on the word of others alone.
	alleged bool
	// relayed takes the findings that rest only on states in the middle of a trail.
	relayed bool
	// replacedKey selects the broken rules whose proof needs a root key that other parties named.
	replacedKey bool
	// noReceipt takes only the findings that count a warning with no receipt.
	noReceipt bool
}

var (
	brokenLeads = []lead{
		{key: "audit.lead-broken", codes: []tally.FindingCode{tally.Broken}},
		{key: "audit.lead-replaced-key", codes: []tally.FindingCode{tally.Broken}, replacedKey: true},
		{key: "audit.lead-either", codes: []tally.FindingCode{tally.BrokenByEither}},
		{key: "audit.lead-set-back", codes: []tally.FindingCode{tally.ClockSetBack}},
	}
	namelessLeads = []lead{
		{key: "audit.note-fork-left-out", codes: []tally.FindingCode{tally.ForkLeftOut}},
		{key: "audit.note-continues", codes: []tally.FindingCode{tally.Continues, tally.ContinuesUnasked}},
		{key: "audit.note-continues-relayed", codes: []tally.FindingCode{tally.Continues, tally.ContinuesUnasked},
			relayed: true},
		{key: "audit.note-continues-withdrawn", codes: []tally.FindingCode{tally.ContinuesWithdrawn}},
		{key: "audit.note-unconfirmed", codes: []tally.FindingCode{tally.EndUnconfirmed}},
		{key: "audit.note-end-unseen", codes: []tally.FindingCode{tally.EndUnconfirmed}, relayed: true},
		{key: "audit.note-sealed-later", codes: []tally.FindingCode{tally.UnreadMessages}},
		{key: "audit.note-refused", codes: []tally.FindingCode{tally.Refused, tally.Denied, tally.RefusedFurther,
			tally.RefusalOnTrail}},
		{key: "audit.note-unanswered", codes: []tally.FindingCode{tally.NoOutcome, tally.OnlyInterim, tally.Pending,
			tally.AnswerRetracted}},
		{key: "audit.note-unread", codes: []tally.FindingCode{tally.Unreadable, tally.RejectedWarning}},
		{key: "audit.note-no-receipt", codes: []tally.FindingCode{tally.Warned, tally.WarnedAgain}, noReceipt: true},
		{key: "audit.lead-slow", codes: []tally.FindingCode{tally.SlowWarning}},
		{key: "audit.note-missed", codes: []tally.FindingCode{tally.NotDone, tally.Late, tally.Automatic}},
		{key: "audit.note-alleged", codes: []tally.FindingCode{tally.NotDone, tally.Late}, alleged: true},
		{key: "audit.note-unreachable", codes: []tally.FindingCode{tally.Unreachable, tally.UnexplainedWait}},
		{key: "audit.note-root", codes: []tally.FindingCode{tally.RootUnconfirmed}},
	}
	scopeLeads = []lead{
		{key: "audit.lead-lost", codes: []tally.FindingCode{tally.LostLog}},
		{key: "audit.lead-stale", codes: []tally.FindingCode{tally.StaleExport}},
		{key: "audit.lead-unjudged", codes: []tally.FindingCode{tally.NotJudged}},
		{key: "audit.lead-own-program", codes: []tally.FindingCode{tally.OwnProgram}},
	}
)

// sentences returns the leads that apply. Exercises are never added to real events.
func (w translator) sentences(c *tally.Conduct, leads []lead) (list []string) {
	for _, status := range []hotline.Status{hotline.Actual, hotline.Exercise, hotline.Test} {
		for _, l := range leads {
			parties := partiesWhere(c, func(p *tally.PartyConduct) bool {
				return slices.ContainsFunc(tally.AllFindings(p), func(f tally.Finding) bool {
					return slices.Contains(l.codes, f.Code) && tally.Remainder(&f).Count > 0 &&
						l.alleged == (f.Source == tally.OthersWord) && (!l.noReceipt || f.NoReceipt > 0) &&
						l.relayed == tally.IsOnlyRelayed(&f) && l.replacedKey == tally.RestsOnReplacedKey(&f) &&
						cmp.Or(hotline.StatusByName(f.Status), hotline.Actual) == status
				})
			})
			if len(parties) > 0 {
				list = append(list, w.underStatus(status, w.book.Text(l.key, "parties", w.partyNames(parties))))
			}
		}
	}
	return list
}

// headline returns the result, and the sentences that must be quoted with it.
func (w translator) headline(c *tally.Conduct, inDossier bool) (result, rest string) {
	result = w.joinSentences(append(w.sentences(c, brokenLeads), w.contradictionLead(c))...)
	switch {
	case c.AllClear:
		result = w.book.Text("audit.kept")
	case c.Faultless:
		result = w.book.Text("audit.lead-empty")
	case result == "":
		result = w.joinSentences(w.book.Text("audit.lead-unbroken"), w.book.Text("audit.lead-open"))
	}
	list := w.sentences(c, namelessLeads)
	partial, missing := partialAndMissing(c)
	gaps := len(partial)+len(missing) > 0 ||
		slices.ContainsFunc(tally.Gaps, func(code tally.FindingCode) bool { return tally.PartiesWith(c, code) != nil })
	own := tally.PartiesWith(c, tally.OwnProgram) != nil
	for _, note := range []struct {
		key   codebook.Key
		holds bool
	}{
		{"audit.lead-disputed", c.Disputed > 0}, {"audit.lead-timers", c.Timers > 0}, {"audit.note-gaps", gaps},
		{"audit.note-own-program", own && !inDossier}, {"audit.note-own-program-dossier", own && inDossier},
		{"audit.lead-empty", c.EmptyPeriod && !c.Faultless}, {"audit.lead-one-case", c.OneCase},
	} {
		if note.holds {
			list = append(list, w.book.Text(note.key))
		}
	}
	return result, w.joinSentences(append(list, w.endOfEntries(c)...)...)
}

// partialAndMissing returns the parties of whose logs only a part was given, and none. Exports of
// one case are whole for it, and a case needs none of a party without a part in it.
func partialAndMissing(c *tally.Conduct) (partial, missing []hotline.Party) {
	partial = tally.PartiesWith(c, tally.PartialExport)
	for _, x := range c.Exports {
		switch {
		case x.Observer || x.Uninvolved:
		case x.Missing:
			missing = append(missing, x.Party)
		case x.Partial && !c.OneCase:
			partial = append(partial, x.Party)
		}
	}
	slices.Sort(partial)
	return slices.Compact(partial), missing
}

func (w translator) endOfEntries(c *tally.Conduct) []string {
	var ends []string
	for _, x := range c.Exports {
		if !x.Observer && !x.Uninvolved && !x.Missing {
			ends = append(ends, x.Until, cmp.Or(x.PartUntil, x.Until))
		}
	}
	if len(ends) == 0 {
		return nil
	}
	first, last := slices.Min(ends), slices.Max(ends)
	if first == last {
		return []string{w.book.Text("audit.lead-end", "last", last)}
	}
	return []string{w.book.Text("audit.lead-ends", "first", first, "last", last)}
}

// scope says, with names, what the evidence lacks and what else the numbers need beside them.
func (w translator) scope(c *tally.Conduct, floods []audit.Flood) (list []string) {
	name := func(key codebook.Key, parties []hotline.Party) {
		if len(parties) > 0 {
			list = append(list, w.book.Text(key, "parties", w.partyNames(parties)))
		}
	}
	partial, missing := partialAndMissing(c)
	name("audit.lead-missing", missing)
	name("audit.lead-partial", partial)
	var withoutRota []hotline.Party
	for _, x := range c.Exports {
		if x.WithoutRota {
			withoutRota = append(withoutRota, x.Party)
		}
	}
	name("audit.lead-without-rota", withoutRota)
	list = append(list, w.sentences(c, scopeLeads)...)
	name("audit.lead-refusal-unseen", slices.DeleteFunc(tally.PartiesWith(c, tally.Refused), func(p hotline.Party) bool {
		return !slices.ContainsFunc(c.Exports, func(x tally.Reach) bool { return x.Party == p && (x.Partial || x.Missing) })
	}))
	if len(c.DisputedCases) > 0 {
		list = append(list, w.joinSentences(w.book.Text("audit.lead-disputed"),
			w.see("cases", c.DisputedCases, c.MoreDisputedCases)))
	}
	return append(list, w.floodSentences(floods)...)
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
func (w translator) floodSentences(floods []audit.Flood) (list []string) {
	floods = slices.DeleteFunc(slices.Clone(floods), func(f audit.Flood) bool { return f.Missed == 0 })
	slices.SortStableFunc(floods, func(a, b audit.Flood) int { return cmp.Compare(b.Missed, a.Missed) })
	for _, f := range floods[:min(len(floods), maxFloods)] {
		list = append(list, w.book.Text("audit.lead-flood", "party", string(f.Party), "peer", string(f.From),
			"day", audit.FormatDay(f.Began), "status", noIsolates.Replace(w.statusBadge(f.Status).Word),
			"count", formatCount(f.Peak), "missed", formatCount(f.Missed)))
	}
	if more := len(floods) - maxFloods; more > 0 {
		list = append(list, w.book.Text("audit.lead-floods", "count", formatCount(uint64(more))))
	}
	return list
}

// writeHeadline begins a text that has no whole conclusion, in English.
func writeHeadline(r *audit.Report, w io.Writer) (*tally.Conduct, error) {
	c, err := tally.NewConduct(r)
	if err != nil {
		return nil, err
	}
	result, rest := english().headline(c, r.InDossier())
	writeLabel(w, r)
	fmt.Fprintf(w, "%s\n\n%s\n", Disclaimer, english().joinSentences(result, rest))
	writeLines(w, english().scope(c, r.Floods))
	return c, nil
}

// writeLines writes an empty line and then the lines, or nothing if there are none.
func writeLines(w io.Writer, lines []string) {
	if len(lines) > 0 {
		fmt.Fprintf(w, "\n%s\n", strings.Join(lines, "\n"))
	}
}
