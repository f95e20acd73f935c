package officer

import (
	"context"
	"fmt"
	"time"

	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/sleep"
)

// Watch calls event for each event of the group, until ctx ends. If the node disconnects, goes
// silent or loses its leader, Watch fails over to another; each new stream starts with EventBegin.
// It calls lost only if no node gives a stream. Both callbacks run in the caller's goroutine.
func (s *Connection) Watch(ctx context.Context, event func(*desk.Event), lost func(error)) {
	for ctx.Err() == nil {
		pause := watchRetry
		err := s.client.Stream(ctx, &desk.Request{Watch: &desk.WatchRequest{}}, func(r *desk.Reply) error {
			if r.Event == nil {
				return badAnswer("no event")
			}
			pause = failoverDelay
			event(r.Event)
			return ctx.Err()
		})
		if err == nil {
			err = fmt.Errorf("%w: the node ended the watch", desk.ErrUnreachable)
		}
		if pause == watchRetry {
			lost(err)
		}
		sleep.For(ctx, pause)
	}
}

const (
	// watchRetry is the delay before trying again when no node gave a stream.
	watchRetry = time.Second
	// failoverDelay is the pause before trying the next node after an event stream that had been
	// working ends.
	failoverDelay = 50 * time.Millisecond
)
