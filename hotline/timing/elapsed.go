// Package timing measures the age of things that expire on an officer's machine. Go's monotonic
// clock may stop while a laptop sleeps, and anybody at the desk may set the wall clock back. So the
// clock that has advanced more counts.
package timing

import "time"

// Between returns the time from start to end.
func Between(start, end time.Time) time.Duration {
	wall := end.Round(0).Sub(start) // Round(0) strips the monotonic reading
	return max(wall, end.Sub(start))
}

// Since returns the time from start to now.
func Since(start time.Time) time.Duration { return Between(start, time.Now()) }
