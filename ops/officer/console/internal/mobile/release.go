package mobile

import (
	"context"
	"errors"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/board"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/flood"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/review"
	"example.org/hotline/ops/officer/words"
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
			return fault.Say(hotline.CodeNotFound, "", "no-view")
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
func (s *Site) newDraftScreen(ctx context.Context, c *call, t *board.Task) *screen {
	atDesk := func(why sentence) *screen {
		return &screen{task: t, needsDesk: why}
	}
	switch {
	case !s.offersRelease(&c.state) || t.Header.Kind == hotline.KindHandover:
		return atDesk(say("mobile.needs-desk"))
	case !c.telephone.Releases:
		return atDesk(say("mobile.release-not-allowed"))
	}
	f := s.desk.Formatter(c.book.Language())
	flood, err := flood.FindRelease(ctx, c.state.Session.Session, f, t.Subject.String())
	var drafts []*history.Draft
	if flood != nil {
		for _, l := range flood.Lines {
			drafts = append(drafts, flood.Drafts(l)...)
		}
	} else if err == nil {
		drafts = make([]*history.Draft, 1)
		drafts[0], err = c.state.Reader().Draft(ctx, t.Subject.String())
	}
	if err != nil {
		if code := hotline.Code(fault.Explain(err).Code); code == hotline.CodeNotFound || code == hotline.CodeDuplicate {
			return &screen{notice: say("mobile.draft-gone")}
		}
		return &screen{failure: err}
	}
	d := drafts[0]
	var review *DraftReview
	if flood != nil {
		review = s.desk.ReviewFlood(c.book, &flood.Table)
		review.Says = f.Text("mobile.flood-signs", "officer", c.state.Self.Name)
	} else {
		review = s.desk.Review(ctx, c.book, d)
	}
	evidence, _ := d.Body.(*hotline.Evidence)
	refusal := review.Texts("not-releasable")
	switch {
	case !s.mayShow(hotline.StrictestTLP(review.Label, t.TLP())):
		return atDesk(say("mobile.draft-above-label"))
	case refusal != nil:
		return atDesk(func(f *words.Formatter) string { return refusal[0] + "\n" + f.Text("mobile.needs-desk") })
	case flood == nil && (d.Further != nil || t.Together != nil):
		return atDesk(say("mobile.draft-in-parts"))
	case flood == nil && evidence != nil && evidence.File != nil:
		return atDesk(say("mobile.draft-has-file"))
	case review.Consent != nil:
		return atDesk(say("mobile.draft-needs-consent"))
	}
	h := &d.Statement.Header
	o := offer{kind: release, subject: d.Statement.ID, drafts: drafts, in: d.Statement.InCase(), status: h.Status}
	if len(h.To) > 0 {
		o.peer = h.To[0]
	}
	return &screen{task: t, draft: review, flood: flood, background: s.backgroundOf(ctx, &c.state, h),
		offers: []*offer{newOffer(&c.state, o)}}
}

// release signs the drafts on a screen. Minutes may have passed, so it builds that screen again,
// and shows the new one instead if that has no button, other drafts, a new caution, or more news
// from a victim.
func (s *Site) release(ctx context.Context, c *call, shown *screen, d *deed) (*screen, error) {
	reviewing, act := desk.BeginAct(ctx)
	again := s.newDraftScreen(reviewing, c, shown.task)
	act.End()
	if again.draft == nil {
		return again, nil
	}
	isNew := func(caution review.Caution) bool { return shown.draft.Texts(caution.Code) == nil }
	isSame := func(a, b *history.Draft) bool { return a.Statement.ID == b.Statement.ID }
	hasOtherDrafts := !slices.EqualFunc(again.offers[0].drafts, d.drafts, isSame)
	isChanged := hasOtherDrafts || slices.ContainsFunc(again.draft.Cautions, isNew)

	given := review.Consent{Shown: shown.draft.Review}
	var err error
	switch {
	case isChanged:
	case again.flood != nil:
		if err = again.flood.Send(ctx, d.state.Session.Session, given); err == nil {
			return d.afterFlood(again.flood), nil
		}
	default:
		err = again.draft.Act.Sign(ctx, given)
	}
	if isChanged || errors.Is(err, officer.ErrOutdated) {
		again.notice = say("mobile.old-page")
		return again, nil
	}

	d.note(d.peer, d.subject.String(), err)
	if err != nil {
		return nil, err
	}
	d.sent = append(d.sent, again.draft.Act.Sent())
	next := &screen{notice: say("mobile.released"), call: slices.Clone(d.drafts[0].Statement.Header.To)}
	next.offerDirector(d.state, *d.offer)
	return next, nil
}

// afterFlood returns the screen after the release of a flood. If some states have failed, it names
// those that were released, and still lists the other drafts.
func (d *deed) afterFlood(flood *flood.Release) *screen {
	var released []hotline.Party
	for _, l := range flood.Lines {
		d.note(l.Party, flood.Drafts(l)[0].Statement.ID.String(), l.Err)
		for _, sent := range []*words.Sent{l.Sent, l.ListSent} {
			if sent != nil {
				d.sent = append(d.sent, sent)
			}
		}
		if l.Err == nil {
			released = append(released, l.Party)
		}
	}
	next := &screen{failure: flood.Err()}
	if released != nil {
		next.notice = func(f *words.Formatter) string {
			return f.Text("mobile.flood-released", "parties", f.PartyNames(released))
		}
	}
	return next
}
