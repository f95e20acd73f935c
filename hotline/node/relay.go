package node

import (
	"context"
	"crypto/sha256"
	"errors"
	"slices"
	"sync"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/link"
	"example.org/hotline/hotline/sleep"
)

// A statement that gets no receipt over its own line also goes through a party that both sides
// reach, in an envelope (SPEC §9.8). The receipt comes back the same way.

// relayAtOnce bounds the statements that are under way through others.
const relayAtOnce = 8

// detour is the state of one statement that waits for a party's receipt.
type detour struct {
	tries int
	next  hotline.Time
}

// keepRelaying offers the statements without a receipt to other parties while this node leads. The
// attempts on the line go on.
func (n *Node) keepRelaying(ctx context.Context) {
	var wg sync.WaitGroup
	defer wg.Wait()
	places := make(chan struct{}, relayAtOnce)
	detours := map[outgoing]detour{}
	for sleep.Second(ctx) {
		late := n.lateStatements()
		waiting := map[outgoing]detour{} // forgets the statements with a receipt
		for _, o := range late {
			d := detours[o.outgoing]
			waiting[o.outgoing] = d
			if n.now() < d.next || len(places) == cap(places) {
				continue
			}
			places <- struct{}{}
			wg.Go(func() {
				defer func() { <-places }()
				n.relay(ctx, o, d.tries)
			})
			wait := min(o.wait<<min(d.tries, 10), millis(link.RetryMax))
			waiting[o.outgoing] = detour{d.tries + 1, n.now() + wait}
		}
		detours = waiting
	}
}

// lateStatement is a statement that has waited for a receipt longer than the term's next-path wait.
type lateStatement struct {
	outgoing
	hotline.Urgency
	index uint64
	wait  hotline.Time // the next-path wait
}

// lateStatements returns the statements for which another way is due, the most urgent first.
func (n *Node) lateStatements() (list []lateStatement) {
	now := n.now()
	n.store.View(func(s *ledger.State) {
		c := s.Convention(now)
		if c == nil {
			return
		}
		for _, p := range slices.DeleteFunc(s.Peers(), func(p hotline.Party) bool { return !s.KeepsLog(p) }) {
			for _, o := range s.Outbox(p) {
				wait := hotline.Time(c.Terms.NextPath[o.Precedence-1])
				if !o.Kind.ByLineAlone() && now >= o.Time+wait {
					list = append(list, lateStatement{outgoing{p, o.ID}, o.Urgency(), o.Index, max(wait, 1000)})
				}
			}
		}
	})
	slices.SortStableFunc(list, func(a, b lateStatement) int { return a.Urgency.Compare(b.Urgency) })
	return list
}

// relayParties bounds the parties that one try asks, and relayWait the time for each: a party that
// answers nothing keeps no place from other statements.
const (
	relayParties = 3
	relayWait    = 3 * time.Second
)

// relay sends a statement through other parties, one after the other, until one brings the receipt.
// Each try begins behind the parties of the last, and passes over those without a line.
func (n *Node) relay(ctx context.Context, o lateStatement, try int) {
	raw, err := n.envelope(o.to, o.index, false)
	if err != nil || len(raw) > link.MaxEnvelope { // a statement of that size waits for its line
		return
	}
	q := &link.Question{Envelope: raw}
	if n.recordsPassages() {
		q.Statement = &o.id
	}
	var others []hotline.Party
	for _, p := range n.roster.get().peers {
		if p.Party != o.to {
			others = append(others, p.Party)
		}
	}
	asked := 0
	for i := range others {
		by := others[(try*relayParties+i)%len(others)]
		wait, cancel := context.WithTimeout(ctx, relayWait)
		a, _, err := n.line.AskAny(wait, by, 0, o.Precedence == hotline.Flash, q)
		cancel()
		if errors.Is(err, link.ErrDown) {
			continue
		}
		if err == nil && a.Code == "" && n.relayed(ctx, o, by, a.Envelope) {
			return
		}
		if err != nil || a.Code != "" {
			n.log.Info("another party brings no receipt", "peer", o.to, "by", by, "id", o.id.Short(),
				"why", reason(a, err))
		}
		if asked++; asked == relayParties || ctx.Err() != nil {
			return
		}
	}
}

// recordsPassages reports whether the convention in force has the statement of a party that passed
// an envelope on.
func (n *Node) recordsPassages() bool { return n.knowsKind(hotline.KindPassedOn) }

// knowsKind reports whether the convention in force has a kind.
func (n *Node) knowsKind(k hotline.Kind) (has bool) {
	n.store.View(func(s *ledger.State) {
		c := s.Convention(n.now())
		has = c != nil && c.Suite >= k.Rules().Suite
	})
	return has
}

// relayed takes the receipt that another party has brought, and reports whether it is one.
func (n *Node) relayed(ctx context.Context, o lateStatement, by hotline.Party, envelope []byte) bool {
	from, c, err := n.openEnvelope(envelope)
	if err == nil {
		err = hotline.Refuse(hotline.CodeReceipt, "the envelope holds no receipt of %s for this statement", o.to)
		if from == o.to && len(c.Receipts) == 1 {
			if item := n.takeReceipt(ctx, c.Receipts[0]); item.ID == o.id && item.Code == "" {
				err = nil
			}
		}
	}
	if err != nil {
		n.log.Warn("the answer that another party brings is no receipt", "peer", o.to, "by", by, "id",
			o.id.Short(), "why", err)
		return false
	}
	n.log.Info("a receipt came through another party", "peer", o.to, "by", by, "id", o.id.Short())
	return true
}

// Carry takes an envelope for this party, or passes it on from its sender to its addressee. It
// implements link.Carrier.
func (n *Node) Carry(ctx context.Context, from hotline.Party, q *link.Question) *link.Answer {
	answer := func(err error) *link.Answer {
		t := forPeer(refusal(err))
		n.metrics.refused.WithLabelValues(string(from), string(t.Code)).Inc()
		return &link.Answer{Code: t.Code, Text: t.Text}
	}
	e, err := hotline.ParseEnvelope(q.Envelope)
	if err != nil {
		return answer(err)
	}
	h := &e.Head
	switch {
	case h.To == hotline.Party(n.cfg.Party):
		receipt, err := n.carried(ctx, q.Envelope)
		if err != nil {
			return answer(err)
		}
		return &link.Answer{Envelope: receipt}
	case h.From != from:
		return answer(hotline.Refuse(hotline.CodeWrongSender, "an envelope passes through one party alone"))
	case !n.cfg.Envelopes.PassOn:
		return answer(hotline.Refuse(hotline.CodeDenied, "%s passes no envelopes on", n.cfg.Party))
	case !n.passed.admit(from):
		return answer(hotline.Refuse(hotline.CodeBusy, "too many envelopes to pass on: send this one again later"))
	}
	a, err := n.passOn(ctx, h, q.Envelope)
	code := hotline.CodeNoReceipt
	if err == nil {
		code = a.Code
	}
	n.log.Info("an envelope was passed on", "from", from, "to", h.To, "code", code)
	if q.Statement != nil && n.recordsPassages() {
		n.passages.add(passage{from,
			hotline.PassedOn{To: h.To, Statement: *q.Statement, Envelope: sha256.Sum256(q.Envelope), Code: code}})
	}
	if err != nil || a.Code == hotline.CodeNeed {
		return answer(hotline.Refuse(hotline.CodeBusy, "%s takes nothing here either at present", h.To))
	}
	return &link.Answer{Code: a.Code, Text: a.Text, Envelope: a.Envelope}
}

// flashOfOthers bounds the places for FLASH at other parties that envelopes between others take at
// a time. The precedence in a head is a claim, and the places are those of this party's own
// warnings.
const flashOfOthers = hotline.FlashInFlight / 2

// passOn asks the addressee of an envelope between others.
func (n *Node) passOn(ctx context.Context, h *hotline.EnvelopeHead, raw []byte) (*link.Answer, error) {
	flash := false
	if h.Precedence == hotline.Flash {
		select {
		case n.passages.flash <- struct{}{}:
			flash = true
			defer func() { <-n.passages.flash }()
		default:
		}
	}
	a, _, err := n.line.AskAny(ctx, h.To, 0, flash, &link.Question{Envelope: raw})
	return a, err
}

// carried takes an envelope with a statement for this party, and returns the receipt in an envelope
// for the sender. Documents are left out: the bound on the documents of a peer does not count them
// here. Receipts are refused: each would cost the group a commit.
func (n *Node) carried(ctx context.Context, raw []byte) ([]byte, error) {
	from, c, err := n.openEnvelope(raw)
	if err == nil && c.Delivery == nil {
		err = hotline.Refuse(hotline.CodeMalformed, "only statements pass through another party")
	}
	if err != nil {
		return nil, err
	}
	item, receipt, err := n.takeDelivery(ctx, from, c.Delivery)
	switch {
	case hotline.CodeOf(err) == hotline.CodeNeed:
		return nil, hotline.Refuse(hotline.CodeBusy, "a document of the sender is still to come: send this again later")
	case err != nil:
		return nil, err
	case item.Code != "":
		return nil, hotline.Refuse(item.Code, "rejected: the signed reject follows")
	}
	h := hotline.EnvelopeHead{From: hotline.Party(n.cfg.Party), To: from, Precedence: item.Precedence}
	var page *hotline.SignedDirectory
	n.store.View(func(s *ledger.State) { h.Convention, page = s.ConventionID(), s.Directory(from) })
	return hotline.SealEnvelope(h, &hotline.EnvelopeContent{Receipts: [][]byte{receipt}}, page.Sealing)
}
