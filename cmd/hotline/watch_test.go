package main

import (
	"context"
	"sync/atomic"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/fault"
)

// Promise: a node that is cut off from its group gives no watch, since it hears of no alarm. The
// officer learns the cause, and the watch begins as soon as a node has a leader.
func TestWatchNeedsAGroup(t *testing.T) {
	t.Parallel()
	var led atomic.Bool
	s := sessionAt(t, hostFunc(func(ctx context.Context, r *desk.Request, send func(*desk.Reply) error) error {
		begin := &desk.Reply{Event: &desk.Event{Type: desk.EventBegin}}
		if !led.Load() {
			begin.Stale = &desk.Stale{Node: "XA-1"}
		}
		err := send(begin)
		<-ctx.Done()
		return err
	}))
	ctx, end := context.WithCancel(t.Context())
	s.Connection().Watch(ctx, func(*desk.Event) {
		if !led.Load() {
			t.Error("an event of a node without a leader")
		}
		end()
	}, func(err error) {
		if fault.Explain(err).Code != string(hotline.CodeNotLeader) {
			t.Error(err)
		}
		led.Store(true)
	})
}
