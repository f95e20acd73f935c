package write

import (
	"example.org/hotline/ops/officer/console/internal/session"
	"example.org/hotline/ops/officer/form"
)

// checkCorrects refuses a form that the button Correct has opened, if it corrects nothing.
func (r *request) checkCorrects(i *session.Session, f *form.Form, u *session.UnsentForm) error {
	if u.Change != session.CorrectForm || !form.IsFollowUp(f.Kind) {
		return nil
	}
	g, err := i.GuideTo(r.Context(), f, u.About, form.Answers{})
	if err != nil {
		return err
	}
	return g.CheckCorrects(u.Answers)
}
