package values

import (
	"strings"
	"time"
	_ "time/tzdata" // for machines without a zone database

	"example.org/hotline/hotline/lazy"
)

// Zone is a time zone as a text gives it. The zero value is none.
type Zone struct {
	Text string
	At   *time.Location // nil if text has several meanings, or none
}

// MaxOffset is the largest offset from UTC that any place has.
const MaxOffset = 14 * 60 * 60

// zoneHours has the abbreviations with one meaning. doubtfulZones are used for several offsets, or
// are too rare to be listed with one.
var (
	zoneHours = map[string]float64{"Z": 0, "UT": 0, "UTC": 0, "GMT": 0, "WET": 0, "WEST": 1, "CET": 1, "CEST": 2, "MEZ": 1,
		"MESZ": 2, "EET": 2, "EEST": 3, "MSK": 3, "МСК": 3, "TRT": 3, "WAT": 1, "CAT": 2, "SAST": 2, "EAT": 3, "PKT": 5,
		"NPT": 5.75, "ICT": 7, "WIB": 7, "HKT": 8, "SGT": 8, "MYT": 8, "PHT": 8, "AWST": 8, "JST": 9, "KST": 9, "ACST": 9.5,
		"AEST": 10, "AEDT": 11, "NZST": 12, "NZDT": 13, "BRT": -3, "ART": -3, "EDT": -4, "EST": -5, "MDT": -6, "MST": -7,
		"PDT": -7, "AKDT": -8, "AKST": -9, "HST": -10}
	doubtfulZones = "ACDT ADT AFT ALMT AMT AST AZT BOT BRST BST CDT CLST CLT COT CST CT ECT ET GST IDT IRDT IRST IST MMT " +
		"MSD MT NDT NST PET PST PT PYT SST UYT UZT VET WIT WITA"
)

const (
	offsetPattern = `[-+−](?:\d\d?:\d\d|\d{4}|\d\d?)`
	placePattern  = `(?:Africa|America|Asia|Atlantic|Australia|Europe|Indian|Pacific|US|Etc)/[A-Za-z_/]+(?:[-+]\w+)*`
)

var (
	zoneStart  = lazy.Regexp(`^(?:(?i:utc|gmt) ?` + offsetPattern + `|` + offsetPattern + `|` + placePattern + `|\pL{1,4})`)
	zoneInText = lazy.Regexp(`(?i:utc|gmt)(?: ?` + offsetPattern + `)?|[-+−]\d\d:?\d\d|` + placePattern + `|\p{Lu}{2,4}`)
	// dashAndHours matches "UTC - 5" after a time, where the dash may only separate two parts.
	dashAndHours = lazy.Regexp(`^((?i:utc|gmt) - (?:1[0-2]|0?\d))(?:$|[\s,;)\]]+(\pL*))`)
	// ruleSet matches the start of a rule of Emerging Threats, whose "ET" is no zone.
	ruleSet = lazy.Regexp(`^ET ([A-Z][A-Z_\d]+)\b`)
	// zoneInWords matches a zone such as "Pacific Time", which changes with the season.
	zoneInWords = lazy.Regexp(`\b(?:in|are|is):? ((?:[A-Z][a-z]+ )+[Tt]ime)\b|(\w+ (?:Standard|Daylight|Summer) Time|北京时间)`)
)

var wordsAboutTime = strings.Fields("time zone tz offset date heure horaire hora zeit uhr hrs врем пояс 时间 时区 توقيت")

// IsAboutTime reports whether a text has a word for times or zones.
func IsAboutTime(text string) bool { return ContainsFold(text, wordsAboutTime...) }

// ZoneAtStart returns the zone with which text begins, if any.
func ZoneAtStart(text string) Zone {
	if text = text[:min(len(text), MaxQuoted)]; text == "" || IsDigit(text[0]) {
		return Zone{}
	} else if m := dashAndHours().FindStringSubmatch(text); m != nil && !HasWord(CountUnits, strings.ToLower(m[2])) {
		return Zone{Text: m[1]}
	} else if m := ruleSet().FindStringSubmatch(text); m != nil && !IsProtocol(m[1]) {
		return Zone{}
	}
	word := zoneStart().FindString(text)
	if word == "" || isWordAt(text, len(word)) {
		return Zone{}
	}
	if strings.Contains(word, "/") {
		at, _ := time.LoadLocation(word) // An unknown place is asked about.
		return Zone{word, at}
	}
	if i := strings.IndexAny(word, "+-−"); i >= 0 {
		return Zone{word, parseOffset(word[i:])}
	}
	name := word
	if lower := strings.ToLower(word); lower == "utc" || lower == "gmt" || lower == "z" {
		name = "UTC"
	}
	if hours, ok := zoneHours[name]; ok {
		return Zone{word, time.FixedZone("", int(hours*3600))}
	}
	if strings.Contains(" "+doubtfulZones+" ", " "+word+" ") {
		return Zone{Text: word}
	}
	return Zone{}
}

// parseOffset reads a match of offsetPattern. It returns nil for an offset that no place has.
func parseOffset(text string) *time.Location {
	digits := strings.ReplaceAll(strings.TrimLeft(text, "+-−"), ":", "")
	hours, minutes := Number(digits), 0
	if len(digits) > 2 {
		hours, minutes = hours/100, hours%100
	}
	seconds := hours*3600 + minutes*60
	if seconds > MaxOffset || minutes%15 != 0 || minutes > 45 {
		return nil
	}
	if text[0] != '+' {
		seconds = -seconds
	}
	return time.FixedZone("", seconds)
}

// ZoneOfValue reads the value of a field that holds a zone.
func ZoneOfValue(value string) Zone {
	if z := ZoneAtStart(value); z.Text != "" || value == "" {
		return z
	}
	return Zone{value, PlaceNamed(value)}
}

// PlaceNamed returns the zone that the time zone database names after a city, or nil.
func PlaceNamed(city string) *time.Location {
	if !cityName().MatchString(city) || HasWord("North South West", city) {
		return nil
	}
	for _, continent := range []string{"Europe/", "Asia/", "America/", "Africa/", "Australia/"} {
		if at, err := time.LoadLocation(continent + strings.ReplaceAll(city, " ", "_")); err == nil {
			return at
		}
	}
	return nil
}

var cityName = Anchored(`[A-Z][a-z]{2,15}(?: [A-Z][a-z]{2,15})?`)

// ZoneOfLine returns the zone that a line names apart from its time. words is the line without
// that.
func ZoneOfLine(words string, hasClock bool) Zone {
	if z := ZoneInText(words); z.At != nil || IsAboutTime(words) && !hasClock {
		return z
	}
	return Zone{}
}

// ZoneInText returns the zone that a header or a sentence such as "all times are UTC+3" names.
func ZoneInText(text string) (found Zone) {
	const mostZones = 64
	about, bare := IsAboutTime(text), strings.Trim(text, " #()[].:*")
	if !about && (strings.Contains(bare, " ") || !strings.ContainsAny(bare, "+-−/") && bare == strings.ToLower(bare)) && !ContainsFold(text, "utc", "gmt") {
		return found
	}
	for _, at := range zoneInText().FindAllStringIndex(text, mostZones) {
		z := ZoneAtStart(text[at[0]:])
		alone := len(bare) == len(z.Text)
		if z.Text == "" || IsWordBefore(text, at[0]) || !about && !alone && !HasPrefixFold(z.Text, "utc", "gmt") {
			continue
		}
		// Of "CST (UTC+8)" and "local time (UTC+3), not UTC", the offset counts.
		if found.At == nil || !strings.ContainsAny(found.Text, "+-−") && strings.ContainsAny(z.Text, "+-−") {
			found = z
		}
	}
	if !about || found.Text != "" {
		return found
	}
	if m := zoneInWords().FindStringSubmatch(text); m != nil && !HasPrefixFold(m[1], "local", "universal", "coordinated") {
		return Zone{Text: m[1] + m[2]}
	}
	return found
}

// ZoneOfName returns the zone in the name of a column, as in "Time (UTC+8)" or "time_jst", and the
// name without it.
func ZoneOfName(name string) (z Zone, rest string) {
	if i := strings.LastIndexByte(name, '_'); i > 0 && IsAboutTime(name[:i]) {
		if z = ZoneAtStart(strings.ToUpper(name[i+1:])); len(z.Text) > 2 && len(z.Text) == len(name[i+1:]) {
			return z, name[:i]
		}
	}
	z = ZoneInText(name)
	return z, strings.Replace(name, z.Text, "", 1)
}

// ZoneOfTitle returns the zone that a title names for the times below it, or nil.
func ZoneOfTitle(text string) *time.Location {
	_, rest, _ := FindStamps(WithPlainTimes(text))
	return ZoneInText(rest).At
}

// IsZone reports whether text is an offset such as +03:00, or the name of exactly one zone.
func IsZone(text string) bool {
	z := ZoneAtStart(text)
	return z.At != nil && z.Text == text
}
