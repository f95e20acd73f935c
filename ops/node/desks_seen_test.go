package node_test

import (
	"encoding/json"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/hotline/ready"
)

// lastConnected returns the times that a report has in its JSON, by officer.
func lastConnected(t *testing.T, r ready.Report) map[string]hotline.Time {
	t.Helper()
	var decoded struct {
		Desks []struct {
			Officer       string
			LastConnected hotline.Time `json:"last_connected"`
		}
	}
	text, err := json.Marshal(r)
	if err == nil {
		err = json.Unmarshal(text, &decoded)
	}
	if err != nil {
		t.Fatal(err)
	}
	times := map[string]hotline.Time{}
	for _, d := range decoded.Desks {
		times[d.Officer] = d.LastConnected
	}
	return times
}

// visit has an officer ask for the readiness report, and close the desk again.
func (p *party) visit(t *testing.T, post string) ready.Report {
	t.Helper()
	c, err := p.connectDesk(t, post)
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	r, err := c.Ready(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	return *r
}

// restartWith stops all nodes of a party, calls change, and starts them again. It returns when each
// knows the others.
func (w *network) restartWith(t *testing.T, p *party, change func()) {
	t.Helper()
	for i := range p.nodes {
		p.stop(t, i)
	}
	change()
	p.nodes = nil
	w.startAll(p)
	for _, n := range p.nodes {
		until(t, "the group works", func() bool { return n.Healthy() == nil && len(n.Ready().Programs) == len(p.nodes) })
	}
	time.Sleep(15 * time.Second)
}

// moveAll gives all nodes of a party new addresses.
func (w *network) moveAll(t *testing.T, p *party) {
	t.Helper()
	w.restartWith(t, p, func() {
		moved := p.Page(2)
		moved.Nodes = moved.Nodes[:len(p.page.Nodes)]
		for i := range moved.Nodes {
			moved.Nodes[i].Addr = freeAddr(t)
			p.cfgs[i].Listen = moved.Nodes[i].Addr
		}
		w.write("directory-XA-2.cbor", p.SignDirectory(moved))
		p.page = moved
	})
}

// Promise: after all nodes have moved, the party is not ready until a desk of each role that a
// FLASH needs has connected. Every node knows of that, also after a restart.
func TestMovedGroupWaitsForItsDesks(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		w := prepare(t, hotlinetest.Terms("crisis"), 3, "XA", "XB")
		p := w.parties["XA"]
		w.startAll(p)
		w.ready()
		before := now()
		if seen := lastConnected(t, p.visit(t, "R1")); seen["XA-R1"] < before || seen["XA-O1"] != 0 {
			t.Errorf("a desk is told that officers last connected at %v", seen)
		}
		released := &desk.Request{Ready: &desk.ReadyRequest{}}
		if re, err := p.ask(t, 0, released); err != nil || len(lastConnected(t, *re.Ready)) > 0 {
			t.Errorf("a released desk would refuse the answer %+v: %v", re, err)
		}
		if f := finding(p.nodes[0], "desk-not-seen"); f != nil {
			t.Errorf("before any move: %v", f)
		}

		w.moveAll(t, p)
		p.visit(t, "O1")
		p.visit(t, "L1")
		w.restartWith(t, p, func() {})
		for _, n := range p.nodes {
			f := finding(n, "desk-not-seen")
			if f == nil || !slices.Contains(f.About, "XA-R1") || slices.Contains(f.About, "XA-L1") {
				t.Fatalf("no releaser has connected since the move, but the finding is %+v", f)
			}
		}

		before = now()
		p.visit(t, "R1") // connects to the first node
		time.Sleep(time.Minute)
		p.stop(t, 0)
		time.Sleep(time.Minute)
		for _, n := range p.nodes[1:] {
			if f, seen := finding(n, "desk-not-seen"), lastConnected(t, n.Ready()); f != nil || seen["XA-R1"] < before {
				t.Errorf("the releaser has connected to a node that is now down: %v, %v", f, seen)
			}
		}
	})
}

// Promise: an upgrade raises no finding about a move that came before it.
func TestMoveBeforeAnUpgradeIsNoFinding(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		w := prepare(t, hotlinetest.Terms("crisis"), 1, "XA", "XB")
		p := w.parties["XA"]
		w.startAll(p)
		w.ready()
		w.moveAll(t, p)
		if finding(p.nodes[0], "desk-not-seen") == nil {
			t.Fatal("the move is no finding")
		}
		w.restartWith(t, p, func() { // earlier releases have no such file
			if err := os.Remove(filepath.Join(p.cfgs[0].Data, "desks.json")); err != nil {
				t.Fatal(err)
			}
		})
		if f := finding(p.nodes[0], "desk-not-seen"); f != nil {
			t.Errorf("after the upgrade: %v", f)
		}
	})
}
