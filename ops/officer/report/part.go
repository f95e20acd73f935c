package report

import (
	"cmp"
	"io"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/officer/board"
)

// Ceilings lists the labels up to which a report can be written. A report is at least AMBER.
var Ceilings = []hotline.TLP{hotline.TLPAmberStrict, hotline.TLPAmber}

// WriteUpTo writes the report of a period for readers who may get nothing stricter than a ceiling.
// If the report is stricter, the page has only its situations, and says that it is a part. A
// ceiling of 0 allows every report, also that of a case.
func WriteUpTo(w io.Writer, r *board.Report, ceiling hotline.TLP, b *codebook.Book, links ...Link) error {
	if r.TLP >= ceiling {
		return Write(w, r, b, links...)
	}
	if err := checkSummary(r); err != nil {
		return err
	}
	// The page gets a report without any statement, so that no other section can show one. It lacks
	// the counts of what was not read too, because they may include stricter cases.
	p := newHead(&board.Report{Party: r.Party, Officer: r.Officer, Summary: r.Summary, Made: r.Made, Since: r.Since,
		TLP: ceiling, IsPractice: r.IsPractice}, b)
	p.Links = links
	p.Warnings = []string{p.Text("report.part", "label", p.Isolate(ceiling.String()))}
	r.Status.Party = cmp.Or(r.Status.Party, r.Party)
	list, situations := board.OfReport(r)
	if r.Stale {
		p.Warnings = append(p.Warnings, p.Text("report.stale"))
	}
	if r.Incomplete || r.MoreCases+r.MoreAttacks+len(list.Unread)+len(list.OlderBusiness) > 0 {
		p.Warnings = append(p.Warnings, p.Text("console.talk-incomplete"))
	}
	p.board = new(board.Board)
	var allowed []board.AttackRow
	if r.RowsUpTo != nil {
		allowed = r.RowsUpTo(ceiling)
	}
	for _, s := range situations.Situations {
		if part := s.Redacted(ceiling, allowed); part != nil {
			p.board.Situations = append(p.board.Situations, part)
		}
	}
	// The order of the whole board follows from stricter statements too.
	slices.SortStableFunc(p.board.Situations, func(x, y *board.Situation) int {
		return cmp.Or(board.Compare(x, y), cmp.Compare(firstCase(x), firstCase(y)))
	})
	p.writeSituations()
	p.Brief = slices.DeleteFunc([]*section{
		{ID: "attacks", Heading: p.Text("report.attacks"), Blocks: p.attackBlocks()},
		{ID: "business", Heading: p.Text("console.business"), Blocks: p.businessBlocks()},
	}, (*section).isEmpty)
	return pageTemplate().Execute(w, p)
}

func firstCase(s *board.Situation) string { return cmp.Or(s.Cases...).Key() }
