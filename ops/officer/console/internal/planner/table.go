package planner

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/rota"
	"example.org/hotline/ops/officer/fault"
)

// maxRows limits a table. It allows a row for each of two officers in every watch.
const maxRows = 2 * hotline.MaxWatches

// DateOrder says how to read a date such as 03/04/2027. With any other value it is refused.
type DateOrder string

// These are the answers to the question how dates are written.
const (
	DayFirst   DateOrder = "day"
	MonthFirst DateOrder = "month"
)

// TimeOrder says which of the two times in a row is the beginning.
type TimeOrder string

// These are the answers to the question which time comes first.
const (
	StartFirst TimeOrder = "start"
	EndFirst   TimeOrder = "end"
)

// RowLength says how long the watch of a row lasts, if the rows are days apart.
type RowLength string

// These are the answers to the question how long a row lasts.
const (
	OneDay    RowLength = "day"
	UntilNext RowLength = "next" // and the last row lasts a week
)

// WriteTable returns the planned watches of a rota as CSV, which [Party.ReadTable] reads.
func WriteTable(r *rota.Rota) []byte {
	zone, _ := rota.LoadZone(r.Zone)
	table := fmt.Appendf(nil, "from (%s),until,officers\r\n", zone)
	for _, w := range r.Watches {
		if !w.Unplanned {
			table = fmt.Appendf(table, "%s,%s,%s\r\n", formatCell(w.From, zone), formatCell(w.Until, zone),
				strings.Join(w.Officers, " "))
		}
	}
	return table
}

// formatCell writes a local time, with its offset if the clocks show it twice.
func formatCell(t hotline.Time, zone *time.Location) string {
	local := Local(t, zone)
	if first, last, _ := rota.Resolve(wallClock(t, zone), zone); first != last {
		return local.Format("2006-01-02T15:04Z07:00")
	}
	return local.Format("2006-01-02 15:04")
}

// TableAnswers settle what a table leaves open. [Party.ReadTable] asks for each when it needs it.
type TableAnswers struct {
	Order    DateOrder
	Columns  []string // the keys of the columns that count, if officers are in several
	Handover string   // when the watch changes, such as "08:00", if the rows have no times
	Times    TimeOrder
	Length   RowLength
}

// ReadTable returns the watches of a pasted table that have not ended, in order. Each row has a
// beginning, an end, and officers; or else each row has a first day and officers. Where rows
// overlap, all their officers are on call.
func (p *Party) ReadTable(text string, zone *time.Location, a TableAnswers) ([]rota.Watch, error) {
	t := p.splitTable(text)
	if err := t.checkZones(zone, p.Now); err != nil {
		return nil, err
	}
	if t.isGrid() {
		return nil, unreadLayout()
	}
	rows, err := t.chosenRows(a.Columns)
	if err != nil {
		return nil, err
	}
	// This comes before any question, whose answer could not make the row readable.
	if i := slices.IndexFunc(rows, func(r row) bool { return !r.hasWords() }); i >= 0 {
		return nil, fault.SayWrong("table", "rota-row-officer", "row", rows[i].number)
	}
	rows, err = t.startFirst(rows, zone, a)
	if err != nil {
		return nil, err
	}
	watchOf := func(r row) (rota.Watch, error) { return r.dayWatch(zone, a) }
	if slices.ContainsFunc(rows, func(r row) bool { return r.times() > 0 }) {
		watchOf = func(r row) (rota.Watch, error) { return r.watch(zone, a) }
	}
	turns, err := turnsOfRows(rows, watchOf, zone, a)
	if err != nil {
		return nil, err
	}
	var shifts []rota.Watch
	var read []datedRow
	for _, r := range rows {
		w, err := watchOf(r)
		// A turn would reach up to a row with a wrong year, and so hide it from checkYears.
		asWritten := datedRow{r.number, w}
		if err == nil && turns != nil {
			w.Until = endOfTurn(w.From, turns, zone)
		}
		switch {
		case err == nil && w.Until <= p.Now: // It may name an officer who has left since.
		case len(r.unknown) > 0:
			return nil, fault.SayWrong("table", "rota-row-word", "row", r.number, "value", r.unknown[0])
		case err != nil:
			return nil, err
		case len(shifts) == maxRows:
			return nil, tooLarge()
		default:
			shifts = append(shifts, w)
		}
		read = append(read, asWritten)
	}
	slices.SortStableFunc(read, func(a, b datedRow) int { return cmp.Compare(a.From, b.From) })
	if err := p.checkYears(read); err != nil {
		return nil, err
	}
	if shifts == nil {
		return nil, fault.SayWrong("table", "rota-no-rows")
	}
	return rota.Overlay(shifts), nil
}

func unreadLayout() error { return fault.SayWrong("table", "rota-layout") }

type datedRow struct {
	number int
	rota.Watch
}

// checkYears refuses a row in the past, or beyond the limit, that lies far from the other
// sorted rows. Past rows are skipped, so last year's date would otherwise lose a watch in silence.
// If only the beginning of a row has that date, the row would replace all watches until its end.
func (p *Party) checkYears(rows []datedRow) error {
	const day = 24 * 60 * rota.Minute
	const far, year, month = 180 * day, 365 * day, 31 * day
	for i := 1; i < len(rows); i++ {
		before, after := rows[i-1], rows[i]
		length := before.Until - before.From
		beginsAYearEarly := before.From+far < p.Now && year < length && length <= year+month
		switch {
		case beginsAYearEarly:
			return fault.SayWrong("table", "rota-row-year", "row", before.number)
		case after.From-before.Until < far:
		case before.Until <= p.Now:
			return fault.SayWrong("table", "rota-row-year", "row", before.number)
		case after.Until > p.Now+hotline.Time(hotline.MaxRotaSpan.Milliseconds()):
			return fault.SayWrong("table", "rota-row-year", "row", after.number)
		}
	}
	return nil
}
