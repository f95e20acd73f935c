package link

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"example.org/hotline/hotline"
)

// AskAny sends one question to a peer's nodes, starting with the one at index path, and returns the
// first answer and the path that gave it. If a node is slow the next one is asked concurrently, and
// if it fails the next one is asked at once, so the question must be idempotent. The error joins
// the errors of all nodes.
func (l *Line) AskAny(ctx context.Context, to hotline.Party, path int, flash bool, q *Question) (*Answer, int, error) {
	n := l.pathCount(to)
	if n == 0 {
		return nil, path, fmt.Errorf("%w: %s is no peer", ErrDown, to)
	}
	type outcome struct {
		a    *Answer
		path int
		err  error
	}
	ctx, cancel := context.WithCancel(ctx)
	var attempts sync.WaitGroup
	defer attempts.Wait()
	defer cancel()
	answers := make(chan outcome, n)
	asked := 0
	var errs []error
	next := time.NewTimer(0)
	defer next.Stop()
	for len(errs) < n {
		select {
		case <-next.C:
		case o := <-answers:
			if o.err == nil {
				return o.a, o.path, nil
			}
			errs = append(errs, o.err)
		}
		if asked < n {
			at := (path + asked) % n
			next.Reset(SilentFirst << asked)
			asked++
			attempts.Go(func() {
				a, err := l.Ask(ctx, to, at, flash, q)
				answers <- outcome{a, at, err}
			})
		}
	}
	return nil, path, errors.Join(errs...)
}

// pathCount returns the number of paths to a peer: one for each of its nodes.
func (l *Line) pathCount(to hotline.Party) int {
	l.mu.Lock()
	defer l.mu.Unlock()
	if p := l.peers[to]; p != nil {
		return len(p.paths)
	}
	return 0
}
