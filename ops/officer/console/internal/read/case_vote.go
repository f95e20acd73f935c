package read

import (
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/ops/officer/console/internal/session"
	"example.org/hotline/ops/officer/console/internal/web"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/ops/officer/words"
)

// questionCount is a question in a case, with its count and its verdict.
type questionCount struct {
	Path     string
	Question string
	Verdict  string
	Bar      *casefile.VoteBar // nil if there is no count to draw
	Rows     []words.Row
}

func newQuestionCount(r *web.Request, i *session.Session, q *words.Counted) questionCount {
	rows := web.NewLocalTimeFields(r.Book).AddVoteResult(q.Count, r.Now()).Rows
	bar := casefile.NewVoteBar(q.Count, r.Now())
	if bar != nil {
		bar.Proposal = prose.Option(r.Book, bar.Proposal)
	}
	return questionCount{Path: "/statement/" + i.Name + "/" + q.ID.String(), Question: q.Asks.Text,
		Verdict: rows[0].Value, Bar: bar, Rows: rows[1:]}
}
