package conform

import (
	"context"
	"maps"
	"slices"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/crypto/seal"
	"example.org/hotline/crypto/tlog"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/testnet/light"
)

// forgery is a delivery in its parts. It is put together without any check, and each later step
// signs what the earlier ones have made. So a fault breaks one rule, and no other rule hides a
// peer's failure to check that one.
type forgery struct {
	*session
	keys    *hotlinetest.Party
	kind    hotline.Kind // of the statement that it began as
	header  hotline.Header
	payload []byte
	signers []keys.Signer
	aad     []byte // nil: that of the header
	prover  prover

	// These change the result of a step, if they are set.
	protected func([]byte) []byte
	message   func(*coseSign)
	statement func([]byte) []byte
	entry     func(*hotline.SenderEntry)
	claims    func(*hotline.Claims)
}

// coseSign is a statement without its tag (CORE §3.1).
type coseSign struct {
	_           struct{} `cbor:",toarray"`
	Protected   []byte
	Unprotected map[int][]byte
	Payload     []byte
	Signatures  []coseSignature
}

type coseSignature struct {
	_           struct{} `cbor:",toarray"`
	Protected   []byte
	Unprotected struct{}
	Bytes       []byte
}

// forge takes one of the tester's statements apart.
func (s *session) forge(st *hotline.Statement) *forgery {
	f := s.newForgery(st.Header, slices.Clone(st.Payload))
	held := slices.AppendSeq([]*keys.Private{f.keys.Service}, maps.Values(f.keys.Officers))
	for _, id := range st.Header.Authors {
		isAuthor := func(k *keys.Private) bool { return k.Public().ID() == id }
		f.signers = append(f.signers, held[slices.IndexFunc(held, isAuthor)])
	}
	return f
}

func (s *session) newForgery(h hotline.Header, payload []byte) *forgery {
	return &forgery{session: s, keys: s.us.Keys(), kind: h.Kind, header: h, payload: payload, prover: s.newProver()}
}

// signedBy makes these keys the authors.
func (f *forgery) signedBy(signers ...keys.Signer) {
	f.signers, f.header.Authors = signers, nil
	for _, key := range signers {
		f.header.Authors = append(f.header.Authors, key.Public().ID())
	}
}

// signedAt makes the officers at these posts the authors.
func (f *forgery) signedAt(posts ...string) {
	var signers []keys.Signer
	for _, post := range posts {
		signers = append(signers, f.keys.Officer(post))
	}
	f.signedBy(signers...)
}

// sign returns the statement.
func (f *forgery) sign() *hotline.Statement {
	m := &coseSign{Unprotected: map[int][]byte{}, Payload: f.payload, Signatures: []coseSignature{},
		Protected: hotline.MustMarshal(map[int]any{2: []int{hotline.HeaderLabel}, hotline.HeaderLabel: &f.header})}
	if f.protected != nil {
		m.Protected = f.protected(m.Protected)
	}
	aad := f.aad
	if aad == nil {
		aad = hotline.AAD(f.header.Convention, f.header.Status)
	}
	for _, key := range f.signers {
		algorithm := algorithmHeader(key.Public().Algorithm())
		signature := must(key.Sign(hotline.MustMarshal([]any{"Signature", m.Protected, algorithm, aad, m.Payload})))
		m.Signatures = append(m.Signatures, coseSignature{Protected: algorithm, Bytes: signature})
	}
	change(f.message, m)
	const tag98 = "\xd8\x62"
	st := &hotline.Statement{Raw: append([]byte(tag98), hotline.MustMarshal(m)...), Header: f.header,
		ID: seal.ID(hotline.DomainStatement, m.Protected, m.Payload)}
	if st.Header.Kind = f.kind; f.statement != nil {
		st.Raw = f.statement(st.Raw)
	}
	return st
}

func algorithmHeader(a keys.Algorithm) []byte { return hotline.MustMarshal(map[int]int{1: int(a)}) }

func change[T any](how func(*T), v *T) {
	if how != nil {
		how(v)
	}
}

// tender logs the statement under a sequence, and returns its delivery.
func (f *forgery) tender(sequence uint64) *light.Delivery {
	st := f.sign()
	e := &hotline.SenderEntry{Time: light.Now(), Salt: [16]byte(st.ID[:]), Scope: hotlinetest.SentScope(st),
		Sent: hotline.Sent{Directory: f.keys.Number, Convention: f.keys.Convention.Version, Voters: 1}}
	for _, to := range st.Header.To {
		e.Sent.Sequences = append(e.Sent.Sequences, hotline.Sequence{To: to, N: sequence})
	}
	change(f.entry, e)
	sent := e.Sent
	sent.Statement = st.Raw
	tree := f.us.Append(hotline.MustMarshal([]any{hotline.EntrySent, e.Time, e.Salt, &e.Scope, e.Cause, &sent}))
	c := hotline.Claims{Party: st.Header.From, Generation: 1, Statement: st.ID, Index: tree.Size - 1, Time: e.Time, Voters: 1}
	change(f.claims, &c)
	return &light.Delivery{To: f.peer, Sequence: sequence, Delivery: hotlinetest.Delivery{
		Statement: st, Sender: hotline.MustMarshal(e), Index: c.Index, Tender: f.prover.prove(c, tree)}}
}

// prover signs tenders and receipts.
type prover struct {
	key        keys.Signer
	convention hotline.ID
	spoil      func([]byte) []byte // changes the signed bytes, if it is set
}

func (s *session) newProver() prover {
	k := s.us.Keys()
	return prover{key: k.Log, convention: k.Convention.ID}
}

// prove signs claims about the last entry of a tree.
func (p prover) prove(c hotline.Claims, tree *tlog.Frontier) []byte {
	raw := must(hotline.SignReceipt(c, p.convention, tree.Root(), tree.LastProof(), p.key))
	if p.spoil != nil {
		return p.spoil(raw)
	}
	return raw
}

// fault is one way to spoil a statement or its tender.
type fault struct {
	what  string
	from  func(*session) *hotline.Statement
	spoil func(*forgery)
}

// refuses returns the check that no fault is logged.
func refuses(faults []fault) func(*session, context.Context) error {
	return func(s *session, ctx context.Context) error { return s.logsNone(ctx, faults) }
}

// logsNone sends each fault, and then the good statement. A refusal must use up neither the id nor
// the sequence (CORE §3.4 rule 2, §3.5 rule 1).
func (s *session) logsNone(ctx context.Context, faults []fault) error {
	for _, x := range faults {
		good := x.from(s)
		f, sequence := s.forge(good), s.us.NextSequence(s.peer)
		x.spoil(f)
		if err := s.expectRefusal(ctx, x.what, f.tender(sequence).Question()); err != nil {
			return err
		}
		if err := s.accepts(ctx, s.us.TenderAs(good, sequence)); err != nil {
			return within("after the refusal of "+x.what, err)
		}
	}
	return nil
}

// rejects returns the check that no fault gets a receipt. It is for step 15 of CORE §3.5, which
// uses up the sequence.
func rejects(faults []fault) func(*session, context.Context) error {
	return func(s *session, ctx context.Context) error { return s.acceptsNone(ctx, faults) }
}

func (s *session) acceptsNone(ctx context.Context, faults []fault) error {
	for _, x := range faults {
		f := s.forge(x.from(s))
		x.spoil(f)
		if err := s.expectRefusal(ctx, x.what, f.tender(s.us.NextSequence(s.peer)).Question()); err != nil {
			return err
		}
	}
	return nil
}

// must is for the tester's own keys and values, which only a bug can make fail.
func must[T any](v T, err error) T {
	if err != nil {
		panic("conform: " + err.Error())
	}
	return v
}
