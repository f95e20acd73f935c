package officer

import (
	"cmp"
	"context"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/compose"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/query"
	"example.org/hotline/ops/officer/review"
	"example.org/hotline/ops/officer/words"
)

// PrepareRelease returns the act of adding this officer's signature to drafts, and sending them.
// Its review has one for each draft in Each, and never fails: if a release would be refused, a
// caution says why.
//
// A refusal of one draft holds up no other. Lists of sources leave last, and not without their
// requests, which must come before them in drafts.
func (s *Session) PrepareRelease(drafts ...*history.Draft) *Act {
	a := s.newAct(release{})
	for _, d := range drafts {
		a.Parts = append(a.Parts, &Part{Draft: d})
	}
	return a
}

// release holds the steps of an act that releases drafts.
type release struct{}

func (release) expires(tried bool) bool { return !tried }

// review begins at the end, so that the review of a request has the rows of its list.
func (release) review(ctx context.Context, a *Act, p *words.Formatter) (*review.Review, error) {
	c := a.session.Composer()
	each := make([]*review.Review, len(a.Parts))
	listed := map[hotline.ID][]hotline.TrafficRow{}
	for n, part := range slices.Backward(a.Parts) {
		d := part.Draft
		each[n] = c.ReviewDraft(query.WithWholeList(ctx, listed[d.Statement.ID]), p, d)
		if compose.IsDraftedList(d) {
			listed[*d.Statement.Header.Re] = each[n].Listed
		}
	}
	return review.Concat(&c.Profile, each), nil
}

func (release) sign(ctx context.Context, a *Act, r *review.Review, given review.Consent) error {
	var waiting []*Part
	for n, part := range a.Parts {
		if part.Sent != nil || part.Skipped {
			continue
		}
		part.signed, part.Err = nil, r.Each[n].Admit(given)
		waiting = append(waiting, part)
	}

	s := a.session.Signer()
	s.signAhead(ctx, waiting, given)
	s.releaseInOrder(ctx, waiting, given)

	var failed error
	for _, part := range waiting {
		failed = cmp.Or(failed, part.Err)
	}
	return failed
}

// signAhead checks and signs the requests and lists among drafts before any is sent, because each
// submission makes the desk forget what it has read. Reports are left for their turn, since a
// correction may overtake them.
func (s *Signer) signAhead(ctx context.Context, parts []*Part, given review.Consent) {
	mayGoAhead := func(p *Part) bool {
		d := p.Draft
		return p.Err == nil && (d.Statement.Header.Kind == hotline.KindInquiry && d.Further == nil || compose.IsDraftedList(d))
	}
	if len(parts) < 2 || !slices.ContainsFunc(parts, mayGoAhead) {
		return
	}
	ctx, reads := desk.BeginAct(ctx)
	defer reads.End()
	ctx, _, err := query.TakeSnapshot(ctx, s.Log)
	if err != nil {
		return // each release then meets the failure itself
	}
	for _, p := range parts {
		if mayGoAhead(p) {
			p.signed, p.Err = s.countersign(ctx, p.Draft, given)
		}
	}
}

func (s *Signer) releaseInOrder(ctx context.Context, parts []*Part, given review.Consent) {
	unsent := map[hotline.ID]error{}
	var outage Outage
	for _, lists := range []bool{false, true} {
		for _, p := range parts {
			d := p.Draft
			if compose.IsDraftedList(d) != lists {
				continue
			}
			if lists && p.Err == nil {
				p.Err = unsent[*d.Statement.Header.Re]
			}
			if p.Err == nil {
				p.Err = outage.Try(func() error { return s.release(ctx, p, given) })
			}
			unsent[d.Statement.ID] = p.Err
		}
	}
}

// release sends a draft with all its parts. The same release again, after a lost answer, gets the
// log index of the statement.
func (s *Signer) release(ctx context.Context, p *Part, given review.Consent) (err error) {
	d := p.Draft
	if p.signed == nil {
		if p.signed, err = s.countersign(ctx, d, given); err != nil {
			return err
		}
	}
	bodies := []hotline.Body{d.Body}
	for _, further := range d.Further {
		bodies = append(bodies, further.Body)
	}
	s.remember(p.signed, bodies)
	if p.Sent, err = s.sendAll(ctx, p.signed, ""); err != nil {
		return s.explainRefusedRelease(d, err)
	}

	// Only a request that names networks can be about a hit.
	if q, asks := d.Body.(*hotline.Inquiry); asks && len(q.Networks) > 0 && s.MayTriage() {
		s.dismissHitsAskedAbout(ctx, d)
	}
	return nil
}

func (s *Signer) explainRefusedRelease(d *history.Draft, err error) error {
	h := &d.Statement.Header
	switch code := hotline.Code(fault.Explain(err).Code); {
	case code == hotline.CodeConvention && h.ConventionVersion < s.Convention().Version:
		id := d.Statement.ID.Short()
		return fault.Say(code, "hotline withdraw "+id+" removes it", "draft-before-amendment", "id", id)
	case code == hotline.CodeCase && compose.IsDraftedList(d):
		id := h.Re.Short()
		return fault.Say(code, "hotline release "+id+" releases both", "list-before-request", "id", id)
	}
	return err
}

// countersign checks a draft once more, and signs it with all its parts. It refuses a draft that
// was withdrawn while this officer read it, but not one that has left without an answer.
func (s *Signer) countersign(ctx context.Context, d *history.Draft, given review.Consent) (signed [][]byte, err error) {
	n := query.NeedsToSign(&d.Statement.Header, d.Body)
	n.Status, n.Recent = false, nil // only cautions read these
	s.Expect(ctx, n)
	_, err = s.FindDraft(ctx, d.Statement.ID.String())
	if fault.IsNotFound(err) && !d.Expired(s.Time()) {
		author := s.AuthorName(d.Statement)
		return nil, fault.Say(hotline.CodeNotFound, "ask "+author+"; hotline release lists the drafts that wait",
			"draft-withdrawn", "id", d.Statement.ID.Short(), "officer", author)
	} else if err != nil && fault.Explain(err).Code != string(hotline.CodeDuplicate) {
		return nil, err
	}

	found, ordered, err := s.session.Composer().checkDraft(ctx, messageOfDraft(d), d)
	if err == nil && ordered {
		err = s.CheckTurnAgain(ctx, d)
	}
	if err != nil {
		return nil, err
	}
	return s.countersignParts(d, found, given)
}

// ReviewDraft reviews a draft, with its further parts, for the officer who releases it. If the
// release would be refused, a caution says why.
func (s *Composer) ReviewDraft(ctx context.Context, p *words.Formatter, d *history.Draft) *review.Review {
	m := messageOfDraft(d)
	part := review.Part{Message: m, Header: d.Whole().Header}
	for _, x := range append([]*history.Draft{d}, d.Further...) {
		part.Signed = append(part.Signed, &x.Statement.Header)
	}
	var err error
	if part.Check, _, err = s.checkDraft(ctx, m, d); err != nil {
		part.Check = review.Refused(err)
	}
	if compose.KnownOf(m) == nil && m.Case != nil && err != nil {
		compose.SetCase(m, history.Unread(*m.Case, s.Party()))
	}
	if !compose.IsDraftedList(d) {
		return reviewParts(ctx, &s.query, p, part)
	}

	f := new(review.ListFile)
	var drafts []history.Draft
	if f.Rows, f.Err = query.ReadList(ctx, s.query.Log, d.Body); f.Err == nil {
		f.Owners, f.Err = s.query.ReadAddressOwners(ctx)
	}
	if f.Err == nil {
		drafts, f.Err = s.query.Drafts(ctx)
	}
	part.ListFile = f
	r := reviewParts(ctx, &s.query, p, part)
	r.AddCorrectedSources(p, drafts)
	return r
}

func messageOfDraft(d *history.Draft) *compose.Message {
	h := &d.Whole().Header
	return &compose.Message{Kind: h.Kind, To: h.To, Notify: h.Notify, Case: h.Case, Re: h.Re, Body: d.Body}
}
