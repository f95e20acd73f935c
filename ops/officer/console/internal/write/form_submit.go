package write

import (
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/schema"
	"example.org/hotline/ops/officer/cases"
	"example.org/hotline/ops/officer/console/internal/session"
	"example.org/hotline/ops/officer/console/internal/web"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/form"
	"example.org/hotline/ops/officer/prose"
)

// submitForm saves the answers of a form, and goes on to the confirmation page if the officer asks
// for it.
func submitForm(r *request) (*web.Response, error) {
	i, f, u, err := r.formFromURL()
	if err == nil && r.IsUpload() {
		err = r.readUpload(u)
	}
	if err != nil {
		return nil, err
	}
	fields, save := f.Fields(), r.saveForm
	if f.Kind == hotline.KindSupplement {
		fields = append(fields, form.Field{Name: schema.To}) // asked after a request to several states
	}
	if u.Change == session.AddForm && r.PostForm.Get("do") == "cancel" {
		return r.cancelAddition(i, u)
	}
	if showsRolesOfCase(f.Kind, u) {
		save = r.saveAddition
	}
	switch review, err := save(i, u, fields); {
	case err == nil && r.PostForm.Has(beginButton):
		return r.beginAct(i, u)
	case !review:
		return web.Redirect(u.URL()), err
	}
	if r.newEndsPart(i, r.attackInForm(i, f, u)).Blocks() {
		return r.renderForm(i, f, u, fault.Explain(fault.SayWrong(endsButton, "needed")))
	}
	if v, err := r.floodInForm(i, u); v != nil {
		return v, nil
	} else if err != nil {
		return r.renderForm(i, f, u, fault.Explain(err))
	}
	if err := r.checkCorrects(i, f, u); err != nil {
		return r.renderForm(i, f, u, fault.Explain(err))
	}
	s, err := r.prepareForm(i, f.Kind, u.About, r.answersToSign(f.Kind, u, u.Answers))
	if err != nil {
		return r.renderForm(i, f, u, fault.Explain(err))
	}
	s.onSent = func() { r.deleteForm(u) }
	return r.storeConfirmationAndRedirect(i, statementsOf(s)), nil
}

// handleSendWeeklyCounts counts our events of a week, and asks the officer to confirm sending them.
func handleSendWeeklyCounts(r *request, i *session.Session) (*web.Response, error) {
	week, err := cases.WeekOf(r.PostFormValue("week"), i.Time())
	if err != nil {
		return nil, err
	}
	of, err := i.Reader().Picture(r.Context(), week)
	if err != nil {
		return nil, err
	}
	s, err := r.prepareStatement(i, i.Composer().Share(of, form.Everybody))
	if err != nil {
		return nil, err
	}
	s.says = r.Text("write.sign-send", "officer", i.Self.Name, "kind", r.KindName(s.message.Kind), "parties",
		prose.JoinParties(s.message.To))
	return r.storeConfirmationAndRedirect(i, statementsOf(s)), nil
}
