package write

import (
	"cmp"
	"maps"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/schema"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/console/internal/session"
	"example.org/hotline/ops/officer/console/internal/web"
	"example.org/hotline/ops/officer/form"
	"example.org/hotline/ops/officer/guide"
	"example.org/hotline/ops/officer/query"
	"example.org/hotline/ops/officer/review"
)

// warningFields lists the answers of a warning at this desk.
func warningFields() []form.Field {
	return append(guide.WarningFields(), form.Field{Name: fromUsAnswer})
}

// submitWarning saves the answers of a warning, and goes on to its review if the officer asks for
// it.
func submitWarning(r *request) (*web.Response, error) {
	i, u, err := r.formOfDesk(session.WarningForm)
	if err != nil {
		return nil, err
	}
	if r.isAutosave() {
		i.ContinueFormAct(r.Act)
	}
	if c, err := r.signing.previewedWarnings.find(r.PostForm.Get("sign")); err == nil {
		c.in.Reader().Expect(r.Context(), c.act.needs(true))
		return r.sign(c, fromWarningForm{
			shown:         c.act.(*plannedWarning).form.Load(),
			postedURL:     u.URL(),
			postedAnswers: r.postedAnswers(i, warningFields()),
			planAgain:     func() (*web.Response, error) { return r.saveWarning(i, u) },
		})
	}
	return r.saveWarning(i, u)
}

// saveWarning is submitWarning for a post that signs nothing.
func (r *request) saveWarning(i *session.Session, u *session.UnsentForm) (*web.Response, error) {
	if h := r.rememberedHit(i, u); h != nil {
		u.Hit = hotline.MustMarshal(h)
	}
	switch review, err := r.saveForm(i, u, warningFields()); {
	case err == nil && r.PostForm.Has(beginButton):
		return r.beginAct(i, u)
	case err == nil && !review && r.isAutosave():
		defer i.KeepAnswersForAutosave(r.Context(), r.Act)
		return r.renderWarning(i, cmp.Or(r.Site.Unsent.FindSavedVersion(u), u), false, nil)
	case !review:
		return web.Redirect(u.URL()), err
	}
	if err := i.Signer().ResubmitPendingWarnings(r.Context()); err != nil {
		return r.renderWarning(i, u, true, err)
	}
	w, failure := r.planWarningFromForm(i, u)
	switch {
	case failure != nil || w.Err() != nil || slices.ContainsFunc(w.Missing, needsUnlistedTargetsAnswer),
		r.newEndsOfWarning(i, w.Attack, u.Answers).Blocks():
		return r.renderWarning(i, u, true, nil)
	case len(w.Steps) == 0: // An earlier attempt has already signed every statement of the warning.
		return web.Redirect(i.CaseURL(*w.Case)), r.Site.Unsent.Remove(u)
	}
	return r.storeConfirmationAndRedirect(i, newPlannedWarning(w, u)), nil
}

func (w *plannedWarning) parts() []part          { return []part{w} }
func (w *plannedWarning) needs(bool) query.Needs { return officer.NeedsOfWarning("") }

func (w *plannedWarning) outcome(_ *request, c *confirmation) string { return c.in.CaseURL(*w.Case) }

func (w *plannedWarning) sign(r *request, c *confirmation, given review.Consent) error {
	if err := c.in.Signer().ResubmitPendingWarnings(r.Context()); err != nil {
		return err
	}
	err := w.Sign(r.Context(), given)
	sent := w.Sent().All()
	c.in.NoteSigning(sent...)
	switch form := w.form.Load(); {
	case err == nil:
		r.deleteForm(form)
	case len(sent) > 0 && form.HitOrStatementID() == "":
		return cmp.Or(w.moveFormToCase(r), err)
	}
	return err
}

// moveFormToCase stores the form under its new case. Otherwise a retry with changed words would
// open a second case.
func (w *plannedWarning) moveFormToCase(r *request) error {
	form := w.form.Load()
	moved := *form
	moved.About, moved.Answers, moved.HitGone = w.Case.ID.String(), maps.Clone(moved.Answers), false
	delete(moved.Answers, schema.Observation) // The signed detection already holds the observations.
	if err := r.Site.Unsent.Put(&moved); err != nil {
		return err
	}
	r.deleteForm(form)
	w.form.Store(&moved)
	return nil
}

// refused leads back to the form, whose next review holds only what is missing.
func (w *plannedWarning) refused(r *request, c *confirmation, err error) (*web.Response, error) {
	return r.renderWarning(c.in, w.form.Load(), true, err)
}
