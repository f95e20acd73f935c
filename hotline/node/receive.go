package node

import (
	"bytes"
	"context"
	"log/slog"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/link"
)

// Steps 6 and 7 of a notification at the receiver: the leader verifies a statement, commits it, and
// answers with the receipt.

// Deliver passes a peer's statement to the leader. It implements link.Host.
func (n *Node) Deliver(ctx context.Context, from hotline.Party, _ string, d *link.Delivery) *link.Answer {
	return n.take(ctx, from, string(from), d)
}

// take gives a delivery to the group. Refusals count against way: the party at the other end of the
// line, or the carrier of an envelope. An envelope does not prove its sender.
func (n *Node) take(ctx context.Context, from hotline.Party, way string, d *link.Delivery) *link.Answer {
	c := received(d)
	st, err := c.ParseStatement()
	if err != nil {
		return n.refuseDelivery(way, err)
	}
	if st.Header.From != from {
		return n.refuseDelivery(way,
			hotline.Refuse(hotline.CodeWrongSender, "a statement of %s came by the line of %s", st.Header.From, from))
	}
	t := n.localReceipt(st.ID, d)
	if t == nil {
		if err := n.stillGives(c); err != nil {
			return n.refuseDelivery(way, err)
		}
		t = n.askLeader(ctx, &groupRequest{Deliver: d, From: from, Parsed: c})
	}
	if t.Code != "" && t.Code != hotline.CodeNeed && !transient(t.Err()) {
		return n.refuseDelivery(way, t.Err())
	}
	t = forPeer(t)
	a := &link.Answer{Code: t.Code, Text: t.Text, Receipt: t.Receipt, Time: n.now()}
	a.Leader, _ = n.member.Leader()
	if t.Code == hotline.CodeNeed {
		a.Need = n.newestDocuments(from, t)
	}
	return a
}

// stillGives refuses a statement of a party that has left the convention.
func (n *Node) stillGives(c *ledger.Command) error {
	st, err := c.ParseStatement()
	if err != nil {
		return err
	}
	sender, err := c.ParseSender()
	if err != nil {
		return err
	}
	n.store.View(func(s *ledger.State) { err = s.StillGives(&st.Header, sender.Time, n.now()) })
	return err
}

// refuseDelivery refuses a statement without an entry, and counts the refusal. Nothing remembers
// the refused id, or a damaged copy would block the good one.
func (n *Node) refuseDelivery(way string, err error) *link.Answer {
	t := refusal(err)
	level := slog.LevelDebug // a peer that floods must not fill the daemon's log
	if n.refusals.say(way, n.now()) {
		level = slog.LevelWarn
	}
	n.metrics.refused.WithLabelValues(way, string(t.Code)).Inc()
	n.log.Log(n.ctx, level, "statement refused", "from", way, "code", t.Code, "why", t.Text)
	t = forPeer(t)
	return &link.Answer{Code: t.Code, Text: t.Text, Time: n.now()}
}

// forPeer removes from an answer all that another party must not learn: that this log was set back
// (SPEC §7.5 rule 8), and faults of this node. The peer keeps its statement and asks again.
func forPeer(t *groupReply) *groupReply {
	switch t.Code {
	case hotline.CodeBehind:
		return &groupReply{Code: hotline.CodeBusy, Text: "this party writes no entries at present: ask again"}
	case hotline.CodeInternal:
		return &groupReply{Code: t.Code}
	}
	return t
}

// newestDocuments names the newest documents of this party, so that the peer sends the later ones.
func (n *Node) newestDocuments(from hotline.Party, t *groupReply) *link.Need {
	need := &link.Need{}
	n.store.View(func(s *ledger.State) {
		need.Convention = uint64(len(s.Conventions()))
		if t.NeedDirectory > 0 {
			need.Directory = t.NeedDirectory - 1
		} else if d := s.Directory(from); d != nil {
			need.Directory = d.Number
		}
	})
	return need
}

// missingDocument names the missing document, also one below the newest: otherwise the sender would
// send later documents for ever.
func (n *Node) missingDocument(from hotline.Party, c *ledger.Command, err error) *groupReply {
	t := refusal(err)
	if sender, err := c.ParseSender(); err == nil {
		n.store.View(func(s *ledger.State) { t.NeedDirectory, t.NeedConvention = s.Missing(from, sender) })
	}
	return t
}

// received returns the command for a delivery.
func received(d *link.Delivery) *ledger.Command {
	return &ledger.Command{Type: ledger.Receive, Statement: d.Statement, Sender: d.Sender, Tender: d.Tender}
}

// receive runs on the leader. It commits a new statement, and answers a known one with its receipt.
func (n *Node) receive(ctx context.Context, from hotline.Party, c *ledger.Command) *groupReply {
	r, err := n.propose(ctx, c)
	if hotline.CodeOf(err) == hotline.CodeNeed {
		return n.missingDocument(from, c, err)
	}
	if err != nil {
		return refusal(err)
	}
	switch {
	case r.Code == hotline.CodeDuplicate:
		return n.repeatReceipt(c)
	case r.Code != "":
		return &groupReply{Code: r.Code, Text: r.Text, NeedDirectory: r.NeedDirectory, NeedConvention: r.NeedConvention}
	case r.Reject != "":
		return &groupReply{Code: r.Reject, Text: r.Text}
	}
	return n.receipted(r.Index)
}

// receipted answers an accepted statement with its receipt. If the receipt cannot be made now, the
// sender asks again.
func (n *Node) receipted(i uint64) *groupReply {
	receipt, err := n.receiptFor(i)
	if err != nil {
		n.log.Warn("an accepted statement cannot be receipted yet", "entry", i, "why", err)
		return &groupReply{Code: hotline.CodeBusy, Text: "accepted; the receipt follows: ask again"}
	}
	return &groupReply{Receipt: receipt, Index: i}
}

// localReceipt answers a statement that is in this node's log with the same bytes, without a
// question to the group. It returns nil for all other statements.
func (n *Node) localReceipt(id hotline.ID, d *link.Delivery) *groupReply {
	i, ok, known := n.store.Find(id)
	if !ok || !known {
		return nil
	}
	rec, err := n.store.Received(i)
	if err != nil || rec.Code != "" || !bytes.Equal(rec.Statement, d.Statement) || !bytes.Equal(rec.Sender, d.Sender) ||
		!bytes.Equal(rec.Tender, d.Tender) {
		return nil
	}
	return n.receipted(i)
}

// repeatReceipt answers a statement that is already in the log with the same receipt. It refuses
// another statement under the same sequence.
func (n *Node) repeatReceipt(c *ledger.Command) *groupReply {
	st, err := c.ParseStatement()
	if err != nil {
		return refusal(err)
	}
	i, ok, known := n.store.Find(st.ID)
	if !known {
		return &groupReply{Code: hotline.CodeBusy, Text: "this node is still reading its log: ask again"}
	}
	if !ok {
		return refusal(hotline.Refuse(hotline.CodeDuplicate, "another statement has this sequence"))
	}
	rec, err := n.store.Received(i)
	switch {
	case hotline.CodeOf(err) == hotline.CodeNotFound:
		return refusal(hotline.Refuse(hotline.CodeDuplicate, "an own statement has this id"))
	case err != nil:
		n.log.Error("an entry cannot be read back", "entry", i, "why", err)
		return &groupReply{Code: hotline.CodeBusy, Text: "ask again"}
	case !n.sameSequence(rec, c):
		return refusal(hotline.Refuse(hotline.CodeDuplicate,
			"this statement was tendered under another sequence before"))
	case rec.Code != "":
		return &groupReply{Code: rec.Code, Text: "rejected before"}
	}
	return n.receipted(i)
}

// sameSequence reports whether a statement in the log was tendered with the sequence and generation
// of this command. The index finds only the first entry of an id (SPEC §6.6 rule 4).
func (n *Node) sameSequence(rec *hotline.Received, c *ledger.Command) bool {
	type number struct{ generation, sequence uint64 }
	numberOf := func(c *ledger.Command) number {
		sender, err := c.ParseSender()
		tender, err2 := c.ParseTender()
		if err != nil || err2 != nil {
			return number{} // not valid: a sequence begins at 1
		}
		return number{tender.Generation, sender.Sent.SequenceFor(hotline.Party(n.cfg.Party))}
	}
	return numberOf(c) == numberOf(&ledger.Command{Sender: rec.Sender, Tender: rec.Tender})
}
