// Package human formats times, durations and shares for the English texts of an audit.
package human

import (
	"fmt"
	"time"

	"example.org/hotline/hotline"
)

// Time returns a time for display, UTC with milliseconds.
func Time(t hotline.Time) string {
	return t.Std().Format("2006-01-02 15:04:05.000Z")
}

// Second returns the UTC day and second of a time.
func Second(t hotline.Time) string { return t.Std().Format(time.DateTime) }

// Duration returns a duration for display.
func Duration(ms hotline.Time) string {
	return (time.Duration(ms) * time.Millisecond).String()
}

// Day returns the UTC day of a time, or "".
func Day(t hotline.Time) string {
	if t == 0 {
		return ""
	}
	return t.Std().Format(time.DateOnly)
}

// Permille returns a share for display, in percent with one decimal.
func Permille(n uint64) string { return fmt.Sprintf("%d.%d %%", n/10, n%10) }
