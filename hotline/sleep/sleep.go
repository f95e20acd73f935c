// Package sleep waits for a time, or until a context ends.
package sleep

import (
	"context"
	"time"
)

// For waits for d, and returns false if ctx ends first.
func For(ctx context.Context, d time.Duration) bool {
	timer := time.NewTimer(d)
	defer timer.Stop()
	select {
	case <-timer.C:
		return true
	case <-ctx.Done():
		return false
	}
}

// Second waits for the next full second, and returns false if ctx ends first. It lets all loops
// that poll once a second wake together, because waking an idle process costs as much as the work
// of several loops.
func Second(ctx context.Context) bool { return For(ctx, ToSecond()) }

// ToSecond returns the time until the next full second.
func ToSecond() time.Duration { return time.Until(time.Now().Truncate(time.Second).Add(time.Second)) }
