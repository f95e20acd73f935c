package node

import (
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/ops/node/internal/nodetest"
)

// Promise: a node signs a receipt only for a statement that its party has accepted, and signs
// nothing while its log may lack entries.
func TestReceiptIsSignedOnlyForWhatWasAccepted(t *testing.T) {
	nodetest.Run(t, func(t *testing.T, w *nodetest.World) {
		n := w.Alone()
		text := w.A.Text(nodetest.Now(), "XB", "words")
		rejected := n.Receive(w.B.Acknowledgement(nodetest.Now(), text)) // of a text that was not sent yet
		accepted, sent := n.Receive(w.B.Text(nodetest.Now(), "XA", "words")), n.Submit(text)
		var verdict error
		pr := &prover{store: n.Store, keys: n.Keys(), maySign: func() error { return verdict }}
		expect := func(what string, entry uint64, want hotline.Code) {
			t.Helper()
			if _, err := pr.signReceipt(entry); hotline.CodeOf(err) != want {
				t.Errorf("%s: %v, want %q", what, err, want)
			}
		}
		expect("an accepted statement", accepted, "")
		expect("a rejected statement", rejected, hotline.CodeNotFound)
		expect("our own statement", sent, hotline.CodeNotFound)
		if _, err := pr.signTender(accepted); hotline.CodeOf(err) != hotline.CodeNotFound {
			t.Errorf("a tender for a peer's statement: %v", err)
		}
		verdict = hotline.Refuse(hotline.CodeBehind, "a peer holds a longer head")
		expect("behind a peer's head", accepted, hotline.CodeBehind)
		verdict, pr.store = nil, n.Lagging().Store
		expect("without the entries", accepted, hotline.CodeBusy)
	})
}

// Promise: a repeated delivery gets the receipt only if it is the one that was accepted. Another
// statement under its number, or a rejected one, never does.
func TestRepeatedDeliveryGetsOnlyItsOwnAnswer(t *testing.T) {
	nodetest.Run(t, func(t *testing.T, w *nodetest.World) {
		n, now := w.Alone(), nodetest.Now()
		rv := &receiver{party: "XA", store: n.Store, log: nodetest.Log,
			prover: &prover{store: n.Store, keys: n.Keys(), maySign: func() error { return nil }}}
		send := func(st *hotline.Statement) *ledger.Command {
			d := w.PeerLog.Send(st, now)
			return newReceiveCommand(&hotline.Delivery{Statement: st.Raw, Sender: d.Sender, Tender: d.Tender})
		}
		text, ours := w.B.Text(now, "XA", "words"), w.A.Text(now, "XB", "words")
		accepted, rejected := send(text), send(w.B.Acknowledgement(now, ours))
		n.Commit(accepted)
		n.Commit(rejected)
		for name, x := range map[string]struct {
			delivery *ledger.Command
			want     hotline.Code
		}{
			"the accepted one":             {accepted, ""},
			"the rejected one":             {rejected, hotline.CodeNotOwed},
			"the same under a new number":  {send(text), hotline.CodeDuplicate},
			"a statement that is not here": {send(w.B.Text(now, "XA", "other words")), hotline.CodeDuplicate},
		} {
			c := x.delivery
			if reply := rv.answerDuplicate(c); reply.Code != x.want || (reply.Receipt != nil) != (x.want == "") {
				t.Errorf("%s, at the leader: %+v, want %q", name, reply, x.want)
			}
			st, err := c.ParseStatement()
			nodetest.Must(t, err)
			reply := rv.answerIdenticalDeliveryLocally(st.ID, &hotline.Delivery{Statement: c.Statement, Sender: c.Sender, Tender: c.Tender})
			if (reply != nil) != (x.want == "") {
				t.Errorf("%s, at any node: %+v", name, reply)
			}
		}
	})
}
