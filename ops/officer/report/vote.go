package report

import (
	"slices"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/internal/prose"
	"example.org/hotline/ops/officer/view"
)

// questionLines returns each question of a case with its options and its result. It does not
// shorten the question, which may name its subject last.
func (p *page) questionLines(c *view.ReportCase) (lines []line) {
	add := func(row view.Row) {
		text := quote(strings.ReplaceAll(row.Value, "\n", " · "))
		lines = append(lines, line{Lead: codebook.Sentence(row.Name), Text: text})
	}
	for _, q := range c.Questions {
		lines = append(lines, line{Lead: codebook.Sentence(p.KindName(q.Kind)), Text: p.PartyName(q.From),
			Words: quote(q.Asks.Text)})
		for _, row := range p.Fields().AddSaid(&hotline.Header{Kind: q.Kind}, q.Asks).Rows {
			if slices.Contains([]string{"options", "concerned", "closes"}, row.Label) {
				add(row)
			}
		}
		result := p.Fields().AddVoteResult(q.Count, p.report.Made).Rows
		if result[0].Name = p.Text("console.case-result"); p.isOpen(q) {
			result[0].Name = p.Text("console.case-count")
		}
		for _, row := range result {
			add(row)
		}
	}
	return lines
}

// voteLead names the proposal of the question that has opened a case, and says how the vote stands.
func (p *page) voteLead(c *view.ReportCase) string {
	n := slices.IndexFunc(c.Questions, func(q view.Counted) bool { return q.ID == c.ID.ID })
	if n < 0 {
		return ""
	}
	q := c.Questions[n]
	return p.Text("report.vote", "proposal", quote(q.Asks.Options[0]), "result", codebook.Sentence(p.VoteSummary(q.Count)))
}

func (p *page) isOpen(q view.Counted) bool {
	return casefile.VoteOn(q.Count, p.report.Made).Result == casefile.VoteOpen
}

// isEndedVote reports whether a case is a vote, and nothing else, that has ended. The case itself
// stays open while any party owes an acknowledgement, but a reader would take that for the vote.
func (p *page) isEndedVote(c *view.ReportCase) bool {
	isOpening := func(q view.Counted) bool { return q.ID == c.ID.ID }
	return slices.ContainsFunc(c.Questions, isOpening) && !slices.ContainsFunc(c.Questions, p.isOpen) &&
		len(c.AttackRows) == 0 && c.State != view.CaseRetracted
}

// uncounted says why a statement is a position that does not count. Otherwise it returns "".
func (p *page) uncounted(e *view.Entry) string {
	if !e.Header.Kind.IsPosition() {
		return ""
	}
	isEntry := func(x hotline.Stand) bool { return x.Statement == e.ID.String() }
	for _, c := range p.report.Cases {
		for _, q := range c.Questions {
			if i := slices.IndexFunc(q.Count.Positions, isEntry); i >= 0 {
				return prose.Uncounted(p.Book, q.Count, &q.Count.Positions[i])
			}
		}
	}
	return ""
}
