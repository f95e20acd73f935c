package pager

import (
	"context"
	"errors"
	"testing"
)

// Promise: a stuck leader sends no heartbeat, although its group commits and its channels work.
func TestStuckNodeSendsNoHeartbeat(t *testing.T) {
	for _, stuck := range []error{nil, errors.New("deadlines stand still")} {
		sent := false
		s := &Heartbeat{Stuck: func() error { return stuck }, CanWake: func() bool { return true },
			Barrier: func(context.Context) error { return nil },
			Send: func(context.Context) error {
				sent = true
				return nil
			}}
		if err := s.beat(t.Context()); !errors.Is(err, stuck) || sent != (stuck == nil) {
			t.Errorf("stuck: %v; sent is %v: %v", stuck, sent, err)
		}
	}
}
