package audit

import (
	"fmt"
	"time"

	"example.org/hotline/hotline"
)

// This file formats times, durations and shares for the English texts of an audit.

// FormatTime returns a time for display, UTC with milliseconds.
func FormatTime(t hotline.Time) string {
	return t.Std().Format("2006-01-02 15:04:05.000Z")
}

// FormatSecond returns the UTC day and second of a time.
func FormatSecond(t hotline.Time) string { return t.Std().Format(time.DateTime) }

// FormatDuration returns a duration for display.
func FormatDuration(ms hotline.Time) string {
	return (time.Duration(ms) * time.Millisecond).String()
}

// FormatDay returns the UTC day of a time, or "".
func FormatDay(t hotline.Time) string {
	if t == 0 {
		return ""
	}
	return t.Std().Format(time.DateOnly)
}

// FormatPermille returns a share for display, in percent with one decimal.
func FormatPermille(n uint64) string { return fmt.Sprintf("%d.%d %%", n/10, n%10) }
