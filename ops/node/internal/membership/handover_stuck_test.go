package membership

import (
	"context"
	"log/slog"
	"math"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

// Promise: a stuck leader says so once, reports each hand-over that fails, and pauses between them,
// because each interrupts its group.
func TestFailedHandOverIsRepeatedSlowly(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		leader := &fakeNode{stuck: true, failTransfers: math.MaxInt, others: voters{"b": {}}}
		var log strings.Builder
		h := leader.handOver()
		h.Log = slog.New(slog.NewTextHandler(&log, nil))
		ctx, cancel := context.WithTimeout(t.Context(), 30*time.Second)
		defer cancel()
		h.RunWhileStuck(ctx)
		if len(leader.transfers) != 3 || strings.Count(log.String(), "level=ERROR") != 1 ||
			strings.Count(log.String(), "why=timeout") != 3 {
			t.Errorf("%d attempts:\n%s", len(leader.transfers), &log)
		}
	})
}
