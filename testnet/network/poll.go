package network

import (
	"context"
	"errors"
	"fmt"
	"time"

	"golang.org/x/sync/errgroup"

	"example.org/hotline/hotline/timing"
)

// PollUntil polls ask until it returns nil, for at most WaitLimit. Polling is needed because some
// changes, such as a line coming up, produce no event.
func PollUntil(ctx context.Context, description string, check func() error) error {
	return PollEvery(ctx, 50*time.Millisecond, description, check)
}

// PollEvery is like PollUntil with a given interval.
func PollEvery(ctx context.Context, pause time.Duration, description string, check func() error) error {
	ctx, cancel := context.WithTimeoutCause(ctx, WaitLimit, errors.New("the time is over"))
	defer cancel()
	for {
		err := check()
		if err == nil {
			return nil
		}
		if !timing.Sleep(ctx, pause) {
			return fmt.Errorf("waiting until %s: %w: %w", description, err, context.Cause(ctx))
		}
	}
}

// WaitLimit is the timeout of every wait for an event. It only ends a run that hangs.
const WaitLimit = 3 * time.Minute

// ForEachConcurrently calls f for 0 to n-1. maxConcurrent limits how many calls run at once. The
// first error cancels the context passed to f.
func ForEachConcurrently(ctx context.Context, n, maxConcurrent int, f func(ctx context.Context, i int) error) error {
	g, ctx := errgroup.WithContext(ctx)
	g.SetLimit(maxConcurrent)
	for i := range n {
		g.Go(func() error { return f(ctx, i) })
	}
	return g.Wait()
}
