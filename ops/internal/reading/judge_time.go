package reading

import (
	"cmp"
	"slices"
	"time"

	"example.org/hotline/hotline"
)

// This file gives rows their times.

// stampsAbove returns how many lines with a date or a time come before a record.
func (j *judge) stampsAbove(r *record) int {
	i, _ := slices.BinarySearchFunc(j.stamps, r.line, func(s lineStamp, line int) int { return s.line - line })
	return i
}

// countMidnights follows the times of day below each date. A step from late evening to early
// morning passes midnight; a longer way round is more likely a list in another order.
func (j *judge) countMidnights() {
	const step = 18 * time.Hour
	var before *record
	for _, r := range j.records {
		if !r.first.hasClock || r.first.month != 0 || r.day.month != 0 {
			continue
		}
		if before != nil && j.stampsAbove(before) == j.stampsAbove(r) {
			switch r.daysLater = before.daysLater; {
			case before.first.clock-r.first.clock >= step:
				r.daysLater++
			case r.first.clock-before.first.clock >= step && r.daysLater > 0: // lines out of order
				r.daysLater--
			}
		}
		before = r
	}
}

// stampsOf returns the start and the end of a record, and the time in another line that has
// completed them, if any. That is only a proposal until a person accepts it.
func (j *judge) stampsOf(r *record) (first, last stamp, from *lineStamp) {
	first, last = r.first, r.last
	if !first.hasClock && last.hasClock {
		first, last = last, stamp{}
	}
	first.date = cmp.Or(first.date, r.day)
	// The nearest line above counts, or the only one of the text.
	if i := j.stampsAbove(r); first.month == 0 && !first.unread && (!first.hasClock || j.corrections.day.month == 0) && (i > 0 || len(j.stamps) == 1) &&
		j.stamps[max(i-1, 0)].line != r.line {
		around := &j.stamps[max(i-1, 0)]
		switch use, decided := j.corrections.times[around.String()]; {
		case decided && !use:
		case first.isZero() && around.first.hasClock:
			first, last, from = around.first, around.last, around
			first.date = around.day.date
		case around.day.month != 0 && (first.hasClock || !around.ofRow):
			first.date, from = around.day.date, around
		}
	}
	if first.month == 0 && !first.isZero() && j.corrections.day.month != 0 {
		first.date = j.corrections.day
	} else if first.month != 0 && first.year == 0 {
		first.year = cmp.Or(j.corrections.day.year, j.yearNear(first.date))
	}
	if !first.hasClock && first.month != 0 { // A day by itself is the whole day.
		last.date, last.clock, last.hasClock = cmp.Or(last.date, first.date), 24*time.Hour-time.Second, true
	}
	first.zone = cmp.Or(first.zone, last.zone, r.zone)
	last.zone = cmp.Or(last.zone, first.zone)
	return first, last, from
}

// zoneAround returns the zone that a person chose, or that the text states for a line.
func (j *judge) zoneAround(line int) zone {
	if j.corrections.zone.at != nil || len(j.zones) == 0 {
		return j.corrections.zone
	}
	i, _ := slices.BinarySearchFunc(j.zones, line+1, func(z lineZone, line int) int { return z.line - line })
	return j.zones[max(i-1, 0)].zone
}

// latest returns the time after which nothing in the text can have happened.
func (j *judge) latest() time.Time {
	now := j.Now.Add(hotline.SkewMark)
	if !j.sent.isZero() {
		if sent, _, wrong := j.sent.resolve(0, zone{}, now); wrong == nil && sent.Before(now) {
			return sent.Add(hotline.SkewMark)
		}
	}
	return now
}

// setTimes gives a row the times of its record. open is what a person must settle about them.
func (j *judge) setTimes(row *Row, r *record) (open, wrong *Problem) {
	first, last, from := j.stampsOf(r)
	around := j.zoneAround(r.line)
	unread := j.unreadTime(r, first, around)
	start, guessed, open := first.resolve(j.order, around, j.latest())
	if unread == nil && from != nil && !j.corrections.times[from.String()] && !from.day.unread &&
		(open == nil || open.Cause != Unreadable) {
		open = problem(TimeElsewhere, from.String())
	}
	switch {
	case first.isZero(), j.corrections.noTime && cmp.Or(unread, open) != nil:
		row.Guessed |= NoTime
		return nil, nil
	case unread != nil:
		unread.Line, j.Unzoned = r.line, j.Unzoned || unread.Cause == UnknownZone
		row.Guessed, row.Unread = row.Guessed|NoTime, []*Problem{unread}
		return nil, nil
	case open != nil && open.Cause == Unreadable:
		return nil, open
	}
	if later := start.AddDate(0, 0, r.daysLater); (from != nil || j.corrections.day.month != 0) &&
		!later.After(j.latest().Add(maxOffset*time.Second)) {
		start = later
	}
	j.Unzoned = j.Unzoned || guessed&GuessedZone != 0 || first.zone.at == nil && j.corrections.zone.at != nil
	row.First, row.Guessed = hotline.Time(start.UnixMilli()), row.Guessed|guessed
	if !last.hasClock {
		return open, nil
	}
	// An end without a day is the next such time.
	latest := start.Add(24*time.Hour - time.Millisecond)
	if last.month != 0 {
		latest = start.AddDate(0, 6, 0)
	}
	end, _, openEnd := last.resolve(j.order, around, latest)
	switch {
	case last.unread:
		addName(&j.Unused, last.text)
		return open, nil
	case openEnd != nil && openEnd.Cause == Unreadable:
		return nil, openEnd
	case open == nil && openEnd == nil && (end.Before(start) || last.month == 0 && last.clock < first.clock && end.Sub(start) > 12*time.Hour):
		return nil, problem(EndBeforeStart, r.text)
	case end.UnixMilli() > start.UnixMilli():
		row.Last = hotline.Time(end.UnixMilli())
	}
	return cmp.Or(open, openEnd), nil
}

// dateUndatedRows gives the time of detection to the rows that have none.
func (r *Result) dateUndatedRows(c Context) {
	at := hotline.Time(c.Detected.UnixMilli())
	if c.Detected.IsZero() {
		at = hotline.Time(c.Now.Truncate(time.Second).UnixMilli())
		for _, row := range r.Rows {
			at = min(at, cmp.Or(row.First, at))
		}
	}
	for i := range r.Rows {
		r.Rows[i].First = cmp.Or(r.Rows[i].First, at)
	}
}
