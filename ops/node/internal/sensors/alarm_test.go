package sensors

import (
	"context"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"example.org/hotline/ops/party/config"
)

// follow runs a Tailer until stop is called.
func follow(t *testing.T, cfg *config.Config) (tl *Tailer, stop func()) {
	counter := func(labels ...string) *prometheus.CounterVec {
		return prometheus.NewCounterVec(prometheus.CounterOpts{Name: "count"}, labels)
	}
	tl = &Tailer{Config: cfg, Log: slog.New(slog.DiscardHandler), Now: time.Now,
		Lines: counter("sensor", "outcome"), Hits: counter("sensor", "outcome"), Gaps: counter("sensor")}
	ctx, cancel := context.WithCancel(t.Context())
	var wg sync.WaitGroup
	if err := tl.Start(func(run func(context.Context)) { wg.Go(func() { run(ctx) }) }); err != nil {
		t.Fatal(err)
	}
	return tl, func() { cancel(); wg.Wait() }
}

// Promise: whatever makes a running node miss a sensor's lines raises an alarm. A restart does not
// end it; an hour without the fault does.
func TestLostLinesRaiseAnAlarmThatOutlastsARestart(t *testing.T) {
	const line = `{"event_type":"flow"}` + "\n"
	for want, spoil := range map[string]func(path string) error{
		"has no file":          os.Remove,
		"lines may be lost":    func(path string) error { return os.Truncate(path, 0) },
		"lines cannot be read": func(path string) error { return appendWithin(path, []byte("no JSON\n"), 1<<10) },
	} {
		run := func(t *testing.T) {
			path := filepath.Join(t.TempDir(), "eve.json")
			cfg := &config.Config{Data: t.TempDir(), Sensors: []config.Sensor{{Name: "edge", Kind: "suricata", File: path}}}
			tl, stop := follow(t, cfg)
			defer func() { stop() }()
			alarmsAfter := func(wait time.Duration, err error) string {
				if err != nil {
					t.Fatal(err)
				}
				time.Sleep(wait)
				return strings.Join(tl.Alarms(), "\n")
			}
			if got := alarmsAfter(time.Minute, appendWithin(path, []byte(line), 1<<10)); got != "" {
				t.Errorf("before the fault: %q", got)
			}
			if got := alarmsAfter(time.Minute, spoil(path)); !strings.Contains(got, want) {
				t.Errorf("alarms %q", got)
			}
			stop()
			tl, stop = follow(t, cfg)
			if got := alarmsAfter(time.Minute, nil); !strings.Contains(got, want) {
				t.Errorf("after a restart: %q", got)
			}
			if got := alarmsAfter(61*time.Minute, appendWithin(path, []byte(line), 1<<10)); got != "" {
				t.Errorf("an hour later: %q", got)
			}
		}
		t.Run(want, func(t *testing.T) { synctest.Test(t, run) })
	}
}
