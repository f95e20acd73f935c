package replica

import (
	"context"
	"sync/atomic"

	"golang.org/x/sync/semaphore"
)

// concurrencyLimiter is a FIFO semaphore that also limits the number of waiting callers.
type concurrencyLimiter struct {
	slots   *semaphore.Weighted
	present atomic.Int64 // callers admitted or waiting
	limit   int64
}

func newConcurrencyLimiter(maxRunning, maxWaiting int64) *concurrencyLimiter {
	return &concurrencyLimiter{slots: semaphore.NewWeighted(maxRunning), limit: maxRunning + maxWaiting}
}

// acquireSlot returns nil when the caller is admitted, and the caller must call releaseSlot.
// It returns ErrBusy at once if too many wait, and ctx's error if ctx ends first.
func (g *concurrencyLimiter) acquireSlot(ctx context.Context) error {
	if g.present.Add(1) > g.limit {
		g.present.Add(-1)
		return ErrBusy
	}
	if err := g.slots.Acquire(ctx, 1); err != nil {
		g.present.Add(-1)
		return err
	}
	return nil
}

func (g *concurrencyLimiter) releaseSlot() {
	g.slots.Release(1)
	g.present.Add(-1)
}
