package node_test

import (
	"log/slog"
	"os"
	"path/filepath"
	"sync/atomic"
	"testing"
	"time"

	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/ops/node"
	"example.org/hotline/ops/party/config"
)

// Promise: each loop that a guarantee needs shows that it turns, and none of a sound node counts as
// stuck. A leader with one that stands still is unhealthy, says so, and hands over.
func TestStuckLoopIsNoticed(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		w := prepare(t, hotlinetest.Terms("crisis"), 2, "XA", "XB")
		a := w.parties["XA"]
		var freezers []*freezer
		w.startStopping(a, func(o *node.Options) {
			f := new(freezer)
			freezers = append(freezers, f)
			o.Turned = f.turned
			o.Logger = slog.New(f)
		})
		a.submit(t, 0, a.Text(now(), "XB", "keeps a sender busy"))
		time.Sleep(5 * time.Second)
		first := a.leader(t)
		stuck, f := a.nodes[first], freezers[first]
		for _, loop := range []string{"changes of leader", "deadlines", "the leader's next steps", "pages of the ladders",
			"pages beyond the ladders", "pages to technicians", "pages in the leader's place",
			"the check of the other nodes", "deliveries", "deliveries through other parties", "alarms at the desks",
			"the leader's entries, which the other nodes do not confirm"} {
			f.freeze(t, loop)() // fails if the loop has never turned
		}
		f.freeze(t, "pages without a leader")
		if found := finding(stuck, "log-unread"); found != nil {
			t.Error(found)
		}
		f.freeze(t, theLog)
		time.Sleep(35 * time.Second)
		if found := finding(stuck, "node-stuck"); stuck.Healthy() == nil || stuck.LeadsRaft() || found == nil {
			t.Errorf("health: %v; leads: %v; finding: %v", stuck.Healthy(), stuck.LeadsRaft(), found)
		}
		time.Sleep(35 * time.Second)
		if err := a.nodes[1-first].Healthy(); err != nil || finding(stuck, "log-unread") == nil {
			t.Errorf("the successor: %v; findings: %v", err, stuck.Ready().Findings)
		}
	})
}

// Promise: a leader with a slow disk says so and hands over.
func TestSlowDiskIsNoticed(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		w := prepare(t, hotlinetest.Terms("crisis"), 2, "XA", "XB")
		a := w.parties["XA"]
		var delays []*atomic.Int64
		w.startStopping(a, func(o *node.Options) {
			delay := new(atomic.Int64)
			delays = append(delays, delay)
			o.DelayWrites(func() { time.Sleep(time.Duration(delay.Load())) })
		})
		a.submit(t, 0, a.Detection(now()))
		first := a.leader(t)
		slow := a.nodes[first]
		delays[first].Store(int64(4500 * time.Millisecond))
		a.submit(t, first, a.Detection(now()))
		time.Sleep(26 * time.Second)
		if finding(slow, "disk-slow") == nil || slow.LeadsRaft() {
			t.Errorf("leads: %v; findings: %v", slow.LeadsRaft(), slow.Ready().Findings)
		}
		delays[first].Store(0)
	})
}

// Promise: a node that writes no entry still notices that its disk has recovered, and leaves no
// file behind.
func TestQuietNodeTestsItsSlowDisk(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		w := prepare(t, hotlinetest.Terms("crisis"), 1, "XA", "XB")
		a := w.parties["XA"]
		var delay atomic.Int64
		w.startStopping(a, func(o *node.Options) { o.DelayWrites(func() { time.Sleep(time.Duration(delay.Load())) }) })
		time.Sleep(5500 * time.Millisecond)
		delay.Store(int64(4200 * time.Millisecond))
		a.submit(t, 0, a.Detection(now()))
		for _, slow := range []bool{true, false} {
			time.Sleep(16 * time.Second)
			if found := finding(a.nodes[0], "disk-slow"); (found != nil) != slow {
				t.Errorf("slow is %v, and the finding %v", slow, found)
			}
			delay.Store(0)
		}
		if _, err := os.Stat(filepath.Join(a.cfgs[0].Data, "disk-test")); err == nil {
			t.Error("the file of the test stays")
		}
	})
}

// Promise: a node with nothing left to deliver is sound, and tells its group and its monitoring so.
// Once it is stuck, it no longer claims that it can wake an officer.
func TestIdleNodeIsSound(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		w := prepare(t, hotlinetest.Terms("crisis"), 1, "XA", "XB")
		b := w.parties["XB"]
		b.cfgs[0].Pages = []config.Page{newOnCall(t, "phone").Page}
		b.cfgs[0].Officers = []config.Officer{{Name: "XB-L1", Addresses: map[string]string{"phone": "XB-L1"}}}
		f := w.startFreezable()[0]
		n := b.nodes[0]
		b.submit(t, 0, b.Text(now(), "XA", "starts a sender"))
		time.Sleep(35 * time.Second)
		if n.Healthy() != nil || n.LacksLeader() || !n.ClaimsToWake() || n.PagesReport() == nil {
			t.Errorf("health: %v; lacks a leader: %v; wakes: %v; pages: %q",
				n.Healthy(), n.LacksLeader(), n.ClaimsToWake(), n.PagesReport())
		}
		families, err := n.Registry().Gather()
		served := map[string]bool{}
		for _, family := range families {
			served[family.GetName()] = true
		}
		if !served["hotline_time_unproven_total"] || !served["hotline_log_lines_dropped_total"] {
			t.Errorf("the metrics are %v: %v", served, err)
		}
		f.freeze(t, "pages without a leader")
		time.Sleep(35 * time.Second)
		if n.ClaimsToWake() {
			t.Error("a stuck node claims that it can wake an officer")
		}
	})
}
