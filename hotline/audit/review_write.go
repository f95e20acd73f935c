package audit

import (
	"bufio"
	"cmp"
	"encoding/csv"
	"errors"
	"fmt"
	"io"
	"iter"
	"maps"
	"slices"
	"strings"
)

// WriteJSON writes the review as one JSON object.
func (s *Review) WriteJSON(w io.Writer) error {
	_, err := w.Write(indented(s))
	return err
}

// WriteText writes the review for people, with one table for each article.
func (s *Review) WriteText(w io.Writer, how Text) error {
	b := bufio.NewWriter(w)
	fmt.Fprintf(b, "%s\n\nConvention %s. Duties with a deadline from %s until before %s, both at 00:00 UTC.\n"+
		"A delay counts whole, also beyond the period. No text, case, statement or person is named.\n",
		disclaimer, s.Convention, s.From, s.To)
	columns(b, "Logs", "party\tshown", s.Parties, func(c *Coverage) string {
		return fmt.Sprintf("%s\t%s", c.Party, c.words())
	})
	for i := range s.Articles {
		a := &s.Articles[i]
		if len(a.Counts) == 0 {
			fmt.Fprintf(b, "\n%s\n", a.title())
		} else {
			a.writeCounts(b, how)
		}
		if len(a.Idle) > 0 {
			fmt.Fprintf(b, "  nothing was due: %s\n", namesOf(a.Idle))
		}
		if len(a.Unseen) > 0 {
			fmt.Fprintf(b, "  not shown, or not fully: %s\n", namesOf(a.Unseen))
		}
	}
	if s.More > 0 {
		fmt.Fprintf(b, "\n%d more duties are not counted above: a review has at most %d rows\n", s.More, MaxDirections)
	}
	return b.Flush()
}

func (a *ArticleReview) writeCounts(b *bufio.Writer, how Text) {
	columns(b, a.title(), "status\tduty\tparty\tto\tduties\tin time\tlate\tnot done\tother outcomes\tdelay\treasons",
		a.Counts, func(g *ReviewCount) string {
			return strings.Join([]string{how.word(g.Status), g.Duty, g.debtor(), cmp.Or(string(g.Peer), "-"),
				count(g.Owed), g.share(), count(g.Late),
				count(g.NotDone), g.rest(), g.delay(), g.reasons()}, "\t")
		})
	for i := range a.Counts {
		if g := &a.Counts[i]; g.Differs > 0 {
			fmt.Fprintf(b, "  %s%s of %s to %s: %d of the %d above late only by the log of the other side\n",
				how.mark(g.Status), g.Duty, g.Party, g.Peer, g.Differs, g.Owed)
		}
	}
}

// title returns the heading of an article.
func (a *ArticleReview) title() string {
	if a.Name == "" {
		return "Other duties"
	}
	return inLine(a.Name)
}

// words returns the shown part of a log for people.
func (c *Coverage) words() string {
	text := map[Extent]string{ShownWhole: "every entry of the period", ShownPart: "a part",
		ShownNothing: "nothing: only logs of other parties tell of it"}[c.Shown]
	if c.SoFar {
		text = "every entry until the export, which ends before the period does"
	} else if len(c.With) > 0 {
		text += ", entries with " + namesOf(c.With)
	}
	if c.Until != "" {
		text += ", last entry " + c.Until
	}
	return text
}

// debtor returns the party that owes the duties, with the log behind the row if another party keeps
// this log.
func (g *ReviewCount) debtor() string {
	if g.Log == g.Party {
		return string(g.Party)
	}
	return fmt.Sprintf("%s (log of %s)", g.Party, g.Log)
}

// rest returns the outcomes without a column.
func (g *ReviewCount) rest() string {
	var list []string
	for _, part := range g.parts() {
		list = append(list, fmt.Sprintf("%d %s", part.count, part.word))
	}
	return cmp.Or(strings.Join(list, ", "), "-")
}

// part is a number of duties with one outcome.
type part struct {
	word  Outcome
	count uint64
}

// parts returns the outcomes for which a table has no column of its own.
func (g *ReviewCount) parts() []part {
	return slices.DeleteFunc([]part{{Running, g.Running}, {Lifted, g.Cancelled}, {Hidden, g.NotShown}},
		func(p part) bool { return p.count == 0 })
}

// share returns the number of duties done in time, and their share of those with a known end.
func (g *ReviewCount) share() string {
	if g.OnTimePermille == nil {
		return count(g.InTime)
	}
	return fmt.Sprintf("%d (%s)", g.InTime, permille(*g.OnTimePermille))
}

// delay returns the median and the longest delay.
func (g *ReviewCount) delay() string {
	switch {
	case g.LongestDelay == 0:
		return "-"
	case g.MedianDelay == g.LongestDelay:
		return length(g.LongestDelay)
	}
	return fmt.Sprintf("%s, at most %s", length(g.MedianDelay), length(g.LongestDelay))
}

// reasons returns the signed reasons with their numbers.
func (g *ReviewCount) reasons() string {
	var list []string
	for _, code := range slices.Sorted(maps.Keys(g.Reasons)) {
		list = append(list, fmt.Sprintf("%d %s", g.Reasons[code], code))
	}
	if g.NoReason > 0 {
		list = append(list, fmt.Sprintf("%d without a reason", g.NoReason))
	}
	return cmp.Or(strings.Join(list, ", "), "-")
}

// reviewLine is a line of the table: a count, or a party without one.
type reviewLine struct {
	article *ArticleReview
	ReviewCount
	shown string // yes, or no if the exports do not show the duties of the party
}

// WriteCSV writes the review as CSV, as Report.WriteCSV does. A party without a duty has one line
// for each article, with 0 duties if its log shows so, and with empty cells if the exports do not
// show its duties.
func (s *Review) WriteCSV(w io.Writer) error {
	out := csv.NewWriter(w)
	out.UseCRLF = true
	err := rows(out, "article,duty,status,party,to,log,shown,owed,in_time,late,not_done,running,cancelled,not_shown,differs,on_time_permille,"+
		"median_delay_ms,longest_delay_ms,reasons,no_reason", s.lines(), (*reviewLine).cells)
	out.Flush()
	return errors.Join(err, out.Error())
}

func (s *Review) lines() iter.Seq2[reviewLine, error] {
	return func(yield func(reviewLine, error) bool) {
		for i := range s.Articles {
			a := &s.Articles[i]
			var list []reviewLine
			for _, g := range a.Counts {
				list = append(list, reviewLine{a, g, "yes"})
			}
			for _, p := range a.Idle {
				list = append(list, reviewLine{a, ReviewCount{Party: p, Log: p}, "yes"})
			}
			for _, p := range a.Unseen {
				list = append(list, reviewLine{a, ReviewCount{Party: p}, "no"})
			}
			for _, line := range list {
				if !yield(line, nil) {
					return
				}
			}
		}
	}
}

func (l *reviewLine) cells() []string {
	line := []string{l.article.title(), cmp.Or(l.Duty, strings.Join(l.article.Duties, " ")), l.Status,
		string(l.Party), string(l.Peer), string(l.Log), l.shown}
	if l.shown == "no" {
		return append(line, make([]string, 13)...)
	}
	for _, n := range []uint64{l.Owed, l.InTime, l.Late, l.NotDone, l.Running, l.Cancelled, l.NotShown, l.Differs} {
		line = append(line, count(n))
	}
	share, median, longest := "", "", ""
	if l.OnTimePermille != nil {
		share = count(*l.OnTimePermille)
	}
	if l.LongestDelay != 0 {
		median, longest = count(uint64(l.MedianDelay)), count(uint64(l.LongestDelay))
	}
	return append(line, share, median, longest, l.signed(), count(l.NoReason))
}

// signed returns the signed reasons as one cell.
func (l *reviewLine) signed() string {
	var list []string
	for _, code := range slices.Sorted(maps.Keys(l.Reasons)) {
		list = append(list, fmt.Sprintf("%s %d", code, l.Reasons[code]))
	}
	return strings.Join(list, ", ")
}
