package node

import (
	"context"
	"log/slog"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
)

// Promise: an alert is composed while the answers to one peer are stalled, and a task that is
// already pending is not queued twice.
func TestStalledPeerDelaysNoAlert(t *testing.T) {
	t.Parallel()
	started := make(chan hotline.Kind, 3)
	q := newComposeQueue(t.Context(), slog.New(slog.DiscardHandler), func(ctx context.Context, _ uint64, kind hotline.Kind) {
		started <- kind
		<-ctx.Done()
	})
	defer q.stop()
	to := []hotline.Party{"XB"}
	for _, kind := range []hotline.Kind{hotline.KindReject, hotline.KindAutomaticAlert} {
		q.addIfNotPending(&ledger.Ask{Kind: kind, To: to})
		if got := <-started; got != kind {
			t.Errorf("composing %s, want %s", got, kind)
		}
	}
	q.addIfNotPending(&ledger.Ask{Kind: hotline.KindReject, To: to})
	if waiting := len(q.queues["XB"]); waiting != 0 {
		t.Errorf("a running task was queued again: %d waiting", waiting)
	}
}
