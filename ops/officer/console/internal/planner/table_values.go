package planner

import (
	"cmp"
	"slices"
	"strings"
	"time"
	"unicode"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/lazy"
	"example.org/hotline/hotline/rota"
	"example.org/hotline/ops/input/reading/values"
	"example.org/hotline/ops/input/strict"
	"example.org/hotline/ops/officer/fault"
)

// These patterns recognize values by their form, so the language of the headings and the order of
// the columns do not matter. A row with any other word or symbol is refused, because a remark such
// as "not XA-L2" must not put that officer on call.
const (
	exactPattern = `\d{4}-\d\d-\d\dT\d\d:\d\d(?::00(?:\.0+)?)?(?:Z|[+-]\d\d:?\d\d)`
	datePattern  = `\d{4}\. ?\d\d?\. ?\d\d?\.?|\d\d?\. ?\d\d?\. ?\d{4}|\d{4}年\d\d?月\d\d?日` +
		`|\d+-\d+-\d+|\d+/\d+/\d+|\d+\.\d+\.\d+`
	// The last group keeps the "AM" of an officer such as AM-L1 from being read as the morning.
	clockPattern = `(?:(上午|下午) ?)?(\d\d?)[:.H](\d\d)(?::00(?:\.0+)?)?(?: ?([AP]\.? ?M|ص|م)(?:$|[^\pL\pN-]))?`
	wordPattern  = `[\pL\pN\p{So}#?][\pL\pN.:-]*(?:/\d+)*`
)

var (
	valuePattern = lazy.Regexp(`(` + exactPattern + `)|(` + datePattern + `)T?|` + clockPattern + `|` + wordPattern)
	// wholeHour matches a time such as "8 PM", and gluedEnd the dash in "8:00 AM-8:00 PM".
	wholeHour = lazy.Regexp(`(^|[^\pL\pN:.])(\d\d?) ?([AP]\.?M)\b`)
	gluedEnd  = lazy.Regexp(`(\d ?(?:[AP]\.? ?M\.?|ص|م))-(\d)`)
	halfOfDay = strings.NewReplacer("上午", "AM", "下午", "PM", "ص", "AM", "م", "PM", ".", "", " ", "")
)

// row holds the values of one row of a table, by their form.
type row struct {
	number               int
	cells                []string
	exact, dates, clocks []string
	officers, unknown    []string // the words that name an officer in force, and the others
	officerCells         []int    // the columns that have officers, in order
	timeCells, dateCells []int    // the column of each time, and of each of dates
	exactFirst           bool     // the watch's beginning has an offset
	interleaved          bool     // as in "08:00 XA-L1 20:00 XA-L2", which are two watches
}

func (t *table) newRow(number int, cells []string) row {
	r := row{number: number, cells: cells}
	between := 0 // officers after the first time, and before the second
	for column, cell := range cells {
		text := gluedEnd().ReplaceAllString(strict.Party(cell), "$1 - $2")
		text = wholeHour().ReplaceAllString(text, "$1$2:00$3")
		for _, m := range valuePattern().FindAllStringSubmatch(text, -1) {
			switch name := t.names[m[0]]; {
			case m[1] != "":
				r.exact = append(r.exact, m[1])
				r.exactFirst = r.clocks == nil
				r.timeCells = append(r.timeCells, column)
			case m[2] != "":
				r.dates = append(r.dates, m[2])
				r.dateCells = append(r.dateCells, column)
			case m[4] != "":
				r.clocks = append(r.clocks, m[4]+":"+m[5]+halfOfDay.Replace(m[3]+m[6]))
				r.timeCells = append(r.timeCells, column)
			case name != "":
				r.officers = append(r.officers, name)
				r.officerCells = append(r.officerCells, column)
				if r.times() == 1 {
					between++
				}
			default:
				r.unknown = append(r.unknown, m[0])
			}
		}
	}
	r.interleaved = r.times() > 1 && 0 < between && between < len(r.officers)
	r.officerCells = slices.Compact(r.officerCells)
	return r
}

func (r row) times() int      { return len(r.exact) + len(r.clocks) }
func (r row) isDated() bool   { return len(r.exact)+len(r.dates) > 0 }
func (r row) hasWords() bool  { return len(r.officers)+len(r.unknown) > 0 }
func (r row) hasValues() bool { return r.isDated() || r.times() > 0 || r.hasWords() }

// dayWatch reads a row that has a day and no times.
func (r row) dayWatch(zone *time.Location, a TableAnswers) (rota.Watch, error) {
	if len(r.dates) != 1 {
		return rota.Watch{}, fault.SayWrong("table", "rota-row-form", "row", r.number)
	}
	if _, err := time.Parse("15:04", a.Handover); err != nil {
		return rota.Watch{}, fault.SayWrong("handover", "rota-handover")
	}
	r.clocks = []string{a.Handover, a.Handover}
	return r.watch(zone, a)
}

// watch reads a row that has a beginning and an end.
func (r row) watch(zone *time.Location, a TableAnswers) (w rota.Watch, err error) {
	oneDate := len(r.dates) == 1 && len(r.clocks) == 2
	if r.times() != 2 || len(r.dates) != len(r.clocks) && !oneDate {
		return w, fault.SayWrong("table", "rota-row-form", "row", r.number)
	}
	if oneDate {
		from, until := values.WithBothHalves(r.clocks[0], r.clocks[1])
		r.clocks = []string{from, until}
	}
	walls := make([]time.Time, len(r.clocks))
	for i, clock := range r.clocks {
		walls[i], err = r.wallTime(r.dates[i%len(r.dates)], clock, a.Order)
		if err != nil {
			return w, err
		}
	}
	switch {
	case !oneDate || walls[1].After(walls[0]):
	case r.datesOnlyItsEnd():
		walls[0] = walls[0].AddDate(0, 0, -1)
	default:
		walls[1] = walls[1].AddDate(0, 0, 1) // A night ends on the next day.
	}
	var ends []hotline.Time
	for i, clock := range r.clocks {
		first, last, exists := rota.Resolve(walls[i], zone)
		if !exists || first != last {
			return w, fault.SayWrong("table", "rota-row-clocks", "row", r.number, "value", clock,
				"time", formatCell(first, zone))
		}
		ends = append(ends, first)
	}
	for _, text := range r.exact {
		t, _, err := strict.Time(text)
		if err != nil {
			return w, r.noTime(text)
		}
		ends = append(ends, hotline.TimeOf(t))
	}
	if r.exactFirst && r.clocks != nil {
		slices.Reverse(ends)
	}
	if ends[1] <= ends[0] {
		return w, fault.SayWrong("table", "rota-row-backwards", "row", r.number)
	}
	return rota.Watch{From: ends[0], Until: ends[1], Officers: rota.Names(r.officers)}, nil
}

// datesOnlyItsEnd reports whether the one date of a row shares a cell with the end of the watch,
// and not with its beginning.
func (r row) datesOnlyItsEnd() bool {
	return len(r.timeCells) == 2 && r.dateCells[0] == r.timeCells[1] && r.dateCells[0] != r.timeCells[0]
}

// wallTime returns a date and a time of day as if they were UTC.
func (r row) wallTime(date, clock string, order DateOrder) (time.Time, error) {
	numbers := strings.FieldsFunc(date, func(r rune) bool { return !unicode.IsDigit(r) })
	parse := func(layout string) time.Time {
		t, _ := time.Parse(layout, strings.Join(numbers, "-")) // zero if it does not fit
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
		return day, fault.SayWrong("order", "rota-row-order", "row", r.number, "value", date)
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
	return fault.SayWrong("table", "rota-row-time", "row", r.number, "value", value)
}
