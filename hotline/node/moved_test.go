package node_test

import (
	"slices"
	"testing"
	"time"

	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/hotlinetest"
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
