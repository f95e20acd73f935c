package ladder

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"example.org/hotline/ops/input/strict"
)

// standInTime is the start or the end of a substitution, which the file calls a cover.
type standInTime struct {
	// at is the time as written. Without an offset it is the wall-clock time in the rota's zone,
	// stored as if it were UTC.
	at    time.Time
	zoned bool
	day   bool // day is set if only a date was given, without a time.
}

// UnmarshalText reads a date, or a date and a time with or without an offset.
func (t *standInTime) UnmarshalText(text []byte) (err error) {
	if t.at, t.zoned, err = strict.Time(string(text)); err != nil {
		return fmt.Errorf("%q is no time: write a day like 2027-01-11, or a local time like 2027-01-11T07:00:00", text)
	}
	t.day = !strings.Contains(string(text), ":")
	return nil
}

// extendToEndOfDay moves a date to the end of its day: leave until the 15th includes the 15th.
func (t *standInTime) extendToEndOfDay() {
	if t.day {
		t.at = t.at.AddDate(0, 0, 1)
	}
}

func (t standInTime) inZone(zone *time.Location) time.Time {
	if t.zoned {
		return t.at
	}
	return time.Date(t.at.Year(), t.at.Month(), t.at.Day(), t.at.Hour(), t.at.Minute(), t.at.Second(),
		t.at.Nanosecond(), zone)
}

func (r *ladderReader) checkSubstitution(x *rotaFile, path string, c *standInFile) {
	if c.over {
		return
	}
	r.checkOfficerPageable(path+".by", c.By)
	zone, err := time.LoadLocation(x.Zone)
	if err != nil {
		zone = time.UTC // the invalid time zone is reported elsewhere
	}
	switch {
	case !slices.Contains(x.officerNames(), c.Absent):
		r.Fault(path+".absent", "%q has no shift in rota %s", c.Absent, x.Name)
	case c.Absent == c.By:
		r.Fault(path+".by", "%s cannot stand in for themselves", c.By)
	case !c.From.inZone(zone).Before(c.Until.inZone(zone)):
		r.Fault(path+".until", "the cover does not end after it begins")
	case !c.From.at.Truncate(time.Minute).Equal(c.From.at) || !c.Until.at.Truncate(time.Minute).Equal(c.Until.at):
		r.Fault(path, "the cover is not of whole minutes")
	}
}

// standIn is a temporary replacement of one officer by another, with its times in minutes.
type standIn struct {
	*standInFile
	path          string
	from, until   int64
	used, faulted bool
}

// applySubstitutions returns the slots with all substitutions applied. Concurrent ones apply
// together, so their order in the file does not matter.
func (c *rotaCalendar) applySubstitutions(slots []slot) (out []slot) {
	substitutions := c.unexpiredStandIns()
	for _, s := range slots {
		cuts := []int64{s.from, s.until}
		for _, x := range substitutions {
			cuts = append(cuts, min(max(x.from, s.from), s.until), min(max(x.until, s.from), s.until))
		}
		slices.Sort(cuts)
		cuts = slices.Compact(cuts)
		for i, from := range cuts[:len(cuts)-1] {
			active := slices.DeleteFunc(slices.Clone(substitutions),
				func(x *standIn) bool { return from < x.from || from >= x.until })
			part := slot{from: from, until: cuts[i+1], shift: s.shift}
			part.people = c.officersOnCall(part, active)
			out = append(out, part)
		}
	}
	for _, x := range substitutions {
		if !x.used {
			c.reportStandInError(x, "",
				"the cover changes nothing: %s has no watch then in the time that is written out", x.Absent)
		}
	}
	return out
}

// unexpiredStandIns returns the rota's [[cover]] entries, in which one officer stands in for
// another, that have not ended.
func (c *rotaCalendar) unexpiredStandIns() (list []*standIn) {
	told := map[string]bool{}
	minute := func(path string, t standInTime) int64 {
		if t.zoned {
			return t.at.Unix() / 60
		}
		day := t.at.Truncate(24 * time.Hour)
		return c.toUTCMinute(path, day, int(t.at.Sub(day)/time.Minute), told)
	}
	for j := range c.x.Covers {
		if x, path := &c.x.Covers[j], fmt.Sprintf("%s.cover[%d]", c.path, j); !x.over {
			list = append(list, &standIn{standInFile: x, path: path, from: minute(path+".from", x.From),
				until: minute(path+".until", x.Until)})
		}
	}
	return list
}

// reportStandInError records an error in a [[cover]] entry. Only the first error of each entry
// is reported.
func (c *rotaCalendar) reportStandInError(x *standIn, tomlKeySuffix, format string, args ...any) {
	if !x.faulted {
		x.faulted = true
		c.r.Fault(x.path+tomlKeySuffix, format, args...)
	}
}

// officersOnCall returns who is on call in a part of a shift during which the active covers do not
// change.
func (c *rotaCalendar) officersOnCall(period slot, active []*standIn) (officers []string) {
	var last []*standIn // for each absent officer, the cover that names the final stand-in
	for _, name := range c.x.Shifts[period.shift].Officers {
		if x := c.lastStandInOfChain(name, period, active); x != nil {
			last = append(last, x)
		} else {
			officers = append(officers, name)
		}
	}
	for _, x := range last {
		if slices.Contains(officers, x.By) {
			c.reportStandInError(x, ".by", "%s is already in the shift of %s that begins on %s", x.By, x.Absent,
				c.formatMinute(period.from))
		}
		officers = append(officers, x.By)
	}
	return officers
}

// lastStandInOfChain follows the chain of covers from an officer to whoever takes the watch,
// and returns the last cover, or nil if the officer is present. A substitute who is also absent
// passes the watch on; one who only swaps shifts keeps it.
func (c *rotaCalendar) lastStandInOfChain(name string, s slot, active []*standIn) (last *standIn) {
	for range len(active) + 1 {
		var next *standIn
		for _, x := range active {
			if x.Absent != name {
				continue
			}
			if next == nil {
				next = x
			} else if x.By != next.By && s.until > c.from {
				c.reportStandInError(x, ".by",
					"%s already covers %s on %s (line %d): let one cover end before the other begins",
					next.By, name, c.formatMinute(s.from), c.r.Line(next.path))
			}
		}
		if next == nil {
			return last
		}
		next.used = next.used || s.until > c.from
		if last, name = next, next.By; c.isInSubstitutionCycle(name, active) {
			return last
		}
	}
	c.reportStandInError(last, ".by", "%s and %s are both absent on %s: name an officer who is there", last.Absent,
		last.By, c.formatMinute(s.from))
	return last
}

// isInSubstitutionCycle reports whether an officer has shifts, and the active covers lead back to
// that officer.
func (c *rotaCalendar) isInSubstitutionCycle(name string, active []*standIn) bool {
	if !slices.ContainsFunc(c.x.Shifts, func(s shiftFile) bool { return slices.Contains(s.Officers, name) }) {
		return false
	}
	at := name
	for range active {
		i := slices.IndexFunc(active, func(x *standIn) bool { return x.Absent == at })
		if i < 0 {
			return false
		}
		if at = active[i].By; at == name {
			return true
		}
	}
	return false
}
