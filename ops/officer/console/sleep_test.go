package console

import (
	"testing"
	"time"
	"unsafe"

	"example.org/hotline/ops/officer/console/internal/auth"
)

// advanceClocks moves the two readings of a result of time.Now separately. Package time has no way
// to do that, so this relies on the layout of time.Time, and checks the result.
func advanceClocks(t *testing.T, from time.Time, wall, monotonic time.Duration) time.Time {
	to := from.Add(wall)
	(*[2]time.Duration)(unsafe.Pointer(&to))[1] += monotonic - wall
	if to.Sub(from) != monotonic || to.Round(0).Sub(from) != wall {
		t.Fatal("the layout of time.Time has changed")
	}
	return to
}

// Promise: the desk locks after its idle time, even if the machine has slept through that time, or
// somebody has set its clock back.
func TestDeskLocksByEitherClock(t *testing.T) {
	for name, c := range map[string]struct {
		wall, monotonic time.Duration
		locked          bool
	}{
		"short sleep":    {7 * time.Hour, time.Minute, false},
		"long sleep":     {14 * time.Hour, time.Minute, true},
		"clock set back": {time.Minute, 14 * time.Hour, true},
	} {
		now := time.Now()
		lock := auth.NewIdleLock(8*time.Hour, func() time.Time { return now })
		lock.UnlockForConvention("hotline")
		now = advanceClocks(t, now, c.wall, c.monotonic)
		if got := lock.IsLockedForConvention("hotline"); got != c.locked {
			t.Errorf("%s: locked: %t", name, got)
		}
	}
}

// Promise: after the machine wakes, the status from before its sleep does not pass for calm.
func TestStatusFromBeforeASleepIsNotCalm(t *testing.T) {
	t.Parallel()
	b := newFaultyBed(t, "L1", "hotline")
	b.Until("/board", "Nothing needs you")
	b.Until("/shift", "Nothing is open")
	// Only the views see the later time, so no refresh can make the status new again.
	b.viewsAhead.Store(int64(14 * time.Hour))
	b.Browser.Get("/board").Has(`id="unknown"`).Lacks("Nothing needs you")
	b.Browser.Get("/shift").Lacks("Nothing is open")
}
