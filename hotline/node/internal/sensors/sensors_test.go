package sensors

import (
	"context"
	"log/slog"
	"slices"
	"testing"

	"github.com/prometheus/client_golang/prometheus"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/store"
)

// Promise: a hit that the group will never accept does not block the hits behind it.
func TestMalformedHitIsSkipped(t *testing.T) {
	s, err := store.Open(t.TempDir(), slog.New(slog.DiscardHandler), func([]ledger.Effect) {}, func() {})
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	var submitted []string
	fl := &Tailer{Store: s, Log: slog.New(slog.DiscardHandler),
		Hits: prometheus.NewCounterVec(prometheus.CounterOpts{Name: "hits"}, []string{"sensor", "outcome"}),
		Commit: func(_ context.Context, c *ledger.Command) error {
			if submitted = append(submitted, c.Hit.Key); len(submitted) == 1 {
				return hotline.Refuse(hotline.CodeMalformed, "bad key")
			}
			return nil
		}}
	done := fl.submitHits(t.Context(), &sensorFile{name: "edge"}, []hotline.Hit{{Key: "bad"}, {Key: "good"}})
	if !done || !slices.Equal(submitted, []string{"bad", "good"}) {
		t.Errorf("done %t, submitted %v", done, submitted)
	}
}
