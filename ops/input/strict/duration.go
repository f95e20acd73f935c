package strict

import (
	"fmt"
	"strings"
	"time"

	"example.org/hotline/hotline/lazy"
)

// spokenUnits replaces written-out units by the short ones of package time.
var spokenUnits = strings.NewReplacer("days", "d", "day", "d", "hours", "h", "hour", "h", "minutes",
	"m", "minute", "m", "min", "m",
	"seconds", "s", "second", "s", "sec", "s")

// days matches whole days at the beginning of a duration.
var days = lazy.Regexp(`^([0-9]{1,5})d`)

// Duration reads 90s, 15m, 1h30m or 2d, with or without spaces. A number without a unit is an
// error.
func Duration(text string) (time.Duration, error) {
	s := spokenUnits.Replace(strings.ToLower(strings.ReplaceAll(Plain(text), " ", "")))
	var whole time.Duration
	if m := days().FindStringSubmatch(s); m != nil {
		n, _ := time.ParseDuration(m[1] + "h")
		if whole, s = 24*n, s[len(m[0]):]; s == "" {
			return whole, nil
		}
	}
	d, err := time.ParseDuration(s)
	if err != nil {
		return 0, fmt.Errorf("%q is not a duration: write a number with its unit, like 500ms, 20s, 15m or 1h30m", text)
	}
	return whole + d, nil
}

// FormatDuration writes a duration as a person would in a file: 1h30m, without the zero units that
// time.Duration prints. [Duration] reads it back.
func FormatDuration(d time.Duration) string {
	s := d.String()
	if strings.HasSuffix(s, "m0s") {
		s = strings.TrimSuffix(s, "0s")
	}
	if strings.HasSuffix(s, "h0m") {
		s = strings.TrimSuffix(s, "0m")
	}
	return s
}
