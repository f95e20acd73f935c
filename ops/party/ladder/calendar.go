package ladder

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/rota"
)

// All times in the calendar are minutes since 1970 in UTC.

// slot is one shift on one day, or a part of such a shift.
type slot struct {
	from, until int64
	people      []string
	shift       int
}

// rotaCalendar expands one rota over a time range into watches (periods with the same officers on
// call).
type rotaCalendar struct {
	r           *ladderReader
	x           *rotaFile
	path        string
	zone        *time.Location
	from, until int64
}

// expandRota expands the shifts and covers of the file's i-th rota into the watches between from
// and until.
func (r *ladderReader) expandRota(i int, from, until int64) hotline.Rota {
	x := &r.Rotas[i]
	zone, _ := time.LoadLocation(x.Zone) // the time zone was validated earlier
	c := &rotaCalendar{r: r, x: x, path: fmt.Sprintf("rota[%d]", i), zone: zone, from: from, until: until}
	slots := c.shiftsInRange()
	if !c.checkCoverage(slots) {
		return hotline.Rota{}
	}
	slots = c.applySubstitutions(slots)
	out := rota.Pack(&rota.Rota{Name: x.Name, Zone: x.Zone, People: x.officerNames(), Watches: c.slotsToOnCallPeriods(slots)})
	if n := len(out.Watches); n > hotline.MaxWatches {
		r.Fault("days", "rota %s changes %d times, at most %d can be signed: take fewer days", x.Name,
			n, hotline.MaxWatches)
	}
	return out
}

// shiftsInRange returns the shifts that overlap the calendar's range, in order. The day before the
// range is included, because its last shift may still be in handover.
func (c *rotaCalendar) shiftsInRange() []slot {
	var list []slot
	first := time.Unix(c.from*60, 0).In(c.zone)
	day := time.Date(first.Year(), first.Month(), first.Day()-2, 0, 0, 0, 0, time.UTC)
	told := map[string]bool{}
	for ; day.Unix()/60 < c.until+2*24*60; day = day.AddDate(0, 0, 1) {
		for j := range c.x.Shifts {
			s := &c.x.Shifts[j]
			if !slices.Contains(s.Days, weekdays[(int(day.Weekday())+6)%7]) || s.Week != 0 && s.Week != c.weekInCycle(day) {
				continue
			}
			from, until := s.minuteRange()
			path := fmt.Sprintf("%s.shift[%d]", c.path, j)
			x := slot{c.toUTCMinute(path+".from", day, from, told), c.toUTCMinute(path+".until", day, until, told),
				s.Officers, j}
			if x.until > c.from-24*60 && x.from < c.until {
				list = append(list, x)
			}
		}
	}
	slices.SortStableFunc(list, func(a, b slot) int { return cmp.Compare(a.from, b.from) })
	return list
}

// weekInCycle returns which week of the repeating rota a day falls in, from 1.
func (c *rotaCalendar) weekInCycle(day time.Time) int64 {
	if c.x.Weeks == 1 {
		return 1
	}
	days := int64(day.Sub(c.x.Begins.AsTime(time.UTC)) / (24 * time.Hour))
	weeks := days / 7
	if days < 0 && days%7 != 0 {
		weeks--
	}
	return (weeks%c.x.Weeks+c.x.Weeks)%c.x.Weeks + 1
}

// toUTCMinute converts a local time of day to UTC minutes. Around a daylight saving change a local
// time may be skipped or repeated. Within the calendar's range such a time is refused, since two
// officers would disagree about when the watch changes.
func (c *rotaCalendar) toUTCMinute(keyPath string, day time.Time, minuteOfDay int,
	reportedKeyPaths map[string]bool) int64 {
	wall := day.Add(time.Duration(minuteOfDay) * time.Minute)
	first, last, exists := rota.Resolve(wall, c.zone)
	t := int64(first / rota.Minute)
	// Midnight is never refused, since a day must end: it uses the offset from before the clock
	// change.
	if exists && first == last || minuteOfDay%(24*60) == 0 {
		return t
	}
	if t >= c.from && t <= c.until && !reportedKeyPaths[keyPath] {
		reportedKeyPaths[keyPath] = true
		what := "does not exist"
		if exists {
			what = "comes twice"
		}
		c.r.Fault(keyPath, "%s %s in %s, where the clocks are changed: let the watch change at another hour",
			wall.Format("2006-01-02 15:04"), what, c.x.Zone)
	}
	return t
}

// checkCoverage reports whether exactly one shift is on call in each minute.
func (c *rotaCalendar) checkCoverage(slots []slot) bool {
	covered, before := c.from, -1
	for i, s := range slots {
		if s.until <= c.from {
			continue
		}
		path := fmt.Sprintf("%s.shift[%d]", c.path, s.shift)
		switch {
		case s.from > covered:
			c.reportOnCallGap(before, slots, covered, s.from)
			return false
		case before >= 0 && s.from < covered:
			c.r.Fault(path, "rota %s: overlaps the shift on line %d, from %s to %s: put both people into one shift, or use overlap",
				c.x.Name,
				c.r.Line(fmt.Sprintf("%s.shift[%d]", c.path, slots[before].shift)), c.formatMinute(s.from),
				c.formatMinute(min(covered, s.until)))
			return false
		}
		covered, before = s.until, i
	}
	if covered < c.until {
		c.reportOnCallGap(before, slots, covered, c.until)
		return false
	}
	return true
}

func (c *rotaCalendar) reportOnCallGap(previousSlotIndex int, slots []slot, from, until int64) {
	path := c.path
	if previousSlotIndex >= 0 {
		path = fmt.Sprintf("%s.shift[%d]", c.path, slots[previousSlotIndex].shift)
	}
	c.r.Fault(path, "rota %s: no officer is on call from %s to %s", c.x.Name, c.formatMinute(from),
		c.formatMinute(until))
}

func (c *rotaCalendar) formatMinute(minute int64) string {
	return time.Unix(minute*60, 0).In(c.zone).Format("Mon 2006-01-02 15:04")
}

// slotsToOnCallPeriods returns the periods during which the officers on call do not change.
// Officers stay on call for the handover overlap after their shift.
func (c *rotaCalendar) slotsToOnCallPeriods(slots []slot) []rota.Watch {
	overlap, _ := parseDuration(c.x.Overlap) // the overlap was validated earlier
	stay := int64(overlap / time.Minute)
	var shifts []rota.Watch
	for _, s := range slots {
		shifts = append(shifts, rota.Watch{From: hotline.Time(max(s.from, c.from)) * rota.Minute,
			Until: hotline.Time(min(s.until+stay, c.until)) * rota.Minute, Officers: s.people})
	}
	return rota.Overlay(shifts)
}
