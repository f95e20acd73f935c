package node

import (
	"bytes"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/ops/node/internal/group"
	"example.org/hotline/ops/node/internal/nodetest"
)

// Promise: on its line, a party can deliver only its own statements. The refusal of a copy does not
// block the true sender.
func TestLineCarriesOnlyItsPartysStatements(t *testing.T) {
	nodetest.Run(t, func(t *testing.T, w *nodetest.World) {
		rv := newTestRelay(t, w).envelopes.receiver
		d := peerDelivery(w, w.B.Text(nodetest.Now(), "XA", "words"))
		for _, c := range []struct {
			line hotline.Party
			want hotline.Code
		}{{"XC", hotline.CodeWrongSender}, {"XB", ""}} {
			a := rv.handleDelivery(t.Context(), c.line, string(c.line), d)
			if a.Code != c.want || (a.Receipt != nil) != (c.want == "") {
				t.Errorf("on the line of %s: %+v, want %q", c.line, a, c.want)
			}
		}
	})
}

// Promise: a peer learns why its statement is refused, but neither that our log has lost entries
// nor the details of an internal error.
func TestPeerLearnsNothingOfOurFaults(t *testing.T) {
	const details = "details"
	rv := &receiver{now: nodetest.Now}
	for code, c := range map[hotline.Code]struct {
		want  hotline.Code
		shown bool
	}{
		hotline.CodeMalformed: {hotline.CodeMalformed, true},
		hotline.CodeBehind:    {hotline.CodeBusy, false},
		hotline.CodeInternal:  {hotline.CodeInternal, false},
	} {
		a := rv.convertReplyForPeer("XB", &group.Reply{Code: code, Text: details})
		if a.Code != c.want || (a.Text == details) != c.shown {
			t.Errorf("%s becomes %+v", code, a)
		}
	}
}

// Promise: if a statement reaches the leader twice, as through two of our nodes, both copies get
// the receipt for the same entry.
func TestSecondCopyGetsTheSameReceipt(t *testing.T) {
	nodetest.Run(t, func(t *testing.T, w *nodetest.World) {
		rv := newTestRelay(t, w).envelopes.receiver
		d := peerDelivery(w, w.B.Text(nodetest.Now(), "XA", "words"))
		first := rv.commitStatement(t.Context(), "XB", newReceiveCommand(d))
		second := rv.commitStatement(t.Context(), "XB", newReceiveCommand(d))
		if first.Receipt == nil || !bytes.Equal(first.Receipt, second.Receipt) {
			t.Errorf("first %+v, then %+v", first, second)
		}
	})
}

// Promise: a node gives a receipt without verifying anything only for the very bytes that its group
// has verified and accepted. Every other delivery goes to the leader.
func TestOnlyAnIdenticalDeliverySkipsVerification(t *testing.T) {
	nodetest.Run(t, func(t *testing.T, w *nodetest.World) {
		rv := newTestRelay(t, w).envelopes.receiver
		now := nodetest.Now()
		text := w.B.Text(now, "XA", "words")
		accepted := peerDelivery(w, text)
		rv.handleDelivery(t.Context(), "XB", "XB", accepted)
		if r := rv.answerIdenticalDeliveryLocally(text.ID, accepted); r == nil || r.Receipt == nil {
			t.Errorf("the same bytes get no receipt: %+v", r)
		}
		other := []byte("other bytes")
		for part, d := range map[string]*hotline.Delivery{
			"statement":      {Statement: other, Sender: accepted.Sender, Tender: accepted.Tender},
			"sender's entry": {Statement: text.Raw, Sender: other, Tender: accepted.Tender},
			"tender":         {Statement: text.Raw, Sender: accepted.Sender, Tender: other},
		} {
			if rv.answerIdenticalDeliveryLocally(text.ID, d) != nil {
				t.Errorf("a delivery with another %s is answered", part)
			}
		}
	})
}

// Promise: a statement that is damaged, or that the group does not commit, gets a refusal and no
// receipt. If only our signature is missing, the sender is told to ask again.
func TestNoReceiptWithoutACommitAndASignature(t *testing.T) {
	nodetest.Run(t, func(t *testing.T, w *nodetest.World) {
		rv := newTestRelay(t, w).envelopes.receiver
		d := peerDelivery(w, w.B.Text(nodetest.Now(), "XA", "words"))
		for part, damaged := range map[string]*hotline.Delivery{
			"statement":      {Statement: d.Statement[:9], Sender: d.Sender, Tender: d.Tender},
			"sender's entry": {Statement: d.Statement, Sender: d.Sender[:9], Tender: d.Tender},
		} {
			a := rv.handleDelivery(t.Context(), "XB", "XB", damaged)
			if a.Code != hotline.CodeMalformed || a.Receipt != nil {
				t.Errorf("with a damaged %s: %+v", part, a)
			}
		}
		expectRefusal := func(want hotline.Code) {
			t.Helper()
			r := rv.commitStatement(t.Context(), "XB", newReceiveCommand(d))
			if r.Code != want || r.Receipt != nil {
				t.Errorf("%q and %d bytes, want %s", r.Code, len(r.Receipt), want)
			}
		}
		rv.prover.maySign = mayNotSign
		expectRefusal(hotline.CodeBusy)
		rv.group = refusingGroup(hotline.CodeBadSignature)
		expectRefusal(hotline.CodeBadSignature)
	})
}

// Promise: a node that still lacks its entries tells the sender of a repeated statement to ask
// again. It does not claim that another statement has that sequence number.
func TestLaggingNodeDoesNotJudgeARepeat(t *testing.T) {
	nodetest.Run(t, func(t *testing.T, w *nodetest.World) {
		n := w.Alone()
		c := newReceiveCommand(peerDelivery(w, w.B.Text(nodetest.Now(), "XA", "words")))
		n.Commit(c)
		rv := &receiver{party: "XA", store: n.Lagging().Store, log: nodetest.Log}
		if r := rv.answerDuplicate(c); r.Code != hotline.CodeBusy {
			t.Errorf("%q (%s), want %s", r.Code, r.Text, hotline.CodeBusy)
		}
	})
}

// Promise: a party that has left gets no receipt for a new statement, because nobody could
// acknowledge it. A statement that we accepted earlier still gets its receipt.
func TestNoNewReceiptAfterTheSenderHasLeft(t *testing.T) {
	nodetest.Run(t, func(t *testing.T, w *nodetest.World) {
		rv := newTestRelay(t, w).envelopes.receiver
		earlier := peerDelivery(w, w.B.Text(nodetest.Now(), "XA", "words"))
		rv.handleDelivery(t.Context(), "XB", "XB", earlier)
		later := peerDelivery(w, w.B.Text(nodetest.Now(), "XA", "more words"))

		before, xc := w.A.Convention, hotlinetest.NewParty("XC", "1")
		next := before.Convention
		next.Version, next.Previous, next.ValidFrom = before.Version+1, before.Hash, nodetest.Now()
		next.Parties = []hotline.Member{before.Parties[0], {Party: "XC", Root: xc.Root.Public()}}
		amendment := hotlinetest.Amend(before, &next, w.A, w.B, xc)
		r, err := rv.group.Propose(t.Context(), &ledger.Command{Type: ledger.Document, Document: amendment.Raw})
		nodetest.Must(t, err)
		nodetest.Must(t, group.RefusalFromResult(r))

		if a := rv.handleDelivery(t.Context(), "XB", "XB", later); a.Code != hotline.CodeConvention || a.Receipt != nil {
			t.Errorf("the new statement: %+v", a)
		}
		if a := rv.handleDelivery(t.Context(), "XB", "XB", earlier); a.Receipt == nil {
			t.Errorf("the earlier statement: %+v", a)
		}
	})
}
