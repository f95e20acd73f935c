package officer

import (
	"context"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/ops/officer/internal/compose"
	"example.org/hotline/ops/officer/internal/draft"
	"example.org/hotline/ops/officer/internal/history"
	"example.org/hotline/ops/officer/internal/query"
	"example.org/hotline/ops/officer/internal/review"
	"example.org/hotline/ops/officer/view"
)

// SigningReview is all that an officer must be shown before a signature, besides the statements:
// their readers, the cautions, and the addresses that need consent. A desk shows it and asks. It
// adds no caution of its own, so what a signer is told does not depend on where they sit.
type SigningReview = review.Review

// Caution is one thing that a signer must read, with a code for programs.
type Caution = review.Caution

// ReviewMessage reviews a message for its author. Like Check, it may change the message.
func (s *Composer) ReviewMessage(ctx context.Context, p *view.Formatter, m *Message) (*SigningReview, error) {
	found, err := s.Check(ctx, m)
	if err != nil {
		return nil, err
	}
	h := m.Header()
	if h.Authors = []keys.ID{s.Self.Key.ID()}; m.Cosigner != nil {
		h.Authors = append(h.Authors, m.Cosigner.Key.ID())
	}
	return reviewParts(ctx, &s.query, p, review.Part{Message: m, Header: h, Check: found}), nil
}

// ReviewDraft reviews a draft, with its further parts, for the officer who releases it. If the
// release would be refused, a caution says why.
func (s *Composer) ReviewDraft(ctx context.Context, p *view.Formatter, d *view.Draft) *SigningReview {
	m := messageOfDraft(d)
	part := review.Part{Message: m, Header: d.Whole().Header}
	for _, x := range append([]*view.Draft{d}, d.Further...) {
		part.Signed = append(part.Signed, &x.Statement.Header)
	}
	var err error
	if part.Check, _, err = s.checkDraft(ctx, m, d); err != nil {
		part.Check = review.Refused(err)
	}
	if compose.KnownOf(m) == nil && m.Case != nil && err != nil {
		compose.SetCase(m, history.Unread(*m.Case, s.Party()))
	}
	if !draft.IsList(d) {
		return reviewParts(ctx, &s.query, p, part)
	}
	f := new(review.ListFile)
	var drafts []view.Draft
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

// ReviewWarning reviews all steps of a warning. [Warning.EffectsOfSigning] tells of their readers
// in the order of time.
func (s *Composer) ReviewWarning(ctx context.Context, p *view.Formatter, w *Warning) *SigningReview {
	return reviewParts(ctx, &s.query, p, w.partsToReview()...)
}

func (w *Warning) partsToReview() (parts []review.Part) {
	for _, u := range w.unsigned {
		parts = append(parts, review.Part{Message: u.message, Header: u.Whole().Header, Check: u.Check(), ShowsOwners: w.proposed})
	}
	return parts
}

// ReviewAgain returns a failure if a colleague has reported the same event while the officer read
// r, or a victim has reported more traffic. The officer may then still sign. A failure with the
// code [hotline.CodeNotOwed] is final: the question of a position has closed meanwhile.
func (s *Composer) ReviewAgain(ctx context.Context, r *SigningReview) error {
	if err := review.FreshNews(r, func(d *view.Draft) (*Check, error) { return s.CheckDraft(ctx, d) }); err != nil {
		return err
	}
	return review.Again(r, &s.identity, func(h *hotline.Header) history.Circumstances {
		return s.query.EarlierReports(ctx, h)
	})
}

func reviewParts(ctx context.Context, g *query.Gatherer, p *view.Formatter, parts ...review.Part) *SigningReview {
	for i := range parts {
		x := &parts[i]
		x.Around = g.Circumstances(ctx, compose.KnownOf(x.Message), &x.Header)
		x.Around.Announced = query.AnnouncedIn(ctx, g.Log, &x.Header, x.Body, x.Around.Owners)
	}
	return review.Of(p, &g.Profile, parts...)
}

func messageOfDraft(d *view.Draft) *Message {
	h := &d.Whole().Header
	return &Message{Kind: h.Kind, To: h.To, Notify: h.Notify, Case: h.Case, Re: h.Re, Body: d.Body}
}
