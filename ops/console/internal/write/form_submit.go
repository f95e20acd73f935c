package write

import (
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/schema"
	"example.org/hotline/ops/console/internal/session"
	"example.org/hotline/ops/console/internal/unsent"
	"example.org/hotline/ops/console/internal/web"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/view"
	"example.org/hotline/ops/strict/dayonly"
)

// submitForm saves the answers of a form, and goes on to the confirmation page if the officer asks
// for it.
func submitForm(r *request) (*web.Response, error) {
	if err := r.ReadForm(); err != nil {
		return nil, err
	}
	i, f, u, err := r.formFromURL()
	if err == nil && r.IsUpload() {
		err = r.readUpload(u)
	}
	if err != nil {
		return nil, err
	}
	fields, save := f.Fields(), r.saveForm
	if f.Kind == hotline.KindSupplement {
		fields = append(fields, officer.Field{Name: schema.To}) // asked after a request to several states
	}
	if u.Change == unsent.Add {
		if r.PostForm.Get("do") == "cancel" {
			return r.cancelAddition(i, u)
		}
		save = r.saveAddition
	}
	switch review, err := save(i, u, fields); {
	case err == nil && r.PostForm.Has(beginButton):
		return r.beginAct(i, u)
	case !review:
		return web.Redirect(u.URL()), err
	}
	if r.newEndsPart(i, r.attackInForm(i, f, u)).Blocks() {
		return r.renderForm(i, f, u, officer.Explain(officer.SayWrong(endsButton, "needed")))
	}
	// A date alone would mean 00:00, a day sooner than most people intend.
	for _, end := range []string{schema.Closes, schema.Until} {
		if date := dayonly.Date(u.Answers.Text(end)); date != "" {
			return r.renderForm(i, f, u, officer.Explain(officer.SayWrong(end, "time-of-day", "time", date+" 23:59")))
		}
	}
	m, err := i.Composer().Fill(r.Context(), f, u.About, r.withLanguage(f.Kind, u.Answers))
	if err == nil {
		r.joinEarlierRequest(i, m, u.About)
		r.leaveCaseOfOthers(i, m)
		var v *web.Response
		if v, err = r.redirectToConfirmation(i, m, r.signingSummary(i, m),
			func() { r.deleteForm(u) }); err == nil {
			return v, nil
		}
	}
	return r.renderForm(i, f, u, officer.Explain(err))
}

// joinEarlierRequest puts a request that was made from a third state's report into the case in
// which we already ask its addressee to stop one of the sources. In a second case, the answer to
// the first request would stay on the lists of both states, and in the audit.
func (r *request) joinEarlierRequest(i *session.Session, m *officer.Message, about string) {
	if about == "" || m.Case != nil || m.Re != nil || m.Hit != nil || len(m.To) != 1 ||
		!slices.Contains(m.Requests, hotline.RequestStop) {
		return
	}
	if _, st, _, _ := i.Reader().Read(r.Context(), about); st == nil || st.Header.Kind != hotline.KindThirdPartyReport {
		return
	}
	listed := casefile.Listed(m.Body)
	for _, row := range i.CurrentStatus().Attacks {
		if a := &row.First; a.GoesOn() && a.Stop != nil && !a.PassedOn && a.Other == m.To[0] && row.Status == m.Status &&
			!a.MustAskAnew(i.Party()) && slices.ContainsFunc(a.Sources(), func(s string) bool { return slices.Contains(listed, s) }) {
			m.Case = &row.ID
			return
		}
	}
}

// leaveCaseOfOthers lets a request for help open a case of its own, if it goes to a state outside
// a case that another party has opened. Only that party could bring the state in. The request keeps
// the status and the label of the case.
func (r *request) leaveCaseOfOthers(i *session.Session, m *officer.Message) {
	if m.Kind != hotline.KindAssistanceRequest || m.Case == nil || m.Case.Party == i.Party() {
		return
	}
	f, err := i.Reader().FileOfCase(r.Context(), *m.Case)
	if err != nil {
		return // our group will say what it refuses
	}
	for _, p := range m.To {
		takesPart := func(x *casefile.Statement) bool { return x.From == p || slices.Contains(x.To, p) }
		if !slices.ContainsFunc(f.Statements, takesPart) {
			m.Case, m.Re = nil, nil
		}
	}
}

// handleSendWeeklyCounts counts our events of a week, and asks the officer to confirm sending them.
func handleSendWeeklyCounts(r *request, i *session.Session) (*web.Response, error) {
	week, err := officer.WeekOf(r.PostFormValue("week"), i.Time())
	if err != nil {
		return nil, err
	}
	of, err := i.Reader().Picture(r.Context(), week)
	if err != nil {
		return nil, err
	}
	m := i.Composer().Share(of, officer.Everybody)
	says := r.Text("write.sign-send", "officer", i.Self.Name, "kind", r.KindName(m.Kind), "parties",
		view.JoinParties(m.To))
	return r.redirectToConfirmation(i, m, says, nil)
}
