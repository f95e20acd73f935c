package render

import (
	"fmt"
	"io"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit/internal/tally"
)

// warningsTable answers the first question of a review: did each party warn? It gives counts and no
// ratio, because the logs do not show how many attacks a party could have detected.
type warningsTable struct {
	Title, Note string
	Columns     []string
	Rows        []warningsRow
}

type warningsRow struct {
	Party   hotline.Party
	Partial bool // its logs were not given whole
	Counts  []uint64
}

// describeWarningCounts returns nil if there is nothing to count.
func (w translator) describeWarningCounts(s *tally.Review) *warningsTable {
	t := &warningsTable{Title: w.sayOfStops("warned"), Note: w.sayOfStops("warned-note")}
	for _, name := range tally.WarningColumns {
		t.Columns = append(t.Columns, w.sayOfStops(name))
	}
	for _, p := range s.Stops.Parties {
		counts := tally.WarningNumbers(p.Period)
		if slices.Max(counts) > 0 {
			t.Rows = append(t.Rows, warningsRow{p.Party, hasGaps(s, p.Party), counts})
		}
	}
	if t.Rows == nil {
		return nil
	}
	return t
}

// writeWarningCounts writes the table with rows and columns exchanged, like writeStandings.
func writeWarningCounts(out io.Writer, t *warningsTable) {
	if t == nil {
		return
	}
	fmt.Fprintf(out, "\n%s\n", t.Title)
	for rows := range slices.Chunk(t.Rows, partiesInRow) {
		fmt.Fprintln(out)
		for _, row := range rows {
			fmt.Fprintf(out, "%5s", starred(row.Party, row.Partial))
		}
		for i, name := range t.Columns {
			fmt.Fprintln(out)
			for _, row := range rows {
				fmt.Fprintf(out, "%5d", row.Counts[i])
			}
			fmt.Fprint(out, "   ", name)
		}
		fmt.Fprintln(out)
	}
	writeLines(out, []string{t.Note})
}
