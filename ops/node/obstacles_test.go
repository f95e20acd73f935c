package node_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/hotline/ready"
	"example.org/hotline/ops/node"
)

// Promise: if a new node cannot join, it and its group say why: the group does not know its key,
// knows it under another key, or dials a wrong address.
func TestNodeThatCannotJoinSaysWhy(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		w := prepare(t, hotlinetest.Terms("crisis"), 1, "XA", "XB")
		p := w.parties["XA"]
		electWithin(p.cfgs[0], 2)
		w.startAll(p)
		w.ready()
		page := p.Page(2)
		page.Issued = now()
		page.Nodes = page.Nodes[:2]
		page.Nodes[0].Addr, page.Nodes[1].Addr = p.page.Nodes[0].Addr, freeAddr(t)
		w.write("directory-XA-2.cbor", p.SignDirectory(page))
		c := w.configure(p, page.Nodes[1])
		c.Group.Join = true
		electWithin(c, 2)
		p.cfgs = append(p.cfgs, c)
		p.nodes = append(p.nodes, w.start(c))
		expect := func(n *node.Node, code ready.Code, parts ...string) {
			t.Helper()
			time.Sleep(30 * time.Second)
			f := finding(n, code)
			if f == nil || slices.ContainsFunc(parts, func(part string) bool { return !strings.Contains(f.Text, part) }) {
				t.Errorf("the finding %s should name %q: %+v", code, parts, f)
			}
		}
		expect(p.nodes[1], ready.NoLeader, page.Nodes[0].Addr, "refuses this node's key")

		other := p.Page(2)
		other.Issued = now()
		other.Nodes = []hotline.Node{page.Nodes[0], {Name: "XA-2", Addr: page.Nodes[1].Addr, Key: other.Nodes[2].Key},
			{Name: "XA-4", Addr: freeAddr(t), Key: p.Page(2).Nodes[1].Key}}
		p.publish(t, p.SignDirectory(other))
		expect(p.nodes[0], ready.NodeNotVoting, page.Nodes[1].Addr, "another key")
		if f := findingsOf(p.nodes[0], ready.NodeNotVoting); len(f) != 2 || !strings.Contains(f[1].Text, other.Nodes[2].Addr) {
			t.Errorf("no finding names the address at which nothing answers: %+v", f)
		}
	})
}
