package strict

import (
	"fmt"
	"strings"
	"time"
)

// timeLayouts lists the accepted forms of a time. The first withOffset of them have an offset from
// UTC.
var timeLayouts = []string{"2006-01-02T15:04:05Z07:00", "2006-01-02T15:04Z07:00", "2006-01-02T15:04:05Z0700",
	"2006-01-02T15:04Z0700",
	"2006-01-02T15:04:05", "2006-01-02T15:04", "2006-01-02"}

const withOffset = 4

// Time reads 2026-12-18T14:00:00Z, also with a space for the T, without seconds, and with another
// offset. A time without an offset counts as UTC and gives zoned = false: a caller that prints the
// time should then name the zone.
func Time(text string) (t time.Time, zoned bool, err error) {
	// A time that is copied from a screen may have hyphens that do not break.
	text = strings.ReplaceAll(text, "\u2011", "-")
	s := strings.ToUpper(Plain(text))
	s = strings.TrimSuffix(strings.TrimSuffix(s, " UTC"), " GMT")
	named := s != strings.ToUpper(Plain(text))
	if date, clock, ok := strings.Cut(s, " "); ok {
		s = date + "T" + strings.ReplaceAll(clock, " ", "")
	}
	for i, layout := range timeLayouts {
		if t, err = time.Parse(layout, s); err == nil {
			return t.UTC(), i < withOffset || named, nil
		}
	}
	return time.Time{}, false,
		fmt.Errorf("%q is no time: write year, month and day first, like 2026-12-18T14:00:00Z", text)
}

// DateOnly returns the date of a text that [Time] reads as 00:00 because it names no time of
// day. For any other text it returns "". As the end of a vote or a notice, such a date means the
// end of that day.
func DateOnly(text string) string {
	t, _, err := Time(text)
	if err != nil || strings.Contains(Plain(text), ":") {
		return ""
	}
	return t.Format(time.DateOnly)
}
