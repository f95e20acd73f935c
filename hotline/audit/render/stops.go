package render

import (
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"

	"example.org/hotline/hotline/audit/tally"
)

// stopsTable holds all figures of tally.Stops in the words of one language. Text and HTML only lay
// it out.
type stopsTable struct {
	Groups  []stopsGroup
	Columns []string
	Rows    []stopsRow
	Notes   []string
}

// stopsGroup is the heading over some columns.
type stopsGroup struct {
	Title   string
	Columns int
}

type stopsRow struct {
	Party partyLabel
	Cells []stopsCell
}

// stopsCell holds a value of the period, and that of the period before unless that is nothing.
type stopsCell struct{ Period, Before string }

// IsZero reports whether the period has nothing to count.
func (c stopsCell) IsZero() bool { return isNothing(c.Period) }

func isNothing(cell string) bool { return cell == "0" || cell == "-" }

// timeColumn is where the time to the end and the newer counts stand among tally.StopColumns:
// before the two counts that are not about requests to the party.
const timeColumn = len(tally.StopColumns) - 2

func (w translator) describeStops(s *tally.Review) *stopsTable {
	say := w.sayOfStops
	t := &stopsTable{
		Groups: []stopsGroup{{say("received"), 2}, {say("at-end"), 6}, {say("course"), 7}, {say("apart"), 2}},
		Notes:  []string{say("before", "from", s.Stops.BeforeFrom, "until", s.From)}}
	for _, name := range slices.Insert(slices.Clone(tally.StopColumns[:]), timeColumn, "passed-back", "not-ended", "time") {
		t.Columns = append(t.Columns, say(name))
	}
	for _, p := range s.Stops.Parties {
		row := stopsRow{Party: labelOf(s.Conduct, p.Party)}
		before := w.stopCells(p.Before)
		for i, text := range w.stopCells(p.Period) {
			if isNothing(before[i]) {
				before[i] = ""
			}
			row.Cells = append(row.Cells, stopsCell{text, before[i]})
		}
		t.Rows = append(t.Rows, row)
	}
	return t
}

func (w translator) stopCells(c tally.StopCount) (cells []string) {
	for _, n := range c.Numbers() {
		cells = append(cells, formatCount(n))
	}
	return slices.Insert(cells, timeColumn, formatCount(c.PassedBack), formatCount(c.NotEnded), w.timeToEnd(c))
}

func (w translator) timeToEnd(c tally.StopCount) string {
	if c.LongestToEnd == 0 {
		return "-"
	}
	span := w.renderDuration(c.MedianToEnd)
	if c.LongestToEnd != c.MedianToEnd {
		span += " / " + w.renderDuration(c.LongestToEnd)
	}
	return string(w.markUncertain(span, c.ToEndUncertain))
}

// writeStops writes one table for each party that has something to count.
func (w translator) writeStops(out io.Writer, t *stopsTable) {
	if t == nil {
		return
	}
	for _, row := range t.Rows {
		if !slices.ContainsFunc(row.Cells, func(c stopsCell) bool { return !c.IsZero() || c.Before != "" }) {
			continue
		}
		fmt.Fprintf(out, "\n  %s\n", row.Party)
		column := 0
		for _, g := range t.Groups {
			fmt.Fprintf(out, "    %s\n", g.Title)
			for _, c := range row.Cells[column : column+g.Columns] {
				if c.Before != "" {
					c.Period += " (" + c.Before + ")"
				}
				fmt.Fprintf(out, "      %-44s %s\n", t.Columns[column], c.Period)
				column++
			}
		}
	}
	fmt.Fprintf(out, "\n  %s\n", strings.Join(t.Notes, "\n  "))
}

// stopsTitle stands in the column "article" of the CSV lines that count requests to stop.
const stopsTitle = "Requests to stop, as the parties claim"

// stopsCSVColumns names the cells of stopsCSVCells, with the column "export" in its released place.
// The prefix sets them apart from the columns of all requests.
var stopsCSVColumns = "stop_period,stop_" + strings.Join(tally.StopColumns[:], ",stop_") +
	",stop_median_to_end_ms,stop_longest_to_end_ms,export,stop_not_ended,stop_passed_back" +
	",stop_answered_declined,stop_cannot_tell,stop_" + strings.Join(tally.WarningColumns, ",stop_") +
	",stop_warned_while_asked,stop_unwarned_not_ours,stop_not_ours_still_seen" +
	",stop_warned_and_seen_no_receipt,stop_warned_no_word_no_receipt,stop_to_end_uncertain"

func stopsCSVCells(period string, c tally.StopCount) []string {
	cells := []string{period}
	for _, n := range c.Numbers() {
		cells = append(cells, formatCount(n))
	}
	median, longest := "", ""
	if c.LongestToEnd != 0 {
		median, longest = formatCount(uint64(c.MedianToEnd)), formatCount(uint64(c.LongestToEnd))
	}
	cells = append(cells, median, longest)
	for _, n := range slices.Concat([]uint64{c.NotEnded, c.PassedBack, c.AnsweredDeclined, c.CannotTell},
		tally.WarningNumbers(c), []uint64{c.WarnedWhileAsked, c.UnwarnedNotOurs, c.NotOursStillSeen},
		[]uint64{c.SeenNoReceipt, c.NoWordNoReceipt}) {
		cells = append(cells, formatCount(n))
	}
	return append(cells, strconv.FormatBool(c.ToEndUncertain))
}
