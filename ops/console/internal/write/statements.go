package write

import (
	"cmp"
	"sync"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/console/internal/session"
	"example.org/hotline/ops/console/internal/web"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/view"
)

// newStatement is a statement of this officer, exactly as it will be signed.
type newStatement struct {
	progress
	says     string // one sentence that says what the officer is about to sign
	message  *officer.Message
	unsigned *officer.Unsigned
	onSent   func() // if set, runs once when the statement is sent

	reviewing sync.Mutex // a review adds to what its message knows
	raw       [][]byte   // the signed statements, kept for retries
	sent      *view.Sent
}

// prepareStatement prepares a message for signing, under the usual summary.
func (r *request) prepareStatement(i *session.Session, m *officer.Message) (*newStatement, error) {
	u, err := i.Composer().Prepare(r.Context(), m)
	if err != nil {
		return nil, err
	}
	return &newStatement{says: r.signingSummary(i, m), message: m, unsigned: u}, nil
}

// redirectToConfirmation prepares a message and redirects to its confirmation page. summary
// describes the act in one sentence. onSent, if not nil, runs once when the statement is sent.
func (r *request) redirectToConfirmation(i *session.Session, m *officer.Message, summary string,
	onSent func()) (*web.Response, error) {
	if err := i.Courier().SendFile(r.Context(), m); err != nil {
		return nil, err
	}
	u, err := i.Composer().Prepare(r.Context(), m)
	if err != nil {
		return nil, err
	}
	s := &newStatement{says: summary, message: m, unsigned: u, onSent: onSent}
	return r.storeConfirmationAndRedirect(i, statementsOf(s)), nil
}

// review reviews the statement as things are now.
func (s *newStatement) review(r *request, i *session.Session) (*officer.SigningReview, error) {
	s.reviewing.Lock()
	defer s.reviewing.Unlock()
	return i.Composer().ReviewMessage(r.Context(), r.Formatter(), s.message)
}

func (s *newStatement) layOut(r *request, i *session.Session, frame signingPage) (*confirmationPage, error) {
	review, err := s.review(r, i)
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

func (s *newStatement) expires() bool { return !s.tried }

func (s *newStatement) sign(r *request, c *confirmation, by *officer.Signer) (err error) {
	if s.raw == nil {
		if s.raw, err = by.SignAll(s.unsigned); err != nil {
			return err
		}
	}
	hitKey := ""
	if h := s.message.Hit; h != nil {
		hitKey = h.Key
	}
	if s.sent, err = by.SendAll(r.Context(), s.raw, hitKey); err != nil {
		return err
	}
	if s.onSent != nil {
		s.onSent()
	}
	c.in.NoteSigning(s.sent)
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
	return web.ErrorView(r.Request, err, view.TextOf(a.list[0].message.Body))
}

func (a *newStatements) parts() []part { return partsOf(a.list) }

func (a *newStatements) outcome(r *request, c *confirmation) string {
	return cmp.Or(a.back, pathAfterSigning(r.Context(), c.in, a.list[0].sent.Statement))
}

func (a *newStatements) needs(signing bool) officer.Needs {
	u := a.list[0].unsigned
	if signing { // its case was checked before it was shown
		return officer.NeedsToSign(&hotline.Header{Kind: u.Whole().Header.Kind}, nil)
	}
	return officer.NeedsToSign(&u.Whole().Header, u.Body)
}

func (a *newStatements) signsFor(*request) (id hotline.ID) {
	if re := a.list[0].unsigned.Whole().Header.Re; re != nil {
		return *re
	}
	return id
}
