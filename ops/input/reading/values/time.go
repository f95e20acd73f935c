package values

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"strconv"
	"strings"
	"time"

	"example.org/hotline/hotline/lazy"
)

// machineLayouts are the forms that sensors have written, with and without an offset from UTC.
var machineLayouts = []struct {
	layout string
	guess  Guess
}{
	{"2006-01-02T15:04:05.999999999Z0700", 0},
	{"2006-01-02T15:04:05.999999999Z07:00", 0},
	{"2006-01-02 15:04:05.999999999Z07:00", 0},
	{"2006-01-02 15:04:05.999999999Z0700", 0},
	{"2006-01-02T15:04:05.999999999", GuessedZone},
	{"2006-01-02 15:04:05.999999999", GuessedZone},
}

// MachineTime reads a timestamp that a program wrote. One without an offset is a time in fallback.
func MachineTime(text string, fallback *time.Location) (time.Time, Guess, error) {
	if len(text) > len("2006-01-02T15:04:05.999999999-07:00") {
		return time.Time{}, 0, errors.New("timestamp is too long")
	}
	for _, form := range machineLayouts {
		at, err := time.ParseInLocation(form.layout, text, fallback)
		if err != nil {
			continue
		}
		if _, offset := at.Zone(); !IsInRange(at) || max(offset, -offset) > MaxOffset {
			return time.Time{}, 0, fmt.Errorf("timestamp %q is out of range", text)
		}
		return at.UTC(), form.guess, nil
	}
	return time.Time{}, 0, fmt.Errorf("timestamp %q is in no known form", text)
}

// IsInRange reports whether a row can hold a time.
func IsInRange(at time.Time) bool { return at.UnixMilli() > 0 && at.UTC().Year() <= 9999 }

// CellTime reads a cell with a date and a time, which a spreadsheet may have reformatted. near,
// unless it is zero, is the date of the report; it tells day from month in 03/04/2026.
func CellTime(text string, fallback *time.Location, near time.Time) (time.Time, Guess, error) {
	at, guess, err := MachineTime(text, fallback)
	if err == nil || len(text) > MaxQuoted {
		return at, guess, err
	}
	stamps, wrong := StampsOfCell(text)
	if wrong != nil && wrong.Cause != Unreadable {
		return at, 0, wrong
	} else if len(stamps) == 1 && stamps[0].Unread {
		return at, 0, NewProblem(UnknownDate, stamps[0].Text)
	} else if len(stamps) != 1 || stamps[0].Year == 0 || !stamps[0].HasClock {
		return at, 0, err
	}
	for _, order := range []DateOrder{DayFirst, MonthFirst} {
		at, guess, wrong = stamps[0].Resolve(order, Zone{At: fallback}, time.Time{})
		// At most one order can be near the report's date, since the two are 27 days or more apart.
		if wrong == nil && (!stamps[0].Either || at.Sub(near).Abs() < 10*24*time.Hour) {
			return at.UTC(), guess, nil
		}
	}
	return time.Time{}, 0, cmp.Or(wrong, NewProblem(DayOrMonth, text))
}

var (
	// unixExponent demands all ten digits, because a spreadsheet's 1.77E+09 may be off by weeks.
	unixExponent = lazy.Regexp(`^[12][.,]\d{9,}[Ee]\+0?9$`)
	serialDays   = lazy.Regexp(`^[3-7]\d{4}[.,]\d{5,}$`)
	// besideTime matches what may stand around and between the stamps of a cell.
	besideTime = lazy.Regexp(`(?i)^(?:[\x00\s,.@()\[\]/–—~-]|(?:mon|tue|wed|thu|fri|sat|sun)[a-z]*|` +
		`at|on|to|until|from|between|and)*$`)
)

// StampsOfCell reads a value that holds only a time or a period.
func StampsOfCell(text string) ([]Stamp, *Problem) {
	// The error is ignored, because the number is used only if the text matches a numeric pattern.
	n, _ := strconv.ParseFloat(strings.Replace(text, ",", ".", 1), 64)
	if s, ok := UnixStamp(text); ok {
		return []Stamp{s}, nil
	} else if unixExponent().MatchString(text) {
		return []Stamp{stampOf(time.UnixMicro(int64(math.Round(n * 1e6))))}, nil
	} else if serialDays().MatchString(text) { // Spreadsheets count days from the end of 1899.
		s = stampOf(time.Date(1899, 12, 30, 0, 0, int(math.Round(n*86400)), 0, time.UTC))
		s.Zone = Zone{}
		return []Stamp{s}, nil
	}
	stamps, rest, wrong := FindStamps(WithPlainTimes(text))
	if wrong != nil {
		return nil, wrong
	}
	if n := len(stamps); n > 0 && stamps[n-1].Zone.Text != "" {
		after := strings.TrimPrefix(rest[stamps[n-1].To:], " "+stamps[n-1].Zone.Text) // It may follow the year.
		rest = rest[:stamps[n-1].To] + nameOfOffset().ReplaceAllString(after, "")
	}
	if len(stamps) == 0 || !besideTime().MatchString(rest) {
		return nil, NewProblem(Unreadable, text)
	}
	return stamps, nil
}

// IsTime reports whether a value is nothing but a day, a time or a period.
func IsTime(text string) bool {
	if len(text) < len("3:04") || len(text) > MaxQuoted {
		return false
	}
	stamps, _ := StampsOfCell(text)
	return len(stamps) > 0
}

// nameOfOffset matches the name after an offset, as in "+0200 CEST".
var nameOfOffset = lazy.Regexp(`^ \(?[A-Z]{3,4}\)?$`)

// recent is the age up to which a line without a year is plainly of this year.
const recent = 7 * 24 * time.Hour

// Resolve returns the moment that a stamp means. fallback is the zone of a stamp that has none; it
// counts as stated if it has a text. A missing day or year is the last one that is not after
// latest. With a problem other than Unreadable, the time is one of the possible ones.
func (s Stamp) Resolve(order DateOrder, fallback Zone, latest time.Time) (at time.Time, g Guess, open *Problem) {
	z := s.Zone
	if z.At == nil && (z.Text == "" || fallback.Text != "" && fallback.At != nil) {
		z = fallback
	}
	if z.At == nil || z.Text == "" {
		g |= GuessedZone
	}
	if z.At == nil && z.Text != "" {
		open = NewProblem(UnknownZone, z.Text)
	}
	if s.Either && order == MonthFirst {
		s.Month, s.Day = s.Day, s.Month
	} else if s.Either && order != DayFirst {
		g, open = g|GuessedDay, NewProblem(DayOrMonth, s.Text)
	}
	if s.Unread {
		open = NewProblem(UnknownDate, s.Text)
	}
	if !s.hasSeconds {
		g |= NoSeconds
	}
	place := cmp.Or(z.At, time.UTC)
	on := func(year int, month time.Month, day int) time.Time {
		return time.Date(year, month, day, 0, 0, int(s.Clock/time.Second), int(s.Clock%time.Second), place)
	}
	year, month, day := latest.In(place).Date()
	switch {
	case s.Month == 0:
		if at, g = on(year, month, day), g|GuessedDay; at.After(latest) {
			at = on(year, month, day-1)
		}
	case s.Year == 0:
		// An unknown zone may be ahead of UTC, which must not move today's line to last year. On
		// 31 December, the next year may have begun there.
		limit := latest.Add(MaxOffset * time.Second).In(place)
		at = on(limit.Year(), time.Month(s.Month), s.Day)
		if at.After(limit) {
			at = on(limit.Year()-1, time.Month(s.Month), s.Day)
		}
		if latest.Sub(at) > recent {
			g |= GuessedDay
		}
	default:
		at = on(s.Year, time.Month(s.Month), s.Day)
	}
	if !IsInRange(at) || s.Month != 0 && at.Day() != s.Day {
		return at, g, NewProblem(Unreadable, s.Text)
	}
	return at, g, open
}

// TimeOfDay matches anything that looks like hours and minutes.
var TimeOfDay = lazy.Regexp(`\d:\d\d`)
