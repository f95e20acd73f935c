package render

import (
	"bufio"
	"fmt"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit/tally"
)

// requestColumns is the CSV header for the requests in a review: the request, then one column for
// each of RequestCount.Numbers.
const requestColumns = "request,requests,done,not_found,not_our_network,leads_on,refused,no_outcome,withdrawn," +
	"traffic_ended,traffic_continues,done_but_continues"

// requestsTitle is the heading of the counts of requests.
const requestsTitle = "Requests, as the parties claim"

// writeRequests writes the table of requests, or nothing if r is nil.
func writeRequests(b *bufio.Writer, r *tally.Requests, options TextOptions) {
	if r == nil {
		return
	}
	writeTable(b, requestsTitle,
		"status\tparty\tasked by\trequest\tcount\tdone\tnot found\tnot ours\tleads on\trefused\t"+
			"no outcome\twithdrawn\tended\tcontinues\tdone, but continues", r.Counts,
		func(g *tally.RequestCount) string {
			return fmt.Sprintf("%s\t%s\t%s\t%s", options.statusCell(g.Status), g.Party, g.Asker,
				strings.Join(requestCells(g), "\t"))
		})
	fmt.Fprintf(b, "  %s\n  The last three columns are what the party that asked says of the traffic.\n", r.Note)
	if r.More > 0 {
		fmt.Fprintf(b, "  %d more requests are not counted above: the table has too many rows\n", r.More)
	}
}

// requestCells returns the CSV cells for one count of requests, in the order of requestColumns.
func requestCells(g *tally.RequestCount) []string {
	cells := []string{g.Request}
	for _, n := range g.Numbers() {
		cells = append(cells, formatCount(n))
	}
	return cells
}

// formatRequestOutcomeCounts formats the requests in the record of a party's conduct that comes
// with a question.
func formatRequestOutcomeCounts(list []hotline.RequestCountRow) (lines []string) {
	for _, r := range list {
		line := fmt.Sprintf("%d × %s: no outcome", r.Count, r.Request)
		if r.Result != 0 {
			line = fmt.Sprintf("%d × %s: %s", r.Count, r.Request, r.Result)
		}
		if r.Confirms != 0 {
			line += ", the asker says: traffic " + r.Confirms.String()
		}
		lines = append(lines, line)
	}
	if len(lines) > 0 {
		lines = append(lines, tally.ClaimsNote)
	}
	return lines
}
