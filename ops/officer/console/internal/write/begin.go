package write

import (
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/schema"
	"example.org/hotline/ops/officer/console/internal/session"
	"example.org/hotline/ops/officer/console/internal/web"
	"example.org/hotline/ops/officer/fault"
)

// beginAct carries the answers of a form over to that of the act which the officer has chosen, and
// goes there.
func (r *request) beginAct(i *session.Session, from *session.UnsentForm) (*web.Response, error) {
	act, _ := hotline.KindByName(r.PostForm.Get(beginButton))
	if act != hotline.KindAlert && act != hotline.KindInquiry && act != hotline.KindThirdPartyReport {
		return nil, fault.Say(hotline.CodeNotFound, "", "no-view")
	}
	if act == hotline.KindInquiry {
		// The addressees of another act are not those of a request.
		request := *from
		request.Answers = copyAnswers(from.Answers)
		delete(request.Answers, schema.To)
		if v, err := r.beginFlood(i, &request); v != nil || err != nil {
			return v, err
		}
	}
	a, err := i.Composer().ReadAttack(r.Context(), 0, from.About, from.Answers)
	if err != nil {
		return nil, err
	}
	to := &session.UnsentForm{Instrument: i.Name, Kind: act.String(), At: r.Now()}
	answers, keepsHit := a.Begin(act, from.Answers, r.Language())
	if keepsHit {
		to.About = from.About
	}
	if act == hotline.KindAlert {
		to.Kind = session.WarningForm
	}
	if r.wouldTickWrongState(i, a, act) {
		answers[schema.To] = []string{} // as if the officer had taken the tick away
	}
	to.Answers = answers
	// Without news, the door leads back to the words that the officer has already written.
	if left := r.Site.Unsent.FindSavedVersion(to); left == nil || from.Kind != session.DoorForm || hasOtherRows(to, left) {
		keepStricterLabel(to, left)
		if err := r.Site.Unsent.Put(to); err != nil {
			return nil, err
		}
	}
	if from.URL() != to.URL() {
		r.deleteForm(from)
	}
	return web.Redirect(to.URL()), nil
}

// hasOtherRows reports whether a form has rows or ends that an earlier one lacks.
func hasOtherRows(u, earlier *session.UnsentForm) bool {
	return slices.ContainsFunc(append([]string{schema.Observation}, endFields...), func(name string) bool {
		return len(u.Answers[name]) > 0 && !slices.Equal(u.Answers[name], earlier.Answers[name])
	})
}

// keepStricterLabel gives a form the label of the one that it replaces, which may be nil, if that
// is stricter than its own.
func keepStricterLabel(u, replaced *session.UnsentForm) {
	if replaced == nil {
		return
	}
	if label := web.NarrowLabel(replaced.Answers.Text(schema.TLP)); label < web.NarrowLabel(u.Answers.Text(schema.TLP)) {
		u.Answers[schema.TLP] = replaced.Answers[schema.TLP]
	}
}
