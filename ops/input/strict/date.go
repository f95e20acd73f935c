// Package strict recognises a date without a time of day. As the end of a vote or a notice, such a
// date means the end of that day.
package strict

import (
	"strings"
	"time"
)

// DateOnly returns the date of a text that [Time] reads as 00:00 because it names no time of
// day. For any other text it returns "".
func DateOnly(text string) string {
	t, _, err := Time(text)
	if err != nil || strings.Contains(text, ":") {
		return ""
	}
	return t.Format(time.DateOnly)
}
