package light

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/hotline/link"
	"example.org/hotline/hotline/timing"
)

// maxEntries limits what peers can make a party keep in memory.
const maxEntries = 1 << 16

// Exchange is a question of a peer, and what the party made of it.
type Exchange struct {
	From      hotline.Party
	Node      string
	Protocol  string             // the ALPN of its connection
	First     bool               // the peer's first question on its connection
	Question  link.Question      // zero if the frame was unreadable
	Statement *hotline.Statement // of a delivery, if it could be parsed
	Cosigned  uint64             // the size of a checkpoint, if we cosigned it
	Err       error              // the rule that the peer broke
	// Party.Observe may replace Answer, or set it to nil to lose it.
	Answer *link.Answer
}

// accepted is a statement that has used up a sequence.
type accepted struct {
	id      hotline.ID
	receipt []byte
}

// answer fills in x. What a full party would reject with a signed statement is only refused.
func (p *Party) answer(x *Exchange, frame []byte) {
	if x.Answer, x.Err = p.dispatch(x, frame); x.Err != nil {
		code := hotline.CodeOf(x.Err)
		if code == hotline.CodeNeed {
			x.Answer, x.Err = p.need(x.From), nil
		} else {
			x.Answer = &link.Answer{Code: cmp.Or(code, hotline.CodeMalformed), Text: x.Err.Error()}
		}
	}
	x.Answer.Time = Now()
}

func (p *Party) need(from hotline.Party) *link.Answer {
	held := p.Documents()
	return &link.Answer{Code: hotline.CodeNeed,
		Need: &link.Need{Directory: held.Newest(from), Convention: held.Convention().Version}}
}

func (p *Party) dispatch(x *Exchange, frame []byte) (*link.Answer, error) {
	q, err := link.DecodeQuestion(frame)
	if err != nil {
		return nil, err
	}
	x.Question = *q
	p.mu.Lock()
	defer p.mu.Unlock()
	switch {
	case q.Hello != nil:
		return &link.Answer{}, p.checkHello(x)
	case x.First:
		return nil, hotline.Refuse(hotline.CodeDenied, "the first question on a connection is no hello")
	case len(p.log.Entries) >= maxEntries || len(p.peer(x.From).heads) >= maxEntries:
		return &link.Answer{Code: hotline.CodeBusy}, nil
	case q.Deliver != nil:
		receipt, err := p.receive(x)
		return &link.Answer{Receipt: receipt}, err
	case q.Document != nil:
		return &link.Answer{}, p.addDocument(q.Document)
	case q.Checkpoint != nil:
		return p.cosign(x)
	}
	return &link.Answer{Code: hotline.CodeDenied, Text: "no envelopes or files here"}, nil
}

func (p *Party) checkHello(x *Exchange) error {
	switch h := x.Question.Hello; {
	case h.Party != x.From || h.Node != x.Node:
		return hotline.Refuse(hotline.CodeDenied, "hello of %s of %s with the key of %s", h.Node, h.Party, x.Node)
	case h.Convention != p.keys.Convention.ID:
		return hotline.Refuse(hotline.CodeConvention, "hello under convention %s, not %s", h.Convention, p.keys.Convention.ID)
	}
	return nil
}

// receive verifies and logs a delivery, and returns the receipt.
func (p *Party) receive(x *Exchange) (receipt []byte, err error) {
	d := x.Question.Deliver
	if x.Statement, err = hotline.Parse(d.Statement); err != nil {
		return nil, err
	}
	entry, err := hotline.ParseSenderEntry(d.Sender)
	if err != nil {
		return nil, fmt.Errorf("sender's entry: %w", err)
	}
	st, directories := x.Statement, p.documents.Of(x.From)
	i := slices.IndexFunc(directories, func(d *hotline.SignedDirectory) bool { return d.Number == entry.Sent.Directory })
	if i < 0 || entry.Sent.Convention > p.keys.Convention.Version {
		return nil, hotline.Refuse(hotline.CodeNeed, "the entry names an unknown document")
	}
	if err := p.verifyStatement(st, entry, directories[i]); err != nil {
		return nil, err
	}
	if err := p.verifyTender(d.Tender, st, entry, directories[i]); err != nil {
		return nil, err
	}
	received, n := p.peer(x.From).received, entry.Sent.SequenceFor(p.Code)
	if before, used := received[n]; used {
		if before.id != st.ID {
			return nil, hotline.Refuse(hotline.CodeDuplicate, "statement %s has used sequence %d", before.id.Short(), n)
		}
		return before.receipt, nil
	}
	receipt = p.log.Receive(&hotlinetest.Delivery{Statement: st, Sender: d.Sender, Tender: d.Tender}, Now())
	received[n] = accepted{st.ID, receipt}
	if st.Header.Kind == hotline.KindLineTest {
		cause := uint64(len(p.log.Entries))
		p.workers.Go(func() { p.deliverLineReply(st, cause) })
	}
	return receipt, nil
}

func (p *Party) verifyStatement(st *hotline.Statement, entry *hotline.SenderEntry, d *hotline.SignedDirectory) error {
	switch h := &st.Header; {
	case h.From != d.Party:
		return hotline.Refuse(hotline.CodeWrongSender, "a statement of %s on the line of %s", h.From, d.Party)
	case !slices.Contains(h.To, p.Code):
		return hotline.Refuse(hotline.CodeWrongAddressee, "addressed to %v, not to %s", h.To, p.Code)
	case h.Convention != p.keys.Convention.ID || h.ConventionVersion > entry.Sent.Convention:
		return hotline.Refuse(hotline.CodeConvention, "version %d of convention %s is not in force",
			h.ConventionVersion, h.Convention)
	case h.Directory > d.Number:
		return hotline.Refuse(hotline.CodeHeader, "the header names directory %d, the entry %d", h.Directory, d.Number)
	case !st.Complete():
		return hotline.Refuse(hotline.CodeMissingAuthor, "%d of %d authors have signed", st.Signed, len(h.Authors))
	}
	err := st.Verify(func(id keys.ID) (keys.Public, bool) {
		if o := d.Officer(id); o != nil {
			return o.Key, true
		}
		return d.Service, id == d.ServiceID()
	})
	if err != nil {
		return err
	}
	return d.CheckAuthors(st, entry.Time)
}

func (p *Party) verifyTender(raw []byte, st *hotline.Statement, entry *hotline.SenderEntry, d *hotline.SignedDirectory) error {
	tender, err := hotline.ParseReceipt(raw)
	if err != nil {
		return fmt.Errorf("tender: %w", err)
	}
	leaf, err := hotline.TenderedLeaf(tender, st, entry)
	if err != nil {
		return err
	}
	if err := p.verifyHead(tender, leaf, d); err != nil {
		return hotline.Refuse(hotline.CodeTender, "%v", err)
	}
	return nil
}

// deliverLineReply tries for the term of a line reply. It waits while the peer needs a document,
// because the party's owner decides when to hand that over.
func (p *Party) deliverLineReply(test *hotline.Statement, cause uint64) {
	term := time.Duration(p.Documents().Convention().Terms.LineReply) * time.Millisecond
	ctx, cancel := context.WithTimeout(p.life, term)
	defer cancel()
	h := p.Header(hotline.KindLineReply, hotlinetest.To(test.Header.From), hotlinetest.Re(test.ID))
	h.Status, h.Precedence, h.Cause = test.Header.Status, test.Header.Precedence, cause
	d := p.Tender(p.Make(h, &hotline.LineTest{Serial: cause, Node: p.Node()}))
	for again := true; again; again = timing.Sleep(ctx, RetryPause) {
		if _, err := p.Deliver(ctx, d); hotline.CodeOf(err) != hotline.CodeNeed {
			return
		}
	}
}

// Read opens the body of a statement, a sealed one with the party's newest sealing key.
func (p *Party) Read(st *hotline.Statement) (hotline.Body, error) {
	if !st.Header.Kind.Rules().Sealed {
		return st.OpenBody()
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	blind, body, err := st.OpenSealed(p.keys.Sealing)
	if err != nil {
		return nil, err
	}
	return st.Disclose(blind, body)
}

// Receipted returns how many statements of a party have got our receipt.
func (p *Party) Receipted(from hotline.Party) int {
	p.mu.Lock()
	defer p.mu.Unlock()
	return len(p.peer(from).received)
}
