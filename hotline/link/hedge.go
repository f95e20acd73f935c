package link

import (
	"context"
	"errors"
	"sync"
	"time"
)

// way is one of several ways to get the answer to a question.
type way struct {
	ask func(context.Context) (*Answer, error)
	// patience returns how long after this way has begun the next is tried too. It is called again
	// when that time is over, and may then ask for more. If it is nil, the next way does not wait.
	patience func() time.Duration
}

// A wayFinder returns the next way to try. If there is none now, it returns nil, and may return a
// channel that is closed when it is worth asking again.
type wayFinder func() (next *way, changed <-chan struct{})

// inOrder returns a wayFinder for a fixed list.
func inOrder(ways []way) wayFinder {
	return func() (*way, <-chan struct{}) {
		if len(ways) == 0 {
			return nil, nil
		}
		next := &ways[0]
		ways = ways[1:]
		return next, nil
	}
}

// firstAnswer begins each way when the one before has failed or is out of patience. It returns the
// first answer, and how many ways began before the one that gave it. When all have failed and there
// is no other to begin, it returns their errors. find must have at least one way.
func firstAnswer(ctx context.Context, find wayFinder) (*Answer, int, error) {
	type outcome struct {
		answer *Answer
		way    int
		err    error
	}
	ctx, cancel := context.WithCancel(ctx)
	var attempts sync.WaitGroup
	defer attempts.Wait()
	defer cancel()
	outcomes, returned := make(chan outcome), make(chan struct{})
	defer close(returned)
	var (
		errs     []error
		started  int
		begun    time.Time            // of the newest way
		patience func() time.Duration // of the newest way; nil once that has failed
	)
	for {
		var left time.Duration
		if patience != nil {
			left = patience() - time.Since(begun)
		}
		var impatient <-chan time.Time
		var changed <-chan struct{}
		var next *way
		if left > 0 {
			impatient = time.After(left)
		} else {
			next, changed = find()
		}
		if next != nil {
			i := started
			started++
			begun, patience = time.Now(), next.patience
			attempts.Go(func() {
				a, err := next.ask(ctx)
				select {
				case outcomes <- outcome{a, i, err}:
				case <-returned:
				}
			})
			continue
		}
		if len(errs) == started {
			return nil, 0, errors.Join(errs...)
		}
		select {
		case <-impatient:
		case <-changed:
		case o := <-outcomes:
			if o.err == nil {
				return o.answer, o.way, nil
			}
			errs = append(errs, o.err)
			if o.way == started-1 {
				patience = nil
			}
		}
	}
}
