package render

import (
	"bufio"
	"fmt"
	"io"
	"slices"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit"
	"example.org/hotline/hotline/audit/export"
	"example.org/hotline/hotline/audit/tally"
	"example.org/hotline/hotline/codebook"
)

// conclusion is the result of an audit in the sentences of one language. Text and HTML only lay it
// out.
type conclusion struct {
	Result, Rest string   // the headline
	Broken       bool     // Result names a broken rule
	Rules        []string // which, for the text; the page has a table of them
	ClockRules   []string // those that a wrong clock can explain
	Opening      *opening // statistics have none
	// Statistics and reviews have neither attacks nor standings: they name no case, and have tables
	// of their own.
	Attacks        []attackGroup
	Standings      []standingsTable
	StandingNotes  []string        // explain the marks beside the parties
	Stops          *stopsTable     // of a review
	Responses      *responsesTable // of a review
	Scope          []string
	Legend         string // of the marks, if a finding is Unended
	Sections       []partySection
	Amendments     []amendmentText
	MoreAmendments int      // the oldest ones, which are left out
	Exports        []string // how far each party's exports reach
	TwoClocks      string   // says that a duration may rest on two clocks, or is ""
}

type partySection struct {
	Party    hotline.Party
	Findings []findingText
}

// standingsTable is tally.Standings with each party's marks.
type standingsTable struct {
	Status string
	Rows   []standingRow
}

type standingRow struct {
	Party  partyLabel
	Counts []uint64
}

type findingText struct {
	Text              string
	Withholds, Proved bool
	Grave             bool // it is a broken rule, or a duty that is proved to be left undone
	Unended           bool // it tells of an attack without a confirmed end
}

var unendedCodes = []tally.FindingCode{tally.Continues, tally.ContinuesUnasked, tally.ContinuesWithdrawn,
	tally.EndUnconfirmed}

// isEndUnseen reports whether the exports cannot show if the attacks of a finding have ended.
func isEndUnseen(f *tally.Finding) bool {
	return f.Code == tally.EndUnconfirmed && tally.IsOnlyRelayed(f)
}

// StandingColumns names the columns of the table.
func (*conclusion) StandingColumns() []string { return tally.StandingColumns[:] }

// IsProvedFault reports whether a count in a column of the table is one.
func (*conclusion) IsProvedFault(column int, count uint64) bool {
	return column == tally.StandingMissed && count > 0
}

func english() translator { return translator{book: codebook.Open(codebook.English)} }

// concludeReport returns the whole conclusion of a report, and the conduct that it rests on.
func (w translator) concludeReport(r *audit.Report) (*conclusion, *tally.Conduct, error) {
	c, err := tally.NewConduct(r)
	if err != nil {
		return nil, nil, err
	}
	attacks, err := tally.ListAttacks(r)
	if err != nil {
		return nil, nil, err
	}
	var parties []hotline.Party
	for _, p := range c.Parties {
		parties = append(parties, p.Party)
	}
	stops, err := tally.CountSelectedStops(r, parties)
	if err != nil {
		return nil, nil, err
	}
	standings, err := tally.CountStandings(r, c)
	if err != nil {
		return nil, nil, err
	}
	out := w.conclude(c, r.Floods, r.InDossier())
	top, clocks := w.splitBroken(r.Observations)
	out.Rules, out.ClockRules = w.describeBrokenRules(r, top), w.describeBrokenRules(r, clocks)
	out.Rest = w.joinSentences(w.dateClockDifferences(r.Clocks), out.Rest)
	// The page that a check writes should equal the dossier's own, which has no such note.
	if !r.InDossier() && !r.ReadsDossier() {
		out.TwoClocks = w.book.Text("audit.two-clocks")
	}
	out.Attacks = w.describeAttacks(attacks)
	out.Opening, out.StandingNotes = w.describeOpening(stops, c), w.explainMarks(c)
	for _, s := range standings {
		t := standingsTable{Status: s.Status}
		for _, row := range s.Rows {
			t.Rows = append(t.Rows, standingRow{labelOf(c, row.Party), row.Counts[:]})
		}
		out.Standings = append(out.Standings, t)
	}
	return out, c, nil
}

// concludeCounts returns the conclusion of a review, or of statistics if review is nil.
func (w translator) concludeCounts(c *tally.Conduct, review *tally.Review) *conclusion {
	out := w.conclude(c, nil, false)
	out.TwoClocks = w.book.Text("audit.two-clocks")
	if review != nil && review.Stops != nil { // the review of an earlier release has none
		out.Opening, out.Stops = w.describeOpening(review.Stops, c), w.describeStops(review)
		out.Responses = w.describeResponses(review)
	}
	return out
}

// describeBrokenRules says once for each party which rules or proofs it broke.
func (w translator) describeBrokenRules(r *audit.Report, broken []audit.Observation) (list []string) {
	for _, o := range broken {
		if sentence := w.explainHead(&o); sentence != "" {
			list = append(list, "  "+sentence)
			continue
		}
		who := string(o.Party)
		if o.Other != "" {
			who = w.book.Text("audit.or", "party", string(o.Party), "other", string(o.Other))
		}
		if o.KeyNamedIn != 0 {
			who = w.book.Text("audit.or-key-holder", "party", who, "others", w.partyNames(r.KeyNamers(&o)))
		}
		list = append(list, "  "+who+": "+string(w.renderCode("observation", o.Code)))
	}
	slices.Sort(list)
	return slices.Compact(list)
}

func (w translator) conclude(c *tally.Conduct, floods []audit.Flood, inDossier bool) *conclusion {
	out := &conclusion{Scope: w.scope(c, floods)}
	out.Result, out.Rest = w.headline(c, inDossier)
	for _, p := range c.Parties {
		s := partySection{Party: p.Party}
		if p.LeftIn != 0 {
			s.Findings = []findingText{{Text: w.book.Text("audit.left", "party", printableParty(p.Party),
				"version", formatCount(p.LeftIn))}}
		}
		findings := tally.AllFindings(&p)
		for i := range findings {
			f := &findings[i]
			broken := f.Code == tally.Broken || f.Code == tally.BrokenByEither || f.Code == tally.ClockSetBack
			out.Broken = out.Broken || broken
			broken = broken && !tally.RestsOnReplacedKey(f)
			unended := slices.Contains(unendedCodes, f.Code) && !isEndUnseen(f) && !tally.IsUnconfirmable(f)
			if unended {
				out.Legend = w.book.Text("audit.marks")
			}
			s.Findings = append(s.Findings, w.describeRejections(p.Party, f)...)
			s.Findings = append(s.Findings, w.describeNamedLogs(p.Party, f)...)
			if f = tally.Remainder(f); f.Count == 0 {
				continue
			}
			// The table has the duties in time. In a large convention, most parties have given no log.
			if f.Code != tally.InTime && (f.Code != tally.NoExport || len(findings) > 1) {
				// What the audit cannot read is nobody's fault, and so gets no mark.
				isUnread := tally.IsUnconfirmable(f) || f.Code == tally.UnreadMessages
				s.Findings = append(s.Findings, findingText{Text: w.describeFinding(p.Party, f),
					Withholds: f.Withholds && !isUnread, Proved: broken || tally.IsProvedLapse(f),
					Grave: broken || isLeftUndone(f), Unended: unended})
			}
		}
		if len(findings) == 0 {
			s.Findings = append(s.Findings, findingText{Text: w.book.Text("audit.conduct-nothing", "party",
				w.partyNames([]hotline.Party{p.Party}))})
		}
		if len(s.Findings) > 0 {
			out.Sections = append(out.Sections, s)
		}
	}
	out.MoreAmendments = max(0, len(c.Amendments)-MaxPageGroups)
	for _, a := range c.Amendments[out.MoreAmendments:] {
		out.Amendments = append(out.Amendments, w.describeAmendment(&a))
	}
	for _, x := range c.Exports {
		if x.Entries > 0 { // statistics and reviews have a table of the logs instead
			out.Exports = append(out.Exports, w.describeReach(x))
		}
	}
	return out
}

// describeRejections tells of the outcomes that p sent in vain.
func (w translator) describeRejections(p hotline.Party, f *tally.Finding) (list []findingText) {
	for _, x := range f.Rejected {
		text := w.joinSentences(w.describeRejection(p, x.By, x.Reason), w.howOften(f.Code, x.Count))
		list = append(list, findingText{Text: w.underStatus(hotline.StatusByName(f.Status), text)})
	}
	return list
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

// longestKeys names the sentence that gives Finding.Longest, except for a delay.
var longestKeys = map[tally.FindingCode]string{tally.Unreachable: "outage",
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
	sayOf := func(others []hotline.Party, name string, span hotline.Time) {
		length := w.markUncertain(w.renderDuration(span), f.ClocksDiffered)
		list = append(list, w.book.Text(codebook.Key("audit.conduct-"+name), "party", w.partyNames([]hotline.Party{p}),
			"others", w.partyNames(others), "duty", string(w.renderCode("duty", f.Duty)),
			"precedence", string(w.renderCode("precedence", f.Precedence)), "versions", w.book.List(versions),
			"span", string(length), "term", string(w.renderDuration(f.Term)),
			"before", string(w.renderCode("precedence", f.Before)), "reasons", w.book.List(reasons)))
	}
	say := func(name string, span hotline.Time) { sayOf(f.Others, name, span) }
	if f.NoReceipt > 0 && f.NoReceipt < f.Count {
		// Each count says what it counts: "twice" could be read as covering both sentences.
		sayOf(f.ReceiptFrom, string(f.Code), 0)
		list = append(list, w.book.Text("audit.count-with-receipt", "count", formatCount(f.Count-f.NoReceipt)))
		sayOf(f.NoReceiptFrom, string(f.Code)+"-no-receipt", 0)
		list = append(list, w.book.Text("audit.count-no-receipt", "count", formatCount(f.NoReceipt)))
	} else if f.NoReceipt > 0 {
		sayOf(f.NoReceiptFrom, string(f.Code)+"-no-receipt", 0)
		if f.NoReceipt != uint64(len(f.NoReceiptFrom)) {
			list = append(list, w.howOften(f.Code, f.NoReceipt))
		}
	} else if f.Code == tally.Amended && len(versions) > 1 {
		say("amended-several", 0)
	} else if count := f.Count - f.Replaced; f.Replaced == 0 || count > 0 {
		if isEndUnseen(f) {
			say("end-unseen", 0)
		} else if tally.RestsOnReplacedKey(f) {
			say("broken-replaced-key", 0)
		} else {
			say(string(f.Code), 0)
		}
		// One act towards each of several parties is in the sentence already.
		if count != uint64(len(f.Others)) || f.Source != "" || longestKeys[f.Code] == "outage" || f.Versions != nil {
			list = append(list, w.howOften(f.Code, count))
		}
	}
	if f.Replaced > 0 {
		say("corrected", 0)
		list = append(list, w.howOften(f.Code, f.Replaced))
	}
	if tally.EndMayBeSealed(f) {
		say("end-sealed", 0)
	}
	if tally.IsUnconfirmable(f) {
		say("end-unconfirmable", 0)
	}
	if f.NotYetDue > 0 {
		list = append(list, w.book.Text("audit.not-yet-due", "count", formatCount(f.NotYetDue)))
	}
	once := map[bool]string{true: "-once"}[f.Count == 1]
	if f.Longest > 0 && f.Code == tally.Late {
		say("delay"+once, f.Longest)
	} else if f.Longest > 0 {
		say(longestKeys[f.Code], f.Longest)
	}
	if f.SinceAdoption > 0 {
		say("since-adoption", f.SinceAdoption)
	}
	if f.Source != "" {
		say(string(f.Source), 0)
	}
	list = append(list, w.describeCircumstances(p, f)...)
	for _, g := range tally.GroundsOf(f) {
		list = append(list, w.describeGround(g))
	}
	if len(reasons) > 0 {
		say("reasons", 0)
	}
	if len(f.Senders) > 0 {
		list = append(list, w.book.Text(codebook.Key("audit.conduct-senders"+once), "parties", w.partyNames(f.Senders)))
	}
	if len(f.Cases) > 0 {
		list = append(list, w.see("cases", f.Cases, f.MoreCases))
	}
	if len(f.Statements) > 0 {
		list = append(list, w.see("statements", f.Statements, f.MoreStatements))
	}
	return w.underStatus(hotline.StatusByName(f.Status), w.joinSentences(list...))
}

// requestCodes lists the findings that count requests. One inquiry or reply can hold several.
var requestCodes = []tally.FindingCode{tally.Refused, tally.RefusalOnTrail, tally.RefusalRetracted, tally.NotOurs,
	tally.NotFound, tally.LeadsOn, tally.PassedOn, tally.NotPassedOn, tally.RefusedFurther, tally.NoOutcome,
	tally.Unreceived}

// howOften returns the sentence that follows a fact which occurs more than once, or "".
func (w translator) howOften(code tally.FindingCode, count uint64) string {
	switch {
	case count < 2:
		return ""
	case slices.Contains(requestCodes, code):
		return w.book.Text("audit.requests-concerned", "count", formatCount(count))
	case count == 2:
		return w.book.Text("audit.twice")
	}
	return w.book.Text("audit.times", "count", formatCount(count))
}

// underStatus marks a sentence that is not about real events.
func (w translator) underStatus(s hotline.Status, sentence string) string {
	if s != hotline.Exercise && s != hotline.Test {
		return sentence
	}
	return w.joinSentences(w.book.Text(codebook.Key("audit.in-"+strings.ToLower(s.String()))), sentence)
}

// joinSentences skips empty ones.
func (w translator) joinSentences(list ...string) string {
	list = slices.DeleteFunc(slices.Clone(list), func(s string) bool { return s == "" })
	if w.book.Language() == codebook.Chinese {
		return strings.Join(list, "")
	}
	return strings.Join(list, " ")
}

func printableParty(p hotline.Party) string { return hotline.Printable(formatValueTruncated(p)) }

// partyNames lists parties as in speech, with "and" before the last.
func (w translator) partyNames(parties []hotline.Party) string {
	var names []string
	for _, p := range parties {
		names = append(names, printableParty(p))
	}
	last := len(names) - 1
	if last < 1 {
		return strings.Join(names, "")
	}
	return w.book.Text("audit.and", "first", w.book.List(names[:last]), "last", names[last])
}

// describeSelection says what a report is limited to.
func (w translator) describeSelection(s audit.Selection) (list []string) {
	if s.Case != "" {
		list = append(list, w.book.Text("audit.only-case", "case", export.AbbreviateCaseKey(s.Case)))
	}
	if s.From != 0 {
		list = append(list, w.book.Text("audit.only-from", "day", audit.FormatDay(s.From)))
	}
	if s.Until != 0 {
		list = append(list, w.book.Text("audit.only-until", "day", audit.FormatDay(s.Until)))
	}
	return list
}

// writeConclusion writes a conclusion as text. The headline is one line, so that nobody quotes the
// result without its limits.
func (w translator) writeConclusion(out io.Writer, c *conclusion) {
	fmt.Fprintln(out, w.joinSentences(c.Result, c.Rest))
	if len(c.Rules) > 0 {
		writeLines(out, append([]string{w.book.Text("audit.broken")}, c.Rules...))
	}
	w.writeOpening(out, c.Opening)
	if c.Standings != nil {
		w.writeAttacks(out, c.Attacks)
		w.writeStandings(out, c)
	}
	w.writeResponses(out, c.Responses)
	w.writeStops(out, c.Stops)
	writeLines(out, c.Scope)
	c.writeSections(out)
	w.writeAmendments(out, c)
	if len(c.ClockRules) > 0 {
		writeLines(out, append([]string{w.book.Text("audit.clocks")}, c.ClockRules...))
	}
	writeLines(out, c.Exports)
	if c.TwoClocks != "" {
		writeLines(out, []string{c.TwoClocks})
	}
}

// writeSections writes each party's section as text.
func (c *conclusion) writeSections(w io.Writer) {
	if c.Legend != "" {
		fmt.Fprintf(w, "\n%s\n", c.Legend)
	}
	for _, s := range c.Sections {
		fmt.Fprintf(w, "\n%s\n", s.Party)
		for _, f := range s.Findings {
			mark := "-"
			if f.Unended {
				mark = "!!"
			} else if f.Withholds {
				mark = "!"
			}
			fmt.Fprintf(w, "  %s %s\n", mark, f.Text)
		}
	}
}

// writeCountedConduct writes the conclusion of statistics or a review, in English.
func writeCountedConduct(w io.Writer, c *tally.Conduct, review *tally.Review) {
	if c == nil { // read from the JSON of an earlier release
		return
	}
	fmt.Fprintln(w)
	english().writeConclusion(w, english().concludeCounts(c, review))
}

// writeLabel begins a text that disclosed bodies have shaped. A dossier labels its texts itself.
func writeLabel(w io.Writer, r *audit.Report) {
	if label := r.Label(); label != 0 && !r.InDossier() {
		fmt.Fprintf(w, "%s\n\n", label)
	}
}

// WriteConclusion writes the conclusion of a report as text in a language.
func WriteConclusion(r *audit.Report, out io.Writer, language codebook.Language) error {
	b, w := bufio.NewWriter(out), translator{book: codebook.Open(language)}
	c, _, err := w.concludeReport(r)
	if err != nil {
		return err
	}
	writeLabel(b, r)
	fmt.Fprintf(b, "%s\n\n", w.book.Fixed("procedure"))
	for _, limit := range w.describeSelection(r.Selection()) {
		fmt.Fprintln(b, limit)
	}
	w.writeConclusion(b, c)
	w.writeOutsideWitnesses(b, r)
	w.writeFooter(b, r)
	return b.Flush()
}

// writeFooter says which convention a text rests on, and how far its translation is checked.
func (w translator) writeFooter(b io.Writer, r *audit.Report) {
	convention := codebook.Key("audit.unpinned")
	if r.Pinned {
		convention = "audit.pinned"
	}
	fmt.Fprintf(b, "\n%s %s\n", w.book.Text(convention), r.Convention)
	if !r.Pinned {
		fmt.Fprintln(b, w.book.Text("audit.id-source"))
	}
	if w.book.Language() != codebook.English {
		fmt.Fprintln(b, strings.Join(w.book.Notice(), "\n"))
	}
}
