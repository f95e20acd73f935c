package values

import (
	"cmp"
	"iter"
	"slices"
	"strings"
	"time"
	"unicode"

	"example.org/hotline/hotline/lazy"
)

// Date is a day as a text gives it. The year is 0 if it has none, and the month if there is no day.
type Date struct {
	Year, Month, Day int
	Text             string
	Either           bool // day and month could be swapped; they are stored as if the day came first
	Order            DateOrder
	Unread           bool // text may be the day, but is in no certain form
}

// DateOrder is what a date such as 15/06/2026 shows about the others of its text.
type DateOrder uint8

const (
	DayFirst DateOrder = 1 << iota
	MonthFirst
)

// Stamp is a date, a time of day or both, as a text gives them.
type Stamp struct {
	Date
	Clock                time.Duration
	HasClock, hasSeconds bool
	Zone                 Zone
	From, To             int // the stamp's place in its text
}

func (s Stamp) IsZero() bool { return s.Month == 0 && !s.HasClock && !s.Unread }

// Moment returns the time of a stamp that has its year, for comparing it with another.
func (s Stamp) Moment() time.Time {
	at, _, _ := s.Resolve(DayFirst, Zone{}, time.Time{})
	return at
}

// Completeness ranks the stamps of one line, such as a relay's and the device's own.
func (s Stamp) Completeness() (n int) {
	for _, has := range []bool{s.HasClock, s.Month != 0, s.Zone.At != nil, s.Year != 0, s.hasSeconds} {
		if n *= 2; has {
			n++
		}
	}
	return n
}

// Agrees reports whether two stamps can mean the same moment, as far as they go.
func (s Stamp) Agrees(o Stamp) bool {
	const delay = 10 * time.Second // of a relay
	if s == o {
		return true
	}
	s.Date, o.Date = cmp.Or(s.Date, o.Date), cmp.Or(o.Date, s.Date)
	s.Year, o.Year = cmp.Or(s.Year, o.Year, 2000), cmp.Or(o.Year, s.Year, 2000)
	if !s.HasClock || !o.HasClock {
		return s.Year == o.Year && s.Month == o.Month && s.Day == o.Day
	}
	apart := s.Moment().Sub(o.Moment()).Abs()
	if (s.Zone.At == nil) != (o.Zone.At == nil) && apart <= MaxOffset*time.Second {
		apart = (apart - apart.Round(15*time.Minute)).Abs()
	}
	return apart <= delay
}

func stampOf(t time.Time) Stamp {
	t = t.UTC()
	return Stamp{Date: Date{Year: t.Year(), Month: int(t.Month()), Day: t.Day()},
		Clock: t.Sub(t.Truncate(24 * time.Hour)), HasClock: true, hasSeconds: true, Zone: Zone{"UTC", time.UTC}}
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

// MarkMonths returns text with the bytes of each month's name set to 1, because a pattern with all
// the names is slow.
func MarkMonths(text string) string {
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

var (
	monthPattern = `\x01+\.?` // see MarkMonths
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
)

// maxStamps limits the times that are read in one line.
const maxStamps = 32

// withDates returns MarkMonths(text), or "" if the text has neither a month's name nor a year.
func withDates(text string) string {
	if marked := MarkMonths(text); marked != text || strings.Contains(text, "20") || strings.Contains(text, "19") {
		return marked
	}
	return ""
}

// FindStamps returns the dates and times in a text in their order, and the text without them.
func FindStamps(text string) (list []Stamp, rest string, wrong *Problem) {
	if !strings.ContainsAny(text, "0123456789") {
		return nil, text, nil
	}
	left, done := []byte(text), 0
	for next := 0; len(list) < maxStamps; {
		colon := strings.IndexByte(text[next:], ':')
		if colon < 0 {
			break
		} else if colon += next; colon == next || !IsDigit(text[colon-1]) {
			next = colon + 1
			continue
		}
		const longestClock = 32
		if next = max(next, colon-2); !IsDigit(text[next]) {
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
		if next = m[3] + 1; s.HasClock {
			list, done, next = append(list, s), s.To, s.To
			Blank(left, s.From, s.To)
		}
	}
	if !slices.ContainsFunc(list, func(s Stamp) bool { return s.Month != 0 }) {
		for _, m := range dateAnywhere().FindAllStringIndex(withDates(string(left)), maxStamps) {
			d, ok := ParseDate(text[m[0]:m[1]])
			// Without a year, "may 5" is more often a verb.
			if isPartOfName(text, m[0], m[1]) || d.Year > 2099 || d.Year == 0 && d.Text == strings.ToLower(d.Text) {
				continue
			} else if !ok {
				return nil, text, NewProblem(Unreadable, d.Text)
			}
			list = append(list, Stamp{Date: d, From: m[0], To: m[1]})
			Blank(left, m[0], m[1])
		}
		slices.SortFunc(list, func(a, b Stamp) int { return a.From - b.From })
	}
	return list, string(left), nil
}

// isPartOfName reports whether a piece of a text belongs to a version, a path or a file's name.
func isPartOfName(text string, from, to int) bool {
	return IsWordBefore(text, from) || isWordAt(text, to) ||
		from > 1 && strings.Contains("._@/-", text[from-1:from]) && IsWordBefore(text, from-1) && !IsDigit(text[from-2]) ||
		to < len(text) && strings.Contains("._-", text[to:to+1]) && isWordAt(text, to+1)
}

// readStamp reads a match of clockPattern with the date before it, which starts at or after done,
// and the zone and year after it. The stamp is zero if the match is something else.
func readStamp(text string, done int, m []int) (s Stamp, wrong *Problem) {
	part := func(i int) string { return text[max(m[2*i], 0):max(m[2*i+1], 0)] }
	const longestDate = 48
	start, joint := max(done, m[0]-longestDate), ""
	s.From, s.To = m[0], m[1]
	marked := MarkMonths(text[start:m[0]])
	if d := shortDate().FindStringSubmatchIndex(marked); d != nil {
		s.From, s.Date = start+d[2], Date{Text: text[start+d[2] : start+d[3]], Unread: true}
	} else if d := dateBeforeClock().FindStringSubmatchIndex(marked); d != nil {
		var ok bool
		s.From, joint = start+d[2], text[start+d[4]:m[0]]
		if s.Date, ok = ParseDate(text[s.From : start+d[3]]); !ok {
			return s, NewProblem(Unreadable, s.Text)
		}
		if s.Either && joint == "-" && len(part(4)) == len(".123456") {
			// Only Suricata and Snort write this form, and they put the month first.
			s.Month, s.Day, s.Either = s.Day, s.Month, false
		}
	} else if before := strings.TrimSuffix(text[start:m[0]], ":"); IsWordBefore(text, m[0]) ||
		before != "" && IsDigit(before[len(before)-1]) || notATime().MatchString(text[start:m[0]]) {
		return Stamp{}, nil
	} else if sign := strings.TrimRight(before, "+-−"); sign != before && part(3) == "" &&
		(done == 0 || strings.TrimSpace(sign) != "") {
		return Stamp{}, nil // an offset, as in UTC+05:30
	} else if d := unknownDate().FindStringSubmatchIndex(before); d != nil && done == 0 {
		s.From, s.Date = start+d[2], Date{Text: before[d[2]:d[3]], Unread: true}
	}
	hour, minute, second, half := Number(part(1)), Number(part(2)), Number(part(3)), strings.ToLower(part(5))
	if after := strings.TrimPrefix(text[m[1]:], ":"); hour > 23 || minute > 59 || second > 59 ||
		half != "" && (hour == 0 || hour > 12) || after != "" && IsDigit(after[0]) {
		if s.Month != 0 || m[0] == 0 {
			return s, NewProblem(Unreadable, text[s.From:s.To])
		}
		return Stamp{}, nil
	}
	if half != "" {
		hour = hour%12 + 12*strings.Count(half, "p")
	}
	s.HasClock, s.hasSeconds = true, part(3) != ""
	s.Clock = time.Duration(hour*3600+minute*60+second)*time.Second + fraction(part(4))
	if wrong := s.readZone(text, joint == "T"); wrong != nil {
		return s, wrong
	}
	if y := yearAfter().FindStringSubmatchIndex(text[s.To:]); y != nil && s.Month != 0 && s.Year == 0 {
		s.Year, s.To = Number(text[s.To+y[2]:s.To+y[3]]), s.To+y[3]
		// The zone stays outside the stamp, because mappings count it as a word of its own.
		z := ZoneAtStart(strings.TrimLeft(text[s.To:], " "))
		if s.Zone.Text == "" && z.At != nil && (len(z.Text) > len("-12") || IsLetter(rune(z.Text[0]))) {
			s.Zone = z
		}
	}
	return s, nil
}

// readZone reads the zone after a time of day, unless that is the end of a period.
func (s *Stamp) readZone(text string, iso bool) *Problem {
	rest := strings.TrimLeft(text[s.To:], " ")
	glued, bracket := len(rest) == len(text)-s.To, strings.HasPrefix(rest, "(") || strings.HasPrefix(rest, "[")
	if bracket {
		rest = rest[1:]
	}
	z := ZoneAtStart(rest)
	after := rest[len(z.Text):]
	if z.Text == "" || bracket && !strings.HasPrefix(after, ")") && !strings.HasPrefix(after, "]") {
		return nil
	}
	if z.Text[0] == '-' && !iso && !bracket {
		if len(after) > 1 && strings.Contains(":-/.", after[:1]) && IsDigit(after[1]) {
			return nil // The end has seconds or a date.
		}
		if strings.Contains(z.Text, ":") && !s.hasSeconds {
			isOffset := z.At != nil && !strings.HasSuffix(z.Text, "5") && z.Text[1:] <= "12:00"
			if s.Month == 0 || !isOffset || ZoneAtStart(strings.TrimLeft(after, " (")).Text != "" {
				return nil
			} else if glued {
				return NewProblem(PeriodOrOffset, text[s.From:len(text)-len(after)])
			}
		}
	}
	if z.At == nil && strings.ContainsAny(z.Text, "+-−") {
		return NewProblem(UnknownZone, z.Text)
	}
	s.Zone, s.To = z, len(text)-len(after)
	// A name may be followed by its offset, as in "CST +0800" or "CST (UTC+8)".
	if more := strings.TrimLeft(after, " ("); !strings.ContainsAny(z.Text, "+-−") && !strings.HasPrefix(more, "-") {
		if exact := ZoneAtStart(more); exact.At != nil && strings.ContainsAny(exact.Text, "+-−") {
			s.Zone, s.To = exact, len(text)-len(more)+len(exact.Text)
		}
	}
	if strings.HasPrefix(text[s.To:], ")") || bracket && strings.HasPrefix(text[s.To:], "]") {
		s.To++
	}
	return nil
}

// fraction reads the digits after a decimal sign as parts of a second.
func fraction(digits string) time.Duration {
	return time.Duration(Number((strings.Trim(digits, ".,") + "000000000")[:9]))
}

// ParseDate reads a match of the patterns for dates, and reports whether the calendar has that day.
func ParseDate(text string) (d Date, ok bool) {
	d.Text = text
	parts := append(dateParts().FindAllString(text, 3), "", "")
	a, b, c := Number(parts[0]), Number(parts[1]), Number(parts[2])
	if len(parts[2]) == 2 && len(parts[0]) <= 2 {
		c += 2000
	}
	switch first, second := monthNamed(parts[0]), monthNamed(parts[1]); {
	case len(parts[0]) == len("20060102") && first == 0:
		d.Year, d.Month, d.Day = a/10000, a/100%100, a%100
	case first != 0:
		d.Year, d.Month, d.Day = c, first, b
	case len(parts[0]) == 4:
		d.Year, d.Month, d.Day = a, max(b, second), c
	case second != 0:
		d.Year, d.Month, d.Day = c, second, a
	case a > 12 || strings.Contains(text, "."): // A date with dots has the day first in every country.
		d.Year, d.Month, d.Day, d.Order = c, b, a, DayFirst
	case b > 12:
		d.Year, d.Month, d.Day, d.Order = c, a, b, MonthFirst
	default:
		d.Year, d.Month, d.Day, d.Either = c, b, a, a != b
	}
	year := d.Year
	if year == 0 {
		year = 2000 // a leap year
	}
	t := time.Date(year, time.Month(d.Month), d.Day, 0, 0, 0, 0, time.UTC)
	return d, int(t.Month()) == d.Month && t.Day() == d.Day
}

// UnixStamp reads seconds since 1970, or thousandths, millionths or billionths of them.
func UnixStamp(text string) (Stamp, bool) {
	const wholeDigits, mostPlaces = 10, 9
	if len(text) < wholeDigits || text[:2] < "10" || text[:2] > "21" {
		return Stamp{}, false
	}
	seconds, places := text[:wholeDigits], text[wholeDigits:]
	if len(places) > 1 && (places[0] == '.' || places[0] == ',') {
		places = places[1:]
	} else if len(places)%3 != 0 || len(places) > mostPlaces {
		return Stamp{}, false
	}
	if !isDigits(seconds) || !isDigits(places) {
		return Stamp{}, false
	}
	return stampOf(time.Unix(int64(Number(seconds)), int64(fraction(places[:min(len(places), mostPlaces)])))), true
}

func isDigits(text string) bool {
	return !strings.ContainsFunc(text, func(r rune) bool { return r < '0' || r > '9' })
}

// dayLike is for text whose months are marked.
var dayLike = lazy.Regexp(`(?:^|[\s\[(,;|="])(\d\d?\pL{0,2}[ .,_/-]{0,2}\x01+|\x01+[ .,_/-]{0,2}\d\d?\b|[0-3]\d[0-3]\d20[0-3]\d\b|` +
	`20[0-3]\d[01]\d[0-3]\d\b|[0-3]?\d[-/][0-3]?\d[-/]\d\d\b|[0-3]\d\.[01]\d\.(?:\d\d\b|\s))`)

// UnreadDayIn returns what may be a day in a text without its times, or "".
func UnreadDayIn(rest string) string {
	if !strings.ContainsAny(rest, "0123456789") {
		return ""
	}
	for _, m := range dayLike().FindAllStringSubmatchIndex(MarkMonths(rest), maxStamps) {
		// In lower case, "may" and "mar" are other words.
		if day := rest[m[2]:m[3]]; day != strings.ToLower(day) || !strings.ContainsFunc(day, IsLetter) {
			return strings.TrimSpace(day)
		}
	}
	return ""
}

var (
	yearLike = lazy.Regexp(`(?:^|[^\pL\d<])(20[0-3]\d|'\d\d)\b([-./:]\d)?`)
	// nameBefore matches what makes a number a part of a name, or its value: dc-2019, sshd[2025].
	nameBefore = lazy.Regexp(`[\pL\d][-_.=\[]$`)
)

// MayHaveYear is false for a text in which [Years] finds nothing, with its times or without.
func MayHaveYear(text string) bool {
	for number := range strings.FieldsFuncSeq(text, func(r rune) bool { return r < '0' || r > '9' }) {
		if len(number) == 4 && strings.HasPrefix(number, "20") {
			return true
		}
	}
	return strings.Contains(text, "'")
}

// Years yields each number that could be a year, with its place in a text without its times.
func Years(rest string) iter.Seq2[int, string] {
	return func(yield func(int, string) bool) {
		if !strings.Contains(rest, "20") && !strings.Contains(rest, "'") {
			return
		}
		for _, m := range yearLike().FindAllStringSubmatchIndex(rest, maxStamps) {
			before := rest[max(m[2]-len("year="), 0):m[2]]
			isPart := m[4] >= 0 || nameBefore().MatchString(before) && !HasPrefixFold(before, "year")
			if !isPart && !yield(m[2], rest[m[2]:m[3]]) {
				return
			}
		}
	}
}
