package mobile

import (
	"context"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/view"
)

// offersRelease reports whether the ministry lets this officer's telephones release. The settings
// are not signed, so the officer must also allow each telephone.
func (s *Site) offersRelease(state *State) bool {
	return s.config.release && state.Self.Has(hotline.Releaser)
}

// AllowRelease lets a telephone release drafts. The caller has checked the officer's passphrase.
func (s *Site) AllowRelease(id string) error {
	defer s.desk.Changed()
	return s.telephones.update(func(l *List) error {
		t := l.findPaired(id)
		if t == nil || !s.offersRelease(new(s.desk.State())) {
			return officer.Say(hotline.CodeNotFound, "", "no-view")
		}
		t.Releases = true
		return nil
	})
}

// ForbidRelease undoes [Site.AllowRelease].
func (s *Site) ForbidRelease(id string) error {
	defer s.desk.Changed()
	return s.telephones.restrict(func(l *List) {
		if t := l.findPaired(id); t != nil {
			t.Releases = false
		}
	})
}

// newDraftScreen shows a draft whole with the button that releases it, or else says why that needs
// a desk. No other function decides whether a telephone may release.
func (s *Site) newDraftScreen(ctx context.Context, c *call, t *view.Task) *screen {
	atDesk := func(why sentence) *screen {
		return &screen{task: t, needsDesk: why, call: []hotline.Party{c.state.Party()}}
	}
	switch {
	case !s.offersRelease(&c.state) || t.Header.Kind == hotline.KindHandover:
		return atDesk(say("mobile.needs-desk"))
	case !c.telephone.Releases:
		return atDesk(say("mobile.release-not-allowed"))
	}
	d, err := c.state.Reader().Draft(ctx, t.Subject.String())
	if err != nil {
		if code := hotline.Code(officer.Explain(err).Code); code == hotline.CodeNotFound || code == hotline.CodeDuplicate {
			return &screen{notice: say("mobile.draft-gone")}
		}
		return &screen{failure: err, call: []hotline.Party{c.state.Party()}}
	}
	review := s.desk.Review(ctx, c.book, d)
	evidence, _ := d.Body.(*hotline.Evidence)
	refusal := review.Texts("not-releasable")
	switch {
	case !s.mayShow(hotline.StrictestTLP(review.Label, c.state.labelOf(ctx, t))):
		return atDesk(say("mobile.draft-above-label"))
	case refusal != nil:
		return atDesk(func(f *view.Formatter) string { return refusal[0] + "\n" + f.Text("mobile.needs-desk") })
	case d.Further != nil:
		return atDesk(say("mobile.draft-in-parts"))
	case evidence != nil && evidence.File != nil:
		return atDesk(say("mobile.draft-has-file"))
	case review.Consent != nil:
		return atDesk(say("mobile.draft-needs-consent"))
	}
	h := &d.Statement.Header
	o := offer{kind: release, subject: d.Statement.ID, draft: d, in: d.Statement.InCase(), status: h.Status}
	if len(h.To) > 0 {
		o.peer = h.To[0]
	}
	return &screen{task: t, draft: review, background: s.backgroundOf(ctx, &c.state, h),
		offers: []*offer{newOffer(&c.state, o)}}
}

// release signs the draft on a screen. Minutes may have passed, so it builds that screen again, and
// shows the new one instead if that has no button, a new caution, or more news from a victim.
func (s *Site) release(ctx context.Context, c *call, shown *screen, d *deed) (*screen, error) {
	reviewing, act := desk.BeginAct(ctx)
	again := s.newDraftScreen(reviewing, c, shown.task)
	news := c.state.Composer().ReviewAgain(reviewing, shown.draft.SigningReview)
	act.End()
	if again.draft == nil {
		return again, nil
	}
	isNew := func(caution officer.Caution) bool { return shown.draft.Texts(caution.Code) == nil }
	if news != nil || slices.ContainsFunc(again.draft.Cautions, isNew) {
		again.notice = say("mobile.old-page")
		return again, nil
	}
	sent, err := c.state.Signer().Release(ctx, d.draft)
	d.note(d.subject.String(), err)
	if err != nil {
		return nil, err
	}
	d.sent = append(d.sent, sent)
	next := &screen{notice: say("mobile.released"), call: slices.Clone(d.draft.Statement.Header.To)}
	next.offerDirector(d.state, *d.offer)
	return next, nil
}
