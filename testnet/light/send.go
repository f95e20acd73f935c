package light

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/crypto/seal"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/hotline/link"
)

// Header returns a header of this moment. If the kind needs a cause, it is the newest entry.
func (p *Party) Header(kind hotline.Kind, options ...hotlinetest.Option) hotline.Header {
	p.mu.Lock()
	defer p.mu.Unlock()
	h := p.keys.Header(kind, Now(), options...)
	if kind.Rules().Cause == hotline.Must {
		h.Cause = uint64(len(p.log.Entries))
	}
	return h
}

// Payload encodes a body. If the kind is sealed, it seals the body and commits h to it.
func (p *Party) Payload(h *hotline.Header, body hotline.Body) []byte {
	plain, documents := hotline.MustMarshal(body), p.Documents()
	if !h.Kind.Rules().Sealed {
		return plain
	}
	var readers []seal.Recipient
	for _, code := range slices.Concat([]hotline.Party{p.Code}, h.To, h.Notify) {
		readers = append(readers, seal.Recipient{Party: string(code), Key: documents.Directory(code).Sealing})
	}
	payload, blind, err := seal.SealBlinded(plain, hotline.BodyContext(h.Convention, h.From, h.Status), readers)
	return must(payload, errors.Join(err, documents.Convention().Commit(h, blind, plain)))
}

// usualPosts mixes the two algorithms: the releaser's key is ES256, the others are Ed25519.
var usualPosts = map[hotline.Role]string{
	hotline.Operator: "O1", hotline.Releaser: "R2", hotline.Liaison: "L1", hotline.Authority: "A1"}

// Sign signs a statement with the officers at posts, or else with those whom its kind demands.
func (p *Party) Sign(h hotline.Header, payload []byte, posts ...string) *hotline.Statement {
	p.mu.Lock()
	defer p.mu.Unlock()
	if len(posts) == 0 {
		for _, roles := range h.Kind.Rules().Authors {
			posts = append(posts, usualPosts[roles[0]])
		}
	}
	var signers []keys.Signer
	for _, post := range posts {
		signers = append(signers, p.keys.Officer(post))
	}
	if len(signers) == 0 {
		signers = append(signers, p.keys.Service)
	}
	for _, s := range signers {
		h.Authors = append(h.Authors, s.Public().ID())
	}
	return must(hotline.Parse(must(hotline.Sign(h, payload, signers...))))
}

// Make is Payload followed by Sign.
func (p *Party) Make(h hotline.Header, body hotline.Body, posts ...string) *hotline.Statement {
	payload := p.Payload(&h, body)
	return p.Sign(h, payload, posts...)
}

// Delivery is a logged statement with its tender.
type Delivery struct {
	hotlinetest.Delivery
	To       hotline.Party
	Sequence uint64
}

// Question returns the question that delivers d.
func (d *Delivery) Question() *link.Question {
	return &link.Question{Flash: d.Statement.Header.Precedence == hotline.Flash,
		Deliver: &hotline.Delivery{Statement: d.Statement.Raw, Sender: d.Sender, Tender: d.Tender}}
}

// Tender logs a statement, which has one addressee, under the next sequence.
func (p *Party) Tender(st *hotline.Statement) *Delivery {
	return p.TenderAs(st, p.NextSequence(st.Header.To[0]))
}

// NextSequence gives out the next sequence towards a party.
func (p *Party) NextSequence(to hotline.Party) uint64 {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.peer(to).sent++
	return p.peer(to).sent
}

// TenderAs is like Tender, but with any sequence.
func (p *Party) TenderAs(st *hotline.Statement, sequence uint64) *Delivery {
	p.mu.Lock()
	defer p.mu.Unlock()
	d := &Delivery{To: st.Header.To[0], Sequence: sequence}
	sent := &hotline.Sent{Sequences: []hotline.Sequence{{To: d.To, N: sequence}}, Directory: p.keys.Number,
		Convention: p.keys.Convention.Version, Voters: p.log.Voters, Statement: st.Raw}
	entry := &hotline.Entry{Time: Now(), Scope: hotlinetest.SentScope(st), Cause: hotline.Outside}
	d.Index = p.log.Append(hotline.EntrySent, entry.Time, entry.Scope, entry.Cause, sent)
	entry.Salt = p.log.Salt(d.Index)
	d.Statement, d.Sender = st, hotline.MustMarshal(hotline.SenderEntryOf(entry, sent))
	d.Tender = p.log.Prove(hotline.Claims{Statement: st.ID, Time: entry.Time})
	return d
}

// Deliver sends d as Ask does, and returns the verified receipt.
func (p *Party) Deliver(ctx context.Context, d *Delivery) (*hotline.Receipt, error) {
	a, err := p.Ask(ctx, d.To, d.Question())
	if err := Done(a, err); err != nil {
		return nil, err
	}
	if a.Receipt == nil {
		return nil, errors.New("an answer with neither code nor receipt")
	}
	r, err := hotline.ParseReceipt(a.Receipt)
	if err != nil {
		return nil, fmt.Errorf("an unreadable receipt: %w", err)
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	entry := must(hotline.ParseSenderEntry(d.Sender))
	leaf, err := hotline.ReceiptedLeaf(r, d.To, d.Statement, d.Index, p.log.Generation, entry, d.Sender, d.Tender)
	if err != nil {
		return nil, err
	}
	return r, p.verifyHead(r, leaf, p.documents.Directory(d.To))
}
