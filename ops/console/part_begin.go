package console

import (
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/schema"
	"example.org/hotline/ops/officer"
)

// beginAct carries the answers of a form over to that of the act which the officer has chosen, and
// goes there.
func (r *request) beginAct(i *conventionSession, from *unsentForm) (*response, error) {
	act, _ := hotline.KindByName(r.PostForm.Get(beginButton))
	if act != hotline.KindAlert && act != hotline.KindInquiry && act != hotline.KindThirdPartyReport {
		return nil, officer.Say(hotline.CodeNotFound, "", "no-view")
	}
	a, err := i.Composer().ReadAttack(r.Context(), 0, from.About, from.Answers)
	if err != nil {
		return nil, err
	}
	to := &unsentForm{Instrument: i.Name, Kind: act.String(), At: r.now()}
	answers, keepsHit := a.Begin(act, from.Answers, r.Language())
	if keepsHit {
		to.About = from.About
	}
	if act == hotline.KindAlert {
		to.Kind = warningForm
	} else if name := i.releaserOnDuty(); name != "" && name != i.Self.Name && act == hotline.KindInquiry {
		answers[schema.Releaser] = []string{name}
	}
	to.Answers = answers
	// Without news, the door leads back to the words that the officer has already written.
	if left := r.console.unsent.findSavedVersion(to); left == nil || from.Kind != doorForm || hasOtherRows(to, left) {
		if err := r.console.unsent.put(to); err != nil {
			return nil, err
		}
	}
	if from.URL() != to.URL() {
		r.console.deleteForm(from)
	}
	return redirect(to.URL()), nil
}

// hasOtherRows reports whether a form has rows or ends that an earlier one lacks.
func hasOtherRows(u, earlier *unsentForm) bool {
	return slices.ContainsFunc(append([]string{schema.Observation}, endFields...), func(name string) bool {
		return len(u.Answers[name]) > 0 && !slices.Equal(u.Answers[name], earlier.Answers[name])
	})
}
