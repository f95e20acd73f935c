package write

import (
	"example.org/hotline/ops/officer/console/internal/session"
	"example.org/hotline/ops/officer/console/internal/web"
	"example.org/hotline/ops/officer/words"
)

var acknowledgementTemplate = web.NewTemplate[*acknowledgementPage]("acknowledge")

// acknowledgementPage shows all of a statement, and little else, because the officer signs for
// having it.
type acknowledgementPage struct {
	signingPage
	Says    string
	Subject *web.StatementLayout
	session.StatementStanding
	Corrects []string
	Cautions cautions
	InCase   *web.Quotation
	Signed   []words.Row // the acknowledgement itself
}

// acknowledgement is the act of acknowledging one statement whose body can be read.
type acknowledgement struct {
	*newStatements
	subject *session.DecryptedStatement
}

func (a *acknowledgement) show(r *request, c *confirmation, frame signingPage) *web.Response {
	i, s := c.in, a.list[0]
	review, err := s.review(r)
	if err != nil {
		return a.showError(r, err)
	}
	h, body := &a.subject.Header, a.subject.Body
	rows := web.NewCardFields(r.Book).AddStatement(i.Documents, a.subject.Statement, body).Rows
	page := &acknowledgementPage{signingPage: frame, Says: s.says, Cautions: r.showReview(s, review),
		Subject:           r.NewStatementLayout(r.Book, h, body, rows, i.Party()),
		StatementStanding: i.Standing(a.subject.InCase(), a.subject.ID),
		InCase:            r.LinkToCase(i, h, i.ReadCaseTitleSource(r.Context(), h)),
		Signed:            s.unsigned.AddRows(web.NewLocalTimeFields(r.Book), i.Documents).Rows}
	page.Corrects = page.Changes(r.Book)
	page.Subject.Traffic = web.StrikeWrong(page.Subject.Traffic, page.Wrong)
	return acknowledgementTemplate.Show(r.Translate("sign"), page)
}
