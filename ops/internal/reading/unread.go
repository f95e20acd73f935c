package reading

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"time"

	"example.org/hotline/hotline/lazy"
)

// Unread is not absent. This file finds what a text may say about the day, the year, the zone or a
// port in a form that was not understood. The judge then leaves the value out, and fills in nothing.

var (
	// dayLike is for text whose months are marked.
	dayLike = lazy.Regexp(`(?:^|[\s\[(,;|="])(\d\d?\pL{0,2}[ .,_/-]{0,2}\x01+|\x01+[ .,_/-]{0,2}\d\d?\b|[0-3]\d[0-3]\d20[0-3]\d\b|` +
		`20[0-3]\d[01]\d[0-3]\d\b|[0-3]?\d[-/][0-3]?\d[-/]\d\d\b|[0-3]\d\.[01]\d\.(?:\d\d\b|\s))`)
	// yearLike is for text in which fillers stand for the times.
	yearLike = lazy.Regexp(`(?i)\x00[ ,]+(?:\pL+[ ,]+)?(20[0-3]\d|'\d\d)(?:$|[ ,)\]]|\.(?:$| ))|` +
		`(?:^|[ \[(])(20[0-3]\d)[ ,\])]+(?:\pL+[ ,]+)?\x00|\byear\W{1,3}(20[0-3]\d)\b`)
	// zonesByName have the name of a zone as their group.
	zonesByName = []lazy.Pattern{
		lazy.Regexp(`(?i:time ?zone|zeitzone|fuseau horaire|zona horaria)(?: is| ist| est| es| of)?[ :=]+` + properName),
		lazy.Regexp(properName + `[ -](?i:time ?zone|zeitzone)`),
		lazy.Regexp(`(?i:time(?:stamp)?s? (?:is|are) (?:in )?(?:our )?)([A-Z][A-Z()/]{2,}[A-Z]|local\b)`),
	}
	// placeBeforeTime counts only with a city, since any word may come before "time".
	placeBeforeTime = lazy.Regexp(properName + ` (?:local )?[Tt]ime\b`)
	// bothSeasons matches the zone of central Europe with and without its summer time.
	bothSeasons = lazy.Regexp(`CE\(S\)T|ME\(S\)Z|CES?T ?/ ?CES?T|MES?Z ?/ ?MES?Z`)
)

const (
	properName = `(\p{Lu}\pL+(?:[ /]\p{Lu}\pL+)?)`
	// notZones may stand where the name of a zone would.
	notZones = "The A An Our Your My This That Its Local Server System Log Same Which What Note All Event Source Offset"
)

// unreadDayIn returns what may be a day in a text without its times, or "".
func unreadDayIn(rest string) string {
	if !strings.ContainsAny(rest, "0123456789") {
		return ""
	}
	for _, m := range dayLike().FindAllStringSubmatchIndex(markMonths(rest), maxStamps) {
		// In lower case, "may" and "mar" are other words.
		if day := rest[m[2]:m[3]]; day != strings.ToLower(day) || !strings.ContainsFunc(day, isLetter) {
			return strings.TrimSpace(day)
		}
	}
	return ""
}

// maxPlaces limits the names that one text has looked up in the time zone database.
const maxPlaces = 64

// readZoneInWords reads a zone such as "Warsaw time", and reports whether it is a known one. It
// keeps any other as unread.
func (d *document) readZoneInWords(text string) (known bool) {
	if !containsFold(text, "zon", "horaire", "time", "zeit") {
		return false
	} else if name := bothSeasons().FindString(text); name != "" && d.places < maxPlaces {
		d.zones, d.places = append(d.zones, lineZone{d.line, zone{name, placeNamed("Berlin")}}), d.places+1
		return true
	}
	for i, pattern := range append(slices.Clip(zonesByName), placeBeforeTime) {
		m := pattern().FindStringSubmatch(text)
		if m == nil || zoneOfTitle(text).at != nil {
			continue
		}
		name := m[1]
		if first, rest, _ := strings.Cut(name, " "); hasWord(notZones, first) {
			name = rest
		}
		if d.places++; d.places <= maxPlaces {
			if at := placeNamed(name); at != nil {
				d.zones = append(d.zones, lineZone{d.line, zone{name, at}})
				return true
			}
		}
		if i < len(zonesByName) && !hasWord(notZones, name) {
			d.unreadZone = cmp.Or(d.unreadZone, name)
		}
	}
	return false
}

// withoutStamps returns the text of a record with fillers for its times.
func (r *record) withoutStamps() string {
	_, rest, _ := findStamps(r.text)
	return rest
}

// unreadTime returns why the time of a record cannot be completed, or nil.
func (j *judge) unreadTime(r *record, s stamp, around zone) *Problem {
	day := ""
	switch {
	case s.unread:
		day = s.text
	case !s.hasClock:
	case s.month == 0:
		_, rest := findAddresses(r.withoutStamps())
		day = cmp.Or(unreadDayIn(rest), j.unreadDate)
	case s.year == 0:
		day = j.unreadYear(r, s)
	}
	ignored := func(text string) bool {
		use, decided := j.corrections.times[strings.Join(strings.Fields(shorten(text)), " ")]
		return text == "" || decided && !use
	}
	if s.unread || !ignored(day) {
		return problem(UnknownDate, day)
	} else if !s.hasClock || s.zone.text+around.text != "" {
		return nil
	} else if name := cmp.Or(j.unreadZone, j.zoneBeside(s)); !ignored(name) {
		return problem(UnknownZone, name)
	}
	return nil
}

// zoneBeside returns the zone of the text's first time that is not in UTC, if a time without a zone
// shows nearly the same on the clock. Both then probably come from one machine.
func (j *judge) zoneBeside(s stamp) string {
	const near = 20 * time.Minute
	if j.zoned == nil {
		var all []stamp
		for _, r := range j.records {
			all = append(all, r.start())
		}
		for _, line := range j.stamps {
			all = append(all, line.first)
		}
		j.zoned = new(stamp)
		if i := slices.IndexFunc(all, func(s stamp) bool {
			_, offset := s.moment().Zone()
			return s.hasClock && s.zone.at != nil && offset != 0
		}); i >= 0 {
			*j.zoned = all[i]
		}
	}
	if (s.clock-j.zoned.clock).Abs() > near || s.month != 0 && s.day != j.zoned.day {
		return ""
	}
	return j.zoned.zone.text
}

// unreadYear returns what speaks against the latest year for a time that has none, or "".
func (j *judge) unreadYear(r *record, s stamp) string {
	if strings.Contains(r.text, "20") || strings.Contains(r.text, "'") {
		if m := yearLike().FindStringSubmatch(r.withoutStamps()); m != nil && number(m[1]+m[2]+m[3]) <= j.Now.Year() {
			return m[1] + m[2] + m[3]
		}
	}
	// The text is an old one if the record would come long after all of its dates.
	if at, _, _ := s.resolve(dayFirst, zone{}, j.latest()); j.lastDate.year != 0 && at.AddDate(0, -9, 0).After(j.lastDate.moment()) {
		return j.lastDate.text
	}
	return ""
}

// yearNear returns the year that the text gives to a day or its neighbours, or 0.
func (j *judge) yearNear(day date) int {
	const nearby = 1 // day
	key := func(d date, later int) int {
		return time.Date(2000, time.Month(d.month), d.day+later, 0, 0, 0, 0, time.UTC).YearDay()
	}
	if j.years == nil {
		j.years = map[int]int{}
		add := func(d date) {
			if s := (stamp{date: d}); d.year != 0 && (j.lastDate.year == 0 || s.moment().After(j.lastDate.moment())) {
				j.lastDate = s
			}
			for later := -nearby; later <= nearby && d.year != 0; later++ {
				year := time.Date(d.year, time.Month(d.month), d.day+later, 0, 0, 0, 0, time.UTC).Year()
				j.years[key(d, later)] = max(j.years[key(d, later)], year)
			}
		}
		for _, other := range j.records {
			add(other.start().date)
		}
		for _, s := range j.stamps {
			if name, _, isValue := strings.Cut(j.lines[s.line-1], ": "); !isValue || j.fieldNamed(name) == firstField ||
				strings.Count(name, " ") > 2 { // "created: 2012-03-14" is the day of something else.
				add(s.day.date)
			}
		}
	}
	return j.years[key(day, 0)]
}

// placePort gives a port without a side to the end that a person has chosen, or leaves it out.
func (j *judge) placePort(row *Row, r *record) {
	port := cmp.Or(r.port, r.loosePort)
	switch side := j.corrections.port; {
	case port == 0, side == portField, port == row.SourcePort, port == row.TargetPort, strings.Contains(row.Protocol, "ICMP"):
	case row.TargetPort != 0 && (row.SourcePort != 0 || row.Source == ""): // It can be neither's.
	case side == sourcePortField && row.SourcePort == 0 && row.Source != "":
		row.SourcePort = port
	case side == targetPortField && row.TargetPort == 0:
		row.TargetPort = port
	default:
		row.Unread = append(slices.Clip(row.Unread), &Problem{r.line, strconv.Itoa(int(port)), PortSide})
	}
}

// Unread returns the first problem of each cause for which rows lack a value.
func Unread(r *Result) (list []*Problem) {
	seen := map[Cause]bool{}
	for _, row := range r.Rows {
		for _, p := range row.Unread {
			if !seen[p.Cause] {
				list, seen[p.Cause] = append(list, p), true
			}
		}
	}
	return list
}
