package write

import (
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/board"
	"example.org/hotline/ops/officer/console/internal/session"
	"example.org/hotline/ops/officer/console/internal/web"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/review"
	"example.org/hotline/ops/officer/words"
)

// resend is the act of sending again a statement that the nodes have lost.
type resend struct {
	usualAct
	progress
	act *officer.Act
}

// prepareResend opens the review of a lost statement.
func prepareResend(r *request, i *session.Session) (*web.Response, error) {
	a, err := i.PrepareResend(r.Context(), r.PathValue("id"), "")
	if err != nil {
		return web.ErrorView(r.Request, err, wordsOfLost(i, r.PathValue("id"))), nil
	}
	return r.storeConfirmationAndRedirect(i, &resend{act: a}), nil
}

// wordsOfLost returns the text of a lost statement, for an officer who has to write it again.
func wordsOfLost(i *session.Session, id string) string {
	agenda := i.CurrentStatus().Agenda
	isIt := func(t board.Task) bool { return t.Kind == board.LostTask && t.Subject.String() == id }
	if n := slices.IndexFunc(agenda.Alarms, isIt); n >= 0 {
		return history.TextOf(agenda.Alarms[n].Body)
	}
	return ""
}

// dismissLost gives up a lost statement.
func dismissLost(r *request, i *session.Session) (*web.Response, error) {
	if _, err := i.Signer().DismissLost(r.PathValue("id")); err != nil {
		return nil, err
	}
	i.NoteSigning()
	return web.Redirect("/"), nil
}

func (a *resend) last() *officer.Part { return a.act.Parts[len(a.act.Parts)-1] }

func (a *resend) show(r *request, c *confirmation, frame signingPage) *web.Response {
	review, err := a.act.Review(r.Context(), r.reviewFormatter())
	if err != nil {
		return web.ErrorView(r.Request, err, "")
	}
	fieldsOf := func(u *officer.Unsigned) *words.Fields {
		return u.AddRows(web.NewLocalTimeFields(r.Book), c.in.Documents)
	}

	u := a.last().Unsigned
	page := r.newConfirmationPage(c.in, &u.Header, u.Body, fieldsOf(u), review, frame)
	page.Says, page.Cautions = r.Text("attention.resend-means"), r.showReview(a, review)
	page.Button.Act = r.Text("attention.resend")
	if releaser := a.last().Message.Cosigner; releaser != nil {
		page.Says += " " + r.Text("attention.resend-draft", "officer", releaser.Name)
	}
	for _, part := range a.act.Parts[:len(a.act.Parts)-1] {
		x := part.Unsigned
		page.Parts = append(page.Parts, r.NewStatementLayout(r.Book, &x.Header, x.Body, fieldsOf(x).Rows, c.in.Party()))
	}
	return confirmationTemplate.Show(r.Translate("sign"), page)
}

func (a *resend) parts() []part { return []part{a} }

func (a *resend) sign(r *request, c *confirmation, given review.Consent) error {
	err := a.act.Sign(r.Context(), given)
	if sent := a.act.Sent(); sent != nil {
		c.in.NoteSigning(sent.All()...)
	}
	return err
}

// outcome leads a releaser on to the release.
func (a *resend) outcome(r *request, c *confirmation) string {
	sent := a.last().Sent
	if sent.WaitsFor != nil && sent.WaitsFor.Name == c.in.Self.Name {
		return "/release/" + c.in.Name + "/" + sent.Statement.ID.String()
	}
	return pathAfterSigning(r.Context(), c.in, sent.Statement)
}

func (a *resend) signsFor(*request) hotline.ID { return a.act.Resends }
