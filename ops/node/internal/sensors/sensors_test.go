package sensors

import (
	"context"
	"log/slog"
	"slices"
	"strings"
	"testing"

	"github.com/prometheus/client_golang/prometheus"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/ready"
	"example.org/hotline/hotline/store"
)

// Promise: a hit that the group will never accept does not block the hits behind it. While a full
// queue does, the sensor has an alarm.
func TestMalformedHitIsSkipped(t *testing.T) {
	s, err := store.Open(t.TempDir(), slog.New(slog.DiscardHandler), func([]ledger.Effect) {}, func() {})
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	var submitted []string
	f := &sensorFile{name: "edge", queued: queuedHits{}}
	fl := &Tailer{Store: s, Log: slog.New(slog.DiscardHandler),
		Hits: prometheus.NewCounterVec(prometheus.CounterOpts{Name: "hits"}, []string{"sensor", "outcome"}),
		Commit: func(_ context.Context, c *ledger.Command) error {
			if submitted = append(submitted, c.Hit.Key); len(submitted) == 1 {
				return hotline.Refuse(hotline.CodeMalformed, "bad key")
			}
			return nil
		}}
	done := fl.submitHits(t.Context(), f, []hotline.Hit{{Key: "bad"}, {Key: "good"}})
	if !done || !slices.Equal(submitted, []string{"bad", "good"}) {
		t.Errorf("done %t, submitted %v", done, submitted)
	}
	ctx, cancel := context.WithCancel(t.Context())
	fl.files, fl.Commit = []*sensorFile{f}, func(context.Context, *ledger.Command) error {
		cancel()
		return hotline.Refuse(hotline.CodeBusy, "the queue is full")
	}
	fl.submitHits(ctx, f, []hotline.Hit{{Key: "newer"}})
	if alarms := fl.Alarms(); len(alarms) != 1 || !strings.Contains(alarms[0], "held back") ||
		strings.Contains(alarms[0]+ready.SensorDeaf.Finding("").Fix, "hotlined check") {
		t.Errorf("a full queue raises the alarms %q", alarms)
	}
}

// Promise: a dismissed probe does not hide its source's next attack, and more of the same noise
// wakes nobody again.
func TestSettledHitReturnsWithANewRule(t *testing.T) {
	q, settled := queuedHits{}, map[string]bool{}
	keyOf := func(rules ...string) string {
		return q.keyFor(&hotline.Hit{Key: "first", Signatures: rules}, func(key string) bool { return settled[key] })
	}
	if keyOf("ssh") != "first" || keyOf("ssh", "telnet") != "first" {
		t.Fatal("a waiting hit changes its key as it grows")
	}
	settled["first"] = true
	if keyOf("ssh", "telnet") != "first" {
		t.Error("a settled hit returns without a new rule")
	}
	second := keyOf("ssh", "telnet", "modbus")
	if second == "first" || keyOf("ssh", "telnet", "modbus", "dnp3") != second {
		t.Error("new rules do not make exactly one new hit")
	}
	full := &hotline.Hit{Key: "full", Signatures: make([]string, hotline.MaxHitSignatures), Count: 8}
	q.keyFor(full, func(string) bool { return false })
	if full.Count++; q.keyFor(full, func(string) bool { return true }) == full.Key {
		t.Error("a full list of rules hides every further one")
	}
}

// Promise: a settled hit returns when its rule matches against a new victim, and names that victim
// first.
func TestSettledHitReturnsWithANewVictim(t *testing.T) {
	q, settled := queuedHits{}, map[string]bool{}
	submit := func(victims ...string) (key, first string) {
		h := &hotline.Hit{Key: "first", Signatures: []string{"modbus"}, To: victims, ToTotal: uint(len(victims))}
		return q.keyFor(h, func(key string) bool { return settled[key] }), h.To[0]
	}
	submit("a", "b")
	settled["first"] = true
	if key, _ := submit("a", "b"); key != "first" {
		t.Error("a settled hit returns without a new victim")
	}
	second, shown := submit("a", "b", "c")
	if second == "first" || shown != "c" {
		t.Errorf("a new victim gives the hit %.8s, which begins with %s", second, shown)
	}
	if key, shown := submit("a", "b", "c", "d"); key != second || shown != "c" {
		t.Errorf("the waiting hit has become %.8s, and begins with %s", key, shown)
	}
	settled[second] = true
	if key, shown := submit("a", "b", "c", "d", "e"); settled[key] || shown != "e" {
		t.Errorf("the next victim gives the hit %.8s, which begins with %s", key, shown)
	}
}
