package render

import (
	"bufio"
	"fmt"
	"io"
	"slices"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit/internal/export"
	"example.org/hotline/hotline/audit/internal/human"
	"example.org/hotline/hotline/audit/internal/judge"
	"example.org/hotline/hotline/audit/internal/tally"
	"example.org/hotline/hotline/codebook"
)

// conclusion is a tally.Conduct in the sentences of one language. Text and HTML only lay it out.
type conclusion struct {
	Headline   []string
	Class      string // of the headline: "bad", "warn", or "" for the all-clear
	Sections   []partySection
	Amendments []string
	Exports    []string // how far each party's exports reach
}

type partySection struct {
	Party    hotline.Party
	Findings []findingText
}

type findingText struct {
	Text      string
	Withholds bool
}

func english() translator { return translator{codebook.Open(codebook.English)} }

func (w translator) conclude(c *tally.Conduct, floods []judge.Flood) *conclusion {
	out := &conclusion{Headline: w.headline(c, floods)}
	if !c.AllClear {
		out.Class = "warn"
	}
	for _, p := range c.Parties {
		// In a large convention, most parties are only named in the headline.
		if len(p.Findings) == 1 && p.Findings[0].Code == tally.NoExport {
			continue
		}
		s := partySection{Party: p.Party}
		for i := range p.Findings {
			f := &p.Findings[i]
			s.Findings = append(s.Findings, findingText{w.describeFinding(p.Party, f), f.Withholds})
			if f.Code == tally.Broken || f.Code == tally.BrokenByEither || f.Code == tally.ClockSetBack {
				out.Class = "bad"
			}
		}
		if len(s.Findings) == 0 {
			s.Findings = []findingText{{Text: w.book.Text("audit.conduct-nothing", "party",
				w.partyNames([]hotline.Party{p.Party}))}}
		}
		out.Sections = append(out.Sections, s)
	}
	for _, a := range c.Amendments[max(0, len(c.Amendments)-MaxPageGroups):] {
		text := w.book.Text("audit.amendment", "version", formatCount(a.Version), "parties", w.partyNames(a.Signers))
		if a.From != "" {
			text = w.joinSentences(text, w.book.Text("audit.amendment-day", "day", a.From))
		}
		out.Amendments = append(out.Amendments, text)
	}
	for _, x := range c.Exports {
		if x.Entries > 0 { // statistics and reviews have a table of the logs instead
			out.Exports = append(out.Exports, w.describeReach(x))
		}
	}
	return out
}

func (w translator) describeReach(x tally.Reach) string {
	party := w.partyNames([]hotline.Party{x.Party})
	list := []string{w.book.Text("audit.reach", "party", party, "time", x.Until, "count", formatCount(x.Entries))}
	if x.Partial {
		list[0] = w.book.Text("audit.reach-part", "party", party, "time", x.Until)
	}
	if x.PartUntil != "" {
		list = append(list, w.book.Text("audit.reach-part", "party", party, "time", x.PartUntil))
	}
	if x.Proven > 0 {
		list = append(list, w.book.Text("audit.reach-longer", "count", formatCount(x.Proven)))
	}
	if x.Observer {
		list = append(list, w.book.Text("audit.reach-observer", "party", party))
	}
	return w.joinSentences(list...)
}

// see refers to "cases" or "statements". more says that there are others.
func (w translator) see(what string, keys []string, more bool) string {
	var names []string
	for _, key := range keys {
		names = append(names, hotline.Printable(shortID(key)))
	}
	if more {
		return w.book.Text(codebook.Key("audit.conduct-some-"+what), what, w.book.List(names))
	}
	return w.book.Text(codebook.Key("audit.conduct-"+what), what, w.book.List(names))
}

// longestKeys names the sentence that gives Finding.Longest.
var longestKeys = map[tally.FindingCode]string{tally.Late: "delay", tally.Unreachable: "outage",
	tally.Unreached: "outage", tally.KeptWaiting: "wait", tally.Warned: "since-sight", tally.SlowWarning: "since-sight",
	tally.EarlierTraffic: "gap", tally.WarnedAgain: "gap", tally.UnexplainedWait: "wait", tally.BrokenByEither: "skew",
	tally.ClockSetBack: "skew", tally.OfficersEarlier: "skew"}

// describeFinding returns the fact, its figures, its source and its cases.
func (w translator) describeFinding(p hotline.Party, f *tally.Finding) string {
	var versions, reasons, list []string
	for _, v := range f.Versions {
		versions = append(versions, formatCount(v))
	}
	for _, code := range f.Reasons {
		reasons = append(reasons, string(w.renderCode("reason", code)))
	}
	count := f.Count - f.Replaced
	say := func(name string, span hotline.Time) {
		list = append(list, w.book.Text(codebook.Key("audit.conduct-"+name), "party", w.partyNames([]hotline.Party{p}),
			"others", w.partyNames(f.Others), "count", formatCount(count), "duty", string(w.renderCode("duty", f.Duty)),
			"precedence", string(w.renderCode("precedence", f.Precedence)), "versions", w.book.List(versions),
			"span", string(w.renderDuration(span)), "term", string(w.renderDuration(f.Term)),
			"before", string(w.renderCode("precedence", f.Before)), "reasons", w.book.List(reasons)))
	}
	if f.Code == tally.Amended && len(versions) > 1 {
		say("amended-several", 0)
	} else if f.Replaced == 0 || count > 0 {
		say(string(f.Code), 0)
	}
	if f.Replaced > 0 {
		count = f.Replaced
		say("corrected", 0)
	}
	if f.Longest > 0 {
		say(longestKeys[f.Code], f.Longest)
	}
	if f.SinceAdoption > 0 {
		say("since-adoption", f.SinceAdoption)
	}
	if f.Source != "" {
		say(string(f.Source), 0)
	}
	if len(reasons) > 0 {
		say("reasons", 0)
	}
	if len(f.Senders) > 0 {
		list = append(list, w.book.Text("audit.conduct-senders", "parties", w.partyNames(f.Senders)))
	}
	if len(f.Cases) > 0 {
		list = append(list, w.see("cases", f.Cases, f.MoreCases))
	}
	if len(f.Statements) > 0 {
		list = append(list, w.see("statements", f.Statements, f.MoreStatements))
	}
	return w.underStatus(hotline.StatusByName(f.Status), w.joinSentences(list...))
}

// underStatus marks a sentence that is not about real events.
func (w translator) underStatus(s hotline.Status, sentence string) string {
	if s != hotline.Exercise && s != hotline.Test {
		return sentence
	}
	return w.joinSentences(w.book.Text(codebook.Key("audit.in-"+strings.ToLower(s.String()))), sentence)
}

func (w translator) joinSentences(list ...string) string {
	if w.book.Language() == codebook.Chinese {
		return strings.Join(list, "")
	}
	return strings.Join(list, " ")
}

// partyNames lists parties as in speech, with "and" before the last.
func (w translator) partyNames(parties []hotline.Party) string {
	var names []string
	for _, p := range parties {
		names = append(names, hotline.Printable(formatValueTruncated(p)))
	}
	last := len(names) - 1
	if last < 1 {
		return strings.Join(names, "")
	}
	return w.book.Text("audit.and", "first", w.book.List(names[:last]), "last", names[last])
}

// describeSelection says what a report is limited to.
func (w translator) describeSelection(s judge.Selection) (list []string) {
	if s.Case != "" {
		list = append(list, w.book.Text("audit.only-case", "case", export.AbbreviateCaseKey(s.Case)))
	}
	if s.From != 0 {
		list = append(list, w.book.Text("audit.only-from", "day", human.Day(s.From)))
	}
	if s.Until != 0 {
		list = append(list, w.book.Text("audit.only-until", "day", human.Day(s.Until)))
	}
	return list
}

// writeSections writes each party's section, the amendments and the reach of the exports as text.
func (c *conclusion) writeSections(w io.Writer) {
	for _, s := range c.Sections {
		fmt.Fprintf(w, "\n%s\n", s.Party)
		for _, f := range s.Findings {
			mark := "-"
			if f.Withholds {
				mark = "!"
			}
			fmt.Fprintf(w, "  %s %s\n", mark, f.Text)
		}
	}
	for _, lines := range [][]string{c.Amendments, c.Exports} {
		if len(lines) > 0 {
			fmt.Fprintf(w, "\n%s\n", strings.Join(lines, "\n"))
		}
	}
}

// writeCountedConduct writes the conclusion of statistics or a review, in English.
func writeCountedConduct(w io.Writer, c *tally.Conduct) {
	if c == nil { // read from the JSON of an earlier release
		return
	}
	text := english().conclude(c, nil)
	fmt.Fprintf(w, "\n%s\n", strings.Join(text.Headline, "\n"))
	text.writeSections(w)
}

// WriteConclusion writes the headline and each party's section as text in a language.
func WriteConclusion(r *judge.Report, out io.Writer, language codebook.Language) error {
	conduct, err := tally.NewConduct(r)
	if err != nil {
		return err
	}
	b, w := bufio.NewWriter(out), translator{codebook.Open(language)}
	c := w.conclude(conduct, r.Floods)
	fmt.Fprintf(b, "%s\n\n%s\n", w.book.Fixed("procedure"),
		strings.Join(slices.Concat(w.describeSelection(r.Selection()), c.Headline), "\n"))
	c.writeSections(b)
	w.writeOutsideWitnesses(b, r)
	convention := codebook.Key("audit.unpinned")
	if r.Pinned {
		convention = "audit.pinned"
	}
	fmt.Fprintf(b, "\n%s %s\n", w.book.Text(convention), r.Convention)
	if language != codebook.English {
		fmt.Fprintln(b, strings.Join(w.book.Notice(), "\n"))
	}
	return b.Flush()
}
