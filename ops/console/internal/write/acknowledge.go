package write

import (
	"example.org/hotline/ops/console/internal/session"
	"example.org/hotline/ops/console/internal/web"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/view"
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
	Signed   []view.Row // the acknowledgement itself
}

func (r *request) newAcknowledgementPage(s *confirmation, review *officer.SigningReview, frame signingPage) *acknowledgementPage {
	h, body := &s.subject.Header, s.subject.Body
	rows := web.NewCardFields(r.Book).AddStatement(s.in.Documents, s.subject.Statement, body).Rows
	page := &acknowledgementPage{signingPage: frame, Says: s.Says, Cautions: r.showReview(s, review),
		Subject:           r.NewStatementLayout(r.Book, h, body, rows, s.in.Party()),
		StatementStanding: s.in.Standing(s.subject.InCase(), s.subject.ID),
		InCase:            r.LinkToCase(s.in, h, s.in.ReadCaseTitleSource(r.Context(), h)),
		Signed:            s.fresh.AddRows(web.NewLocalTimeFields(r.Book), s.in.Documents).Rows}
	page.Corrects = page.Changes(r.Book)
	page.Subject.Traffic = web.StrikeWrong(page.Subject.Traffic, page.Wrong)
	return page
}
