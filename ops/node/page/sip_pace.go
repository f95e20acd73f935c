package page

import (
	"context"
	"sync"
	"time"

	"github.com/emiago/sipgo/sip"

	"example.org/hotline/hotline/timing"
)

// Exchanges ban a sender of bursts: Kamailio's example does so at 16 requests in two seconds. So
// each call and each CANCEL, which take up to three requests, waits for a turn.
const (
	turnsAtOnce = 5
	turnLength  = 2250 * time.Millisecond // until a turn can be taken again
	headStart   = 100 * time.Millisecond  // by which an urgent call gets a turn before the others
	// maxTurnWait ends the wait without a turn. A ban is only possible, but a late call is certain.
	maxTurnWait = 10 * time.Second
)

// turns holds when the last turns were taken, the oldest first.
type turns struct {
	mu    sync.Mutex
	taken [turnsAtOnce]time.Time
}

// take takes a turn and returns 0, or returns when to ask again. since is the time of the first
// try.
func (t *turns) take(since time.Time, urgent bool) (wait time.Duration) {
	t.mu.Lock()
	defer t.mu.Unlock()
	free := t.taken[0].Add(turnLength)
	if !urgent {
		free = free.Add(headStart)
	}
	if wait = min(time.Until(free), maxTurnWait-time.Since(since)); wait > 0 {
		return wait
	}
	copy(t.taken[:], t.taken[1:])
	t.taken[turnsAtOnce-1] = time.Now()
	return 0
}

// AwaitTurn returns nil when the next Call may begin.
func (x *sipExchange) AwaitTurn(ctx context.Context, urgent bool) error {
	for since := time.Now(); ctx.Err() == nil; {
		wait := x.turns.take(since, urgent)
		if wait == 0 {
			return nil
		}
		timing.Sleep(ctx, wait)
	}
	return ctx.Err()
}

// ringUntilTurn waits for the turn of a CANCEL. It returns the INVITE's final response if that
// comes first.
func (s *session) ringUntilTurn(tx *sip.ClientTx) *sip.Response {
	for since := time.Now(); ; {
		wait := s.exchange.turns.take(since, false)
		if wait == 0 {
			return nil
		}
		select {
		case r := <-tx.Responses():
			if !r.IsProvisional() {
				return r
			}
		case <-s.ended:
			return nil
		case <-tx.Done():
			return nil
		case <-time.After(wait):
		}
	}
}
