package reading

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"example.org/hotline/hotline/lazy"
	"example.org/hotline/ops/input/reading/assign"
	"example.org/hotline/ops/input/reading/values"
)

// Unread is not absent. This file finds what a text may say about the day, the year or the zone in
// a form that was not understood. The judge then leaves the time out, and fills in nothing.

// withoutStamps returns the text of a record with fillers for its times.
func withoutStamps(r *assign.Record) string {
	_, rest, _ := values.FindStamps(r.Text)
	return rest
}

// unreadTime returns why the time of a record cannot be completed, or nil.
func (j *judge) unreadTime(r *assign.Record, s values.Stamp, around values.Zone) *values.Problem {
	day := ""
	switch {
	case s.Unread:
		day = s.Text
	case !s.HasClock:
	case s.Month == 0:
		_, rest := values.FindAddresses(withoutStamps(r))
		day = cmp.Or(values.UnreadDayIn(rest), j.doc.Prose.UnreadDate)
	case s.Year == 0:
		day = j.unreadYear(r, s)
	}
	ignored := func(text string) bool {
		use, decided := j.doc.Corrections.Times[strings.Join(strings.Fields(values.Shorten(text)), " ")]
		return text == "" || decided && !use
	}
	if s.Unread || !ignored(day) {
		return values.NewProblem(values.UnknownDate, day)
	} else if !s.HasClock && s.Zone.Text != "" && cmp.Or(s.Zone.At, around.At) == nil {
		return values.NewProblem(values.UnknownZone, s.Zone.Text)
	} else if !s.HasClock || s.Zone.Text+around.Text != "" {
		return nil
	} else if name := cmp.Or(j.doc.Prose.UnreadZone, j.zoneBeside(s)); !ignored(name) {
		return values.NewProblem(values.UnknownZone, name)
	}
	return nil
}

// zoneBeside returns the zone of the text's first time that is not in UTC, if a time without a zone
// shows nearly the same on the clock. Both then probably come from one machine.
func (j *judge) zoneBeside(s values.Stamp) string {
	const near = 20 * time.Minute
	if j.zoned == nil {
		var all []values.Stamp
		for _, r := range j.Records {
			all = append(all, r.Start())
		}
		for _, line := range j.doc.Prose.Stamps {
			all = append(all, line.First)
		}
		j.zoned = new(values.Stamp)
		if i := slices.IndexFunc(all, func(s values.Stamp) bool {
			_, offset := s.Moment().Zone()
			return s.HasClock && s.Zone.At != nil && offset != 0
		}); i >= 0 {
			*j.zoned = all[i]
		}
	}
	if (s.Clock-j.zoned.Clock).Abs() > near || s.Month != 0 && s.Day != j.zoned.Day {
		return ""
	}
	return j.zoned.Zone.Text
}

// unreadYear returns what speaks against the latest year for a time that has none, or "".
func (j *judge) unreadYear(r *assign.Record, s values.Stamp) string {
	at, _, _ := s.Resolve(values.DayFirst, values.Zone{}, j.latest())
	for _, year := range append(yearsBeside(r), j.doc.Prose.UnreadYears...) {
		if n := values.Number(year); n != at.Year() && n <= j.Now.Year() {
			return year
		}
	}
	// The text is an old one if the record would come long after all of its dates.
	if j.lastDate.Year != 0 && at.AddDate(0, -9, 0).After(j.lastDate.Moment()) {
		return j.lastDate.Text
	}
	return ""
}

// joinedNumber matches a number that is one word with the date after it, as in 25/Mar/14.
var joinedNumber = lazy.Regexp(`(\d+)[-/._]$`)

// yearsBeside returns the numbers in a record that nothing has read, and that stand where a year
// could: before its time, at most one word after it, or after the word "year".
func yearsBeside(r *assign.Record) (list []string) {
	_, text := values.FindAddresses(r.Text)
	if beginsWithTime(text, r.First) && !values.MayHaveYear(text) {
		return nil // as for nearly all lines of syslog, which are spared a second search for times
	}
	stamps, text, _ := values.FindStamps(text)
	if len(stamps) == 0 {
		return nil
	}
	first := stamps[0]
	if m := joinedNumber().FindStringSubmatch(text[:first.From]); m != nil {
		list = append(list, m[1])
	}
	ports := []uint16{r.SourcePort, r.TargetPort, r.Port}
	for _, e := range slices.Concat(r.Sources, r.Targets, r.Plain) {
		ports = append(ports, e.Port)
	}
	for at, year := range values.Years(text) {
		between := strings.FieldsFunc(text[min(first.To, at):at], func(r rune) bool { return !values.IsLetter(r) })
		if n := len(between); (n < 2 || strings.EqualFold(between[n-1], "year")) &&
			(year[0] == '\'' || !slices.Contains(ports, uint16(values.Number(year)))) {
			list = append(list, year)
		}
	}
	return list
}

// beginsWithTime reports whether a text begins with a stamp's day and a time of day, apart from the
// priority of syslog.
func beginsWithTime(text string, s values.Stamp) bool {
	clock, hasDay := strings.CutPrefix(strings.TrimLeft(text, "<0123456789>"), s.Text+" ")
	return hasDay && s.Text != "" && strings.IndexByte(clock, ':') == len("09")
}

// yearNear returns the year that the text gives to a day or its neighbours, or 0.
func (j *judge) yearNear(day values.Date) int {
	const nearby = 1 // day
	key := func(d values.Date, later int) int {
		return time.Date(2000, time.Month(d.Month), d.Day+later, 0, 0, 0, 0, time.UTC).YearDay()
	}
	if j.years == nil {
		j.years = map[int]int{}
		add := func(d values.Date) {
			if s := (values.Stamp{Date: d}); d.Year != 0 && (j.lastDate.Year == 0 || s.Moment().After(j.lastDate.Moment())) {
				j.lastDate = s
			}
			for later := -nearby; later <= nearby && d.Year != 0; later++ {
				year := time.Date(d.Year, time.Month(d.Month), d.Day+later, 0, 0, 0, 0, time.UTC).Year()
				j.years[key(d, later)] = max(j.years[key(d, later)], year)
			}
		}
		for _, other := range j.Records {
			add(other.Start().Date)
		}
		for _, s := range j.doc.Prose.Stamps {
			if !s.OfOther {
				add(s.Day.Date)
			}
		}
	}
	return j.years[key(day, 0)]
}
