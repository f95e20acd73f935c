package conform

import (
	"cmp"
	"context"
	"fmt"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/testnet/light"
)

// wrongSender lets each party use the sequence of a refused statement afterwards. A peer that only
// rejects the statement would let one party use up the sequences of another.
func (s *session) wrongSender(ctx context.Context) error {
	if err := s.amendment(ctx); err != nil {
		return err
	}
	if _, err := s.connectAs(ctx, s.third); err != nil {
		return err
	}
	third := s.third.Code
	for _, x := range []struct {
		what  string
		spoil func(*forgery) // nil: the third party's own delivery
	}{
		{"a true statement of " + string(third) + " on the line of " + string(s.us.Code), nil},
		{"a statement and a tender in the name of another party", inHeader(func(h *hotline.Header) { h.From = third })},
		{"a statement in the name of another party", func(f *forgery) {
			f.header.From, f.claims = third, func(c *hotline.Claims) { c.Party = s.us.Code }
		}},
	} {
		ours := s.us.Tender(s.text())
		theirs := s.third.TenderAs(s.textOf(s.third), ours.Sequence)
		bad := theirs
		if x.spoil != nil {
			f := s.forge(s.text())
			x.spoil(f)
			bad = f.tender(ours.Sequence)
		}
		if err := s.expectRefusal(ctx, x.what, bad.Question()); err != nil {
			return err
		}
		if err := cmp.Or(s.accepts(ctx, ours), s.acceptsFromThird(ctx, theirs)); err != nil {
			return within("after the refusal of "+x.what, err)
		}
	}
	return s.logsNone(ctx, []fault{
		{"a statement signed by an officer of another party", aText,
			func(f *forgery) { f.signedBy(s.third.Keys().Officer("O1")) }},
		{"a tender signed by another party", aText, func(f *forgery) { f.prover.key = s.third.Keys().Log }},
		{"a statement to another party", aText, inHeader(hotlinetest.To(third))},
	})
}

func (s *session) acceptsFromThird(ctx context.Context, d *light.Delivery) error {
	ctx, cancel := context.WithTimeout(ctx, s.Wait)
	defer cancel()
	_, err := s.third.Deliver(ctx, d)
	return expected(fmt.Sprintf("a receipt for a text of %s under its sequence %d", s.third.Code, d.Sequence), err)
}

// textOf returns a text of a member's technician, since an observer has no other officer who signs.
func (s *session) textOf(p *light.Party) *hotline.Statement {
	h := p.Header(hotline.KindText, hotlinetest.To(s.peer), hotlinetest.Status(hotline.Exercise),
		hotlinetest.Precedence(hotline.Routine))
	return p.Make(h, &hotline.Note{Text: words}, "T1")
}

func (s *session) refusesObserver(ctx context.Context) error {
	if err := s.amendment(ctx); err != nil {
		return err
	}
	if _, err := s.connectAs(ctx, s.observer); err != nil {
		return err
	}
	q := s.observer.Tender(s.textOf(s.observer)).Question()
	if err := s.expectRefusalBy(ctx, s.observer, "a text of an observer", q); err != nil {
		return err
	}
	return s.logsNone(ctx, []fault{{"an alert that also addresses an observer", anAlert,
		inHeader(hotlinetest.To(s.peer, s.observer.Code))}})
}

func (s *session) thirdParty(ctx context.Context) error {
	if err := s.amendment(ctx); err != nil {
		return err
	}
	// This body names a victim to two parties (CORE §6.16 rule 2).
	victim := &hotline.Traffic{Rows: []hotline.TrafficRow{{First: light.Now(), Target: "192.0.2.1"}}}
	both := s.statement(hotline.KindInquiry, &hotline.Inquiry{Questions: []string{words}, Traffic: victim},
		hotlinetest.To(s.peer, s.third.Code))
	tendered := s.forge(both).tender(s.us.NextSequence(s.peer))
	if err := s.accepts(ctx, tendered); err != nil {
		return within("a statement with two addressees", err)
	}
	if _, _, err := s.awaitStatement(ctx, hotline.KindUnreadable, both); err != nil {
		return within("a victim's address for two parties", err)
	}
	if _, err := s.connectAs(ctx, s.third); err != nil {
		return err
	}
	if err := s.acceptsFromThird(ctx, s.third.Tender(s.textOf(s.third))); err != nil {
		return err
	}
	ours := s.us.Documents().Directory(s.us.Code).Raw
	_, err := s.awaitIn(ctx, s.thirdInbox, "an offer of the tester's newest directory to the new member", nil, offers(ours))
	return err
}
