package reading

import (
	"slices"
	"strconv"
	"strings"
	"time"

	"example.org/hotline/hotline/lazy"
)

// zone is a time zone as a text gives it. The zero value is none.
type zone struct {
	text string
	at   *time.Location // nil if text has several meanings, or none
}

// maxOffset is the largest offset from UTC that any place has.
const maxOffset = 14 * 60 * 60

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

func isAboutTime(text string) bool { return containsFold(text, wordsAboutTime...) }

// zoneAtStart returns the zone with which text begins, if any.
func zoneAtStart(text string) zone {
	if text = text[:min(len(text), maxQuoted)]; text == "" || isDigit(text[0]) {
		return zone{}
	} else if m := dashAndHours().FindStringSubmatch(text); m != nil && !hasWord(countUnits, strings.ToLower(m[2])) {
		return zone{text: m[1]}
	} else if m := ruleSet().FindStringSubmatch(text); m != nil && !isProtocol(m[1]) {
		return zone{}
	}
	word := zoneStart().FindString(text)
	if word == "" || isWordAt(text, len(word)) {
		return zone{}
	}
	if strings.Contains(word, "/") {
		at, _ := time.LoadLocation(word) // An unknown place is asked about.
		return zone{word, at}
	}
	if i := strings.IndexAny(word, "+-−"); i >= 0 {
		return zone{word, parseOffset(word[i:])}
	}
	name := word
	if lower := strings.ToLower(word); lower == "utc" || lower == "gmt" || lower == "z" {
		name = "UTC"
	}
	if hours, ok := zoneHours[name]; ok {
		return zone{word, time.FixedZone("", int(hours*3600))}
	}
	if strings.Contains(" "+doubtfulZones+" ", " "+word+" ") {
		return zone{text: word}
	}
	return zone{}
}

// parseOffset reads a match of offsetPattern. It returns nil for an offset that no place has.
func parseOffset(text string) *time.Location {
	digits := strings.ReplaceAll(strings.TrimLeft(text, "+-−"), ":", "")
	hours, minutes := number(digits), 0
	if len(digits) > 2 {
		hours, minutes = hours/100, hours%100
	}
	seconds := hours*3600 + minutes*60
	if seconds > maxOffset || minutes%15 != 0 || minutes > 45 {
		return nil
	}
	if text[0] != '+' {
		seconds = -seconds
	}
	return time.FixedZone("", seconds)
}

// number reads a few digits. An empty text gives 0.
func number(digits string) int {
	n, _ := strconv.Atoi(digits)
	return n
}

// zoneOfValue reads the value of a field that holds a zone.
func zoneOfValue(value string) zone {
	if z := zoneAtStart(value); z.text != "" || value == "" {
		return z
	}
	return zone{value, placeNamed(value)}
}

// placeNamed returns the zone that the time zone database names after a city, or nil.
func placeNamed(city string) *time.Location {
	if !cityName().MatchString(city) || hasWord("North South West", city) {
		return nil
	}
	for _, continent := range []string{"Europe/", "Asia/", "America/", "Africa/", "Australia/"} {
		if at, err := time.LoadLocation(continent + strings.ReplaceAll(city, " ", "_")); err == nil {
			return at
		}
	}
	return nil
}

var cityName = anchored(`[A-Z][a-z]{2,15}(?: [A-Z][a-z]{2,15})?`)

// zoneOfLine returns the zone that a line names apart from its time. words is the line without that.
func zoneOfLine(words string, hasClock bool) zone {
	if z := zoneOfTitle(words); z.at != nil || isAboutTime(words) && !hasClock {
		return z
	}
	return zone{}
}

// zoneOfTitle returns the zone that a header or a sentence such as "all times are UTC+3" names.
func zoneOfTitle(text string) (found zone) {
	const mostZones = 64
	about, bare := isAboutTime(text), strings.Trim(text, " #()[].:*")
	if !about && (strings.Contains(bare, " ") || !strings.ContainsAny(bare, "+-−/") && bare == strings.ToLower(bare)) && !containsFold(text, "utc", "gmt") {
		return found
	}
	for _, at := range zoneInText().FindAllStringIndex(text, mostZones) {
		z := zoneAtStart(text[at[0]:])
		alone := len(bare) == len(z.text)
		if z.text == "" || isWordBefore(text, at[0]) || !about && !alone && !hasPrefixFold(z.text, "utc", "gmt") {
			continue
		}
		// Of "CST (UTC+8)" and "local time (UTC+3), not UTC", the offset counts.
		if found.at == nil || !strings.ContainsAny(found.text, "+-−") && strings.ContainsAny(z.text, "+-−") {
			found = z
		}
	}
	if !about || found.text != "" {
		return found
	}
	if m := zoneInWords().FindStringSubmatch(text); m != nil && !hasPrefixFold(m[1], "local", "universal", "coordinated") {
		return zone{text: m[1] + m[2]}
	}
	return found
}

// zoneOfName returns the zone in the name of a column, as in "Time (UTC+8)" or "time_jst", and the
// name without it.
func zoneOfName(name string) (z zone, rest string) {
	if i := strings.LastIndexByte(name, '_'); i > 0 && isAboutTime(name[:i]) {
		if z = zoneAtStart(strings.ToUpper(name[i+1:])); len(z.text) > 2 && len(z.text) == len(name[i+1:]) {
			return z, name[:i]
		}
	}
	z = zoneOfTitle(name)
	return z, strings.Replace(name, z.text, "", 1)
}

// ZoneOfTitle returns the zone that a title names for the times below it, or nil.
func ZoneOfTitle(text string) *time.Location {
	_, rest, _ := findStamps(withPlainTimes(text))
	return zoneOfTitle(rest).at
}

// IsZone reports whether text is an offset such as +03:00, or the name of exactly one zone.
func IsZone(text string) bool {
	z := zoneAtStart(text)
	return z.at != nil && z.text == text
}

func hasPrefixFold(text string, prefixes ...string) bool {
	for _, p := range prefixes {
		if len(text) >= len(p) && strings.EqualFold(text[:len(p)], p) {
			return true
		}
	}
	return false
}

// containsFold reports whether text holds one of the words, which are in lower case. It spares most
// lines a pattern, which takes a hundred times as long.
func containsFold(text string, words ...string) bool {
	text = strings.ToLower(text)
	return slices.ContainsFunc(words, func(word string) bool { return strings.Contains(text, word) })
}

func isDigit(c byte) bool { return '0' <= c && c <= '9' }

func isAlphanumeric(c byte) bool { return isDigit(c) || 'a' <= c|0x20 && c|0x20 <= 'z' }

func isWordAt(text string, i int) bool { return i < len(text) && isAlphanumeric(text[i]) }

func isWordBefore(text string, i int) bool { return i > 0 && isAlphanumeric(text[i-1]) }
