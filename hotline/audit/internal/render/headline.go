package render

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit/internal/human"
	"example.org/hotline/hotline/audit/internal/judge"
	"example.org/hotline/hotline/audit/internal/tally"
	"example.org/hotline/hotline/codebook"
)

// The headline is the result of an audit in a few sentences. People quote it without what stands
// below it, so it names each party about which there is a finding that withholds the all-clear.

// maxHeadlineFloods limits the floods that a headline names.
const maxHeadlineFloods = 3

// leads are the sentences of a headline, the most severe first, each with the findings that it sums
// up.
var leads = []struct {
	key     codebook.Key
	codes   []tally.FindingCode
	alleged bool // the findings rest on the word of others alone
}{
	{"audit.lead-broken", []tally.FindingCode{tally.Broken}, false},
	{"audit.lead-either", []tally.FindingCode{tally.BrokenByEither}, false},
	{"audit.lead-missed", []tally.FindingCode{tally.NotDone, tally.Late, tally.Automatic}, false},
	{"audit.lead-alleged", []tally.FindingCode{tally.NotDone, tally.Late}, true},
	{"audit.lead-retracted", []tally.FindingCode{tally.AnswerRetracted}, false},
	{"audit.lead-slow", []tally.FindingCode{tally.SlowWarning}, false},
	{"audit.lead-continues", []tally.FindingCode{tally.Continues}, false},
	{"audit.lead-unreachable", []tally.FindingCode{tally.Unreachable}, false},
	{"audit.lead-wait", []tally.FindingCode{tally.UnexplainedWait}, false},
	{"audit.lead-root", []tally.FindingCode{tally.RootUnconfirmed}, false},
	{"audit.lead-lost", []tally.FindingCode{tally.LostLog}, false},
	{"audit.lead-missing", []tally.FindingCode{tally.NoExport}, false},
	{"audit.lead-partial", []tally.FindingCode{tally.PartialExport}, false},
	{"audit.lead-stale", []tally.FindingCode{tally.StaleExport}, false},
	{"audit.lead-unjudged", []tally.FindingCode{tally.NotJudged}, false},
}

// headline returns the sentences of the headline. floods may be nil.
func (w translator) headline(c *tally.Conduct, floods []judge.Flood) []string {
	if c.AllClear { // one line, so that nobody quotes it without its limits
		return []string{w.joinSentences(append([]string{w.book.Text("audit.kept")}, w.limits(c)...)...)}
	}
	return append(w.leadingFindings(c, floods), w.limits(c)...)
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

// leadingFindings sums up why there is no all-clear.
func (w translator) leadingFindings(c *tally.Conduct, floods []judge.Flood) (list []string) {
	for _, lead := range leads {
		// Exercises are never added to real events.
		for _, status := range []hotline.Status{hotline.Actual, hotline.Exercise, hotline.Test} {
			parties := partiesWhere(c, func(p *tally.PartyConduct) bool {
				return slices.ContainsFunc(p.Findings, func(f tally.Finding) bool {
					return slices.Contains(lead.codes, f.Code) && lead.alleged == (f.Source == tally.OthersWord) &&
						cmp.Or(hotline.StatusByName(f.Status), hotline.Actual) == status
				})
			})
			key := lead.key
			if key == "audit.lead-slow" && len(parties) > 1 { // they did not warn jointly
				key = "audit.lead-slow-each"
			}
			if len(parties) > 0 {
				list = append(list, w.underStatus(status, w.book.Text(key, "parties", w.partyNames(parties))))
			}
		}
	}
	list = append(list, w.floodSentences(floods)...)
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
	if parties := partiesWhere(c, func(p *tally.PartyConduct) bool { return p.Clear }); len(parties) > 0 {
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
	for _, f := range floods[:min(len(floods), maxHeadlineFloods)] {
		list = append(list, w.book.Text("audit.lead-flood", "party", string(f.Party), "peer", string(f.From),
			"day", human.Day(f.Began), "status", noIsolates.Replace(w.statusBadge(f.Status).Word),
			"count", formatCount(f.Peak), "missed", formatCount(f.Missed)))
	}
	if more := len(floods) - maxHeadlineFloods; more > 0 {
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
