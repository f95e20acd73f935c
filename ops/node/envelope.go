package node

import (
	"context"
	"log/slog"
	"slices"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/store"
	"example.org/hotline/ops/node/internal/desks"
	"example.org/hotline/ops/node/internal/group"
	"example.org/hotline/ops/node/internal/guard"
	"example.org/hotline/ops/node/internal/keyring"
)

// envelopes seals and opens the envelopes that carry statements and receipts where there is no
// direct line (SPEC §9.7). Their content is checked as if it had arrived over a line, and also for
// a retired key.
//
// No node needs to remember an envelope. The ledger lists the statements that still lack a receipt,
// and a second copy of a statement is answered like the first.
type envelopes struct {
	store    *store.Store
	prover   *prover
	receiver *receiver
	log      *slog.Logger
	now      func() hotline.Time
	group    *group.Group
	retired  guard.RetiredKeys
	early    earlyRetractions
	unseal   func(use func(*keys.SealingPrivate) error) error // calls use with our sealing key
}

// serveOutgoingEnvelopes answers an officer's request for outgoing envelopes. It sends the
// statements that await a party's receipt, most urgent first, each with its envelope.
func (ev *envelopes) serveOutgoingEnvelopes(ctx context.Context, who *desk.Officer, r *desk.OutgoingRequest,
	send func(*desk.Reply) error) error {
	list, err := ev.Pending(r.To)
	if err == nil && r.ID != "" {
		list = make([]ledger.Sent, 1)
		list[0], err = ev.findSentByPrefix(r.To, r.ID)
	}
	if err != nil {
		return err
	}
	if r.Left {
		return ev.RecordEnvelopeExport(ctx, r.To, &list[0], who.Name)
	}
	for _, o := range list {
		v := &desk.OutgoingView{Tendered: o.Time,
			Statement: desk.EnvelopeItem{ID: o.ID, Kind: o.Kind, Status: o.Status, Precedence: o.Precedence}}
		if !r.List {
			if v.Envelope, err = ev.Seal(r.To, o.Index, true); err != nil {
				return err
			}
		}
		if err := send(&desk.Reply{Outgoing: v}); err != nil {
			return err
		}
	}
	return nil
}

// RecordEnvelopeExport logs that an envelope has left for a party without a log. It does nothing
// for a party with a log, whose receipt proves the arrival.
func (ev *envelopes) RecordEnvelopeExport(ctx context.Context, to hotline.Party, sent *ledger.Sent,
	exporterName string) error {
	waits := false
	ev.store.View(func(s *ledger.State) {
		waits = !s.KeepsLog(to) &&
			slices.ContainsFunc(s.Outbox(to), func(x *ledger.Sent) bool { return x.ID == sent.ID })
	})
	if !waits {
		return nil
	}
	handed := &hotline.Handed{Statement: sent.ID, Index: sent.Index, To: to, By: exporterName}
	t := ev.group.Commit(ctx, &ledger.Command{Type: ledger.Hand, Handed: handed})
	if t.Code == hotline.CodeDuplicate {
		// A concurrent call has already logged that this envelope has left.
		return nil
	}
	return t.Err()
}

// Pending returns the statements that await a party's receipt and may travel in an envelope, most
// urgent first.
func (ev *envelopes) Pending(to hotline.Party) (list []ledger.Sent, err error) {
	known := false
	ev.store.View(func(s *ledger.State) {
		known = to != s.Self() && s.Directory(to) != nil
		for _, o := range s.ForEnvelopes(to) {
			if !o.Kind.ByLineAlone() {
				list = append(list, *o)
			}
		}
	})
	if !known {
		return nil, hotline.Refuse(hotline.CodeWrongAddressee, "%s is no other party with a directory", to)
	}
	slices.SortStableFunc(list, func(a, b ledger.Sent) int { return a.Urgency().Compare(b.Urgency()) })
	return list, nil
}

// findSentByPrefix returns our statement whose hexadecimal id starts with digits. It fails unless
// the statement is addressed to the given party and may travel in an envelope.
func (ev *envelopes) findSentByPrefix(to hotline.Party, digits string) (o ledger.Sent, err error) {
	i, err := store.FindByIDPrefix(ev.store, digits)
	if err != nil {
		return o, err
	}
	st, e, content, err := ev.store.Statement(i)
	if err != nil {
		return o, err
	}
	h := &st.Header
	if sent, ok := content.(*hotline.Sent); !ok || sent.SequenceFor(to) == 0 || h.Kind.ByLineAlone() {
		return o, hotline.Refuse(hotline.CodeReference,
			"%s %s is not a statement of ours to %s that an envelope carries",
			h.Kind, st.ID.Short(), to)
	}
	return ledger.Sent{ID: st.ID, Kind: h.Kind, Status: h.Status, Precedence: h.Precedence, Index: i, Time: e.Time}, nil
}

// Seal encrypts our statement at entryIndex for a party. If includeDocuments is set, the envelope
// includes the convention and directory that the entry refers to.
func (ev *envelopes) Seal(to hotline.Party, entryIndex uint64, includeDocuments bool) ([]byte, error) {
	p, err := ev.prover.signTender(entryIndex)
	if err != nil {
		return nil, err
	}
	st, err := hotline.Parse(p.Statement)
	if err != nil {
		return nil, err
	}
	sender, err := hotline.ParseSenderEntry(p.Sender)
	if err != nil {
		return nil, err
	}
	head := hotline.EnvelopeHead{From: st.Header.From, To: to, Precedence: st.Header.Precedence}
	content := &hotline.EnvelopeContent{Delivery: p}
	var directory *hotline.SignedDirectory
	ev.store.View(func(s *ledger.State) {
		head.Convention, directory = s.ConventionID(), s.Directory(to)
		if !includeDocuments {
			return
		}
		if v := sender.Sent.Convention; v > 1 {
			content.Documents = append(content.Documents, s.Conventions()[v-1].Raw)
		}
		if d := s.DirectoryNumber(s.Self(), sender.Sent.Directory); d != nil {
			content.Documents = append(content.Documents, d.Raw)
		}
	})
	return hotline.SealEnvelope(head, content, directory.Sealing)
}

// Import commits the documents, receipts and statement in an envelope. importerName is the officer
// who brought it, or this node if the gateway did.
func (ev *envelopes) Import(ctx context.Context, importerName string, envelope []byte) (*desk.IncomingView, error) {
	from, c, err := ev.decrypt(envelope)
	if err != nil {
		return nil, err
	}
	ev.importDocuments(ctx, from, c.Documents)
	v := &desk.IncomingView{From: from}
	for _, r := range c.Receipts {
		v.Receipted = append(v.Receipted, ev.importReceipt(ctx, r))
	}
	switch {
	case c.Delivery != nil:
		if err = ev.early.deferOnce(ev.store, c.Delivery); err == nil {
			v.Statement, v.Receipt, err = ev.importDelivery(ctx, from, c.Delivery)
		}
	case len(c.Statement) > 0:
		v.Statement, err = ev.importFromPartyWithoutLog(ctx, importerName, c.Statement)
	}
	return v, err
}

// importFromPartyWithoutLog commits a statement from a party that keeps no log. An error means that
// the statement is not in our log.
func (ev *envelopes) importFromPartyWithoutLog(ctx context.Context, by string, raw []byte) (*desk.EnvelopeItem, error) {
	c := &ledger.Command{Type: ledger.Bring, Statement: raw, By: by}
	st, err := c.ParseStatement()
	if err != nil {
		return nil, err
	}
	h := &st.Header
	ev.store.View(func(s *ledger.State) { err = s.StillGives(h, ev.now(), ev.now()) })
	if err != nil {
		return nil, err
	}
	t := ev.group.Commit(ctx, c)
	return &desk.EnvelopeItem{ID: st.ID, Kind: h.Kind, Status: h.Status, Precedence: h.Precedence,
		Known: t.Existing}, t.Err()
}

// decrypt decrypts an envelope addressed to us, and returns its claimed sender and its content.
func (ev *envelopes) decrypt(raw []byte) (from hotline.Party, c *hotline.EnvelopeContent, err error) {
	e, err := hotline.ParseEnvelope(raw)
	if err == nil {
		err = ev.checkEnvelopeHeader(&e.Head)
	}
	if err != nil {
		return "", nil, err
	}
	err = ev.unseal(func(key *keys.SealingPrivate) (err error) {
		c, err = e.Open(key)
		return err
	})
	return e.Head.From, c, err
}

// checkEnvelopeHeader refuses an envelope unless it belongs to our convention, is addressed to us,
// and claims to be from another member.
func (ev *envelopes) checkEnvelopeHeader(h *hotline.EnvelopeHead) (err error) {
	ev.store.View(func(s *ledger.State) {
		member := func(c *hotline.SignedConvention) bool { return c.Member(h.From) != nil }
		switch {
		case h.Convention != s.ConventionID():
			err = hotline.Refuse(hotline.CodeConvention, "the envelope is of another convention")
		case h.From == s.Self():
			err = hotline.Refuse(hotline.CodeWrongSender,
				"an envelope to %s came back: call %s, and send the envelope another way", h.To, h.To)
		case h.To != s.Self():
			err = hotline.Refuse(hotline.CodeWrongAddressee, "the envelope is for %s", h.To)
		case !slices.ContainsFunc(s.Conventions(), member):
			err = hotline.Refuse(hotline.CodeWrongSender, "%s is no party of the convention", h.From)
		}
	})
	return err
}

// importDocuments commits the documents that the ledger lacks. A refused document is only logged;
// the statement is then checked without it.
func (ev *envelopes) importDocuments(ctx context.Context, from hotline.Party, list [][]byte) {
	for _, raw := range list {
		st, err := hotline.Parse(raw)
		if err == nil {
			ev.store.View(func(s *ledger.State) { err = keyring.RefuseDuplicateDocument(s, st) })
			if err != nil {
				continue
			}
			err = ev.receiver.commitDocument(ctx, from, raw).Err()
		}
		if err != nil && hotline.CodeOf(err) != hotline.CodeOldNumber {
			ev.log.Warn("a document in an envelope is refused", "from", from, "why", err)
		}
	}
}

// importDelivery commits a peer's statement and returns the receipt. An error means that the
// statement is not in our log.
func (ev *envelopes) importDelivery(ctx context.Context, from hotline.Party,
	d *hotline.Delivery) (_ *desk.EnvelopeItem, receipt []byte, _ error) {
	st, err := hotline.Parse(d.Statement)
	if err != nil {
		return nil, nil, err
	}
	h := &st.Header
	item := &desk.EnvelopeItem{ID: st.ID, Kind: h.Kind, Status: h.Status, Precedence: h.Precedence}
	_, item.Known, _ = ev.store.Find(st.ID)
	if err := ev.retired.CheckTender(ctx, d); err != nil {
		if !group.IsTransient(err) {
			ev.receiver.refuseDelivery("envelope", err)
		}
		return nil, nil, err
	}
	a := ev.receiver.handleDelivery(ctx, from, "envelope", d)
	if a.Code == "" {
		return item, a.Receipt, nil
	}
	if a.Need != nil {
		return nil, nil, hotline.Refuse(hotline.CodeNeed,
			"the statement needs documents after directory %d of %s and version %d of the convention",
			a.Need.Directory, from, a.Need.Convention)
	}
	if ev.isLoggedAsRejected(ctx, st.ID, a.Code) {
		item.Code, item.Text = a.Code, a.Text
		return item, nil, nil
	}
	return nil, nil, &hotline.Refusal{Code: a.Code, Text: a.Text}
}

// isLoggedAsRejected reports whether the log holds the statement, rejected with this code.
func (ev *envelopes) isLoggedAsRejected(ctx context.Context, id hotline.ID, code hotline.Code) bool {
	wait, cancel := context.WithTimeout(ctx, desks.ReadTimeout)
	defer cancel()
	// If catching up fails we may miss the entry. That is safe: the envelope can be imported again.
	_ = ev.group.CatchUp(wait)
	i, ok, _ := ev.store.Find(id)
	if !ok {
		return false
	}
	rec, err := ev.store.Received(i)
	return err == nil && rec.Code == code
}

// importReceipt commits a peer's receipt for one of our statements. A failure is reported in the
// item's Code and Text.
func (ev *envelopes) importReceipt(ctx context.Context, raw []byte) (item desk.EnvelopeItem) {
	refuse := func(err error) desk.EnvelopeItem {
		t := group.Refusal(err)
		item.Code, item.Text = t.Code, t.Text
		return item
	}
	r, err := hotline.ParseReceipt(raw)
	if err != nil {
		return refuse(err)
	}
	item.ID = r.Statement
	p, err := ev.prover.signTender(r.Of.Index)
	if err != nil {
		return refuse(err)
	}
	st, err := hotline.Parse(p.Statement)
	if err != nil || st.ID != r.Statement {
		return refuse(hotline.Refuse(hotline.CodeReceipt, "the receipt names entry %d, which holds another statement",
			r.Of.Index))
	}
	item.Kind, item.Status, item.Precedence = st.Header.Kind, st.Header.Status, st.Header.Precedence
	if err := ev.retired.CheckReceipt(ctx, r, st, p); err != nil {
		return refuse(err)
	}
	t := ev.group.Commit(ctx, &ledger.Command{Type: ledger.Receipt, Receipt: raw, Tender: p.Tender})
	if item.Known = t.Code == hotline.CodeDuplicate; item.Known || t.Code == "" {
		return item
	}
	return refuse(t.Err())
}
