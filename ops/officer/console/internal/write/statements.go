package write

import (
	"cmp"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/compose"
	"example.org/hotline/ops/officer/console/internal/session"
	"example.org/hotline/ops/officer/console/internal/web"
	"example.org/hotline/ops/officer/form"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/query"
	"example.org/hotline/ops/officer/review"
)

// newStatement is a statement of this officer, exactly as it will be signed.
type newStatement struct {
	progress
	says     string // one sentence that says what the officer is about to sign
	act      *officer.Act
	message  *compose.Message
	unsigned *officer.Unsigned
	onSent   func() // if set, runs once when the statement is sent
}

// newStatementOf returns the statement of an act that has only one.
func newStatementOf(a *officer.Act) *newStatement {
	return &newStatement{act: a, message: a.Parts[0].Message, unsigned: a.Parts[0].Unsigned}
}

// prepareStatement prepares a message for signing, under the usual summary.
func (r *request) prepareStatement(i *session.Session, m *compose.Message) (*newStatement, error) {
	a, err := i.PrepareMessages(r.Context(), m)
	if err != nil {
		return nil, err
	}
	s := newStatementOf(a)
	s.says = r.signingSummary(i, m)
	return s, nil
}

// prepareForm is prepareStatement for the answers to a form.
func (r *request) prepareForm(i *session.Session, k hotline.Kind, about string, answers form.Answers) (*newStatement, error) {
	f := form.Of(k)
	i.Reader().Expect(r.Context(), query.NeedsOfForm(f, about, answers))
	a, err := i.Prepare(r.Context(), f, about, answers)
	if err != nil {
		return nil, err
	}
	s := newStatementOf(a)
	s.says = r.signingSummary(i, s.message)
	return s, nil
}

// review reviews the statement as things are now.
func (s *newStatement) review(r *request) (*review.Review, error) {
	return s.act.Review(r.Context(), r.reviewFormatter())
}

func (s *newStatement) layOut(r *request, i *session.Session, frame signingPage) (*confirmationPage, error) {
	review, err := s.review(r)
	if err != nil {
		return nil, err
	}
	h, fields := &s.unsigned.Whole().Header, s.unsigned.AddRows(web.NewLocalTimeFields(r.Book), i.Documents)
	page := r.newConfirmationPage(i, h, s.unsigned.Body, fields, review, frame)
	page.Says, page.Cautions = s.says, r.showReview(s, review)
	if len(h.Authors) > 1 {
		page.Button.Act = r.Translate("sign-as-draft")
	}
	return page, nil
}

func (s *newStatement) sign(r *request, c *confirmation, given review.Consent) error {
	if err := s.act.Sign(r.Context(), given); err != nil {
		return err
	}
	if s.onSent != nil {
		s.onSent()
	}
	c.in.NoteSigning(s.act.Sent())
	return nil
}

// newStatements is the act of signing one statement, or a few with one button.
type newStatements struct {
	usualAct
	list      []*newStatement // not empty
	isForMany bool            // they say the same to several states
	back      string          // where signing leads; "" for the usual place
}

func statementsOf(list ...*newStatement) *newStatements { return &newStatements{list: list} }

func (a *newStatements) show(r *request, c *confirmation, frame signingPage) *web.Response {
	page, err := a.layOut(r, c.in, frame)
	if err != nil {
		return a.showError(r, err)
	}
	return confirmationTemplate.Show(r.Translate("sign"), page)
}

func (a *newStatements) layOut(r *request, i *session.Session, frame signingPage) (*confirmationPage, error) {
	page, err := a.list[0].layOut(r, i, frame)
	if err != nil {
		return nil, err
	}
	for _, s := range a.list[1:] {
		next, err := s.layOut(r, i, frame)
		if err != nil {
			return nil, err
		}
		page.addFurther(next)
	}
	if a.isForMany && len(a.list) > 1 {
		page.Says, page.InCase, page.Answers = r.TranslateFormText("flood-signs-all", "officer", i.Self.Name), nil, nil
	}
	return page, nil
}

// showError says why there is no review, and keeps the officer's words on the screen.
func (a *newStatements) showError(r *request, err error) *web.Response {
	return web.ErrorView(r.Request, err, history.TextOf(a.list[0].message.Body))
}

func (a *newStatements) parts() []part { return partsOf(a.list) }

func (a *newStatements) outcome(r *request, c *confirmation) string {
	return cmp.Or(a.back, pathAfterSigning(r.Context(), c.in, a.list[0].act.Sent().Statement))
}

func (a *newStatements) needs(signing bool) query.Needs {
	u := a.list[0].unsigned
	if signing { // its case was checked before it was shown
		return query.NeedsToSign(&hotline.Header{Kind: u.Whole().Header.Kind}, nil)
	}
	return query.NeedsToSign(&u.Whole().Header, u.Body)
}

func (a *newStatements) signsFor(*request) (id hotline.ID) {
	if re := a.list[0].unsigned.Whole().Header.Re; re != nil {
		return *re
	}
	return id
}
