package render

import (
	"cmp"
	"fmt"
	"io"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit/tally"
)

// warningsTable answers the first question of a report or review: did each party warn? It gives
// counts and no ratio, because the logs do not show how many attacks a party could have detected.
type warningsTable struct {
	Title, Note string
	Columns     []warningsCell
	Rows        []warningsRow
}

type warningsRow struct {
	Party partyLabel
	Cells []warningsCell
}

// warningsCell is the heading of a column, or a count in it.
type warningsCell struct {
	Text    string
	OfWhich bool // the column counts a part of what stands before it
}

// IsZero reports whether the cell has nothing to count.
func (c warningsCell) IsZero() bool { return isNothing(c.Text) }

// warningsColumns lists the columns in their order.
var warningsColumns = []struct {
	name    string
	ofWhich bool
	cell    func(tally.StopCount) string
}{
	{"warned-and-seen", false, func(c tally.StopCount) string { return withPart(c.WarnedAndSeen, c.SeenNoReceipt) }},
	{"warned-no-word", false, func(c tally.StopCount) string { return withPart(c.WarnedNoWord, c.NoWordNoReceipt) }},
	{"warned-while-asked", true, func(c tally.StopCount) string { return formatCount(c.WarnedWhileAsked) }},
	{"asked-unwarned", false, func(c tally.StopCount) string { return formatCount(c.AskedUnwarned) }},
	{"unwarned-not-ours", true, notOursCell},
	{"asked-on-trail", false, func(c tally.StopCount) string { return formatCount(c.AskedOnTrail) }},
}

// onlySentColumns names the headings that replace two others if a warning has no receipt.
var onlySentColumns = map[string]string{"warned-and-seen": "sent-and-seen", "warned-no-word": "sent-no-word"}

// withPart returns a count, and in brackets a part of it, unless that is 0.
func withPart(count, part uint64) string {
	if part == 0 {
		return formatCount(count)
	}
	return fmt.Sprintf("%d (%d)", count, part)
}

func notOursCell(c tally.StopCount) string {
	if c.UnwarnedNotOurs == 0 {
		return "0"
	}
	return fmt.Sprintf("%d (%d)", c.UnwarnedNotOurs, c.NotOursStillSeen)
}

// countBelowThreshold counts the real detections of which a party decided not to warn. Without
// them, a party that rates everything as small would look like one that detects nothing.
func countBelowThreshold(p *tally.PartyConduct) (n uint64) {
	for _, f := range p.Findings {
		if (f.Code == tally.Below || f.Code == tally.InquiryBelow) && f.Status == hotline.Actual.String() {
			n += f.Count
		}
	}
	return n
}

// describeWarningCounts returns nil if there is nothing to count.
func (w translator) describeWarningCounts(s *tally.Stops, c *tally.Conduct) *warningsTable {
	t := &warningsTable{Title: w.sayOfStops("warned"), Note: w.sayOfStops("warned-note")}
	noReceipt := slices.ContainsFunc(s.Parties, func(p tally.PartyStops) bool {
		return p.Period.SeenNoReceipt+p.Period.NoWordNoReceipt > 0
	})
	for _, column := range warningsColumns {
		name := column.name
		if noReceipt {
			name = cmp.Or(onlySentColumns[name], name)
		}
		t.Columns = append(t.Columns, warningsCell{w.sayOfStops(name), column.ofWhich})
	}
	t.Columns = append(t.Columns, warningsCell{Text: w.sayOfStops("below-threshold")})
	for _, p := range s.Parties {
		below := countBelowThreshold(conductOf(c, p.Party))
		if below == 0 && slices.Max(tally.WarningNumbers(p.Period)) == 0 {
			continue
		}
		row := warningsRow{Party: labelOf(c, p.Party)}
		for _, column := range warningsColumns {
			row.Cells = append(row.Cells, warningsCell{column.cell(p.Period), column.ofWhich})
		}
		row.Cells = append(row.Cells, warningsCell{Text: formatCount(below)})
		t.Rows = append(t.Rows, row)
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
	width := 5
	for _, row := range t.Rows {
		for _, cell := range row.Cells {
			width = max(width, len(cell.Text)+2)
		}
	}
	fmt.Fprintf(out, "\n%s\n", t.Title)
	for rows := range slices.Chunk(t.Rows, partiesInRow) {
		fmt.Fprintln(out)
		for _, row := range rows {
			fmt.Fprintf(out, "%*s", width, row.Party)
		}
		for i, column := range t.Columns {
			fmt.Fprintln(out)
			for _, row := range rows {
				fmt.Fprintf(out, "%*s", width, row.Cells[i].Text)
			}
			if column.OfWhich {
				fmt.Fprint(out, "  ")
			}
			fmt.Fprint(out, "   ", column.Text)
		}
		fmt.Fprintln(out)
	}
	writeLines(out, []string{t.Note})
}
