package link

import (
	"context"
	"errors"
	"sync"
	"time"

	"example.org/hotline/hotline"
)

// way is one of several ways to get the answer to a question.
type way struct {
	ask func(context.Context) (*Answer, error)
	// patience returns how long after this way has begun the next is tried too. It is called again
	// when that time is over, and may then ask for more. The last way needs none.
	patience func() time.Duration
}

// firstAnswer begins each way when the one before has failed or is out of patience. It returns the
// first answer with the index of its way, or else the errors of all.
func firstAnswer(ctx context.Context, ways []way) (*Answer, int, error) {
	type outcome struct {
		answer *Answer
		way    int
		err    error
	}
	ctx, cancel := context.WithCancel(ctx)
	var attempts sync.WaitGroup
	defer attempts.Wait()
	defer cancel()
	outcomes := make(chan outcome, len(ways))
	var errs []error
	newest, begun := -1, time.Time{}
	for len(errs) < len(ways) {
		var impatient <-chan time.Time
		if newest+1 < len(ways) {
			if begun.IsZero() || time.Since(begun) >= ways[newest].patience() {
				newest++
				begun = time.Now()
				i := newest
				attempts.Go(func() {
					hotline.Deep()
					a, err := ways[i].ask(ctx)
					outcomes <- outcome{a, i, err}
				})
				continue
			}
			impatient = time.After(ways[newest].patience() - time.Since(begun))
		}
		select {
		case <-impatient:
		case o := <-outcomes:
			if o.err == nil {
				return o.answer, o.way, nil
			}
			errs = append(errs, o.err)
			if o.way == newest {
				begun = time.Time{}
			}
		}
	}
	return nil, 0, errors.Join(errs...)
}
