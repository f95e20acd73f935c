package node_test

import (
	"net/http"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/hotline/ready"
	"example.org/hotline/ops/party/config"
	"example.org/hotline/testnet/quick"
)

// Promise: a group that gets new addresses while all its nodes are stopped finds a leader
// at them. The newest directory in the documents folder decides where a node dials, not
// the older one in the ledger.
func TestGroupThatMovedFindsALeader(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		w := prepare(t, hotlinetest.Terms("crisis"), 3, "XA", "XB")
		p := w.parties["XA"]
		w.startAll(p)
		w.ready()
		for i := range p.nodes {
			if err := p.nodes[i].SnapshotNow(t.Context()); err != nil {
				// the snapshot holds the older directory
				t.Fatal(err)
			}
		}
		for i := range p.nodes {
			p.stop(t, i)
		}
		moved := p.Page(2)
		moved.Nodes = moved.Nodes[:len(p.page.Nodes)]
		for i := range moved.Nodes {
			moved.Nodes[i].Addr = freeAddr(t)
			p.cfgs[i].Listen = moved.Nodes[i].Addr
		}
		w.write("directory-XA-2.cbor", p.SignDirectory(moved))
		p.nodes = nil
		w.startAll(p)
		p.untilStatus(t, 0, func(s *desk.StatusView) bool { return s.Leader != "" && s.Directory == 2 })
	})
}

// untilStatus waits until a node's status satisfies fits.
func (p *party) untilStatus(t *testing.T, i int, fits func(*desk.StatusView) bool) {
	t.Helper()
	for end := time.Now().Add(deadline); ; time.Sleep(50 * time.Millisecond) {
		re, err := p.ask(t, i, &desk.Request{Status: &desk.StatusRequest{}})
		if err == nil && fits(re.Status) {
			return
		}
		if time.Now().After(end) {
			t.Fatalf("status stays: %+v, %v", re, err)
		}
	}
}

// Promise: a node that does not answer at its new address is a finding until it does, although
// the connections to its old address still work.
func TestNodeThatHasNotMovedIsAFinding(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		w := prepare(t, hotlinetest.Terms("crisis"), 3, "XA", "XB")
		p := w.parties["XA"]
		w.startAll(p)
		w.ready()
		moved := p.Page(2)
		moved.Nodes = slices.Clone(p.page.Nodes)
		moved.Nodes[2].Addr = freeAddr(t)
		if err := p.nodes[0].Import(t.Context(), p.SignDirectory(moved), false); err != nil {
			t.Fatal(err)
		}
		until(t, "the finding", func() bool { return finding(p.nodes[0], "node-not-moved") != nil })
		p.stop(t, 2)
		p.cfgs[2].Listen = moved.Nodes[2].Addr
		w.start(p.cfgs[2])
		until(t, "its end", func() bool { return finding(p.nodes[0], "node-not-moved") == nil })
	})
}

// Promise: a party's only node checks its own new address, since no other node can.
func TestOnlyNodeThatHasNotMovedIsAFinding(t *testing.T) {
	quick.Omit(t, "waits for several checks, and restarts a node")
	t.Parallel()
	simulate(t, func(t *testing.T) {
		w := prepare(t, hotlinetest.Terms("crisis"), 1, "XA", "XB")
		p := w.parties["XA"]
		w.startAll(p)
		w.ready()
		moved := p.Page(2)
		moved.Nodes = slices.Clone(p.page.Nodes)
		moved.Nodes[0].Addr = freeAddr(t)
		p.publish(t, p.SignDirectory(moved))
		until(t, "the finding", func() bool { return finding(p.nodes[0], "node-not-moved") != nil })

		// Behind NAT a node may never reach its own address, so a restart must end the finding,
		// unless the node still listens at the old one.
		for _, listen := range []string{p.cfgs[0].Listen, freeAddr(t)} {
			p.stop(t, 0)
			p.cfgs[0].Listen = listen
			p.nodes[0] = w.start(p.cfgs[0])
			time.Sleep(20 * time.Second)
			isOld := listen == p.page.Nodes[0].Addr
			if f := finding(p.nodes[0], "node-not-moved"); (f != nil) != isOld {
				t.Errorf("after a restart at %s: %v", listen, f)
			}
		}
	})
}

// Promise: a machine that was replaced while it was off wakes no technician when it boots. It pages
// once the others fall silent, because then nobody else may be left to do so.
func TestReplacedNodePagesNobody(t *testing.T) {
	quick.Omit(t, "minutes of three nodes")
	t.Parallel()
	simulate(t, func(t *testing.T) {
		w := prepare(t, hotlinetest.Terms("crisis"), 3, "XA", "XB")
		p := w.parties["XA"]
		w.startAll(p)
		w.ready()
		p.stop(t, 2)
		next := p.Page(2)
		next.Nodes = slices.Clone(p.page.Nodes)
		next.Nodes[2] = hotline.Node{Name: "XA-4", Addr: freeAddr(t), Key: p.Key(keys.Ed25519, "XA-4").Public()}
		p.commit(t, 0, 0, &desk.Request{Publish: &desk.PublishRequest{Document: p.SignDirectory(next)}})
		p.untilStatus(t, 1, func(s *desk.StatusView) bool { return s.Directory == 2 })

		var paged atomic.Bool
		bell := newWebhook(t, func(x receivedPage) int {
			if x.Event == "not-ready" {
				paged.Store(true)
			}
			return http.StatusOK
		})
		p.cfgs[2].Pages = []config.Page{bell.channel(t, "mail")}
		old := w.start(p.cfgs[2])
		time.Sleep(3 * time.Minute)
		if paged.Load() || finding(old, "no-leader") == nil {
			t.Fatalf("the replaced node has paged: %t, and says:\n%s", paged.Load(), old.Ready())
		}
		p.stop(t, 0)
		p.stop(t, 1)
		time.Sleep(3 * time.Minute)
		if !paged.Load() {
			t.Error("the last node that runs pages nobody")
		}
	})
}

// Promise: a removed node says nothing about its party, although it has never learnt of its
// removal. It calls no working node silent and no line down, and proposes no recovery.
func TestRemovedNodeSpeaksOnlyOfItself(t *testing.T) {
	quick.Omit(t, "minutes of three nodes")
	for name, test := range map[string]struct {
		nodes  int
		wasOff bool
	}{"one of three, while off": {3, true}, "one of two": {2, false}} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			simulate(t, func(t *testing.T) {
				w := prepare(t, hotlinetest.Terms("crisis"), test.nodes, "XA", "XB")
				p, last := w.parties["XA"], test.nodes-1
				w.startAll(p)
				w.ready()
				if test.wasOff {
					p.stop(t, last)
				}
				next := p.Page(2)
				next.Nodes = p.page.Nodes[:last]
				p.commit(t, 0, 0, &desk.Request{Publish: &desk.PublishRequest{Document: p.SignDirectory(next)}})
				time.Sleep(10 * time.Second)
				if test.wasOff {
					p.nodes[last] = w.start(p.cfgs[last])
				}
				time.Sleep(time.Minute)

				r := p.nodes[last].Ready()
				if r.Ready || r.Findings[0].Code != ready.NoLeader || r.Advice != nil {
					t.Fatalf("want no-leader, and no advice:\n%s", r)
				}
				for _, f := range r.Findings {
					if !slices.Equal(f.About, []string{r.Node}) || f.Code == ready.LineDown {
						t.Errorf("%s is not about the removed node:\n%s", f.Code, r)
					}
				}
				if text := r.String(); !strings.HasPrefix(text, r.Node) || strings.Contains(text, "RECOVERY") {
					t.Errorf("the report judges the party:\n%s", text)
				}
			})
		})
	}
}
