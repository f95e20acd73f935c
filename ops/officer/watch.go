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

// Watch calls event for each event of the group, until ctx ends. When the node of a stream goes
// away, falls silent or loses its group, Watch begins another stream, at another node if there is
// one: the first event of a stream is EventBegin. Watch calls lost with the cause only if no node
// gives a stream. Both functions run in the goroutine of Watch.
func (s *Connection) Watch(ctx context.Context, event func(*desk.Event), lost func(error)) {
	for ctx.Err() == nil {
		pause := rejoin
		err := s.client.Stream(ctx, &desk.Request{Watch: &desk.WatchRequest{}}, func(r *desk.Reply) error {
			if r.Event == nil {
				return fmt.Errorf("%w: no event", desk.ErrAnswer)
			}
			if r.Event.Type == desk.EventBegin && s.isAlone(ctx) {
				return errAlone
			}
			pause = moveOn
			event(r.Event)
			if r.Event.Type == desk.EventWake && s.isAlone(ctx) {
				return errAlone
			}
			return ctx.Err()
		})
		if errors.Is(err, errAlone) {
			s.client.Leave()
		} else if err == nil {
			err = fmt.Errorf("%w: the node ended the watch", desk.ErrUnreachable)
		}
		if pause == rejoin {
			lost(err)
		}
		sleep.For(ctx, pause)
	}
}

// isAlone reports whether the node in use has lost its group. A node tells its watches when another
// node of the group falls silent.
func (s *Connection) isAlone(ctx context.Context) bool {
	v, err := s.Status(ctx)
	return err == nil && v.Leader == ""
}

const (
	// rejoin is the wait between two streams of events while no node gives one.
	rejoin = time.Second
	// moveOn is the wait after a stream that gave events: another node takes its place.
	moveOn = 50 * time.Millisecond
)

// errAlone means that a node is cut off from its group: it hears of no alarm.
var errAlone = Refuse(hotline.CodeNotLeader, groupMoves[hotline.CodeNotLeader],
	"the node has no leader and hears of no alarm")
