package main

import (
	"math/bits"
	"slices"

	"golang.org/x/mod/sumdb/tlog"
)

// coseReceipt is a tender or a receipt on the wire (CORE §8.1).
type coseReceipt struct {
	_           struct{} `cbor:",toarray"`
	Protected   []byte
	Unprotected struct {
		Proofs struct {
			Inclusion [1][]byte `cbor:"-1,keyasint"`
		} `cbor:"396,keyasint"`
	}
	Payload   *struct{}
	Signature [64]byte
}

type receiptProtected struct {
	Alg    int    `cbor:"1,keyasint"`
	Tree   int    `cbor:"395,keyasint"`
	Claims claims `cbor:"-70002,keyasint"`
}

type claims struct {
	Party      string     `cbor:"1,keyasint"`
	Generation uint64     `cbor:"2,keyasint"`
	Statement  hash       `cbor:"3,keyasint"`
	Index      int64      `cbor:"4,keyasint"`
	Time       int64      `cbor:"5,keyasint"`
	Voters     uint64     `cbor:"6,keyasint"`
	Of         *receiptOf `cbor:"7,keyasint,omitempty"`
}

type receiptOf struct {
	Sender     string   `cbor:"1,keyasint"`
	Generation uint64   `cbor:"2,keyasint"`
	Index      int64    `cbor:"3,keyasint"`
	Sequence   uint64   `cbor:"4,keyasint"`
	Salt       [16]byte `cbor:"5,keyasint"`
	Marks      uint64   `cbor:"6,keyasint,omitempty"`
}

type inclusion struct {
	_           struct{} `cbor:",toarray"`
	Size, Index int64
	Path        []tlog.Hash
}

// A proof is a parsed tender or receipt.
type proof struct {
	claims
	cose coseReceipt
	path []tlog.Hash
}

func (r *coseReceipt) toSign(convention, root hash) []byte {
	return array("Signature1", r.Protected, array("hotline/receipt", 1, convention), root)
}

// prove gives the same bytes each time (CORE §8.1 rule 3), so they need not be stored.
func (n *node) prove(index, time int64, id hash, of *receiptOf) []byte {
	c := claims{n.me.Party, ourGeneration, id, index, time, ourVoters, of}
	r := coseReceipt{Protected: encode(receiptProtected{algEd25519, 1, c})}
	path := must(tlog.ProveRecord(index+1, index, n.log))
	r.Unprotected.Proofs.Inclusion[0] = array(index+1, index, path)
	r.Signature = [64]byte(n.me.Log.sign(r.toSign(n.conventionID, n.log.root(index+1))))
	return encodeTagged(tagSign1, r)
}

func parseProof(raw []byte) (*proof, error) {
	var (
		r  coseReceipt
		p  receiptProtected
		in inclusion
	)
	if decodeTagged(tagSign1, raw, &r) != nil || decode(r.Protected, &p) != nil ||
		decode(r.Unprotected.Proofs.Inclusion[0], &in) != nil {
		return nil, malformed
	}
	c := p.Claims
	if r.Payload != nil || p.Alg != algEd25519 || p.Tree != 1 || c.Time < 1 || c.Voters < 1 ||
		in.Index != c.Index || in.Size != c.Index+1 || in.Size < 1 ||
		c.Of != nil && c.Of.Marks > 7 {
		return nil, malformed
	}
	return &proof{c, r, in.Path}, nil
}

// root relies on the leaf being the last of its tree: every sibling is on the left.
func (p *proof) root(leaf hash) hash {
	for _, sibling := range p.path {
		leaf = tlog.NodeHash(sibling, leaf)
	}
	return leaf
}

func (p *proof) proves(convention, leaf hash, logKeys ...publicKey) bool {
	message := p.cose.toSign(convention, p.root(leaf))
	signs := func(k publicKey) bool { return k.verify(message, p.cose.Signature[:]) }
	return len(p.path) == bits.OnesCount64(uint64(p.Index)) && slices.ContainsFunc(logKeys, signs)
}

// A parcel is a parsed delivery.
type parcel struct {
	*statement
	wire   delivery
	entry  senderEntry
	tender *proof
}

func parseDelivery(d delivery) (p *parcel, err error) {
	p = &parcel{wire: d}
	if p.statement, err = parseStatement(d.Statement); err != nil {
		return nil, err
	}
	e := &p.entry
	if decode(d.Entry, e) != nil || e.Cause > 1 || !sorted(e.Scope.Parties) ||
		e.Sent.Statement != nil || e.Sent.Marks > 7 || len(e.Sent.Anchor) > 1024 {
		return nil, malformed
	}
	p.tender, err = parseProof(d.Tender)
	return p, err
}

// sequenceFor needs an addressee, and a checked tender.
func (p *parcel) sequenceFor(party string) uint64 {
	return p.entry.Sent.Sequences[slices.Index(p.To, party)].N
}

// checkTender checks CORE §8.2 by the directory that the sender's entry names.
func (p *parcel) checkTender(d *directory) error {
	t, e, want := p.tender, p.entry, p.scope(p.entry.Scope.Parties...)
	e.Sent.Statement = p.raw
	names := func(s sequence, to string) bool { return s.To == to && s.N > 0 }
	if t.claims != (claims{p.From, d.Generation, p.id(), t.Index, e.Time, e.Sent.Voters, nil}) ||
		!slices.EqualFunc(e.Sent.Sequences, p.To, names) ||
		!subset(p.parties(), e.Scope.Parties) || !slices.Equal(encode(e.Scope), encode(want)) ||
		!t.proves(p.Convention, leaf(entrySent, e.entryHead, e.Sent), d.Log) {
		return refusal("tender")
	}
	return nil
}

func (p *parcel) receiptOf(to string, salt [16]byte, marks uint64) receiptOf {
	return receiptOf{p.From, p.tender.Generation, p.tender.Index, p.sequenceFor(to), salt, marks}
}

// checkReceipt rebuilds the entry that the addressee must have logged (CORE §8.3).
func (p *parcel) checkReceipt(r *proof, to string, logKeys ...publicKey) error {
	if r.Of == nil || r.Party != to || r.Statement != p.id() ||
		*r.Of != p.receiptOf(to, r.Of.Salt, r.Of.Marks) {
		return refusal("receipt")
	}
	h := entryHead{Time: r.Time, Salt: r.Of.Salt, Scope: p.scope(p.From, to)}
	content := received{delivery: p.wire, Marks: r.Of.Marks, Voters: r.Voters}
	if !r.proves(p.Convention, leaf(entryReceived, h, content), logKeys...) {
		return refusal("receipt")
	}
	return nil
}
