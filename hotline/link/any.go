package link

import (
	"context"
	"errors"
	"fmt"
	"time"

	"example.org/hotline/hotline"
)

// AskAny puts one question to a peer's nodes, beginning with the path-th, and returns the first
// answer with its path. While a node is silent, the next one is asked as well; after a failure the
// next one is asked at once. Repeating the question must do no harm. The error joins the errors of
// all nodes.
func (l *Line) AskAny(ctx context.Context, to hotline.Party, path int, flash bool, q *Question) (*Answer, int, error) {
	n := l.paths(to)
	if n == 0 {
		return nil, path, fmt.Errorf("%w: %s is no peer", ErrDown, to)
	}
	type outcome struct {
		a    *Answer
		path int
		err  error
	}
	ctx, cancel := context.WithCancel(ctx)
	answers := make(chan outcome, n)
	asked := 0
	var errs []error
	defer func() { // ends and awaits all goroutines
		cancel()
		for range asked - len(errs) {
			<-answers
		}
	}()
	next := time.NewTimer(0)
	defer next.Stop()
	for len(errs) < n {
		select {
		case <-next.C:
		case o := <-answers:
			if o.err == nil {
				errs = append(errs, nil) // counts the answer as taken from the channel
				return o.a, o.path, nil
			}
			errs = append(errs, o.err)
		}
		if asked < n {
			at := (path + asked) % n
			next.Reset(SilentFirst << asked)
			asked++
			go func() { // the deferred function awaits it
				a, err := l.Ask(ctx, to, at, flash, q)
				answers <- outcome{a, at, err}
			}()
		}
	}
	return nil, path, errors.Join(errs...)
}

// paths returns the number of a peer's nodes.
func (l *Line) paths(to hotline.Party) int {
	l.mu.Lock()
	defer l.mu.Unlock()
	if p := l.peers[to]; p != nil {
		return len(p.paths)
	}
	return 0
}
