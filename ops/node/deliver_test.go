package node_test

import (
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/hotlinetest"
)

// Promise: only the addressee's own receipt completes a delivery. A third party's receipt does not.
func TestReceiptOfAnotherPartySettlesNothing(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		w := newNetwork(t, hotlinetest.Terms("crisis"), 1, "XA", "XB", "XC")
		w.ready()
		a, c := w.parties["XA"], w.parties["XC"]
		atA, atC := a.watch(t, 0), c.watch(t, 0)
		st := a.Text(now(), "XC", "for XC")
		sent := a.submit(t, 0, st)
		received := wait(t, atC, func(e desk.Event) bool { return e.Type == desk.EventReceived && e.ID == st.ID })
		wait(t, atA, func(e desk.Event) bool { return e.Type == desk.EventSettled && e.ID == st.ID && e.Peer == "XC" })
		receipt, err := c.nodes[0].ReceiptFor(received.Index)
		if err != nil {
			t.Fatal(err)
		}
		for peer, want := range map[hotline.Party]bool{"XB": false, "XC": true} {
			if settled, err := a.nodes[0].TakeReceipt(peer, st.ID, sent.Index, receipt); err != nil || settled != want {
				t.Errorf("the receipt of XC from %s: settled %v, %v", peer, settled, err)
			}
		}
	})
}
