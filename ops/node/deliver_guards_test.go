package node

import (
	"sync/atomic"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/link"
	"example.org/hotline/ops/node/internal/group"
	"example.org/hotline/ops/node/internal/nodetest"
)

// newTestSender returns a sender with one item in its outbox. It runs no loop.
func newTestSender(t *testing.T, g *group.Group, peer hotline.Party, item link.Item) *sender {
	dl := &deliverer{group: g, log: nodetest.Log, attempts: newRefusalCounter(), refused: newRefusalCounter()}
	outbox := link.NewOutbox(hotlinetest.Terms("crisis"), 1)
	nodetest.Must(t, outbox.Add(item))
	return &sender{deliverer: dl, pool: &senders{ctx: t.Context()}, peer: peer, outbox: outbox}
}

// refusingGroup returns a group that refuses every command with the code.
func refusingGroup(code hotline.Code) *group.Group {
	refuse := func(*ledger.Command) error { return hotline.Refuse(code, "no") }
	return group.New(group.Config{Prepare: refuse})
}

// Promise: an attempt succeeds only once the ledger has accepted the addressee's own receipt. After
// any other answer, the statement stays in the outbox and is sent again.
func TestOnlyACommittedReceiptEndsADelivery(t *testing.T) {
	nodetest.Run(t, func(t *testing.T, w *nodetest.World) {
		n := w.Group(1)[0]
		text := w.A.Text(nodetest.Now(), "XB", "words")
		item := link.Item{ID: text.ID, Index: n.Submit(text), Precedence: text.Header.Precedence}
		pr := &prover{store: n.Store, keys: n.Keys(), maySign: func() error { return nil }}
		d, err := pr.signTender(item.Index)
		nodetest.Must(t, err)
		arrived := &hotlinetest.Delivery{Statement: text, Sender: d.Sender, Tender: d.Tender}
		receipt := w.PeerLog.Receive(arrived, nodetest.Now())
		tender := w.PeerLog.Prove(hotline.Claims{Statement: text.ID, Time: nodetest.Now()})
		for _, c := range []struct {
			name     string
			group    *group.Group
			peer     hotline.Party
			answer   []byte
			want     link.Outcome
			inOutbox int
		}{
			{"no receipt", n.Group, "XB", []byte("words"), link.Refused, 1},
			{"a tender", n.Group, "XB", tender, link.Refused, 1},
			{"another party's receipt", n.Group, "XC", receipt, link.Refused, 1},
			{"not verified", refusingGroup(hotline.CodeBadSignature), "XB", receipt, link.Refused, 1},
			{"not committed", refusingGroup(hotline.CodeNotLeader), "XB", receipt, link.Busy, 1},
			// The ledger's effect removes the item later. A repeated receipt has no such effect.
			{"the receipt", n.Group, "XB", receipt, link.Receipted, 1},
			{"the receipt again", n.Group, "XB", receipt, link.Receipted, 0},
		} {
			x := newTestSender(t, c.group, c.peer, item)
			outcome := x.commitReceipt(link.Attempt{Item: item}, d, c.answer)
			if outcome != c.want || x.outbox.Outstanding() != c.inOutbox {
				t.Errorf("%s: %s with %d in the outbox, want %s with %d", c.name,
					outcomeLabels[outcome], x.outbox.Outstanding(), outcomeLabels[c.want], c.inOutbox)
			}
		}
	})
}

// Promise: no statement leaves without its tender. A peer that lacks our documents gets them; while
// they may still be on their way, the statement only waits.
func TestAttemptNeedsATenderAndOurDocuments(t *testing.T) {
	nodetest.Run(t, func(t *testing.T, w *nodetest.World) {
		n := w.Alone()
		var deliveries, documents atomic.Int32
		n.Connect(func(q *link.Question) *link.Answer {
			if q.Document != nil {
				documents.Add(1)
			} else if q.Deliver != nil {
				deliveries.Add(1)
				return &link.Answer{Code: hotline.CodeNeed, Need: &link.Need{Convention: 1}}
			}
			return new(link.Answer)
		})
		text := w.A.Text(nodetest.Now(), "XB", "words")
		item := link.Item{ID: text.ID, Index: n.Submit(text), Precedence: text.Header.Precedence}
		x := newTestSender(t, nil, "XB", item)
		x.store, x.line, x.prover = n.Store, n.Line, &prover{store: n.Store, keys: n.Keys()}
		maySign := func() error { return nil }
		for _, c := range []struct {
			maySign               func() error
			want                  link.Outcome
			deliveries, documents int32 // that the peer has had by then
		}{
			{mayNotSign, link.Failed, 0, 0},
			{maySign, link.Needed, 1, 1},
			{maySign, link.Busy, 2, 1},
		} {
			x.prover.maySign = c.maySign
			outcome, _ := x.sendStatement(link.Attempt{Item: item})
			if outcome != c.want || deliveries.Load() != c.deliveries || documents.Load() != c.documents {
				t.Errorf("%s after %d deliveries and %d documents, want %s after %d and %d", outcomeLabels[outcome],
					deliveries.Load(), documents.Load(), outcomeLabels[c.want], c.deliveries, c.documents)
			}
		}
	})
}

func mayNotSign() error { return hotline.Refuse(hotline.CodeBehind, "the log has lost entries") }
