package indicators

import (
	"regexp"
	"strconv"
	"strings"
	"time"

	"example.org/hotline/hotline"
)

const (
	monthPattern = `(?:jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec)[a-z]*\.?`
	datePattern  = `(?:(?:mon|tue|wed|thu|fri|sat|sun)[a-z]*,? )?(\d{4}[-/.]\d\d?[-/.]\d\d?|\d\d?[-/.]\d\d?[-/.]\d{4}|` +
		`\d\d?[-/ ]` + monthPattern + `[-/ ]\d{4}|` + monthPattern + ` +\d\d?(?:,? \d{4})?)`
	// A comma starts a fraction of a second only before exactly three digits. Otherwise it
	// separates the fields of a list.
	clockPattern = `(\d\d?):(\d\d)(?::(\d\d)(\.\d{1,9}|,\d{3}\b)?)?(?: ?([ap]m)\b)?`
	zonePattern  = `(?: ?(z\b|(?:utc|gmt) ?[-+]\d\d?(?::?\d\d)?\b|utc\b|gmt\b|[-+]\d\d(?::?\d\d)?\b))?`
)

var (
	// timePattern matches a time of day with an optional date and zone. The character before it
	// must not belong to an address.
	timePattern = regexp.MustCompile(`(?i)(?:^|[\s,;|"'(\[/=])(?:` + datePattern + `(?:[-T:]|,? +|[,;\t]))?` +
		clockPattern + zonePattern + `(?:\]|$|[\s,;|"')/])`)
	unixPattern = regexp.MustCompile(`(?:^|[\s,;|"=])([12]\d{9})(\.\d{1,9}|\d{3})?(?:$|[\s,;|"])`)
	// Without a date, "03:10-03:12" is a period, not a time with an offset.
	clockRange = regexp.MustCompile(`^(\d\d?:\d\d(?::\d\d)?) ?[-–](\d\d?:\d\d)`)
	dateParts  = regexp.MustCompile(`\d+|[A-Za-z]+`)
)

// extractTimes sets a row's first and last time from up to two times in text, and returns the text
// without them.
func (p *Paste) extractTimes(row *hotline.TrafficRow, text string) (remainingText string, _ *PasteError) {
	text = clockRange.ReplaceAllString(text, "$1 - $2")
	for row.Last == 0 {
		var at time.Time
		var found string
		if m := timePattern.FindStringSubmatch(text); m != nil {
			var wrong *PasteError
			if at, wrong = p.parseTime(m, row.First); wrong != nil {
				return "", wrong
			}
			found = m[0]
		} else if m := unixPattern.FindStringSubmatch(text); m != nil {
			seconds, _ := strconv.ParseInt(m[1], 10, 64)
			at, found = time.Unix(seconds, fractionToNanoseconds(m[2])), m[0]
		} else {
			break
		}
		if at.UnixMilli() <= 0 {
			return "", newPasteError(found)
		}
		if row.First == 0 {
			row.First = hotline.Time(at.UnixMilli())
		} else {
			row.Last = hotline.Time(at.UnixMilli())
		}
		text = strings.Replace(text, found, " ", 1)
	}
	return text, nil
}

// fractionToNanoseconds reads the digits after a decimal sign.
func fractionToNanoseconds(fraction string) int64 {
	n, _ := strconv.ParseInt((strings.Trim(fraction, "., ") + "000000000")[:9], 10, 64)
	return n
}

func parseDigits(digits string) int {
	// Atoi cannot overflow, because the patterns allow only a few digits. An empty text gives 0.
	n, _ := strconv.Atoi(digits)
	return n
}

// parseTime converts a match of timePattern to a time. A time without a date is placed after the
// row's first time, if the row has one.
func (p *Paste) parseTime(m []string, first hotline.Time) (time.Time, *PasteError) {
	date, half := m[1], strings.ToLower(m[6])
	hour, minute, second := parseDigits(m[2]), parseDigits(m[3]), parseDigits(m[4])
	if hour > 23 || minute > 59 || second > 59 || half != "" && (hour == 0 || hour > 12) {
		return time.Time{}, newPasteError(m[0])
	}
	if half != "" {
		hour %= 12
	}
	if half == "pm" {
		hour += 12
	}
	if m[7] == "" {
		p.Unzoned++
	}
	zone := parseZone(m[7])
	on := func(year int, month time.Month, day int) time.Time {
		return time.Date(year, month, day, hour, minute, second, int(fractionToNanoseconds(m[5])), zone)
	}
	latest := p.Now.Add(hotline.SkewMark).In(zone)
	if date == "" {
		if first != 0 {
			latest = time.UnixMilli(int64(first) - 1).Add(24 * time.Hour).In(zone)
		}
		at := on(latest.Date())
		if at.After(latest) {
			at = at.AddDate(0, 0, -1)
		}
		return at, nil
	}
	year, month, day, wrong := parseDate(date)
	if wrong != nil {
		return time.Time{}, wrong
	}
	if year == 0 {
		if year = latest.Year(); on(year, month, day).After(latest) {
			year--
		}
	}
	if at := on(year, month, day); at.Month() == month && at.Day() == day {
		return at, nil
	}
	return time.Time{}, newPasteError(date)
}

// parseDate reads a match of datePattern. The year is 0 if the date has none.
func parseDate(date string) (year int, month time.Month, day int, wrong *PasteError) {
	parts := append(dateParts.FindAllString(date, 3), "")
	for i, part := range parts[:2] {
		if name, err := time.Parse("Jan", part[:min(len(part), 3)]); err == nil {
			return parseDigits(parts[2]), name.Month(), parseDigits(parts[1-i]), nil
		}
	}
	a, b, c := parseDigits(parts[0]), parseDigits(parts[1]), parseDigits(parts[2])
	switch {
	case len(parts[0]) == 4:
		return a, time.Month(b), c, nil
	case a > 12 || a == b || strings.Contains(date, "."):
		// A date written with dots has the day first in every country.
		return c, time.Month(b), a, nil
	case b > 12:
		return c, time.Month(a), b, nil
	}
	return 0, 0, 0, &PasteError{Text: date, Ambiguous: true}
}

// parseZone reads a match of zonePattern.
func parseZone(text string) *time.Location {
	i := strings.IndexAny(text, "+-")
	if i < 0 {
		return time.UTC
	}
	digits := strings.ReplaceAll(text[i+1:], ":", "")
	minutes := parseDigits(digits) * 60
	if len(digits) > 2 {
		minutes = parseDigits(digits)/100*60 + parseDigits(digits)%100
	}
	if text[i] == '-' {
		minutes = -minutes
	}
	return time.FixedZone("", minutes*60)
}

// Time reads a cell of a table that holds one time and nothing else. If it cannot, the error is a
// *PasteError.
func (p *Paste) Time(cell string) (time.Time, error) {
	var row hotline.TrafficRow
	rest, wrong := p.extractTimes(&row, cell)
	if wrong == nil && (row.First == 0 || row.Last != 0 || strings.TrimSpace(rest) != "") {
		wrong = newPasteError(cell)
	}
	if wrong != nil {
		return time.Time{}, wrong
	}
	return time.UnixMilli(int64(row.First)).UTC(), nil
}
