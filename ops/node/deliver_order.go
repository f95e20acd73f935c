package node

import (
	"context"
	"sync"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/link"
	"example.org/hotline/hotline/store"
)

// If a retraction overtakes the alert that replaces its subject, the addressee's ledger ends the
// duties to report and opens new ones, which ours does not know. So an attempt to deliver a
// retraction first delivers the earlier reports of its case, and fails with them. Those keep their
// own attempts and wait for nothing.

// retractRegardless says which attempts send the retraction even so: every sixth. A report that
// never gets through must not keep a false warning standing.
const retractRegardless = 6

// reportsBefore returns the reports without a receipt that a retraction should follow, oldest
// first. It returns nil for any other statement.
func reportsBefore(st *store.Store, to hotline.Party, id hotline.ID) (list []link.Item) {
	st.View(func(s *ledger.State) {
		pair := s.Pair(to)
		if pair == nil || pair.Sent[id] == nil || pair.Sent[id].Kind != hotline.KindRetract {
			return
		}
		retraction := pair.Sent[id]
		for _, o := range s.Outbox(to) {
			if o.Sequence < retraction.Sequence && casefile.IsReport(o.Kind) && o.Case != nil && *o.Case == *retraction.Case {
				list = append(list, link.Item{ID: o.ID, Precedence: o.Precedence, Index: o.Index})
			}
		}
	})
	return list
}

// sendInOrder is sendStatement after the reports that the statement should follow. It does not wait
// for one that the peer refuses.
func (x *sender) sendInOrder(a link.Attempt) (out link.Outcome, leader string) {
	for _, report := range reportsBefore(x.store, x.peer, a.ID) {
		extra := a
		extra.Item, extra.Try = report, 0 // not the outbox's own attempt, so only a receipt counts
		out = x.attemptDelivery(extra)
		if out != link.Receipted && out != link.Refused && a.Try%retractRegardless != 0 {
			return out, ""
		}
	}
	return x.sendStatement(a)
}

// sendInOrder is sendViaThirdParties after the reports that the statement should follow.
func (rl *relay) sendInOrder(ctx context.Context, o unreceiptedStatement, attempt int) {
	for _, report := range reportsBefore(rl.store, o.to, o.id) {
		extra := o
		extra.id, extra.index, extra.Precedence = report.ID, report.Index, report.Precedence
		if retry := rl.sendViaThirdParties(ctx, extra, attempt); retry && (attempt+1)%retractRegardless != 0 {
			return
		}
	}
	rl.sendViaThirdParties(ctx, o, attempt)
}

// earlyRetractions keeps the same order among envelopes, which their sender cannot do. Desks and
// gateways try a busy envelope again after the others, so a retraction that has overtaken anything
// is turned away once. The missing envelope may be lost, so it never waits longer.
type earlyRetractions struct {
	mu       sync.Mutex
	deferred map[hotline.ID]bool
}

// maxEarlyRetractions limits those that wait for their second reading. Further ones do not wait.
const maxEarlyRetractions = 1024

// deferOnce returns a refusal at the first reading of an early retraction. It leaves a malformed
// delivery to the receiver.
func (e *earlyRetractions) deferOnce(st *store.Store, d *hotline.Delivery) error {
	x, err := hotline.Parse(d.Statement)
	sender, senderErr := hotline.ParseSenderEntry(d.Sender)
	if err != nil || senderErr != nil || x.Header.Kind != hotline.KindRetract {
		return nil
	}
	early := false
	st.View(func(s *ledger.State) {
		pair, sequence := s.Pair(x.Header.From), sender.Sent.SequenceFor(s.Self())
		early = pair != nil && sequence > pair.In.Watermark+1 && !pair.In.Above[sequence]
	})
	e.mu.Lock()
	defer e.mu.Unlock()
	if !early || e.deferred[x.ID] || len(e.deferred) == maxEarlyRetractions {
		delete(e.deferred, x.ID)
		return nil
	}
	e.deferred[x.ID] = true
	return hotline.Refuse(hotline.CodeBusy,
		"this retraction follows statements that have not arrived: read the other envelopes, and then this one again")
}
