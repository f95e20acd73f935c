package report

import (
	"slices"
	"strconv"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/officer/board"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/ops/officer/words"
)

// questionLines returns each question of a case with its result, and then the evidence. It does
// not shorten the question, which may name its subject last.
func (p *page) questionLines(c *board.ReportCase) (lines []line) {
	add := func(row words.Row) { // package words has made the asker's words in it safe
		text := words.IsolateAddresses(strings.ReplaceAll(row.Value, "\n", " · "))
		lines = append(lines, line{Lead: codebook.Sentence(row.Name), Text: text})
	}
	for _, q := range c.Questions {
		result := p.Fields().AddVoteResult(q.Count, p.report.Made).Rows
		if q.ID != c.ID.ID { // or else the account begins with it
			lines = append(lines, line{Lead: words.IsolateAddresses(result[0].Value)})
		}
		lines = append(lines, line{Lead: codebook.Sentence(p.KindName(q.Kind)), Text: p.PartyName(q.From),
			Words: quote(q.Asks.Text)})
		for _, row := range p.Fields().AddSaid(&hotline.Header{Kind: q.Kind}, q.Asks).Rows {
			if row.Label == "concerned" || row.Label == "closes" {
				add(row)
			}
		}
		if q.Count.Partial && len(q.Count.Tallies) == 0 { // no count names the options
			for i, option := range q.Asks.Options {
				add(words.Row{Name: p.Say("option", "choice", strconv.Itoa(i+1)), Value: words.QuoteOption(p.Formatter, option)})
			}
		}
		result[1].Value = codebook.Sentence(result[1].Value) // the reservations have no name
		for _, row := range result[1:] {
			add(row)
		}
	}
	if lines == nil {
		return nil
	}
	return append(lines, p.evidenceLines(c)...)
}

// evidenceLines says who has shown which evidence in a case.
func (p *page) evidenceLines(c *board.ReportCase) (lines []line) {
	for _, a := range p.actsOf(c) {
		if a.Header.Kind != hotline.KindEvidence {
			continue
		}
		x := p.saying(a)
		lines = append(lines, line{Time: minute(x.at), Lead: x.What, Text: p.PartyName(x.from), Words: board.Shorten(x.Words)})
		if b, ok := a.Body.(*hotline.Evidence); ok && b.File != nil {
			lines = append(lines, line{Lead: codebook.Sentence(p.Book.Label("file")), Words: quote(b.File.Name)})
		}
	}
	return lines
}

// voteLead returns the verdict on the question that has opened a case, or "".
func (p *page) voteLead(c *board.ReportCase) string {
	n := slices.IndexFunc(c.Questions, func(q words.Counted) bool { return q.ID == c.ID.ID })
	if n < 0 {
		return ""
	}
	return words.IsolateAddresses(words.VoteVerdict(p.Formatter, c.Questions[n].Count, p.report.Made)) + "."
}

func (p *page) isOpen(q words.Counted) bool {
	return casefile.VoteOn(q.Count, p.report.Made).Result == casefile.VoteOpen
}

// isEndedVote reports whether a case is a vote, and nothing else, that has ended. The case itself
// stays open while any party owes an acknowledgement, but a reader would take that for the vote.
func (p *page) isEndedVote(c *board.ReportCase) bool {
	isOpening := func(q words.Counted) bool { return q.ID == c.ID.ID }
	return slices.ContainsFunc(c.Questions, isOpening) && !slices.ContainsFunc(c.Questions, p.isOpen) &&
		len(c.AttackRows) == 0 && c.State != words.CaseRetracted
}

// uncounted says why a statement is a position that does not count. Otherwise it returns "".
func (p *page) uncounted(e *words.Entry) string {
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
