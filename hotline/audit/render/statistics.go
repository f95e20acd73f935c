package render

import (
	"bufio"
	"fmt"
	"io"
	"strings"
	"text/tabwriter"

	"example.org/hotline/hotline/audit"
	"example.org/hotline/hotline/audit/export"
	"example.org/hotline/hotline/audit/tally"
)

// WriteCountsJSON writes statistics or a review as one JSON object.
func WriteCountsJSON[T tally.Statistics | tally.Review](s *T, w io.Writer) error {
	_, err := w.Write(export.IndentedJSON(s))
	return err
}

// WriteStatistics writes the statistics as text, as tables.
func WriteStatistics(s *tally.Statistics, w io.Writer, options TextOptions) error {
	b := bufio.NewWriter(w)
	fmt.Fprintf(b, "%s\n\nFigures of %s to %s (UTC). No text, case, statement or person is named; of fewer than %d that were done\nno delay and no share is told, of fewer than %d no 95th percentile.\n", Disclaimer, s.From, s.To, tally.MinSample, tally.MinTail)
	writeCountedConduct(b, s.Conduct, nil)
	writeTable(b, "Logs", "party\tgeneration\tkind\tentries\tshown\tindependent witnesses", s.Logs,
		func(l *tally.LogCount) string {
			return fmt.Sprintf("%s\t%d\t%s\t%d\t%d\t%d", l.Party, l.Generation,
				strings.TrimSpace(string(l.Kind)+" "+string(l.With)), l.Entries, l.Shown, l.Witnesses)
		})
	writeTable(b, "Observations", "status\tparty\tclass\tcode\tcount", s.Observations,
		func(o *tally.ObservationCount) string {
			return fmt.Sprintf("%s\t%s\t%s\t%s\t%d", options.statusCell(o.Status), FormatEitherParty(o.Party, o.Other, " or "),
				o.Class, o.Code, o.Count)
		})
	writeTable(b, "Statements, once for each addressee",
		"status\tfrom\tkind\tprecedence\tcount\treceived\tnot accepted",
		s.Statements, func(c *tally.StatementCount) string {
			return fmt.Sprintf("%s\t%s\t%s\t%s\t%d\t%d\t%d", options.statusCell(c.Status), c.From, c.Kind, c.Precedence,
				c.Count, c.Received, c.Rejected)
		})
	writeTable(b, "Duties", "status\tparty\tduty\tprecedence\tcount\tin time\tlate\tnot done\trunning\tother\ton time\tmedian\t95 %",
		s.Duties, func(d *tally.DutyCount) string {
			return fmt.Sprintf("%s\t%s\t%s\t%s\t%d\t%d\t%d\t%d\t%d\t%d\t%s", options.statusCell(d.Status), d.Party,
				d.Name(), d.Precedence, d.Count, d.InTime, d.Late,
				d.NotDone, d.Running, d.Other, shareAndDelayCells(d.Figures))
		})
	writeRequests(b, s.Requests, options)
	writeTable(b, "Line tests, by the log of the sender",
		"status\tfrom\tto\ttests\tanswered\tmissed\tmost missed in a row\tavailability", s.Lines,
		func(l *tally.LineCount) string {
			return fmt.Sprintf("%s\t%s\t%s\t%d\t%d\t%d\t%d\t%s", options.statusCell(l.Status), l.From, l.To, l.Tests,
				l.Answered, l.Missed, l.MostInRow, l.Words())
		})
	if s.More > 0 {
		fmt.Fprintf(b, "\n%d more are not counted above: there are more sorts of them than the %d of each table\n",
			s.More, tally.MaxGroups)
	}
	return b.Flush()
}

// statusCell returns the symbol and name of a status, such as ACTUAL, for a table cell, or "-".
func (t TextOptions) statusCell(status string) string {
	if m := t.statusPrefix(status); m != "" {
		return strings.TrimSpace(m)
	}
	return "-"
}

// writeTable writes one table, or the word "none" for an empty one.
func writeTable[T any](b *bufio.Writer, title, head string, list []T, row func(*T) string) {
	fmt.Fprintf(b, "\n%s\n", title)
	if len(list) == 0 {
		fmt.Fprintln(b, "  none")
		return
	}
	w := tabwriter.NewWriter(b, 0, 8, 2, ' ', tabwriter.StripEscape)
	fmt.Fprintf(w, "  %s\n", head)
	for i := range list {
		fmt.Fprintf(w, "  %s\n", row(&list[i]))
	}
	_ = w.Flush() // a write error resurfaces when b is flushed
}

// shareAndDelayCells returns share, median and percentile as cells of a table.
func shareAndDelayCells(f *tally.Figures) string {
	if f == nil {
		return "-\t-\t-"
	}
	return fmt.Sprintf("%s\t%s\t%s", audit.FormatPermille(f.OnTimePermille), audit.FormatDuration(f.Median), f.Tail())
}
