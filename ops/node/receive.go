package node

import (
	"bytes"
	"context"
	"log/slog"
	"slices"

	"github.com/prometheus/client_golang/prometheus"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/link"
	"example.org/hotline/hotline/store"
	"example.org/hotline/ops/node/internal/group"
	"example.org/hotline/ops/node/internal/keyring"
)

// receiver handles statements from peers. Any node may be asked; the leader verifies the statement,
// commits it, and answers with the receipt.
type receiver struct {
	party   hotline.Party
	store   *store.Store
	docs    *keyring.Documents
	prover  *prover
	log     *slog.Logger
	now     func() hotline.Time
	refused *prometheus.CounterVec
	group   *group.Group
	maySign func() error

	warnings warningLimiter

	documentRate peerLimiter
	unimported   unimportedDirectory
}

// handleDelivery passes a peer's statement to the leader and returns the answer for the peer.
// Refusals are counted under metricLabel, which is the connected party or "envelope": an envelope
// does not authenticate its sender.
func (rv *receiver) handleDelivery(ctx context.Context, from hotline.Party, metricLabel string,
	d *hotline.Delivery) *link.Answer {
	c := newReceiveCommand(d)
	st, err := c.ParseStatement()
	if err != nil {
		return rv.refuseDelivery(metricLabel, err)
	}
	if st.Header.From != from {
		return rv.refuseDelivery(metricLabel,
			hotline.Refuse(hotline.CodeWrongSender, "a statement of %s came by the line of %s", st.Header.From, from))
	}
	t := rv.answerIdenticalDeliveryLocally(st.ID, d)
	if t == nil {
		if err := rv.refuseDepartedSender(&st.Header, c); err != nil {
			return rv.refuseDelivery(metricLabel, err)
		}
		t = rv.group.AskLeader(ctx, &group.Request{Deliver: d, From: from, Parsed: c})
	}
	if len(t.Receipt) > 0 {
		// This node may have heard of lost entries from a peer that the leader cannot reach.
		if err := rv.maySign(); hotline.CodeOf(err) == hotline.CodeBehind {
			t = group.Refusal(err)
		}
	}
	if t.Code != "" && t.Code != hotline.CodeNeed && !group.IsTransient(t.Err()) {
		return rv.refuseDelivery(metricLabel, t.Err())
	}
	a := rv.convertReplyForPeer(from, t)
	a.Leader, _ = rv.group.Leader()
	return a
}

// refuseDepartedSender refuses a statement from a party that has left the convention.
func (rv *receiver) refuseDepartedSender(h *hotline.Header, c *ledger.Command) error {
	sender, err := c.ParseSender()
	if err != nil {
		return err
	}
	rv.store.View(func(s *ledger.State) { err = s.StillGives(h, sender.Time, rv.now()) })
	return err
}

// refuseDelivery counts and logs the refusal of a peer's statement, and returns the answer for the
// peer. The ledger does not remember the statement's id, because a damaged copy would then block
// the intact one.
func (rv *receiver) refuseDelivery(source string, err error) *link.Answer {
	t := group.Refusal(err)
	level := slog.LevelDebug // a flood from a peer must not fill the daemon's log
	if rv.warnings.allow(source, rv.now()) {
		level = slog.LevelWarn
	}
	rv.refused.WithLabelValues(source, string(t.Code)).Inc()
	rv.log.Log(context.Background(), level, "statement refused", "from", source, "code", t.Code, "why", t.Text)
	t = redactInternalErrors(t)
	return &link.Answer{Code: t.Code, Text: t.Text, Time: rv.now()}
}

// redactInternalErrors hides from a reply what another party must not learn: that our log was
// rolled back (CORE §7.5 rule 8), and the details of internal errors. The peer keeps its statement
// and retries.
func redactInternalErrors(t *group.Reply) *group.Reply {
	switch t.Code {
	case hotline.CodeBehind:
		return &group.Reply{Code: hotline.CodeBusy, Text: "this party writes no entries at present: ask again"}
	case hotline.CodeInternal:
		return &group.Reply{Code: t.Code}
	}
	return t
}

// convertReplyForPeer turns a reply of our group into the answer for a peer.
func (rv *receiver) convertReplyForPeer(from hotline.Party, t *group.Reply) *link.Answer {
	t = redactInternalErrors(t)
	a := &link.Answer{Code: t.Code, Text: t.Text, Receipt: t.Receipt, Time: rv.now()}
	if t.Code == hotline.CodeNeed {
		a.Need = newDocumentRequest(rv.store, from, t)
	}
	return a
}

// newDocumentRequest tells a peer which convention version and which of its directories we have, so
// that it sends the later ones.
func newDocumentRequest(st *store.Store, peerToAsk hotline.Party, t *group.Reply) *link.Need {
	need := &link.Need{}
	st.View(func(s *ledger.State) {
		need.Convention = uint64(len(s.Conventions()))
		if t.NeedDirectory > 0 {
			need.Directory = t.NeedDirectory - 1
		} else if d := s.Directory(peerToAsk); d != nil {
			need.Directory = d.Number
		}
	})
	return need
}

// missingDocumentReply returns a refusal that names the document we lack, even if we have a newer
// one. Otherwise the sender would keep sending only later documents.
func (rv *receiver) missingDocumentReply(from hotline.Party, c *ledger.Command, err error) *group.Reply {
	t := group.Refusal(err)
	if sender, err := c.ParseSender(); err == nil {
		rv.store.View(func(s *ledger.State) { t.NeedDirectory, t.NeedConvention = s.Missing(from, sender) })
	}
	return t
}

// newReceiveCommand returns the ledger command that logs a delivery.
func newReceiveCommand(d *hotline.Delivery) *ledger.Command {
	return &ledger.Command{Type: ledger.Receive, Statement: d.Statement, Sender: d.Sender, Tender: d.Tender}
}

// commitStatement runs on the leader. It commits a new statement, and answers a known one with its
// receipt.
func (rv *receiver) commitStatement(ctx context.Context, from hotline.Party, c *ledger.Command) *group.Reply {
	r, err := rv.group.Propose(ctx, c)
	if hotline.CodeOf(err) == hotline.CodeNeed {
		return rv.missingDocumentReply(from, c, err)
	}
	switch {
	case err != nil:
		return group.Refusal(err)
	case r.Code == hotline.CodeDuplicate:
		return rv.answerDuplicate(c)
	case r.Code != "":
		return &group.Reply{Code: r.Code, Text: r.Text, NeedDirectory: r.NeedDirectory,
			NeedConvention: r.NeedConvention}
	case r.Reject != "":
		return &group.Reply{Code: r.Reject, Text: r.Text}
	}
	return rv.receiptReply(r.Index)
}

// receiptReply returns the receipt for entry i. If it cannot be signed now, the reply tells the
// sender to retry.
func (rv *receiver) receiptReply(i uint64) *group.Reply {
	receipt, err := rv.prover.signReceipt(i)
	if err != nil {
		rv.log.Warn("an accepted statement cannot be receipted yet", "entry", i, "why", err)
		return &group.Reply{Code: hotline.CodeBusy, Text: "accepted; the receipt follows: ask again"}
	}
	return &group.Reply{Receipt: receipt, Index: i}
}

// answerIdenticalDeliveryLocally answers an identical repeat of an accepted statement from this
// node's log, without asking the leader. It returns nil for any other delivery.
func (rv *receiver) answerIdenticalDeliveryLocally(id hotline.ID, d *hotline.Delivery) *group.Reply {
	i, ok, known := rv.store.Find(id)
	if !ok || !known {
		return nil
	}
	rec, err := rv.store.Received(i)
	if err != nil || rec.Code != "" || !bytes.Equal(rec.Statement, d.Statement) || !bytes.Equal(rec.Sender, d.Sender) ||
		!bytes.Equal(rec.Tender, d.Tender) {
		return nil
	}
	return rv.receiptReply(i)
}

// answerDuplicate repeats the earlier answer to a statement that is already in the log. It refuses
// a different statement that reuses a sequence number.
func (rv *receiver) answerDuplicate(c *ledger.Command) *group.Reply {
	st, err := c.ParseStatement()
	if err != nil {
		return group.Refusal(err)
	}
	i, ok, known := rv.store.Find(st.ID)
	if !known {
		return &group.Reply{Code: hotline.CodeBusy, Text: "this node is still reading its log: ask again"}
	}
	if !ok {
		return group.Refusal(hotline.Refuse(hotline.CodeDuplicate, "another statement has this sequence"))
	}
	rec, err := rv.store.Received(i)
	switch {
	case hotline.CodeOf(err) == hotline.CodeNotFound:
		return group.Refusal(hotline.Refuse(hotline.CodeDuplicate, "one of our statements has this id"))
	case err != nil:
		rv.log.Error("an entry cannot be read back", "entry", i, "why", err)
		return &group.Reply{Code: hotline.CodeBusy, Text: "ask again"}
	case !rv.hasSameSequenceNumber(rec, c):
		return group.Refusal(hotline.Refuse(hotline.CodeDuplicate,
			"this statement was tendered under another sequence before"))
	case rec.Code != "":
		return &group.Reply{Code: rec.Code, Text: "rejected before"}
	}
	return rv.receiptReply(i)
}

// hasSameSequenceNumber reports whether a logged statement and its new delivery have the same
// sequence number and generation. The store's index finds only the first entry with an id (CORE
// §6.6 rule 4), and that entry may have another sequence number.
func (rv *receiver) hasSameSequenceNumber(rec *hotline.Received, c *ledger.Command) bool {
	type number struct{ generation, sequence uint64 }
	numberOf := func(c *ledger.Command) number {
		sender, err := c.ParseSender()
		tender, err2 := c.ParseTender()
		if err != nil || err2 != nil {
			return number{} // matches no valid number: sequences start at 1
		}
		return number{tender.Generation, sender.Sent.SequenceFor(rv.party)}
	}
	return numberOf(c) == numberOf(&ledger.Command{Sender: rec.Sender, Tender: rec.Tender})
}

// holdsDocument reports whether raw is the newest convention or a peer's newest directory in our
// ledger. Every peer offers these documents on a new line, so it compares bytes: parsing a document
// would check each of its keys.
func (rv *receiver) holdsDocument(raw []byte) (held bool) {
	rv.store.View(func(s *ledger.State) {
		versions := s.Conventions()
		held = len(versions) > 0 && bytes.Equal(versions[len(versions)-1].Raw, raw) ||
			slices.ContainsFunc(s.Peers(), func(p hotline.Party) bool {
				d := s.Directory(p)
				return d != nil && bytes.Equal(d.Raw, raw)
			})
	})
	return held
}

// acceptDocument commits a document from a peer. Documents need no sequence or receipt, and may
// belong to a third party, because only the root key's signature counts.
func (rv *receiver) acceptDocument(ctx context.Context, from hotline.Party, raw []byte) *link.Answer {
	if !rv.documentRate.allow(from) {
		// Count the refusal but don't log it: a flood must not fill the daemon's log.
		rv.refused.WithLabelValues(string(from), string(hotline.CodeBusy)).Inc()
		return &link.Answer{Code: hotline.CodeBusy, Text: "documents come too fast: send this one again later",
			Time: rv.now()}
	}
	if rv.holdsDocument(raw) {
		return &link.Answer{Time: rv.now()}
	}
	t := rv.commitDocument(ctx, from, raw)
	if t.Code == hotline.CodeOldNumber {
		return &link.Answer{Time: rv.now()} // the document is known, so the peer need not resend it
	}
	if t.Code != "" {
		rv.refused.WithLabelValues(string(from), string(t.Code)).Inc()
		rv.log.Warn("document refused", "from", from, "code", t.Code, "why", t.Text)
	}
	return rv.convertReplyForPeer(from, t)
}

// commitDocument commits a document that another party has handed in, by line or envelope.
func (rv *receiver) commitDocument(ctx context.Context, from hotline.Party, raw []byte) *group.Reply {
	st, err := hotline.Parse(raw)
	if err == nil && st.Header.Kind == hotline.KindDirectory && st.Header.From == rv.party {
		return group.Refusal(rv.refuseOwnDirectory(ctx, from, st))
	}
	return rv.group.Commit(ctx, &ledger.Command{Type: ledger.Document, Document: raw})
}
