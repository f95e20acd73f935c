package write

import (
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/schema"
	"example.org/hotline/ops/officer/console/internal/session"
	"example.org/hotline/ops/officer/console/internal/web"
	"example.org/hotline/ops/officer/form"
)

// submitDoor saves what the officer has pasted, and begins the act that they have chosen.
func submitDoor(r *request) (*web.Response, error) {
	i, u, err := r.formOfDesk(session.DoorForm)
	if err != nil {
		return nil, err
	}
	if _, err := r.saveForm(i, u, doorFields); err != nil {
		return nil, err
	}
	switch err := r.forgetStaleEnds(i, u); {
	case err == nil && r.PostForm.Has(conventionButton):
		return r.changeConvention(u)
	case err == nil && r.PostForm.Has(addButton):
		if v, err := r.addFlood(i, u, r.PostForm.Get(addButton)); v != nil || err != nil {
			return v, err
		}
		return r.addToAttack(i, u)
	case err == nil && r.PostForm.Has(beginButton):
		return r.beginAct(i, u)
	default:
		return web.Redirect(u.URL()), err
	}
}

// forgetStaleEnds drops the answers about an earlier text. The door has no field in which the
// officer could see them.
func (r *request) forgetStaleEnds(i *session.Session, u *session.UnsentForm) error {
	var named []string
	for _, name := range endFields {
		named = append(named, u.Answers[name]...)
	}
	if len(named) == 0 || u.About != "" {
		return nil
	}
	read, err := i.Composer().ReadObservations(hotline.KindDetection, form.Answers{schema.Observation: u.Answers[schema.Observation]})
	if err != nil {
		return nil // the officer is still typing
	}
	for _, row := range read.Rows {
		if slices.Contains(named, row.Source) || slices.Contains(named, row.Target) {
			return nil
		}
	}
	u.Answers = form.Answers{schema.Observation: u.Answers[schema.Observation]}
	return r.Site.Unsent.Put(u)
}
