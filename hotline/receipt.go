package hotline

import (
	"errors"
	"slices"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/crypto/seal"
	"example.org/hotline/crypto/tlog"
)

// Claims are the protected content of a tender or receipt: a COSE Receipt (RFC 9942) for the entry
// at Index in the tree of size Index+1 (CORE §8). The log key in force at that entry signs them.
// RFC 9942 signs only the root, and one proof can verify under several tree sizes, so the claims
// also state the index and the time.
type Claims struct {
	Party      Party  `cbor:"1,keyasint" json:"party"` // owner of the log
	Generation uint64 `cbor:"2,keyasint" json:"generation"`
	Statement  ID     `cbor:"3,keyasint" json:"statement"`
	Index      uint64 `cbor:"4,keyasint" json:"index"`
	Time       Time   `cbor:"5,keyasint" json:"time"`
	Voters     uint64 `cbor:"6,keyasint" json:"voters"`
	// identifies the receipted statement; nil in a tender
	Of *Of `cbor:"7,keyasint,omitempty" json:"of"`
}

// Of identifies the entry in the sender's log that a receipt confirms.
type Of struct {
	Party      Party    `cbor:"1,keyasint" json:"party"`
	Generation uint64   `cbor:"2,keyasint" json:"generation"`
	Index      uint64   `cbor:"3,keyasint" json:"index"`
	Sequence   uint64   `cbor:"4,keyasint" json:"sequence"`
	Salt       [16]byte `cbor:"5,keyasint" json:"salt"` // salt of the receiver's leaf
	Marks      Marks    `cbor:"6,keyasint,omitempty" json:"marks"`
}

// Receipt is a parsed tender or receipt.
type Receipt struct {
	Claims
	Raw   []byte
	proof *seal.Receipt
}

// receiptAAD returns the external additional data of a receipt's signature: [domain, protocol,
// convention] (CORE §3.3).
func receiptAAD(convention ID) []byte {
	return MustMarshal([]any{DomainReceipt, uint64(Protocol), convention})
}

// SignReceipt returns the tender or receipt with these claims. Log signatures are deterministic, so
// equal arguments give equal bytes.
func SignReceipt(c Claims, convention ID, root tlog.Hash, path []tlog.Hash, log keys.Signer) ([]byte, error) {
	claims, err := Marshal(&c)
	if err != nil {
		return nil, err
	}
	proof := seal.InclusionProof{Size: c.Index + 1, Index: c.Index, Path: path}
	return seal.SignReceipt(claims, root, proof, receiptAAD(convention), log)
}

// ParseReceipt decodes a tender or receipt strictly, and verifies no signature.
func ParseReceipt(raw []byte) (*Receipt, error) {
	p, err := seal.ParseReceipt(raw, MaxReceipt)
	if errors.Is(err, seal.ErrTooLarge) {
		return nil, Refuse(CodeTooLarge, "%v", err)
	}
	if err != nil {
		return nil, Refuse(CodeMalformed, "receipt: %v", err)
	}
	r := &Receipt{Raw: raw, proof: p}
	if err := unmarshalPart("receipt", p.Claims, &r.Claims, MaxReceipt); err != nil {
		return nil, err
	}
	if !r.Party.Valid() || r.Generation == 0 || r.Time <= 0 || r.Voters == 0 {
		return nil, Refuse(CodeMalformed, "receipt: a claim is out of range")
	}
	if r.Of != nil && (!r.Of.Party.Valid() || r.Of.Generation == 0 || r.Of.Sequence == 0 ||
		!r.Of.Marks.hasOnlyDefinedBits()) {
		return nil, Refuse(CodeMalformed, "receipt: a claim about the sender is out of range")
	}
	if p.Proof.Index != r.Index || p.Proof.Size != r.Index+1 {
		return nil, Refuse(CodeMalformed, "receipt: proof of index %d in size %d for entry %d",
			p.Proof.Index, p.Proof.Size, r.Index)
	}
	return r, nil
}

// Verify checks that the log key has signed a tree with this leaf at Index, and returns the root of
// that tree, whose size is Index+1.
func (r *Receipt) Verify(leaf tlog.Hash, convention ID, log keys.Public) (tlog.Hash, error) {
	root, err := r.Root(leaf)
	if err != nil {
		return tlog.Hash{}, err
	}
	if r.VerifyRoot(root, convention, log) != nil {
		return root, Refuse(CodeReceipt,
			"signature does not verify for entry %d, rebuilt with leaf hash %x: compare the entry, its path and the log key",
			r.Index, leaf[:8])
	}
	return root, nil
}

// Root computes the root of the tree of size Index+1 from the leaf and the inclusion proof. Use
// VerifyRoot to check that the root is signed.
func (r *Receipt) Root(leaf tlog.Hash) (tlog.Hash, error) {
	root, err := tlog.RootFromInclusion(r.proof.Proof.Size, r.Index, leaf, r.proof.Proof.Path)
	if err != nil {
		return tlog.Hash{}, Refuse(CodeReceipt, "%v", err)
	}
	return root, nil
}

// VerifyRoot checks the log key's signature over the claims and this root.
func (r *Receipt) VerifyRoot(root tlog.Hash, convention ID, log keys.Public) error {
	if err := r.proof.Verify(root, receiptAAD(convention), log); err != nil {
		return Refuse(CodeReceipt, "%v", err)
	}
	return nil
}

// VerifyTender checks that the sender's log holds the statement in this entry (CORE §8.2). log is
// the sender's log key in the directory in force at that entry.
func VerifyTender(t *Receipt, st *Statement, s *SenderEntry, convention ID, log keys.Public) error {
	leaf, err := TenderedLeaf(t, st, s)
	if err != nil {
		return err
	}
	if _, err := t.Verify(leaf, convention, log); err != nil {
		return Refuse(CodeTender, "%v", err)
	}
	return nil
}

// TenderedLeaf checks that a tender matches the statement and the sender's entry, and returns the
// sender's leaf hash. Pass the hash to Receipt.Verify to check the proof and the signature.
func TenderedLeaf(t *Receipt, st *Statement, s *SenderEntry) (leaf tlog.Hash, err error) {
	switch {
	case t.Of != nil:
		return leaf, Refuse(CodeTender, "this is a receipt, not a tender")
	case t.Party != st.Header.From:
		return leaf, Refuse(CodeTender, "tender of %s for a statement of %s", t.Party, st.Header.From)
	case t.Statement != st.ID:
		return leaf, Refuse(CodeTender, "tender for another statement")
	case t.Time != s.Time || t.Voters != s.Sent.Voters:
		return leaf, Refuse(CodeTender, "tender and sender's entry disagree on time or voters")
	case len(s.Sent.Sequences) != len(st.Header.To):
		return leaf, Refuse(CodeTender, "sequences do not fit the addressees")
	}
	for i, q := range s.Sent.Sequences {
		if q.To != st.Header.To[i] || q.N == 0 {
			return leaf, Refuse(CodeTender, "sequences do not fit the addressees")
		}
	}
	if !s.Scope.coversStatement(st) {
		return leaf, Refuse(CodeTender, "the scope of the sender's entry leaves out the case or a party")
	}
	return s.Leaf(st.Raw)
}

// coversStatement reports whether the scope includes the statement's case, sender and addressees.
// With a smaller scope a sender could leave the entry out of a part of its log (CORE §7.3).
func (s *Scope) coversStatement(st *Statement) bool {
	h, in := &st.Header, st.InCase()
	if in == nil && s.Class != ScopePair || in != nil && (s.Case == nil || *s.Case != *in) {
		return false
	}
	for _, p := range h.To {
		if !slices.Contains(s.Parties, p) {
			return false
		}
	}
	return slices.Contains(s.Parties, h.From)
}

// ReceivedEntry returns the receiver's leaf for a delivered statement. The receiver logs it; the
// sender checks the receipt with it. self is the receiver.
func ReceivedEntry(self Party, st *Statement, senderEntry, tender []byte, at Time, salt [16]byte,
	code Code, marks Marks, voters uint64) ([]byte, error) {
	return EncodeEntry(EntryReceived, at, salt, ReceivedScope(self, st), Outside, &Received{
		Statement: st.Raw, Sender: senderEntry, Tender: tender, Code: code, Marks: marks, Voters: voters})
}

// ReceivedScope returns the scope of a received statement: the two parties, and the statement's
// case if it has one.
func ReceivedScope(self Party, st *Statement) Scope {
	if in := st.InCase(); in != nil {
		return CaseScope(*in, self, st.Header.From)
	}
	return PairScope(self, st.Header.From)
}

// VerifyReceipt checks the receipt of party from for a local statement: the party's log holds
// exactly these bytes under this sequence number (CORE §8.3). index and generation belong to the
// local entry; senderEntry and tender were sent with the statement.
func VerifyReceipt(r *Receipt, from Party, st *Statement, index, generation uint64, senderEntry, tender []byte,
	convention ID, log keys.Public) error {
	s, err := ParseSenderEntry(senderEntry)
	if err != nil {
		return err
	}
	leaf, err := ReceiptedLeaf(r, from, st, index, generation, s, senderEntry, tender)
	if err != nil {
		return err
	}
	_, err = r.Verify(leaf, convention, log)
	return err
}

// ReceiptedLeaf checks a receipt except for its inclusion proof and signature, and returns the
// receiver's leaf hash. The arguments are those of VerifyReceipt; s is the decoded senderEntry.
func ReceiptedLeaf(r *Receipt, from Party, st *Statement, index, generation uint64, s *SenderEntry,
	senderEntry, tender []byte) (leaf tlog.Hash, err error) {
	want := Of{Party: st.Header.From, Generation: generation, Index: index, Sequence: s.Sent.SequenceFor(from)}
	switch {
	case r.Of == nil:
		return leaf, Refuse(CodeReceipt, "this is a tender, not a receipt")
	case r.Party != from:
		return leaf, Refuse(CodeReceipt, "receipt of %s from %s", r.Party, from)
	case r.Statement != st.ID:
		return leaf, Refuse(CodeReceipt, "receipt for another statement")
	case r.Of.Party != want.Party || r.Of.Generation != want.Generation || r.Of.Index != want.Index ||
		r.Of.Sequence != want.Sequence:
		return leaf, Refuse(CodeReceipt, "receipt for entry %d of %s, sequence %d; sent was entry %d, sequence %d",
			r.Of.Index, r.Of.Party, r.Of.Sequence, want.Index, want.Sequence)
	}
	return hashEntry(&Entry{Type: EntryReceived, Time: r.Time, Salt: r.Of.Salt, Scope: ReceivedScope(from, st),
		Cause: Outside}, &Received{
		Statement: st.Raw, Sender: senderEntry, Tender: tender, Marks: r.Of.Marks, Voters: r.Voters})
}
