package node_test

import (
	"context"
	"log/slog"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/ready"
	"example.org/hotline/ops/node"
	"example.org/hotline/testnet/long"
	"example.org/hotline/testnet/quick"
)

// freezer stops loops of one node at their next turn. It takes the node's log for one of them.
type freezer struct {
	mu    sync.Mutex
	loops map[string]chan struct{} // that have turned; not nil while frozen
}

const theLog = "the log"

func (f *freezer) turned(loop string) {
	f.mu.Lock()
	if f.loops == nil {
		f.loops = map[string]chan struct{}{}
	}
	thawed := f.loops[loop]
	f.loops[loop] = thawed
	f.mu.Unlock()
	if thawed != nil {
		<-thawed
	}
}

func (f *freezer) freeze(t *testing.T, loop string) (thaw func()) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if _, known := f.loops[loop]; !known {
		t.Fatalf("no loop is called %q: %q", loop, slices.Sorted(maps.Keys(f.loops)))
	}
	thawed := make(chan struct{})
	f.loops[loop] = thawed
	thaw = sync.OnceFunc(func() { close(thawed) })
	t.Cleanup(thaw)
	return thaw
}

func (f *freezer) Enabled(context.Context, slog.Level) bool { return true }
func (f *freezer) WithAttrs([]slog.Attr) slog.Handler       { return f }
func (f *freezer) WithGroup(string) slog.Handler            { return f }

func (f *freezer) Handle(context.Context, slog.Record) error {
	f.turned(theLog)
	return nil
}

// startFreezable starts both parties, and returns the freezer of each of XB's nodes.
func (w *network) startFreezable() (freezers []*freezer) {
	w.startAll(w.parties["XA"])
	w.startStopping(w.parties["XB"], func(o *node.Options) {
		f := new(freezer)
		o.Turned, o.Logger, freezers = f.turned, slog.New(f), append(freezers, f)
	})
	w.ready()
	time.Sleep(5 * time.Second) // every loop has turned
	return freezers
}

// asksForRestart reports whether a node keeps systemd's watchdog waiting.
func asksForRestart(n *node.Node) bool {
	alive := make(chan struct{})
	go func() { // ends when the node closes
		n.Alive()
		close(alive)
	}()
	select {
	case <-alive:
		return false
	case <-time.After(10 * time.Second):
		return true
	}
}

// Promise: whichever loop of the leader stands still, an officer is paged. The node is unhealthy,
// gives up the lead, and asks for a restart. That ends when the loop turns again.
func TestStuckLeaderGivesUp(t *testing.T) {
	long.Test(t, "runs several groups for a long virtual time")
	t.Parallel()
	for _, loop := range []string{"pages of the ladders", "pages beyond the ladders", "deadlines",
		"the leader's next steps", "the list of what needs a person", "the check of the other nodes",
		"deliveries through other parties"} {
		t.Run(loop, func(t *testing.T) {
			simulate(t, func(t *testing.T) {
				w, phone, _ := preparePaged(t)
				freezers, b := w.startFreezable(), w.parties["XB"]
				first := b.leader(t)
				stuck, thaw := b.nodes[first], freezers[first].freeze(t, loop)
				time.Sleep(5 * time.Second)
				w.sendFlashes(1)
				time.Sleep(18 * time.Second)
				if len(phone.pages("XB-L1", "")) == 0 || stuck.Healthy() != nil {
					t.Errorf("before the node counts as stuck: %v, and pages %+v", stuck.Healthy(), phone.pages("XB-L1", ""))
				}
				time.Sleep(20 * time.Second)
				if stuck.Healthy() == nil || b.leader(t) == first || finding(b.nodes[(first+1)%3], "node-stuck") == nil {
					t.Fatalf("healthy: %v; %s leads; findings: %v", stuck.Healthy(), b.status(t).Leader, stuck.Ready().Findings)
				}
				if !asksForRestart(stuck) {
					t.Error("it asks for no restart")
				}
				thaw()
				until(t, "the node is healthy again", func() bool { return stuck.Healthy() == nil })
				if asksForRestart(stuck) {
					t.Error("it still asks for a restart")
				}
			})
		})
	}
}

// Promise: a stuck node keeps running while its group needs it for a majority, and gives the lead
// back if it gets it. A node that only lacks a quorum is not stuck.
func TestStuckNodeStaysForTheMajority(t *testing.T) {
	quick.Omit(t, "runs nodes for a long virtual time")
	t.Parallel()
	simulate(t, func(t *testing.T) {
		w, _, _ := preparePaged(t)
		freezers, b := w.startFreezable(), w.parties["XB"]
		sound := b.leader(t)
		stuck, gone := (sound+1)%3, (sound+2)%3
		thaw := freezers[stuck].freeze(t, "pages without a leader")
		w.sendFlashes(1)
		b.stop(t, gone)
		b.nodes[gone] = b.nodes[sound] // the test's questions go to the first node
		time.Sleep(40 * time.Second)
		if b.nodes[stuck].Healthy() == nil || asksForRestart(b.nodes[stuck]) {
			t.Errorf("healthy: %v, or it asks for a restart", b.nodes[stuck].Healthy())
		}
		if err := b.nodes[sound].HandOver(t.Context(), b.cfgs[stuck].Node); err != nil {
			t.Fatal(err)
		}
		time.Sleep(10 * time.Second)
		if b.leader(t) != sound {
			t.Error("the stuck node keeps the lead")
		}
		thaw()
		b.stop(t, stuck)
		time.Sleep(2 * time.Minute)
		if f := finding(b.nodes[sound], "node-stuck"); f != nil || asksForRestart(b.nodes[sound]) {
			t.Errorf("a node without a quorum: %+v, or it asks for a restart", f)
		}
	})
}

// Promise: a node whose log nobody reads pages and delivers as before, and is a finding.
func TestUnreadLogStopsNothing(t *testing.T) {
	quick.Omit(t, "runs nodes for a long virtual time")
	t.Parallel()
	simulate(t, func(t *testing.T) {
		w, phone, _ := preparePaged(t)
		freezers, b := w.startFreezable(), w.parties["XB"]
		first, seen := b.leader(t), w.parties["XA"].watch(t, 0)
		thaw := freezers[first].freeze(t, theLog)
		urgent := w.sendFlashes(1)
		time.Sleep(70 * time.Second)
		if pages := phone.pages("XB-L1", ""); len(pages) != 2 || b.leader(t) != first {
			t.Errorf("%s leads, and the officer has got %+v", b.status(t).Leader, pages)
		}
		ack := b.Acknowledgement(now(), urgent)
		b.submit(t, 0, ack)
		wait(t, seen, hasEvent(desk.EventReceived, ack))
		if f := finding(b.nodes[(first+1)%3], "log-unread"); f == nil || f.Severity != ready.Degraded {
			t.Errorf("the finding is %+v", f)
		}
		thaw()
		until(t, "the finding ends", func() bool { return finding(b.nodes[first], "log-unread") == nil })
	})
}

// Promise: a slow disk is a finding until it recovers, and makes no node stuck. A busy leader with
// such a disk hands over, but only to a node with a quick one.
func TestSlowDiskMovesTheLead(t *testing.T) {
	long.Test(t, "runs several groups for a long virtual time")
	t.Parallel()
	for name, c := range map[string]struct {
		slow, leads []int // nodes, counted from the first leader
	}{
		"the leader":     {[]int{0}, []int{1, 2}},
		"all":            {[]int{0, 1, 2}, []int{0}},
		"both followers": {[]int{1, 2}, []int{0}},
	} {
		t.Run(name, func(t *testing.T) {
			simulate(t, func(t *testing.T) {
				w, _, _ := preparePaged(t)
				b := w.parties["XB"]
				var delays []*atomic.Int64
				w.startAll(w.parties["XA"])
				w.startStopping(b, func(o *node.Options) {
					delay := new(atomic.Int64)
					delays = append(delays, delay)
					o.DelayWrites(func() { time.Sleep(time.Duration(delay.Load())) })
				})
				w.ready()
				first := b.leader(t)
				for _, i := range c.slow {
					delays[(first+i)%3].Store(int64(40 * time.Second))
				}
				for range 14 {
					w.sendFlashes(1)
					time.Sleep(5 * time.Second)
					if f := finding(b.nodes[first], "node-stuck"); f != nil {
						t.Error(f)
					}
				}
				if f := finding(b.nodes[first], "disk-slow"); f == nil || len(f.About) != len(c.slow) {
					t.Errorf("the finding is %+v", f)
				}
				if !slices.ContainsFunc(c.leads, func(i int) bool { return b.nodes[(first+i)%3].LeadsRaft() }) {
					t.Errorf("none of %v leads", c.leads)
				}
				for _, delay := range delays {
					delay.Store(0)
				}
				time.Sleep(time.Minute)
				until(t, "the finding ends", func() bool { return finding(b.nodes[first], "disk-slow") == nil })
			})
		})
	}
}
