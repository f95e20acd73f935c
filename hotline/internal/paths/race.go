package paths

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"github.com/quic-go/quic-go"

	"example.org/hotline/hotline/sleep"
)

const (
	// headStart is how long a path is tried alone before the next one is tried too.
	headStart = 300 * time.Millisecond
	// A dial may wait long for a silent path, since the line may be narrow. Meanwhile that path is
	// reported as silent after slowDial, and a path that has failed is tried again at this
	// interval.
	slowDial = 3 * time.Second
)

// race tries several paths to a node.
//
// It is decided when the node has proved its key, before we show ours. Only the winner goes on,
// since the node would take a second connection for the replacement of the first. Unless connect is
// set the winner stops there too, which tests a path without disturbing any connection.
type race struct {
	dialer  *Dialer
	target  Target
	connect bool
	report  func(...attempt) // if set, receives failures while the race is still open

	winner    atomic.Pointer[attempt]
	conn      *quic.Conn
	undecided context.Context // ends when one path has won
	decide    context.CancelFunc
	waiting   context.Context // ends when one path has won, or each has failed once
}

// run starts the paths in order, each after headStart or as soon as the one before has failed. It
// returns the outcomes in that order, ending with the winner's if there is one.
func (r *race) run(ctx context.Context, kinds []Kind) (*quic.Conn, []attempt) {
	r.undecided, r.decide = context.WithCancel(ctx)
	defer r.decide()
	waiting, giveUp := context.WithCancel(r.undecided)
	r.waiting = waiting
	var all, firstTries sync.WaitGroup
	attempts := make([]attempt, 0, len(kinds))
	for i, kind := range kinds {
		attempts = append(attempts, attempt{kind: kind})
		a := &attempts[i]
		first, endFirst := context.WithCancel(r.undecided)
		firstTries.Add(1)
		all.Go(func() {
			r.tryFirst(ctx, a)
			endFirst()
			firstTries.Done()
			for r.connect && sleep.For(r.waiting, slowDial) {
				r.tryPath(ctx, r.waiting, a)
			}
		})
		if i < len(kinds)-1 {
			sleep.For(first, headStart)
		}
		if r.undecided.Err() != nil {
			break
		}
	}
	firstTries.Wait()
	giveUp()
	all.Wait()
	for i := range attempts {
		if &attempts[i] == r.winner.Load() {
			return r.conn, attempts[:i+1]
		}
	}
	return nil, attempts
}

// tryFirst makes the first attempt on a path, and reports it as silent if that takes long.
func (r *race) tryFirst(ctx context.Context, a *attempt) {
	if r.report != nil {
		silent := attempt{a.kind, &Failure{Cause: NoAnswer}}
		defer time.AfterFunc(slowDial, func() { r.report(silent) }).Stop()
	}
	r.tryPath(ctx, r.undecided, a)
}

// tryPath dials over a's path and stores the outcome in a. The dial is abandoned when wanted ends,
// unless it has won.
func (r *race) tryPath(ctx, wanted context.Context, a *attempt) {
	ctx, abandon := context.WithCancel(ctx)
	defer abandon()
	won := func() bool { return r.winner.Load() == a }
	defer context.AfterFunc(wanted, func() {
		if !won() {
			abandon()
		}
	})()
	conn, err := r.dialer.dialPath(ctx, r.target, a.kind, func() bool {
		r.winner.CompareAndSwap(nil, a)
		r.decide()
		return r.connect && won()
	})
	switch {
	case err == nil:
		r.conn, a.failure = conn, nil
	case won() && !r.connect:
	case wanted.Err() == nil:
		a.failure = classifyFailure(err)
		if r.report != nil {
			r.report(*a)
		}
	case a.failure == nil || won(): // an abandoned retry keeps the earlier cause
		a.failure = classifyFailure(err)
	}
}
