package officer

import (
	"context"
	"errors"
	"fmt"
	"time"

	"example.org/hotline/hotline"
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
			if r.Event.Type == desk.EventBegin && s.hasNoLeader(ctx) {
				return errNoLeader
			}
			pause = failoverDelay
			event(r.Event)
			if r.Event.Type == desk.EventWake && s.hasNoLeader(ctx) {
				return errNoLeader
			}
			return ctx.Err()
		})
		if errors.Is(err, errNoLeader) {
			s.client.Leave()
		} else if err == nil {
			err = fmt.Errorf("%w: the node ended the watch", desk.ErrUnreachable)
		}
		if pause == watchRetry {
			lost(err)
		}
		sleep.For(ctx, pause)
	}
}

// hasNoLeader reports whether the connected node knows of no Raft leader. Watch checks this when
// the node reports that another node has fallen silent.
func (s *Connection) hasNoLeader(ctx context.Context) bool {
	v, err := s.Status(ctx)
	return err == nil && v.Leader == ""
}

const (
	// watchRetry is the delay before trying again when no node gave a stream.
	watchRetry = time.Second
	// failoverDelay is the pause before trying the next node after an event stream that had been
	// working ends.
	failoverDelay = 50 * time.Millisecond
)

// errNoLeader means that a node is cut off from its group: it hears of no alarm.
var errNoLeader = Refuse(hotline.CodeNotLeader, groupHints[hotline.CodeNotLeader],
	"the node has no leader and hears of no alarm")
