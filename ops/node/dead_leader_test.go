package node_test

import (
	"testing"

	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/ops/node"
)

// Promise: while a party's first node is dead but its connection has not timed out, the party's
// other nodes accept statements and cosign checkpoints.
func TestDeadNodeHidesNoOtherOfItsParty(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		w := prepare(t, hotlinetest.Terms("crisis"), 3, "XA", "XB")
		a, b, net := w.parties["XA"], w.parties["XB"], &partition{t: t, sockets: map[string]*partitionSocket{}}
		w.startAll(a)
		w.startStopping(b, func(o *node.Options) { o.Listen = net.listen })
		w.ready()
		w.untilCosigned("XA", a.leader(t), 4, 2, "XB")
		net.cut(b.cfgs[0].Listen, true)
		t.Cleanup(func() { net.cut(b.cfgs[0].Listen, false) })
		seen := a.watch(t, 0)
		st := a.Text(now(), "XB", "words")
		a.submit(t, 0, st)
		e := wait(t, seen, func(e desk.Event) bool { return e.Type == desk.EventSettled && e.ID == st.ID })
		w.untilCosigned("XA", a.leader(t), e.Index+1, 2, "XB")
	})
}
