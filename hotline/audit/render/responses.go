package render

import (
	"fmt"
	"io"
	"strings"
	"text/tabwriter"

	"example.org/hotline/hotline/audit/tally"
)

// responsesTable holds the response times of a review in the words of one language.
type responsesTable struct {
	Title, Note string
	Columns     []string
	Rows        []responsesRow
}

type responsesRow struct {
	Party partyLabel
	Cells []string
}

// describeResponses returns nil if no party had anything to respond to.
func (w translator) describeResponses(s *tally.Review) *responsesTable {
	open := w.book.Text("audit.responses-open")
	t := &responsesTable{Title: w.book.Text("audit.responses"), Note: w.book.Text("audit.responses-note"),
		Columns: []string{w.book.Text("audit.responses-acknowledge"), open, w.book.Text("audit.responses-answer"), open}}
	for _, p := range s.Responses {
		if p.Acknowledge.Count+p.Answer.Count > 0 {
			cells := append(w.responseCells(p.Acknowledge), w.responseCells(p.Answer)...)
			t.Rows = append(t.Rows, responsesRow{labelOf(s.Conduct, p.Party), cells})
		}
	}
	if t.Rows == nil {
		return nil
	}
	return t
}

func (w translator) responseCells(x tally.ResponseTime) []string {
	if x.Count == 0 {
		return []string{"-", "-"}
	}
	return []string{fmt.Sprintf("%s / %s (%d)", w.renderDuration(x.Median), w.renderDuration(x.Longest), x.Count),
		formatCount(x.Open)}
}

func (w translator) writeResponses(out io.Writer, t *responsesTable) {
	if t == nil {
		return
	}
	fmt.Fprintf(out, "\n%s\n", t.Title)
	table := tabwriter.NewWriter(out, 0, 8, 2, ' ', 0)
	fmt.Fprintf(table, "  %s\t%s\n", w.book.Say("column-party"), strings.Join(t.Columns, "\t"))
	for _, row := range t.Rows {
		fmt.Fprintf(table, "  %s\t%s\n", row.Party, strings.Join(row.Cells, "\t"))
	}
	_ = table.Flush() // a write error resurfaces when out is flushed
	writeLines(out, []string{t.Note})
}

// responsesTitle is in the column "article" of the CSV lines with response times, and
// responseColumns names their own columns.
const (
	responsesTitle  = "Response times"
	responseColumns = "response,response_count,response_still_open,response_median_ms,response_longest_ms"
)

func responseCSVCells(name string, x tally.ResponseTime) []string {
	cells := []string{name, formatCount(x.Count), formatCount(x.Open)}
	if x.Count == 0 {
		return cells
	}
	return append(cells, formatCount(uint64(x.Median)), formatCount(uint64(x.Longest)))
}
