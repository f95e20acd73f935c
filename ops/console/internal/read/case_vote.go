package read

import (
	"slices"

	"example.org/hotline/hotline"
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
	Bar      *voteBar // nil if there is no count to draw
	Rows     []view.Row
}

// voteBar divides the votes of a convention by what they say of the proposal.
type voteBar struct {
	Proposal         string
	Parties, Needed  int
	For, Other, None int
}

func newQuestionCount(r *web.Request, i *session.Session, q *view.Counted) questionCount {
	result := casefile.VoteOn(q.Count, r.Now()).Result
	x := questionCount{Path: "/statement/" + i.Name + "/" + q.ID.String(), Question: q.Asks.Text,
		IsOpen: result == casefile.VoteOpen,
		Rows:   web.NewLocalTimeFields(r.Book).AddVoteResult(q.Count, r.Now()).Rows}
	switch n := q.Count; {
	case result == casefile.VoteRetracted:
	case !n.Partial:
		x.Bar = newVoteBar(n, n.Options)
	case len(n.Tallies) == 1: // the rows say that this is the asker's word
		x.Bar = newVoteBar(n, n.Tallies[0].Options)
	}
	return x
}

func newVoteBar(n *hotline.Count, options []hotline.OptionCount) *voteBar {
	b := &voteBar{Proposal: options[0].Text, Parties: n.Parties, Needed: n.Needed, For: len(options[0].Parties)}
	for _, o := range options[1:] {
		b.Other += len(o.Parties)
	}
	b.None = b.Parties - b.For - b.Other
	return b
}

// IsVote reports whether a question opened the case. The page then begins with it.
func (p *casePage) IsVote() bool {
	return slices.ContainsFunc(p.Questions, func(q view.Counted) bool { return q.ID == p.ID.ID })
}
