package reading

import (
	"cmp"
	"slices"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/input/reading/assign"
	"example.org/hotline/ops/input/reading/values"
)

// This file gives rows their times.

// stampsAbove returns how many lines with a date or a time come before a record.
func (j *judge) stampsAbove(r *assign.Record) int {
	i, _ := slices.BinarySearchFunc(j.doc.Prose.Stamps, r.Line, func(s assign.LineStamp, line int) int { return s.Line - line })
	return i
}

// countMidnights follows the times of day below each date. A step from late evening to early
// morning passes midnight; a longer way round is more likely a list in another order.
func (j *judge) countMidnights() {
	const step = 18 * time.Hour
	for _, r := range j.Records {
		if !r.First.HasClock || r.First.Month != 0 || r.Day.Month != 0 {
			continue
		}
		if before := j.lastClock; before != nil && j.stampsAbove(before) == j.stampsAbove(r) {
			switch j.daysLater[r] = j.daysLater[before]; {
			case before.First.Clock-r.First.Clock >= step:
				j.daysLater[r]++
			case r.First.Clock-before.First.Clock >= step && j.daysLater[r] > 0: // lines out of order
				j.daysLater[r]--
			}
		}
		j.lastClock = r
	}
}

// stampsOf returns the start and the end of a record, and the time in another line that has
// completed them, if any. That is only a proposal until a person accepts it.
func (j *judge) stampsOf(r *assign.Record) (first, last values.Stamp, from *assign.LineStamp) {
	first, last = r.First, r.Last
	if !first.HasClock && last.HasClock {
		first, last = last, values.Stamp{}
	}
	first.Date = cmp.Or(first.Date, r.Day)
	// The nearest line above counts, or the only one of the text.
	if i := j.stampsAbove(r); first.Month == 0 && !first.Unread && (!first.HasClock || j.doc.Corrections.Day.Month == 0) && (i > 0 || len(j.doc.Prose.Stamps) == 1) &&
		j.doc.Prose.Stamps[max(i-1, 0)].Line != r.Line {
		around := &j.doc.Prose.Stamps[max(i-1, 0)]
		switch use, decided := j.doc.Corrections.Times[around.String()]; {
		case decided && !use:
		case first.IsZero() && around.First.HasClock:
			first, last, from = around.First, around.Last, around
			first.Date = around.Day.Date
		case around.Day.Month != 0 && (first.HasClock || !around.OfRow):
			first.Date, from = around.Day.Date, around
		}
	}
	if first.Month == 0 && !first.IsZero() && j.doc.Corrections.Day.Month != 0 {
		first.Date = j.doc.Corrections.Day
	} else if first.Month != 0 && first.Year == 0 {
		first.Year = cmp.Or(yearFrom(j.doc.Corrections.Day, first.Date), j.yearNear(first.Date))
	}
	if !first.HasClock && first.Month != 0 { // A day by itself is the whole day.
		last.Date, last.Clock, last.HasClock = cmp.Or(last.Date, first.Date), 24*time.Hour-time.Second, true
	}
	first.Zone = cmp.Or(first.Zone, last.Zone, r.Zone)
	last.Zone = cmp.Or(last.Zone, first.Zone)
	return first, last, from
}

// yearFrom returns the year of a day in a log to which a person has given a date, or 0 without such
// a date. The log may run across New Year's midnight.
func yearFrom(given, day values.Date) int {
	isFirst := func(d values.Date) bool { return d.Month == 1 && d.Day == 1 }
	isLast := func(d values.Date) bool { return d.Month == 12 && d.Day == 31 }
	switch {
	case given.Year == 0:
	case isLast(given) && isFirst(day):
		return given.Year + 1
	case isFirst(given) && isLast(day):
		return given.Year - 1
	}
	return given.Year
}

// zoneAround returns the zone that a person chose, or that the text states for a line.
func (j *judge) zoneAround(line int) values.Zone {
	if j.doc.Corrections.Zone.At != nil || len(j.doc.Prose.Zones) == 0 {
		return j.doc.Corrections.Zone
	}
	i, _ := slices.BinarySearchFunc(j.doc.Prose.Zones, line+1, func(z assign.LineZone, line int) int { return z.Line - line })
	return j.doc.Prose.Zones[max(i-1, 0)].Zone
}

// latest returns the time after which nothing in the text can have happened.
func (j *judge) latest() time.Time {
	now := j.Now.Add(hotline.SkewMark)
	if !j.doc.Prose.Sent.IsZero() {
		if sent, _, wrong := j.doc.Prose.Sent.Resolve(0, values.Zone{}, now); wrong == nil && sent.Before(now) {
			return sent.Add(hotline.SkewMark)
		}
	}
	return now
}

// setTimes gives a row the times of its record. open is what a person must settle about them.
func (j *judge) setTimes(row *Row, r *assign.Record) (open, wrong *values.Problem) {
	first, last, from := j.stampsOf(r)
	around := j.zoneAround(r.Line)
	if r.InUTC && around.Text == "" {
		around = values.Zone{Text: "UTC", At: time.UTC}
	}
	unread := j.unreadTime(r, first, around)
	start, guessed, open := first.Resolve(j.order, around, j.latest())
	if unread == nil && from != nil && !j.doc.Corrections.Times[from.String()] && !from.Day.Unread &&
		(open == nil || open.Cause != values.Unreadable) {
		open = values.NewProblem(values.TimeElsewhere, from.String())
	}
	switch {
	case first.IsZero(), j.doc.Corrections.NoTime && cmp.Or(unread, open) != nil:
		row.Guessed |= values.NoTime
		return nil, nil
	case unread != nil:
		unread.Line, j.Unzoned = r.Line, j.Unzoned || unread.Cause == values.UnknownZone
		row.Guessed, row.Unread = row.Guessed|values.NoTime, []*values.Problem{unread}
		return nil, nil
	case open != nil && open.Cause == values.Unreadable:
		return nil, open
	}
	if later := start.AddDate(0, 0, j.daysLater[r]); (from != nil || j.doc.Corrections.Day.Month != 0) &&
		!later.After(j.latest().Add(values.MaxOffset*time.Second)) {
		start = later
	}
	j.Unzoned = j.Unzoned || guessed&values.GuessedZone != 0 || first.Zone.At == nil && j.doc.Corrections.Zone.At != nil
	j.Remarks.NotePlace(start)
	row.First, row.Guessed = hotline.TimeOf(start), row.Guessed|guessed
	if !last.HasClock {
		return open, nil
	}
	// An end without a day is the next such time.
	latest := start.Add(24*time.Hour - time.Millisecond)
	if last.Month != 0 {
		latest = start.AddDate(0, 6, 0)
	}
	end, _, openEnd := last.Resolve(j.order, around, latest)
	switch {
	case last.Unread:
		values.AddName(&j.Remarks.Unused, last.Text)
		return open, nil
	case openEnd != nil && openEnd.Cause == values.Unreadable:
		return nil, openEnd
	case open == nil && openEnd == nil && (end.Before(start) || last.Month == 0 && last.Clock < first.Clock && end.Sub(start) > 12*time.Hour):
		return nil, values.NewProblem(values.EndBeforeStart, r.Text)
	case end.UnixMilli() > start.UnixMilli():
		row.Last = hotline.TimeOf(end)
	}
	return cmp.Or(open, openEnd), nil
}

// dateUndatedRows gives the time of detection to the rows that have none.
func dateUndatedRows(c Context, rows []Row) {
	at := hotline.TimeOf(c.Detected)
	if c.Detected.IsZero() {
		at = hotline.TimeOf(c.Now.Truncate(time.Second))
		for _, row := range rows {
			at = min(at, cmp.Or(row.First, at))
		}
	}
	for i := range rows {
		rows[i].First = cmp.Or(rows[i].First, at)
	}
}
