package read

import (
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/ops/console/internal/session"
	"example.org/hotline/ops/console/internal/web"
	"example.org/hotline/ops/officer/view"
)

// questionCount is a question in a case, with its count and its verdict.
type questionCount struct {
	Path     string
	Question string
	IsOpen   bool
	Bar      *casefile.VoteBar // nil if there is no count to draw
	Rows     []view.Row
}

func newQuestionCount(r *web.Request, i *session.Session, q *view.Counted) questionCount {
	return questionCount{Path: "/statement/" + i.Name + "/" + q.ID.String(), Question: q.Asks.Text,
		IsOpen: casefile.VoteOn(q.Count, r.Now()).Result == casefile.VoteOpen,
		Bar:    casefile.NewVoteBar(q.Count, r.Now()),
		Rows:   web.NewLocalTimeFields(r.Book).AddVoteResult(q.Count, r.Now()).Rows}
}
