package node

import (
	"context"
	"slices"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/link"
)

// Envelopes carry deliveries and receipts where no line does (SPEC §9.7). The node judges them as
// if a line had brought them.

// outgoing sends the statements that wait for a party's receipt, the most urgent first, each with
// its envelope.
func (n *Node) outgoing(ctx context.Context, who *desk.Officer, r *desk.OutgoingRequest,
	send func(*desk.Reply) error) error {
	list, err := n.waitingFor(r)
	if err != nil {
		return err
	}
	if r.Left {
		return n.recordHanded(ctx, r.To, &list[0], who.Name)
	}
	for i := range list {
		v := &desk.OutgoingView{Statement: itemOf(&list[i]), Tendered: list[i].Time}
		if !r.List {
			if v.Envelope, err = n.envelope(r.To, list[i].Index, true); err != nil {
				return err
			}
		}
		if err := send(&desk.Reply{Outgoing: v}); err != nil {
			return err
		}
	}
	return nil
}

// recordHanded records that an envelope for a party without a log has left. A party with a log
// proves the arrival itself.
func (n *Node) recordHanded(ctx context.Context, to hotline.Party, o *ledger.Sent, by string) error {
	waits := false
	n.store.View(func(s *ledger.State) {
		waits = !s.KeepsLog(to) && slices.ContainsFunc(s.Outbox(to), func(x *ledger.Sent) bool { return x.ID == o.ID })
	})
	if !waits {
		return nil
	}
	handed := &hotline.Handed{Statement: o.ID, Index: o.Index, To: to, By: by}
	t := n.askLeader(ctx, &groupRequest{Command: &ledger.Command{Type: ledger.Hand, Handed: handed}})
	if t.Code == hotline.CodeDuplicate {
		// another envelope with the same statement left at this moment
		return nil
	}
	return t.Err()
}

func itemOf(o *ledger.Sent) desk.EnvelopeItem {
	return desk.EnvelopeItem{ID: o.ID, Kind: o.Kind, Status: o.Status, Precedence: o.Precedence}
}

// waitingFor returns the statement that the request names, or all that wait for the party's receipt
// and may travel in an envelope.
func (n *Node) waitingFor(r *desk.OutgoingRequest) (list []ledger.Sent, err error) {
	known := false
	n.store.View(func(s *ledger.State) {
		known = r.To != s.Self() && s.Directory(r.To) != nil
		for _, o := range s.ForEnvelopes(r.To) {
			if !o.Kind.ByLineAlone() {
				list = append(list, *o)
			}
		}
	})
	if !known {
		return nil, hotline.Refuse(hotline.CodeWrongAddressee, "%s is no other party with a directory", r.To)
	}
	if r.ID != "" {
		o, err := n.sentTo(r.To, r.ID)
		return []ledger.Sent{o}, err
	}
	slices.SortStableFunc(list, func(a, b ledger.Sent) int { return a.Urgency().Compare(b.Urgency()) })
	return list, nil
}

// sentTo returns the own statement with an id that begins with these digits. The statement must be
// addressed to party to.
func (n *Node) sentTo(to hotline.Party, digits string) (o ledger.Sent, err error) {
	i, err := n.find(digits)
	if err != nil {
		return o, err
	}
	st, e, content, err := n.store.Statement(i)
	if err != nil {
		return o, err
	}
	h := &st.Header
	if sent, ok := content.(*hotline.Sent); !ok || sent.SequenceFor(to) == 0 || h.Kind.ByLineAlone() {
		return o, hotline.Refuse(hotline.CodeReference, "%s %s is no own statement to %s that an envelope carries",
			h.Kind, st.ID.Short(), to)
	}
	return ledger.Sent{ID: st.ID, Kind: h.Kind, Status: h.Status, Precedence: h.Precedence, Index: i, Time: e.Time}, nil
}

// envelope seals the own statement at entry i to a party, with or without the documents that the
// entry names.
func (n *Node) envelope(to hotline.Party, i uint64, documents bool) ([]byte, error) {
	p, err := n.tenderFor(i)
	if err != nil {
		return nil, err
	}
	st, err := hotline.Parse(p.statement)
	if err != nil {
		return nil, err
	}
	sender, err := hotline.ParseSenderEntry(p.sender)
	if err != nil {
		return nil, err
	}
	head := hotline.EnvelopeHead{From: st.Header.From, To: to, Precedence: st.Header.Precedence}
	content := &hotline.EnvelopeContent{Delivery: &hotline.Delivery{Statement: p.statement,
		Sender: p.sender, Tender: p.tender}}
	var page *hotline.SignedDirectory
	n.store.View(func(s *ledger.State) {
		head.Convention, page = s.ConventionID(), s.Directory(to)
		if !documents {
			return
		}
		if v := sender.Sent.Convention; v > 1 {
			content.Documents = append(content.Documents, s.Conventions()[v-1].Raw)
		}
		if d := s.DirectoryNumber(s.Self(), sender.Sent.Directory); d != nil {
			content.Documents = append(content.Documents, d.Raw)
		}
	})
	return hotline.SealEnvelope(head, content, page.Sealing)
}

// incoming takes the documents and the content of an envelope that an officer or a gateway has
// brought. by is the name of the officer or of this node.
func (n *Node) incoming(ctx context.Context, by string, raw []byte) (*desk.IncomingView, error) {
	from, c, err := n.openEnvelope(raw)
	if err != nil {
		return nil, err
	}
	n.takeDocuments(ctx, from, c.Documents)
	v := &desk.IncomingView{From: from}
	for _, r := range c.Receipts {
		v.Receipted = append(v.Receipted, n.takeReceipt(ctx, r))
	}
	switch {
	case c.Delivery != nil:
		v.Statement, v.Receipt, err = n.takeDelivery(ctx, from, c.Delivery)
	case len(c.Statement) > 0:
		v.Statement, err = n.takeBrought(ctx, by, c.Statement)
	}
	return v, err
}

// takeBrought gives the statement of a party without a log to the group. An error means that the
// log does not hold the statement.
func (n *Node) takeBrought(ctx context.Context, by string, raw []byte) (*desk.EnvelopeItem, error) {
	c := &ledger.Command{Type: ledger.Bring, Statement: raw, By: by}
	st, err := c.ParseStatement()
	if err != nil {
		return nil, err
	}
	h := &st.Header
	n.store.View(func(s *ledger.State) { err = s.StillGives(h, n.now(), n.now()) })
	if err != nil {
		return nil, err
	}
	t := n.askLeader(ctx, &groupRequest{Command: c})
	return &desk.EnvelopeItem{ID: st.ID, Kind: h.Kind, Status: h.Status, Precedence: h.Precedence,
		Known: t.Existing}, t.Err()
}

// openEnvelope returns the sender and the content of an envelope for this party.
func (n *Node) openEnvelope(raw []byte) (from hotline.Party, c *hotline.EnvelopeContent, err error) {
	e, err := hotline.ParseEnvelope(raw)
	if err == nil {
		err = n.expects(&e.Head)
	}
	if err != nil {
		return "", nil, err
	}
	err = n.keys.group.Unseal(n.ownDirectory().Sealing.ID(), func(key *keys.SealingPrivate) (err error) {
		c, err = e.Open(key)
		return err
	})
	return e.Head.From, c, err
}

// expects refuses an envelope of another convention, to another party, or from no party.
func (n *Node) expects(h *hotline.EnvelopeHead) (err error) {
	n.store.View(func(s *ledger.State) {
		member := func(c *hotline.SignedConvention) bool { return c.Member(h.From) != nil }
		switch {
		case h.Convention != s.ConventionID():
			err = hotline.Refuse(hotline.CodeConvention, "the envelope is of another convention")
		case h.From == s.Self():
			err = hotline.Refuse(hotline.CodeWrongSender,
				"an envelope to %s came back: call %s, and bring the envelope on another way", h.To, h.To)
		case h.To != s.Self():
			err = hotline.Refuse(hotline.CodeWrongAddressee, "the envelope is for %s", h.To)
		case !slices.ContainsFunc(s.Conventions(), member):
			err = hotline.Refuse(hotline.CodeWrongSender, "%s is no party of the convention", h.From)
		}
	})
	return err
}

// takeDocuments gives the group the documents that it lacks. A refused document ends nothing: the
// delivery is judged without it.
func (n *Node) takeDocuments(ctx context.Context, from hotline.Party, list [][]byte) {
	for _, raw := range list {
		st, err := hotline.Parse(raw)
		if err == nil {
			n.store.View(func(s *ledger.State) { err = knownDocument(s, st) })
			if err != nil {
				continue
			}
			err = n.askLeader(ctx, &groupRequest{Command: &ledger.Command{Type: ledger.Document, Document: raw}}).Err()
		}
		if err != nil && hotline.CodeOf(err) != hotline.CodeOldNumber {
			n.log.Warn("a document in an envelope is refused", "from", from, "why", err)
		}
	}
}

// takeDelivery gives a delivery to the group. An error means that the log does not hold the
// statement.
func (n *Node) takeDelivery(ctx context.Context, from hotline.Party,
	d *hotline.Delivery) (*desk.EnvelopeItem, []byte, error) {
	st, err := hotline.Parse(d.Statement)
	if err != nil {
		return nil, nil, err
	}
	h := &st.Header
	item := &desk.EnvelopeItem{ID: st.ID, Kind: h.Kind, Status: h.Status, Precedence: h.Precedence}
	_, item.Known, _ = n.store.Find(st.ID)
	a := n.take(ctx, from, "envelope", d)
	if a.Code == "" {
		return item, a.Receipt, nil
	}
	if a.Need != nil {
		return nil, nil, needed(from, a.Need)
	}
	if n.rejected(ctx, st.ID, a.Code) {
		item.Code, item.Text = a.Code, a.Text
		return item, nil, nil
	}
	return nil, nil, &hotline.Refusal{Code: a.Code, Text: a.Text}
}

func needed(from hotline.Party, have *link.Need) error {
	return hotline.Refuse(hotline.CodeNeed,
		"the statement needs documents after directory %d of %s and version %d of the convention",
		have.Directory, from, have.Convention)
}

// rejected reports whether the log holds the statement with this code.
func (n *Node) rejected(ctx context.Context, id hotline.ID, code hotline.Code) bool {
	wait, cancel := context.WithTimeout(ctx, ownReadWait)
	defer cancel()
	// a node that is behind finds nothing, and the same envelope may come again
	_ = n.member.CatchUp(wait)
	i, ok, _ := n.store.Find(id)
	if !ok {
		return false
	}
	rec, err := n.store.Received(i)
	return err == nil && rec.Code == code
}

// takeReceipt gives a peer's receipt to the group.
func (n *Node) takeReceipt(ctx context.Context, raw []byte) (item desk.EnvelopeItem) {
	refuse := func(err error) desk.EnvelopeItem {
		t := refusal(err)
		item.Code, item.Text = t.Code, t.Text
		return item
	}
	r, err := hotline.ParseReceipt(raw)
	if err != nil {
		return refuse(err)
	}
	item.ID = r.Statement
	p, err := n.tenderFor(r.Of.Index)
	if err != nil {
		return refuse(err)
	}
	st, err := hotline.Parse(p.statement)
	if err != nil || st.ID != r.Statement {
		return refuse(hotline.Refuse(hotline.CodeReceipt, "the receipt names entry %d, which holds another statement",
			r.Of.Index))
	}
	item.Kind, item.Status, item.Precedence = st.Header.Kind, st.Header.Status, st.Header.Precedence
	t := n.askLeader(ctx, &groupRequest{Command: &ledger.Command{Type: ledger.Receipt, Receipt: raw, Tender: p.tender}})
	if item.Known = t.Code == hotline.CodeDuplicate; item.Known || t.Code == "" {
		return item
	}
	return refuse(t.Err())
}
