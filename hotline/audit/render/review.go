package render

import (
	"bufio"
	"cmp"
	"fmt"
	"io"
	"iter"
	"maps"
	"slices"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit"
	"example.org/hotline/hotline/audit/tally"
)

// WriteReview writes the review as text, with one table for each article.
func WriteReview(s *tally.Review, w io.Writer, options TextOptions) error {
	b := bufio.NewWriter(w)
	fmt.Fprintf(b, "%s\n\nConvention %s. Duties with a deadline from %s until before %s, both at 00:00 UTC.\n"+
		"A delay counts whole, also beyond the period. No text, case, statement or person is named.\n",
		Disclaimer, s.Convention, s.From, s.To)
	writeCountedConduct(b, s.Conduct, s)
	writeTable(b, "Logs", "party\tshown", s.Parties, func(c *tally.Coverage) string {
		return fmt.Sprintf("%s\t%s", c.Party, DescribeLogCoverage(c))
	})
	var idle []string
	for i := range s.Articles {
		a := &s.Articles[i]
		var notes []string
		note := func(what string, parties []hotline.Party) {
			if len(parties) > 0 {
				notes = append(notes, what+": "+joinParties(parties))
			}
		}
		note("nothing was due", a.Idle)
		note("nothing was due until the export", a.IdleSoFar)
		note("not shown, or not fully", unknownParties(*a))
		if len(a.Counts) == 0 {
			idle = append(idle, articleTitle(a)+": "+strings.Join(notes, "; "))
			continue
		}
		writeArticleTable(a, b, options)
		for _, text := range notes {
			fmt.Fprintf(b, "  %s\n", text)
		}
	}
	writeLines(b, idle)
	if s.More > 0 {
		fmt.Fprintf(b, "\n%d more duties are not counted above: a review has at most %d rows\n",
			s.More, tally.MaxDirections)
	}
	writeRequests(b, s.Requests, options)
	return b.Flush()
}

// unknownParties returns the parties of which the exports do not show whether anything was due.
func unknownParties(a tally.ArticleReview) []hotline.Party {
	return slices.DeleteFunc(slices.Clone(a.Unseen), func(p hotline.Party) bool { return slices.Contains(a.IdleSoFar, p) })
}

func writeArticleTable(a *tally.ArticleReview, b *bufio.Writer, options TextOptions) {
	writeTable(b, articleTitle(a),
		"status\tduty\tparty\tto\tduties\tin time\tlate\tnot done\tother outcomes\tdelay\treasons",
		a.Counts, func(g *tally.ReviewCount) string {
			return strings.Join([]string{options.statusCell(g.Status), g.Duty, owingPartyCell(g),
				cmp.Or(string(g.Peer), "-"),
				formatCount(g.Owed), onTimeCell(g), formatCount(g.Late),
				formatCount(g.NotDone), undecidedDutiesCell(g), latenessCell(g), reasonsCell(g)}, "\t")
		})
	for i := range a.Counts {
		if g := &a.Counts[i]; g.Differs > 0 {
			fmt.Fprintf(b, "  %s%s of %s to %s: %d of the %d above late only by the log of the other side\n",
				options.statusPrefix(g.Status), g.Duty, g.Party, g.Peer, g.Differs, g.Owed)
		}
	}
}

// articleTitle returns the heading of an article.
func articleTitle(a *tally.ArticleReview) string {
	if a.Name == "" {
		return "Other duties"
	}
	return printableOneLine(a.Name)
}

// DescribeLogCoverage returns the shown part of a log for display.
func DescribeLogCoverage(c *tally.Coverage) string {
	text := map[tally.Extent]string{tally.ShownWhole: "every entry of the period", tally.ShownPart: "a part",
		tally.ShownNothing: "nothing: only logs of other parties tell of it"}[c.Shown]
	if c.SoFar {
		text = "every entry until the export, which ends before the period does"
	} else if len(c.With) > 0 {
		text += ", entries with " + joinParties(c.With)
	}
	if c.Until != "" {
		text += ", last entry " + c.Until
	}
	if c.Stale {
		text += "; it ends before entries that others hold"
	}
	return text
}

// owingPartyCell names the party that owes a row's duties, and whose log shows them if that is
// another party's.
func owingPartyCell(g *tally.ReviewCount) string {
	if g.Log == g.Party {
		return string(g.Party)
	}
	return fmt.Sprintf("%s (log of %s)", g.Party, g.Log)
}

// undecidedDutiesCell lists the count of each outcome that has no column of its own, or returns
// "-".
func undecidedDutiesCell(g *tally.ReviewCount) string {
	var list []string
	for _, part := range undecidedDutyCounts(g) {
		list = append(list, fmt.Sprintf("%d %s", part.count, part.word))
	}
	return cmp.Or(strings.Join(list, ", "), "-")
}

// outcomeCount is a number of duties with one outcome.
type outcomeCount struct {
	word  audit.Outcome
	count uint64
}

// undecidedDutyCounts returns the outcomes for which a table has no column of its own.
func undecidedDutyCounts(g *tally.ReviewCount) []outcomeCount {
	return slices.DeleteFunc([]outcomeCount{{audit.Running, g.Running}, {audit.Lifted, g.Cancelled},
		{audit.Hidden, g.NotShown}},
		func(p outcomeCount) bool { return p.count == 0 })
}

// onTimeCell formats the number of duties done in time, and their share of all done or overdue
// ones.
func onTimeCell(g *tally.ReviewCount) string {
	if g.OnTimePermille == nil {
		return formatCount(g.InTime)
	}
	return fmt.Sprintf("%d (%s)", g.InTime, audit.FormatPermille(*g.OnTimePermille))
}

// latenessCell returns the median and the longest delay.
func latenessCell(g *tally.ReviewCount) string {
	switch {
	case g.LongestDelay == 0:
		return "-"
	case g.MedianDelay == g.LongestDelay:
		return audit.FormatDuration(g.LongestDelay)
	}
	return fmt.Sprintf("%s, at most %s", audit.FormatDuration(g.MedianDelay), audit.FormatDuration(g.LongestDelay))
}

// reasonsCell lists each signed reason for a missed deadline with its count, or returns "-".
func reasonsCell(g *tally.ReviewCount) string {
	var list []string
	for _, code := range slices.Sorted(maps.Keys(g.Reasons)) {
		list = append(list, fmt.Sprintf("%d %s", g.Reasons[code], code))
	}
	if g.NoReason > 0 {
		list = append(list, fmt.Sprintf("%d without a reason", g.NoReason))
	}
	return cmp.Or(strings.Join(list, ", "), "-")
}

// reviewColumns names the columns of a review as CSV. The last dutyColumns of them count duties.
const (
	reviewColumns = "article,duty,status,party,to,log,shown,owed,in_time,late,not_done,running,cancelled,not_shown," +
		"differs,on_time_permille,median_delay_ms,longest_delay_ms,reasons,no_reason"
	dutyColumns = 13
)

// reviewLine is a line of a review's CSV that counts duties, or names a party without any.
type reviewLine struct {
	article *tally.ArticleReview
	tally.ReviewCount
	// shown is "yes", or "no" if the exports do not show the party's duties.
	shown string
}

// WriteReviewCSV writes the review as CSV, as Report.WriteCSV does. The lines of the requests to
// stop come first, and those of all requests and of the response times last; each have columns of
// their own. A party without a duty has one line for each article, with 0 duties if its log shows
// so, and with empty cells if the exports do not show its duties. "export" says how much of the
// party's log was given.
func WriteReviewCSV(s *tally.Review, w io.Writer) error {
	head := strings.Join([]string{reviewColumns, requestColumns, stopsCSVColumns, responseColumns}, ",")
	export := slices.Index(strings.Split(head, ","), "export")
	exports := map[hotline.Party]string{}
	for _, c := range s.Parties {
		exports[c.Party] = exportCell(&c)
	}
	lines := func(yield func([]string, error) bool) {
		for party, cells := range reviewCSVLines(s) {
			empty := make([]string, strings.Count(head, ",")-len(cells))
			if !yield(slices.Insert(append(cells, empty...), export, exports[party]), nil) {
				return
			}
		}
	}
	return writeCSVTable(w, head, lines, func(cells *[]string) []string { return *cells })
}

func exportCell(c *tally.Coverage) string {
	switch {
	case c.Stale:
		return "stale"
	case c.SoFar:
		return "so-far"
	}
	return string(c.Shown)
}

// reviewCSVLines yields the party and the first cells of each line.
func reviewCSVLines(s *tally.Review) iter.Seq2[hotline.Party, []string] {
	start := func(title, status string, party, peer hotline.Party) []string {
		return append([]string{title, "", status, string(party), string(peer), "", "yes"}, make([]string, dutyColumns)...)
	}
	return func(yield func(hotline.Party, []string) bool) {
		noRequest := make([]string, strings.Count(requestColumns, ",")+1)
		for _, p := range cmp.Or(s.Stops, new(tally.Stops)).Parties {
			if p == (tally.PartyStops{Party: p.Party}) {
				continue
			}
			line := append(start(stopsTitle, hotline.Actual.String(), p.Party, ""), noRequest...)
			if !yield(p.Party, slices.Concat(line, stopsCSVCells("this", p.Period))) ||
				!yield(p.Party, slices.Concat(line, stopsCSVCells("before", p.Before))) {
				return
			}
		}
		for i := range s.Articles {
			for _, line := range linesOfArticle(&s.Articles[i]) {
				if !yield(line.Party, line.cells()) {
					return
				}
			}
		}
		for _, g := range cmp.Or(s.Requests, new(tally.Requests)).Counts {
			if !yield(g.Party, append(start(requestsTitle, g.Status, g.Party, g.Asker), requestCells(&g)...)) {
				return
			}
		}
		noStop := make([]string, strings.Count(stopsCSVColumns, ",")) // all but "export"
		for _, p := range s.Responses {
			line := slices.Concat(start(responsesTitle, hotline.Actual.String(), p.Party, ""), noRequest, noStop)
			if !yield(p.Party, slices.Concat(line, responseCSVCells("acknowledge", p.Acknowledge))) ||
				!yield(p.Party, slices.Concat(line, responseCSVCells("answer", p.Answer))) {
				return
			}
		}
	}
}

func linesOfArticle(a *tally.ArticleReview) (list []reviewLine) {
	for _, g := range a.Counts {
		list = append(list, reviewLine{a, g, "yes"})
	}
	for _, p := range a.Idle {
		list = append(list, reviewLine{a, tally.ReviewCount{Party: p, Log: p}, "yes"})
	}
	for _, p := range a.Unseen {
		list = append(list, reviewLine{a, tally.ReviewCount{Party: p}, "no"})
	}
	return list
}

func (l *reviewLine) cells() []string {
	line := []string{articleTitle(l.article), cmp.Or(l.Duty, strings.Join(l.article.Duties, " ")), l.Status,
		string(l.Party), string(l.Peer), string(l.Log), l.shown}
	if l.shown == "no" {
		return append(line, make([]string, dutyColumns)...)
	}
	for _, n := range []uint64{l.Owed, l.InTime, l.Late, l.NotDone, l.Running, l.Cancelled, l.NotShown, l.Differs} {
		line = append(line, formatCount(n))
	}
	share, median, longest := "", "", ""
	if l.OnTimePermille != nil {
		share = formatCount(*l.OnTimePermille)
	}
	if l.LongestDelay != 0 {
		median, longest = formatCount(uint64(l.MedianDelay)), formatCount(uint64(l.LongestDelay))
	}
	return append(line, share, median, longest, l.reasonsCell(), formatCount(l.NoReason))
}

// reasonsCell lists each signed reason for a missed deadline with its count, as one CSV cell.
func (l *reviewLine) reasonsCell() string {
	var list []string
	for _, code := range slices.Sorted(maps.Keys(l.Reasons)) {
		list = append(list, fmt.Sprintf("%s %d", code, l.Reasons[code]))
	}
	return strings.Join(list, ", ")
}
