package reading

import (
	"cmp"
	"slices"
	"strings"
	"time"
	"unicode"

	"example.org/hotline/hotline/lazy"
)

// date is a day as a text gives it. The year is 0 if it has none, and the month if there is no day.
type date struct {
	year, month, day int
	text             string
	either           bool // day and month could be swapped; they are stored as if the day came first
	order            dateOrder
	unread           bool // text may be the day, but is in no certain form
}

// dateOrder is what a date such as 15/06/2026 shows about the others of its text.
type dateOrder uint8

const (
	dayFirst dateOrder = 1 << iota
	monthFirst
)

// stamp is a date, a time of day or both, as a text gives them.
type stamp struct {
	date
	clock                time.Duration
	hasClock, hasSeconds bool
	zone                 zone
	from, to             int // the stamp's place in its text
}

func (s stamp) isZero() bool { return s.month == 0 && !s.hasClock && !s.unread }

// moment returns the time of a stamp that has its year, for comparing it with another.
func (s stamp) moment() time.Time {
	at, _, _ := s.resolve(dayFirst, zone{}, time.Time{})
	return at
}

// completeness ranks the stamps of one line, such as a relay's and the device's own.
func (s stamp) completeness() (n int) {
	for _, has := range []bool{s.hasClock, s.month != 0, s.zone.at != nil, s.year != 0, s.hasSeconds} {
		if n *= 2; has {
			n++
		}
	}
	return n
}

// agrees reports whether two stamps can mean the same moment, as far as they go.
func (s stamp) agrees(o stamp) bool {
	const delay = 10 * time.Second // of a relay
	if s == o {
		return true
	}
	s.date, o.date = cmp.Or(s.date, o.date), cmp.Or(o.date, s.date)
	s.year, o.year = cmp.Or(s.year, o.year, 2000), cmp.Or(o.year, s.year, 2000)
	if !s.hasClock || !o.hasClock {
		return s.year == o.year && s.month == o.month && s.day == o.day
	}
	apart := s.moment().Sub(o.moment()).Abs()
	if (s.zone.at == nil) != (o.zone.at == nil) && apart <= maxOffset*time.Second {
		apart = (apart - apart.Round(15*time.Minute)).Abs()
	}
	return apart <= delay
}

func stampOf(t time.Time) stamp {
	t = t.UTC()
	return stamp{date: date{year: t.Year(), month: int(t.Month()), day: t.Day()},
		clock: t.Sub(t.Truncate(24 * time.Hour)), hasClock: true, hasSeconds: true, zone: zone{"UTC", time.UTC}}
}

// monthNames has each month in English, French, Spanish, German and Russian.
var monthNames = [12]string{
	"january jan janvier janv enero ene januar января янв", "february feb février févr febrero februar февраля фев",
	"march mar mars marzo märz марта мар", "april apr avril avr abril abr апреля апр", "may mai mayo мая",
	"june jun juin junio juni июня июн", "july jul juillet juil julio juli июля июл",
	"august aug août agosto августа авг", "september sept sep septembre septiembre сентября сен",
	"october oct octobre octubre oktober okt октября окт", "november nov novembre noviembre ноября ноя",
	"december dec décembre déc diciembre dic dezember dez декабря дек",
}

var months = func() map[string]int {
	byName := map[string]int{}
	for i, names := range monthNames {
		for name := range strings.FieldsSeq(names) {
			byName[name] = i + 1
		}
	}
	return byName
}()

func monthNamed(word string) int { return months[strings.ToLower(word)] }

// markMonths returns text with the bytes of each month's name set to 1, because a pattern with all
// the names is slow.
func markMonths(text string) string {
	start, marked := -1, []byte(text)
	for i, r := range text + " " {
		if letter := unicode.IsLetter(r); letter && start < 0 {
			start = i
		} else if !letter && start >= 0 {
			if monthNamed(text[start:i]) != 0 {
				copy(marked[start:], strings.Repeat("\x01", i-start))
			}
			start = -1
		}
	}
	return string(marked)
}

// hasWord reports whether a list of words with single spaces between them holds a word.
func hasWord(list, word string) bool {
	for from := 0; word != ""; from++ {
		i := strings.Index(list[from:], word)
		if i < 0 {
			break
		}
		from += i
		if to := from + len(word); (from == 0 || list[from-1] == ' ') && (to == len(list) || list[to] == ' ') {
			return !strings.Contains(word, " ")
		}
	}
	return false
}

var (
	monthPattern = `\x01+\.?` // see markMonths
	dayPattern   = `\d\d?(?:st|nd|rd|th|er)?`
	datePattern  = `\d{4}[-/.年]\d\d?[-/.月]\d\d?日?|\d\d?[-/.]\d\d?[-/.]\d{4}|(?:19|20)\d\d[- ]` + monthPattern + `[- ]+\d\d?|` +
		dayPattern + `\.?(?:[-/ ]| de | of )` + monthPattern + `(?:(?:[-/]|,? | de )(?:19|20)\d\d)?|` +
		monthPattern + `(?:[-/]| +)` + dayPattern + `(?:(?:[-/,]|,? +)(?:19|20)\d\d)?`
	dateAnywhere = lazy.Regexp(`(?i)` + datePattern)
	// Before a time of day, shorter forms are dates too: 6/15/26, Snort's 06/15, and 20260615.
	dateBeforeClock = lazy.Regexp(`(?i)(?:^|[^\pL\d.\x01])(` + datePattern + `|\d\d?[/.]\d\d?[/.]\d\d|\d\d?-` + monthPattern +
		`-\d\d|\d{4}:\d\d:\d\d|\d\d[-/]\d\d|20\d\d[01]\d[0-3]\d)([-T:_;]|,|,?\s+(?:(?:@|at|-|à|um|в|a las)\s+)?)$`)
	// shortDate matches the dates before a time in which any end may be the year, or a number that
	// only stands before the date. unknownDate matches what else may be a date there.
	shortDate   = lazy.Regexp(`(?:^|[\s|,;"(\[=])(\d\d \x01+ \d\d|\d\d-\d\d-\d\d)[ ,T]+$`)
	unknownDate = lazy.Regexp(`(\d+[-/._ ]\d\d?[-/._ ]\d+|\b\d{6}|\d+\pL{3}\d+|\b[A-Z]\d{4})[-\sT_,]+$`)
	dateParts   = lazy.Regexp(`\d+|\pL{3,}`)
	// A comma starts a fraction of a second only before exactly three digits. Otherwise it
	// separates the fields of a list.
	clockPattern = lazy.Regexp(`^(\d\d?):(\d\d)(?::(\d\d)(\.\d{1,9}|,\d{3}\b)?)?(?: ?([AaPp])\.? ?[Mm]\b\.?)?`)
	yearAfter    = lazy.Regexp(`^ +((?:19|20)\d\d)(?:$|[^\w.:]|[.:](?:$|\s))`)
	notATime     = lazy.Regexp(`(?i)\b(?:duration|elapsed|uptime|seq|sack|lasted)\W{1,3}$`)
	unixPattern  = lazy.Regexp(`^(1\d{9}|2[01]\d{8})(?:[.,](\d{1,9})\d*|(\d{3}|\d{6}|\d{9}))?$`)
)

// filler replaces the parts of a line that have been read, so that the rest keeps its place.
const filler = '\x00'

func blank(text []byte, from, to int) {
	for i := from; i < to; i++ {
		text[i] = filler
	}
}

// maxStamps limits the times that are read in one line.
const maxStamps = 32

// withDates returns markMonths(text), or "" if the text has neither a month's name nor a year.
func withDates(text string) string {
	if marked := markMonths(text); marked != text || strings.Contains(text, "20") || strings.Contains(text, "19") {
		return marked
	}
	return ""
}

// findStamps returns the dates and times in a text in their order, and the text without them.
func findStamps(text string) (list []stamp, rest string, wrong *Problem) {
	if !strings.ContainsAny(text, "0123456789") {
		return nil, text, nil
	}
	left, done := []byte(text), 0
	for next := 0; len(list) < maxStamps; {
		colon := strings.IndexByte(text[next:], ':')
		if colon < 0 {
			break
		} else if colon += next; colon == next || !isDigit(text[colon-1]) {
			next = colon + 1
			continue
		}
		const longestClock = 32
		if next = max(next, colon-2); !isDigit(text[next]) {
			next++
		}
		m := clockPattern().FindStringSubmatchIndex(text[next:min(next+longestClock, len(text))])
		if m == nil {
			next = colon + 1
			continue
		}
		for i := range m {
			if m[i] >= 0 {
				m[i] += next
			}
		}
		s, wrong := readStamp(text, done, m)
		if wrong != nil {
			return nil, text, wrong
		}
		// In "2026:03:31:07" the time starts after the first colon of the match.
		if next = m[3] + 1; s.hasClock {
			list, done, next = append(list, s), s.to, s.to
			blank(left, s.from, s.to)
		}
	}
	if !slices.ContainsFunc(list, func(s stamp) bool { return s.month != 0 }) {
		for _, m := range dateAnywhere().FindAllStringIndex(withDates(string(left)), maxStamps) {
			d, ok := parseDate(text[m[0]:m[1]])
			// Without a year, "may 5" is more often a verb.
			if isPartOfName(text, m[0], m[1]) || d.year > 2099 || d.year == 0 && d.text == strings.ToLower(d.text) {
				continue
			} else if !ok {
				return nil, text, problem(Unreadable, d.text)
			}
			list = append(list, stamp{date: d, from: m[0], to: m[1]})
			blank(left, m[0], m[1])
		}
		slices.SortFunc(list, func(a, b stamp) int { return a.from - b.from })
	}
	return list, string(left), nil
}

// isPartOfName reports whether a piece of a text belongs to a version, a path or a file's name.
func isPartOfName(text string, from, to int) bool {
	return isWordBefore(text, from) || isWordAt(text, to) ||
		from > 1 && strings.Contains("._@/-", text[from-1:from]) && isWordBefore(text, from-1) && !isDigit(text[from-2]) ||
		to < len(text) && strings.Contains("._-", text[to:to+1]) && isWordAt(text, to+1)
}

// readStamp reads a match of clockPattern with the date before it, which starts at or after done,
// and the zone and year after it. The stamp is zero if the match is something else.
func readStamp(text string, done int, m []int) (s stamp, wrong *Problem) {
	part := func(i int) string { return text[max(m[2*i], 0):max(m[2*i+1], 0)] }
	const longestDate = 48
	start, joint := max(done, m[0]-longestDate), ""
	s.from, s.to = m[0], m[1]
	marked := markMonths(text[start:m[0]])
	if d := shortDate().FindStringSubmatchIndex(marked); d != nil {
		s.from, s.date = start+d[2], date{text: text[start+d[2] : start+d[3]], unread: true}
	} else if d := dateBeforeClock().FindStringSubmatchIndex(marked); d != nil {
		var ok bool
		s.from, joint = start+d[2], text[start+d[4]:m[0]]
		if s.date, ok = parseDate(text[s.from : start+d[3]]); !ok {
			return s, problem(Unreadable, s.text)
		}
		if s.either && joint == "-" && len(part(4)) == len(".123456") {
			// Only Suricata and Snort write this form, and they put the month first.
			s.month, s.day, s.either = s.day, s.month, false
		}
	} else if before := strings.TrimSuffix(text[start:m[0]], ":"); isWordBefore(text, m[0]) ||
		before != "" && isDigit(before[len(before)-1]) || notATime().MatchString(text[start:m[0]]) {
		return stamp{}, nil
	} else if sign := strings.TrimRight(before, "+-−"); sign != before && part(3) == "" &&
		(done == 0 || strings.TrimSpace(sign) != "") {
		return stamp{}, nil // an offset, as in UTC+05:30
	} else if d := unknownDate().FindStringSubmatchIndex(before); d != nil && done == 0 {
		s.from, s.date = start+d[2], date{text: before[d[2]:d[3]], unread: true}
	}
	hour, minute, second, half := number(part(1)), number(part(2)), number(part(3)), strings.ToLower(part(5))
	if after := strings.TrimPrefix(text[m[1]:], ":"); hour > 23 || minute > 59 || second > 59 ||
		half != "" && (hour == 0 || hour > 12) || after != "" && isDigit(after[0]) {
		if s.month != 0 || m[0] == 0 {
			return s, problem(Unreadable, text[s.from:s.to])
		}
		return stamp{}, nil
	}
	if half != "" {
		hour = hour%12 + 12*strings.Count(half, "p")
	}
	s.hasClock, s.hasSeconds = true, part(3) != ""
	s.clock = time.Duration(hour*3600+minute*60+second)*time.Second + fraction(part(4))
	if wrong := s.readZone(text, joint == "T"); wrong != nil {
		return s, wrong
	}
	if y := yearAfter().FindStringSubmatchIndex(text[s.to:]); y != nil && s.month != 0 && s.year == 0 {
		s.year, s.to = number(text[s.to+y[2]:s.to+y[3]]), s.to+y[3]
		// The zone stays outside the stamp, because mappings count it as a word of its own.
		z := zoneAtStart(strings.TrimLeft(text[s.to:], " "))
		if s.zone.text == "" && z.at != nil && (len(z.text) > len("-12") || isLetter(rune(z.text[0]))) {
			s.zone = z
		}
	}
	return s, nil
}

// readZone reads the zone after a time of day, unless that is the end of a period.
func (s *stamp) readZone(text string, iso bool) *Problem {
	rest := strings.TrimLeft(text[s.to:], " ")
	glued, bracket := len(rest) == len(text)-s.to, strings.HasPrefix(rest, "(") || strings.HasPrefix(rest, "[")
	if bracket {
		rest = rest[1:]
	}
	z := zoneAtStart(rest)
	after := rest[len(z.text):]
	if z.text == "" || bracket && !strings.HasPrefix(after, ")") && !strings.HasPrefix(after, "]") {
		return nil
	}
	if z.text[0] == '-' && !iso && !bracket {
		if len(after) > 1 && strings.Contains(":-/.", after[:1]) && isDigit(after[1]) {
			return nil // The end has seconds or a date.
		}
		if strings.Contains(z.text, ":") && !s.hasSeconds {
			isOffset := z.at != nil && !strings.HasSuffix(z.text, "5") && z.text[1:] <= "12:00"
			if s.month == 0 || !isOffset || zoneAtStart(strings.TrimLeft(after, " (")).text != "" {
				return nil
			} else if glued {
				return problem(PeriodOrOffset, text[s.from:len(text)-len(after)])
			}
		}
	}
	if z.at == nil && strings.ContainsAny(z.text, "+-−") {
		return problem(UnknownZone, z.text)
	}
	s.zone, s.to = z, len(text)-len(after)
	// A name may be followed by its offset, as in "CST +0800" or "CST (UTC+8)".
	if more := strings.TrimLeft(after, " ("); !strings.ContainsAny(z.text, "+-−") && !strings.HasPrefix(more, "-") {
		if exact := zoneAtStart(more); exact.at != nil && strings.ContainsAny(exact.text, "+-−") {
			s.zone, s.to = exact, len(text)-len(more)+len(exact.text)
		}
	}
	if strings.HasPrefix(text[s.to:], ")") || bracket && strings.HasPrefix(text[s.to:], "]") {
		s.to++
	}
	return nil
}

// fraction reads the digits after a decimal sign as parts of a second.
func fraction(digits string) time.Duration {
	return time.Duration(number((strings.Trim(digits, ".,") + "000000000")[:9]))
}

// parseDate reads a match of the patterns for dates, and reports whether the calendar has that day.
func parseDate(text string) (d date, ok bool) {
	d.text = text
	parts := append(dateParts().FindAllString(text, 3), "", "")
	a, b, c := number(parts[0]), number(parts[1]), number(parts[2])
	if len(parts[2]) == 2 && len(parts[0]) <= 2 {
		c += 2000
	}
	switch first, second := monthNamed(parts[0]), monthNamed(parts[1]); {
	case len(parts[0]) == len("20060102") && first == 0:
		d.year, d.month, d.day = a/10000, a/100%100, a%100
	case first != 0:
		d.year, d.month, d.day = c, first, b
	case len(parts[0]) == 4:
		d.year, d.month, d.day = a, max(b, second), c
	case second != 0:
		d.year, d.month, d.day = c, second, a
	case a > 12 || strings.Contains(text, "."): // A date with dots has the day first in every country.
		d.year, d.month, d.day, d.order = c, b, a, dayFirst
	case b > 12:
		d.year, d.month, d.day, d.order = c, a, b, monthFirst
	default:
		d.year, d.month, d.day, d.either = c, b, a, a != b
	}
	year := d.year
	if year == 0 {
		year = 2000 // a leap year
	}
	t := time.Date(year, time.Month(d.month), d.day, 0, 0, 0, 0, time.UTC)
	return d, int(t.Month()) == d.month && t.Day() == d.day
}

// unixStamp reads seconds since 1970, or thousandths, millionths or billionths of them.
func unixStamp(text string) (stamp, bool) {
	m := unixPattern().FindStringSubmatch(text)
	if m == nil {
		return stamp{}, false
	}
	return stampOf(time.Unix(int64(number(m[1])), int64(fraction(m[2]+m[3])))), true
}
