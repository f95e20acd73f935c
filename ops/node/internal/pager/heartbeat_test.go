package pager

import (
	"context"
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	_ "example.org/hotline/testnet/quick"
)

// Promise: a node that still takes itself for the leader sends nothing while its writes hang. Its
// alarm ends with its term.
func TestNoHeartbeatWhileWritesHang(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := &Heartbeat{Every: time.Minute, Log: slog.New(slog.DiscardHandler),
			CanWake: func() bool { return true },
			Stuck:   func() error { return nil },
			Barrier: func(ctx context.Context) error { <-ctx.Done(); return ctx.Err() },
			Send:    func(context.Context) error { t.Error("a heartbeat was sent"); return nil }}
		ctx, endTerm := context.WithCancel(t.Context())
		go s.Run(ctx)
		time.Sleep(10 * time.Minute)
		if !strings.Contains(s.Alarm(), "cannot commit") {
			t.Errorf("the alarm is %q", s.Alarm())
		}
		endTerm()
		if synctest.Wait(); s.Alarm() != "" {
			t.Errorf("after the term the alarm is %q", s.Alarm())
		}
	})
}
