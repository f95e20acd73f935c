package write

import (
	"strings"

	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/schema"
	"example.org/hotline/ops/officer/board"
	"example.org/hotline/ops/officer/console/internal/session"
	"example.org/hotline/ops/officer/console/internal/web"
	"example.org/hotline/ops/officer/form"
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
	Ends     []endQuestion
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
	page.Ends = r.askAboutEnds(i, i.EndsToConfirm(r.Context(), a.subject.Statement, body))
	page.Corrects = page.Changes(r.Book)
	page.Subject.Traffic = web.StrikeWrong(page.Subject.Traffic, page.Wrong)
	return acknowledgementTemplate.Show(r.Translate("sign"), page)
}

// endQuestion asks a victim about a report that says "ended", below the button that acknowledges
// it.
type endQuestion struct {
	Text  string
	About string // the report's author, a slash, and its id
}

// askAboutEnds returns the questions about some reports that this officer may answer.
func (r *request) askAboutEnds(i *session.Session, reports []*casefile.Statement) (list []endQuestion) {
	for _, x := range reports {
		if i.MayTellOfTraffic(x.From) {
			list = append(list, endQuestion{board.AskAboutEnd(r.Formatter(), x.From), string(x.From) + "/" + x.ID.String()})
		}
	}
	return list
}

// reviewAnswerAboutEnd leads to the review of the answer that the officer has pressed at an
// endQuestion. It returns nil if the post has none.
func (r *request) reviewAnswerAboutEnd(i *session.Session) (*web.Response, error) {
	for _, word := range []string{"ended", "continues"} {
		if to, report, ok := strings.Cut(r.PostFormValue(word), "/"); ok {
			return r.reviewWord(i, word, form.Answers{schema.To: {to}, schema.Case: {report}})
		}
	}
	return nil, nil
}
