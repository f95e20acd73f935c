package archive

import (
	"slices"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/home"
)

// This file writes and reads what couriers carry for a party without a log (SPEC §5.5, §9.7).

// awaitingAcknowledgementFrom returns the 1-based positions of our statements that an envelope may
// still carry to a party: no person there has acknowledged them, and they are not stale.
func (a *archive) awaitingAcknowledgementFrom(addressee hotline.Party) (statementPositions []int) {
	oldest := a.Now() - hotline.Time(hotline.SettledMemory.Milliseconds())
	for i := range a.list {
		h := &a.list[i].st.Header
		if done, _ := a.isAcknowledgedBy(addressee, a.list[i].st); h.From == a.Party &&
			slices.Contains(h.To, addressee) && h.Issued > oldest && !done {
			statementPositions = append(statementPositions, i+1)
		}
	}
	return statementPositions
}

func (a *archive) sendEnvelopes(r *desk.OutgoingRequest, send func(*desk.Reply) error) error {
	if r.To == a.Party || a.docs.Directory(r.To) == nil {
		return hotline.Refuse(hotline.CodeWrongAddressee, "%s is no other party with a directory", r.To)
	}
	numbers := a.awaitingAcknowledgementFrom(r.To)
	if r.ID != "" {
		number, err := a.findByIDPrefix(r.ID)
		if err != nil {
			return err
		}
		if h := &a.list[number-1].st.Header; h.From != a.Party || !slices.Contains(h.To, r.To) {
			return hotline.Refuse(hotline.CodeReference, "%s %s is not a statement of ours to %s", h.Kind,
				a.list[number-1].st.ID.Short(), r.To)
		}
		numbers = []int{number}
	}
	for _, number := range numbers {
		x := &a.list[number-1]
		v := &desk.OutgoingView{Statement: envelopeItem(x.st), Tendered: x.At}
		if !r.List {
			var err error
			if v.Envelope, err = a.sealEnvelope(x.st, r.To); err != nil {
				return err
			}
		}
		if err := send(&desk.Reply{Outgoing: v}); err != nil {
			return err
		}
	}
	return nil
}

func envelopeItem(st *hotline.Statement) desk.EnvelopeItem {
	h := &st.Header
	return desk.EnvelopeItem{ID: st.ID, Kind: h.Kind, Status: h.Status, Precedence: h.Precedence}
}

// sealEnvelope returns an envelope with a statement and our newest directory.
func (a *archive) sealEnvelope(st *hotline.Statement, to hotline.Party) ([]byte, error) {
	head := hotline.EnvelopeHead{From: a.Party, To: to, Convention: a.docs.Convention().ID,
		Precedence: st.Header.Precedence}
	content := &hotline.EnvelopeContent{Documents: [][]byte{a.docs.Directory(a.Party).Raw}, Statement: st.Raw}
	return hotline.SealEnvelope(head, content, a.docs.Directory(to).Sealing)
}

// acceptEnvelope opens an envelope and stores its statement, unless that is already known.
func (a *archive) acceptEnvelope(raw []byte) (*desk.Reply, error) {
	e, err := hotline.ParseEnvelope(raw)
	if err != nil {
		return nil, err
	}
	switch {
	case e.Head.Convention != a.docs.Convention().ID:
		return nil, hotline.Refuse(hotline.CodeConvention, "the envelope is of another convention")
	case e.Head.To != a.Party:
		return nil, hotline.Refuse(hotline.CodeWrongAddressee, "the envelope is for %s", e.Head.To)
	}
	c, err := e.Open(a.Sealing)
	if hotline.CodeOf(err) == hotline.CodeUnreadable && len(a.Rotated.IDs(keys.PurposeSealing, true)) > 0 {
		err = a.Rotated.Unseal(a.docs.Directory(a.Party).Sealing.ID(), func(key *keys.SealingPrivate) (err error) {
			c, err = e.Open(key)
			return err
		})
	}
	if err != nil {
		return nil, err
	}
	for _, document := range c.Documents {
		// Ignore documents that are already known or invalid; the statement is then verified
		// against those that we have.
		_ = a.publishDocument(document)
	}
	x := archivedStatement{Archived: hotline.Archived{At: a.Now()}}
	switch {
	case c.Delivery != nil:
		x.Statement, x.Tender = c.Delivery.Statement, c.Delivery.Tender
		x.st, err = a.verifyDelivery(c.Delivery)
	case len(c.Statement) > 0:
		x.Statement = c.Statement
		if x.st, err = hotline.Parse(c.Statement); err == nil {
			err = a.verifyStatement(x.st)
		}
	default:
		err = hotline.Refuse(hotline.CodeReceipt,
			"the envelope holds receipts, and %s keeps no log that they could be for", a.Party)
	}
	if err != nil {
		return nil, err
	}
	item := envelopeItem(x.st)
	if item.Known = a.findStatementPosition(x.st.ID) > 0; !item.Known {
		_, err = a.storeStatement(x)
	}
	return &desk.Reply{Incoming: &desk.IncomingView{From: e.Head.From, Statement: &item}}, err
}

// verifyDelivery returns the statement of a delivery after a check of its signatures and of the
// tender.
func (a *archive) verifyDelivery(d *hotline.Delivery) (*hotline.Statement, error) {
	st, err := hotline.Parse(d.Statement)
	if err != nil {
		return nil, err
	}
	sender, err := hotline.ParseSenderEntry(d.Sender)
	if err != nil {
		return nil, err
	}
	tender, err := hotline.ParseReceipt(d.Tender)
	if err != nil {
		return nil, err
	}
	from := st.Header.From
	i := slices.IndexFunc(a.docs.Directories[from],
		func(x *hotline.SignedDirectory) bool { return x.Number == sender.Sent.Directory })
	if i < 0 {
		return nil, hotline.Refuse(hotline.CodeNeed, "directory %d of %s is not here", sender.Sent.Directory, from)
	}
	directory := a.docs.Directories[from][i]
	if err := st.Verify(home.KeyFinder(a.docs, from)); err != nil {
		return nil, err
	}
	if err := directory.CheckAuthors(st, sender.Time); err != nil {
		return nil, err
	}
	return st, hotline.VerifyTender(tender, st, sender, a.docs.Convention().ID, directory.Log)
}

// A party without a log keeps sealed attachments next to its statements (SPEC §9.9). Couriers carry
// them together with the envelopes.

// fileDir is the archive's subdirectory for sealed files.
const fileDir = "files"

// storeFilePiece stores a piece of a sealed file.
func (a *archive) storeFilePiece(r *desk.KeepRequest) (*desk.Reply, error) {
	held, err := a.files.Add(r.Name, r.Size, r.From, r.Piece)
	return &desk.Reply{Keep: &desk.KeepView{Held: held}}, err
}

// readFilePiece returns the next bytes of a sealed file.
func (a *archive) readFilePiece(r *desk.PieceRequest) (*desk.Reply, error) {
	piece, err := a.files.Piece(r.Name, r.From, hotline.DeskPiece)
	return &desk.Reply{Piece: &desk.PieceView{Bytes: piece}}, err
}

// listFiles sends the files that the statements here name, newest first.
func (a *archive) listFiles(send func(*desk.Reply) error) error {
	for _, x := range slices.Backward(a.list) {
		if x.st.Header.Kind != hotline.KindEvidence {
			continue
		}
		raw, blind, err := a.decryptBody(x.st)
		if err != nil {
			continue
		}
		body, err := history.OpenBody(x.st, raw, blind)
		if e, ok := body.(*hotline.Evidence); err == nil && ok && e.File != nil && e.File.Sealed != nil {
			held, whole := a.files.Held(e.File.Sealed.Hash)
			v := &desk.FileView{Statement: x.st.ID, From: x.st.Header.From, Since: x.At, Name: e.File.Name,
				Size: e.File.Size, TLP: e.File.TLP,
				Sealed: e.File.Sealed.Hash, Total: e.File.Sealed.Size, Held: held, Whole: whole}
			if err := send(&desk.Reply{File: v}); err != nil {
				return err
			}
		}
	}
	return nil
}
