package write

import (
	"cmp"
	"maps"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/console/internal/session"
	"example.org/hotline/ops/console/internal/unsent"
	"example.org/hotline/ops/console/internal/web"
	"example.org/hotline/ops/officer"
)

// warningFields lists the answers of a warning at this desk.
func warningFields() []officer.Field {
	return append(officer.WarningFields(), officer.Field{Name: fromUsAnswer})
}

// submitWarning saves the answers of a warning, and goes on to its review if the officer asks for
// it.
func submitWarning(r *request) (*web.Response, error) {
	if err := r.ReadForm(); err != nil {
		return nil, err
	}
	i, u, err := r.formOfDesk(unsent.WarningForm)
	if err != nil {
		return nil, err
	}
	if r.isAutosave() {
		i.ContinueFormAct(r.Act)
	}
	if s := r.findPreviewedWarning(i, u); s != nil {
		i.Reader().Expect(r.Context(), s.needs(true))
		r.Site.Lock.UnlockForConvention(i.Name)
		return signWarning(r, s)
	}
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
	return r.storeConfirmationAndRedirect(&confirmation{in: i, warning: &plannedWarning{Warning: w, form: u}}), nil
}

// findPreviewedWarning returns the warning that the form showed when the officer pressed its button
// to sign. It returns nil if an answer has changed since, or the plan is old or needs the
// passphrase. The officer then gets a review of the new plan, so that nothing is signed unseen.
func (r *request) findPreviewedWarning(i *session.Session, u *unsent.Form) *confirmation {
	s, err := r.signing.previewedWarnings.find(r.PostForm.Get("sign"))
	if err != nil || s.warning.form.URL() != u.URL() || r.Site.Lock.IsLockedForConvention(u.Instrument) ||
		s.isExpired(r.Site.Now()) ||
		!maps.EqualFunc(s.warning.form.Answers, r.postedAnswers(i, warningFields()), slices.Equal) {
		return nil
	}
	return s
}
