package main

import (
	"context"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/ops/officer"
)

// TestWatchRings: the bell rings for a page and once a minute while an acknowledgement is open, and
// stops when it is done; a program that reads JSON gets one event a line and no bell.
func TestWatchRings(t *testing.T) {
	var mu sync.Mutex
	open := true
	s := sessionAt(t, hostFunc(func(_ context.Context, _ *desk.Request, send func(*desk.Reply) error) error {
		mu.Lock()
		defer mu.Unlock()
		v := &desk.StatusView{Party: "XA"}
		if open {
			v.Duties = []desk.DutyView{{Class: hotline.DutyAcknowledge, Peer: "XB", Precedence: hotline.Flash,
				Deadline: hotlinetest.Epoch + 61_000}}
		}
		return send(&desk.Reply{Status: v})
	}))
	out := s.out.(*strings.Builder)
	at := s.Now()
	s.Now = func() time.Time { return at }
	w := &watch{session: s}
	bells := func() int { return strings.Count(out.String(), "\a") }
	w.handleEvent(t.Context(), &desk.Event{Type: desk.EventPage, Office: "desk", Targets: []string{"XA-L1"}})
	if bells() != 1 || len(w.open) != 1 {
		t.Fatalf("%d bells, %d open: %q", bells(), len(w.open), out)
	}
	w.ringIfDue()
	at = at.Add(ringEvery - time.Second)
	w.ringIfDue()
	if bells() != 1 {
		t.Errorf("it rang before a minute was over: %q", out)
	}
	at = at.Add(time.Second)
	w.ringIfDue()
	if bells() != 2 || !strings.Contains(out.String(), "acknowledge FLASH") {
		t.Errorf("%d bells after a minute: %q", bells(), out)
	}
	at = at.Add(ringEvery)
	w.ringIfDue()
	if bells() != 3 || !strings.Contains(out.String(), "OVERDUE by 1:00") {
		t.Errorf("%d bells after two minutes: %q", bells(), out)
	}
	mu.Lock()
	open = false
	mu.Unlock()
	w.handleEvent(t.Context(), &desk.Event{Type: desk.EventStop, Duty: hotline.DutyAcknowledge})
	at = at.Add(ringEvery)
	w.ringIfDue()
	if bells() != 3 {
		t.Errorf("it rang after it was done: %q", out)
	}
	out.Reset()
	s.json = true
	w.handleEvent(t.Context(), &desk.Event{Type: desk.EventPage, Time: 5})
	if got := out.String(); strings.Count(got, "\n") != 1 || strings.Contains(got, "\a") || !strings.Contains(got, `"type":"page"`) {
		t.Errorf("as JSON: %q", got)
	}
}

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
		if officer.Explain(err).Code != string(hotline.CodeNotLeader) {
			t.Error(err)
		}
		led.Store(true)
	})
}
