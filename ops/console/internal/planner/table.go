package planner

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/lazy"
	"example.org/hotline/hotline/rota"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/strict"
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
	_, offset := local.Zone()
	if first, last, _ := rota.Resolve(local.UTC().Add(time.Duration(offset)*time.Second), zone); first != last {
		return local.Format("2006-01-02T15:04Z07:00")
	}
	return local.Format("2006-01-02 15:04")
}

// Values are known by their form, and not by their column. So separators, quotes, the language of
// the heading and the place of the officers do not matter. Any other word refuses its row: a remark
// such as "not XA-L2" must put nobody on call.
var (
	valuePattern = lazy.Regexp(`(\d{4}-\d\d-\d\dT\d\d:\d\d(?::00(?:\.0+)?)?(?:Z|[+-]\d\d:?\d\d))` + // with an offset
		`|(\d+[-./]\d+[-./]\d+)T?` + // a date
		`|(\d\d?:\d\d)(?::00(?:\.0+)?)?(?: ?([AP]M)(?:$|[^\w-]))?` + // a time of day
		`|[\pL\pN#?][\pL\pN.:-]*(?:/\d+)*`) // a word
	zonePattern = lazy.Regexp(`\b(?:UTC|GMT)\b|\w+(?:/[\w+-]+)+`)
)

// row holds the values of one line, by their form.
type row struct {
	number                      int
	exact, dates, clocks, words []string
	exactFirst                  bool // the watch's beginning has an offset
	interleaved                 bool // as in "08:00 XA-L1 20:00 XA-L2", which are two watches
}

func splitRow(number int, line string) row {
	r := row{number: number}
	for _, m := range valuePattern().FindAllStringSubmatch(strict.Party(line), -1) {
		switch {
		case m[1] != "":
			r.exact = append(r.exact, m[1])
			r.exactFirst = r.clocks == nil
		case m[2] != "":
			r.dates = append(r.dates, m[2])
		case m[3] != "":
			r.clocks = append(r.clocks, m[3]+m[4])
		default:
			r.words = append(r.words, m[0])
			r.interleaved = r.interleaved || len(r.exact)+len(r.clocks) == 1
		}
	}
	return r
}

// ReadTable returns the watches of a pasted table that have not ended, in order. Each row has a
// beginning, an end, and officers. Where rows overlap, all their officers are on call.
func (p *Party) ReadTable(text string, zone *time.Location, order DateOrder) ([]rota.Watch, error) {
	var shifts []rota.Watch
	var read []datedRow
	eligible, inHeading := p.Eligible(), true
	for i, line := range strings.Split(strings.NewReplacer("\r\n", "\n", "\r", "\n").Replace(text), "\n") {
		r := splitRow(i+1, line)
		timeless := len(r.exact)+len(r.dates)+len(r.clocks) == 0
		if timeless && (r.words == nil || inHeading && len(among(r.words, eligible)) == 0) {
			if other := otherZoneIn(line, zone); other != "" {
				return nil, officer.SayWrong("table", "rota-row-zone", "row", r.number, "value", other, "zone", zone)
			}
			continue
		}
		inHeading = false
		w, err := r.watch(zone, order)
		switch unknown := rota.Without(r.words, eligible...); {
		case err == nil && w.Until <= p.Now: // It may name an officer who has left since.
		case len(unknown) > 0:
			return nil, officer.SayWrong("table", "rota-row-word", "row", r.number, "value", unknown[0])
		case err != nil:
			return nil, err
		case len(shifts) == maxRows:
			return nil, tooLarge()
		default:
			shifts = append(shifts, w)
		}
		read = append(read, datedRow{r.number, w})
	}
	if err := p.checkYears(read); err != nil {
		return nil, err
	}
	if shifts == nil {
		return nil, officer.SayWrong("table", "rota-no-rows")
	}
	return rota.Overlay(shifts), nil
}

type datedRow struct {
	number int
	rota.Watch
}

// checkYears refuses a row in the past, or beyond the limit, that lies far from the other
// rows. Past rows are skipped, so last year's date would otherwise lose a watch in silence.
func (p *Party) checkYears(rows []datedRow) error {
	const far = 180 * 24 * 60 * rota.Minute
	slices.SortStableFunc(rows, func(a, b datedRow) int { return cmp.Compare(a.From, b.From) })
	for i := 1; i < len(rows); i++ {
		switch before, after := rows[i-1], rows[i]; {
		case after.From-before.Until < far:
		case before.Until <= p.Now:
			return officer.SayWrong("table", "rota-row-year", "row", before.number)
		case after.Until > p.Now+hotline.Time(hotline.MaxRotaSpan.Milliseconds()):
			return officer.SayWrong("table", "rota-row-year", "row", after.number)
		}
	}
	return nil
}

// otherZoneIn returns a zone other than ours that a heading names, or "".
func otherZoneIn(heading string, ours *time.Location) string {
	for _, name := range zonePattern().FindAllString(heading, 4) {
		if _, ok := rota.LoadZone(name); ok && strings.TrimPrefix(name, "Etc/") != strings.TrimPrefix(ours.String(), "Etc/") {
			return name
		}
	}
	return ""
}

func (r row) watch(zone *time.Location, order DateOrder) (w rota.Watch, err error) {
	oneDate := len(r.dates) == 1 && len(r.clocks) == 2
	if len(r.exact)+len(r.clocks) != 2 || len(r.dates) != len(r.clocks) && !oneDate || r.words == nil || r.interleaved {
		return w, officer.SayWrong("table", "rota-row-form", "row", r.number)
	}
	var ends []hotline.Time
	var previous time.Time
	for i, clock := range r.clocks {
		wall, err := r.wallTime(r.dates[i%len(r.dates)], clock, order)
		if err != nil {
			return w, err
		}
		if oneDate && !wall.After(previous) {
			wall = wall.AddDate(0, 0, 1) // A night ends on the next day.
		}
		previous = wall
		first, last, exists := rota.Resolve(wall, zone)
		if !exists || first != last {
			return w, officer.SayWrong("table", "rota-row-clocks", "row", r.number, "value", clock,
				"time", formatCell(first, zone))
		}
		ends = append(ends, first)
	}
	for _, text := range r.exact {
		t, _, err := strict.Time(text)
		if err != nil {
			return w, r.noTime(text)
		}
		ends = append(ends, hotline.Time(t.UnixMilli()))
	}
	if r.exactFirst && r.clocks != nil {
		slices.Reverse(ends)
	}
	if ends[1] <= ends[0] {
		return w, officer.SayWrong("table", "rota-row-backwards", "row", r.number)
	}
	return rota.Watch{From: ends[0], Until: ends[1], Officers: rota.Names(r.words)}, nil
}

// wallTime returns a date and a time of day as if they were UTC.
func (r row) wallTime(date, clock string, order DateOrder) (time.Time, error) {
	parse := func(layout string) time.Time {
		t, _ := time.Parse(layout, strings.NewReplacer(".", "-", "/", "-").Replace(date)) // zero if it does not fit
		return t
	}
	day, byDay, byMonth := parse("2006-1-2"), parse("2-1-2006"), parse("1-2-2006")
	switch {
	case !day.IsZero():
	case order == DayFirst:
		day = cmp.Or(byDay, parse("2-1-06"))
	case order == MonthFirst:
		day = cmp.Or(byMonth, parse("1-2-06"))
	case !byDay.IsZero() && (byMonth.IsZero() || byMonth.Equal(byDay) || strings.Contains(date, ".")):
		day = byDay
	case !cmp.Or(byDay, parse("2-1-06"), parse("1-2-06")).IsZero():
		return day, officer.SayWrong("order", "rota-row-order", "row", r.number, "value", date)
	default:
		day = byMonth
	}
	if day.IsZero() {
		return day, r.noTime(date)
	}
	if clock == "24:00" {
		return day.AddDate(0, 0, 1), nil
	}
	for _, layout := range []string{"15:04", time.Kitchen} {
		if t, err := time.Parse(time.DateOnly+" "+layout, day.Format(time.DateOnly)+" "+clock); err == nil {
			return t, nil
		}
	}
	return day, r.noTime(clock)
}

func (r row) noTime(value string) error {
	return officer.SayWrong("table", "rota-row-time", "row", r.number, "value", value)
}
