package console

import (
	"cmp"
	"maps"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/officer"
)

// warningFields lists the answers of a warning at this desk.
func warningFields() []officer.Field {
	return append(officer.WarningFields(), officer.Field{Name: fromUsAnswer})
}

// submitWarning saves the answers of a warning, and goes on to its review if the officer asks for
// it.
func submitWarning(r *request) (*response, error) {
	if err := r.parseForm(); err != nil {
		return nil, err
	}
	i, u, err := r.formOfDesk(warningForm)
	if err != nil {
		return nil, err
	}
	if r.isAutosave() {
		r.continueFormAct(i)
	}
	if s := r.findPreviewedWarning(i, u); s != nil {
		r.console.lock.unlockForConvention(i.Name)
		return signWarning(r, s)
	}
	if h := r.rememberedHit(i, u); h != nil {
		u.Hit = hotline.MustMarshal(h)
	}
	switch review, err := r.saveForm(i, u, warningFields()); {
	case err == nil && r.PostForm.Has(beginButton):
		return r.beginAct(i, u)
	case err == nil && !review && r.isAutosave():
		defer r.keepAnswersForAutosave(i)
		return r.renderWarning(i, cmp.Or(r.console.unsent.findSavedVersion(u), u), false, nil)
	case !review:
		return redirect(u.URL()), err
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
		return redirect(i.caseURL(*w.Case)), r.console.unsent.remove(u)
	}
	return r.storeConfirmationAndRedirect(&confirmation{in: i, warning: &plannedWarning{Warning: w, form: u}}), nil
}

// findPreviewedWarning returns the warning that the form showed when the officer pressed its button
// to sign. It returns nil if an answer has changed since, or the plan is old or needs the
// passphrase. The officer then gets a review of the new plan, so that nothing is signed unseen.
func (r *request) findPreviewedWarning(i *conventionSession, u *unsentForm) *confirmation {
	s, err := r.console.previewedWarnings.find(r.PostForm.Get("sign"))
	if err != nil || s.warning.form.URL() != u.URL() || r.console.lock.isLockedForConvention(u.Instrument) ||
		r.console.Now().Sub(s.made) > confirmationLifetime ||
		!maps.EqualFunc(s.warning.form.Answers, r.postedAnswers(i, warningFields()), slices.Equal) {
		return nil
	}
	return s
}
