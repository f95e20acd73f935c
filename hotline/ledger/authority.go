package ledger

import (
	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
)

// hasRevokedAuthor reports whether the newest directory no longer allows one of the authors to
// sign.
func hasRevokedAuthor(st *hotline.Statement, newest *hotline.SignedDirectory) bool {
	if st.Header.Kind.Rules().Class == hotline.ByGroup {
		return st.Header.Authors[0] != newest.ServiceID()
	}
	for _, key := range st.Header.Authors {
		if o := newest.Officer(key); o == nil || o.Revoked != 0 {
			return true
		}
	}
	return false
}

// checkConventionVersion checks the convention version v that a statement names. It must be the
// version in force or, until the overlap ends, the one before.
func (s *State) checkConventionVersion(v, inForce uint64, t hotline.Time) error {
	if inForce == 0 || inForce > uint64(len(s.conventions)) {
		return hotline.Refuse(hotline.CodeConvention, "version %d of the convention is unknown here", inForce)
	}
	c := s.conventions[inForce-1]
	if v == inForce || (v == inForce-1 && t < previousVersionExpiry(c)) {
		return nil
	}
	return hotline.Refuse(hotline.CodeConvention,
		"the statement was drafted under version %d of the convention, but version %d is in force: draft it again",
		v, inForce)
}

// Verify checks every signature and proof in a command against the known documents. It changes
// nothing. The leader calls it before proposing, the other nodes after the commit, and an auditor
// for every entry. own looks up the local statement that a receipt refers to.
//
// A failure is not answered with a signed reject, because the sender is not authenticated. The
// caller returns the code and counts the failure.
func (s *State) Verify(c *Command, own func(index uint64) (*Own, error)) error {
	switch c.Type {
	case Submit, Draft:
		st, err := c.ParseStatement()
		if err != nil {
			return err
		}
		if err := s.verifyStatement(st); err != nil || len(c.Anchor) == 0 {
			return err
		}
		a, err := hotline.ParseAnchor(c.Anchor)
		if err != nil {
			return err
		}
		return s.verifyAnchor(a)
	case Receive:
		return s.verifyPeerStatementAndTender(c)
	case Bring:
		st, err := c.ParseStatement()
		if err == nil {
			err = s.checkLoglessPartyStatement(st)
		}
		if err != nil {
			return err
		}
		return s.verifyStatement(st)
	case Receipt:
		return s.verifyReceipt(c, own)
	case Note:
		return s.verifyNote(c)
	case Cosign:
		return s.verifyCheckpointToCosign(c)
	case Witness:
		return s.verifyWitnessedCheckpoints(c.Witnessed)
	}
	return nil
}

func (s *State) verifyStatement(st *hotline.Statement) error {
	from := st.Header.From
	if st.Header.Convention != s.convention {
		return hotline.Refuse(hotline.CodeConvention,
			"the statement belongs to another convention than this log: draft it under the convention of this log")
	}
	lookup := func(id keys.ID) (keys.Public, bool) { return s.Key(from, id) }
	if err := st.Verify(lookup); err != nil {
		return err
	}
	if st.Header.Kind != hotline.KindAutomaticAlert {
		return nil
	}
	inner, err := embeddedAssessment(st)
	if err != nil {
		return err
	}
	return inner.Verify(lookup)
}

func (s *State) verifyPeerStatementAndTender(c *Command) error {
	st, err := c.ParseStatement()
	if err != nil {
		return err
	}
	sender, err := c.ParseSender()
	if err != nil {
		return err
	}
	tender, err := c.ParseTender()
	if err != nil {
		return err
	}
	generation, err := s.checkSender(st, sender)
	if err != nil {
		return err
	}
	// Verify the statement before its tender, so that a damaged copy gets the right error code.
	if err := s.verifyStatement(st); err != nil {
		return err
	}
	if tender.Generation != generation {
		return hotline.Refuse(hotline.CodeTender, "the tender has generation %d, but its directory has generation %d",
			tender.Generation, generation)
	}
	d := s.DirectoryNumber(st.Header.From, sender.Sent.Directory)
	if err := hotline.VerifyTender(tender, st, sender, s.convention, d.Log); err != nil ||
		len(sender.Sent.Anchor) == 0 {
		return err
	}
	return verifyPeerAnchor(sender, tender, d.Log)
}

// Own is one of our statements with its SenderEntry, which together are needed to verify a receipt
// for it.
type Own struct {
	Statement *hotline.Statement
	Sender    []byte // an encoded hotline.SenderEntry
}

// ReadOwn decodes the leaf of a local statement.
func ReadOwn(sentEntry []byte) (*Own, error) {
	e, content, err := hotline.DecodeEntry(sentEntry)
	if err != nil {
		return nil, err
	}
	sent, ok := content.(*hotline.Sent)
	if !ok {
		return nil, hotline.Refuse(hotline.CodeReceipt, "the entry behind the receipt holds no statement of ours")
	}
	st, err := hotline.Parse(sent.Statement)
	if err != nil {
		return nil, err
	}
	return OwnOf(st, e, sent), nil
}

// OwnOf pairs one of our statements with its encoded sender entry, which is needed to verify a
// receipt for it.
func OwnOf(localStatement *hotline.Statement, e *hotline.Entry, sent *hotline.Sent) *Own {
	return &Own{localStatement, hotline.MustMarshal(hotline.SenderEntryOf(e, sent))}
}

func (s *State) verifyReceipt(c *Command, sentStatementAt func(index uint64) (*Own, error)) error {
	rc, err := c.parseReceipt()
	if err != nil {
		return err
	}
	if rc.Of == nil {
		return hotline.Refuse(hotline.CodeReceipt, "the receipt names no entry of the sender: it is a tender")
	}
	o, err := sentStatementAt(rc.Of.Index)
	if err != nil {
		return hotline.Refuse(hotline.CodeReceipt, "our entry %d: %v", rc.Of.Index, err)
	}
	// A receipt is signed with the log key in force at its entry but names no directory. So try
	// each remembered log key of its generation.
	var last error = hotline.Refuse(hotline.CodeReceipt,
		"no known directory of %s opens generation %d of its log: fetch its newest directory", rc.Party, rc.Generation)
	list := s.directories[rc.Party]
	for i := len(list) - 1; i >= 0; i-- {
		if list[i].Generation != rc.Generation || i < len(list)-1 && list[i].Log == list[i+1].Log &&
			list[i].Generation == list[i+1].Generation {
			continue
		}
		last = hotline.VerifyReceipt(rc, rc.Party, o.Statement, rc.Of.Index, s.generation, o.Sender,
			c.Tender, s.convention, list[i].Log)
		if last == nil {
			return nil
		}
	}
	return last
}

// embeddedAssessment returns the assessment that an automatic alert carries.
func embeddedAssessment(st *hotline.Statement) (*hotline.Statement, error) {
	body, err := st.OpenBody()
	if err != nil {
		return nil, err
	}
	inner, err := hotline.Parse(body.(*hotline.AutomaticAlert).Assessment)
	if err != nil {
		return nil, err
	}
	h, ih := &st.Header, &inner.Header
	switch {
	case ih.From != h.From || ih.Convention != h.Convention || ih.Status != h.Status:
		return nil, hotline.Refuse(hotline.CodeStatus,
			"the embedded assessment is of another party, convention or status")
	case h.Re == nil || *h.Re != inner.ID || ih.Case == nil || *ih.Case != *h.Case:
		return nil, hotline.Refuse(hotline.CodeReference, "the alert names another assessment than the embedded one")
	}
	return inner, nil
}
