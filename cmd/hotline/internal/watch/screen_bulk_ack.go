package watch

import (
	"context"
	"strconv"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/ops/officer/terminal"
)

// openBulkAcknowledgement shows every waiting statement of the chosen statement's sender, grouped
// by content.
func (s *Screen) openBulkAcknowledgement(ctx context.Context) {
	if s.chosen == nil {
		return
	}
	r, err := s.Composer().PrepareBulkAck(ctx, s.chosen.duty.Peer, new(hotline.Note))
	if err == nil {
		err = s.reviewAct(ctx, r.Act)
	}
	if err != nil {
		s.showError(err)
		return
	}
	var out strings.Builder
	p := s.newPrinter(&out)
	p.WriteBulkAck(s.DescribeBulkAck(*p.Formatter(), r))
	s.panel, s.review, s.from = panelPages, r, 0
	s.pages = s.wrapForPanel(out.String())
}

// pageSize returns the number of lines that the last frame had room for.
func (s *Screen) pageSize() int {
	if s.height > 0 {
		return s.height
	}
	_, height := s.terminalSize()
	return height - 4
}

// isOnLastReviewPage reports whether the officer has paged to the end of a review.
func (s *Screen) isOnLastReviewPage() bool {
	return s.review != nil && s.isOnLastPage()
}

// acknowledgeReviewed acknowledges the statements of the review, and says how many are done.
func (s *Screen) acknowledgeReviewed(ctx context.Context) (string, error) {
	err := s.signAct(ctx)
	ids := s.review.Acknowledged
	done := s.Book.Say("review-done", "party", prose.JoinParties(s.review.Senders()), "count", strconv.Itoa(len(ids)))
	if err != nil {
		return done, err
	}
	return done + s.endQuestions(s.review.EndsToConfirm(ctx)), nil
}

// selectedMultiStatementRow returns the selected statement's row if that row aggregates several
// statements, or else nil.
func (s *Screen) selectedMultiStatementRow() *desk.DutyRow {
	if s.chosen == nil {
		return nil
	}
	if i := s.indexOfWaitingStatement(s.chosen.duty.Subject); i >= 0 && i < len(s.rows) && s.rows[i].Count > 1 {
		return &s.rows[i]
	}
	return nil
}

// multiStatementRowLines describes a row that aggregates several statements: the selected one, or
// else the first.
func (s *Screen) multiStatementRowLines(p *terminal.Sheet) []string {
	if row := s.selectedMultiStatementRow(); row != nil {
		return []string{p.Short(p.Formatter().FormatFoldedDutyCount(row), 0)}
	}
	for _, row := range s.rows {
		if d := &row.Duty; row.Count > 1 {
			whose := p.Status(d.Status) + " " + p.Precedence(d.Precedence) + " " + p.Say("of", "party", string(d.Peer))
			return []string{p.Short("+ "+whose+", "+p.Formatter().FormatFoldedDutyCount(&row), 0)}
		}
	}
	return nil
}
