// Package timing waits, wakes, and measures the time that has passed. [Sleep] waits until a time is
// over or a context ends, [Wake] tells a goroutine that there is work, and [Since] gives the age of
// something that expires.
package timing

import (
	"context"
	"time"
)

// Sleep waits for d, and returns false if ctx ends first.
func Sleep(ctx context.Context, d time.Duration) bool {
	timer := time.NewTimer(d)
	defer timer.Stop()
	select {
	case <-timer.C:
		return true
	case <-ctx.Done():
		return false
	}
}

// SleepToSecond waits for the next full second, and returns false if ctx ends first. It lets all
// loops that poll once a second wake together, because waking an idle process costs as much as the
// work of several loops.
func SleepToSecond(ctx context.Context) bool { return Sleep(ctx, ToSecond()) }

// ToSecond returns the time until the next full second.
func ToSecond() time.Duration { return time.Until(time.Now().Truncate(time.Second).Add(time.Second)) }

// Wake tells a goroutine that there is work, without waiting for it. It sends on c, which has a
// buffer of one, unless a wake-up is pending already.
func Wake(c chan<- struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}

// Between returns the time from start to end, for things that expire on an officer's machine. Go's
// monotonic clock may stop while a laptop sleeps, and anybody at the desk may set the wall clock
// back. So the clock that has advanced more counts.
func Between(start, end time.Time) time.Duration {
	wall := end.Round(0).Sub(start) // Round(0) strips the monotonic reading
	return max(wall, end.Sub(start))
}

// Since returns the time from start to now.
func Since(start time.Time) time.Duration { return Between(start, time.Now()) }
