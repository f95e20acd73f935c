// Package timing waits for a time, or until a context ends.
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

// SleepToSecond waits for the next full second, and returns false if ctx ends first. It lets all loops
// that poll once a second wake together, because waking an idle process costs as much as the work
// of several loops.
func SleepToSecond(ctx context.Context) bool { return Sleep(ctx, ToSecond()) }

// ToSecond returns the time until the next full second.
func ToSecond() time.Duration { return time.Until(time.Now().Truncate(time.Second).Add(time.Second)) }
