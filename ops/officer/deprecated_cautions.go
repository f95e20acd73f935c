package officer

import (
	"context"
	"slices"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/officer/internal/compose"
	"example.org/hotline/ops/officer/internal/history"
	"example.org/hotline/ops/officer/internal/query"
	"example.org/hotline/ops/officer/internal/review"
	"example.org/hotline/ops/officer/internal/seq"
	"example.org/hotline/ops/officer/view"
)

// Each function here returns one part of a SigningReview.

// reviewHeader reviews a statement whose body is not known.
func (s *Reader) reviewHeader(ctx context.Context, b *codebook.Book, h *hotline.Header, hit *hotline.Hit) *SigningReview {
	m := &Message{Kind: h.Kind, To: h.To, Case: h.Case, Hit: hit}
	if h.Case != nil && h.Kind != hotline.KindAcknowledgement {
		limited, cancel := context.WithTimeout(ctx, query.AdvisoryTimeout)
		defer cancel()
		c, err := s.log.History(limited, *h.Case)
		if err != nil {
			c = history.Unread(*h.Case, s.Party())
		}
		compose.SetCase(m, c)
	}
	return reviewParts(ctx, &query.Gatherer{Log: s.log}, &view.Formatter{Book: b}, review.Part{Message: m, Header: *h})
}

func (s *Reader) caution(ctx context.Context, code review.Code, b *codebook.Book, h *hotline.Header, hit *hotline.Hit) string {
	return strings.Join(s.reviewHeader(ctx, b, h, hit).Texts(code), " ")
}

// DescribeWhoCanRead says who may be able to read a statement, and when.
//
// Deprecated: Use [Composer.ReviewMessage].
func (s *Reader) DescribeWhoCanRead(ctx context.Context, b *codebook.Book, h *hotline.Header) []string {
	r := s.reviewHeader(ctx, b, h, nil)
	return slices.Concat(r.Readers, r.Texts(review.LineDown))
}

// LineDownWarning returns the caution "line-down", or "".
//
// Deprecated: Use [Composer.ReviewMessage].
func (s *Reader) LineDownWarning(ctx context.Context, b *codebook.Book, h *hotline.Header) string {
	return s.caution(ctx, review.LineDown, b, h, nil)
}

// AlreadyAlertedCaution returns the caution "overtaken", or "".
//
// Deprecated: Use [Composer.ReviewMessage].
func (s *Reader) AlreadyAlertedCaution(ctx context.Context, b *codebook.Book, h *hotline.Header) string {
	return s.caution(ctx, review.Overtaken, b, h, nil)
}

// LooserTLPCaution returns the caution "wider-label", or "". hit may be nil.
//
// Deprecated: Use [Composer.ReviewMessage].
func (s *Reader) LooserTLPCaution(ctx context.Context, b *codebook.Book, h *hotline.Header, hit *hotline.Hit) string {
	return s.caution(ctx, review.WiderLabel, b, h, hit)
}

// UnassessedAddresseeWarning returns the caution "unassessed", or "".
//
// Deprecated: Use [Composer.ReviewMessage].
func (s *Reader) UnassessedAddresseeWarning(ctx context.Context, b *codebook.Book, h *hotline.Header) string {
	return s.caution(ctx, review.Unassessed, b, h, nil)
}

// NoVotingRightCaution returns the caution "no-vote", or "".
//
// Deprecated: Use [Composer.ReviewMessage].
func (s *Reader) NoVotingRightCaution(ctx context.Context, b *codebook.Book, h *hotline.Header) string {
	return s.caution(ctx, review.NoVote, b, h, nil)
}

// CheckNotAlreadyReported returns the caution "repeated" as a failure, or nil.
//
// Deprecated: Use [Composer.ReviewMessage].
func (s *Reader) CheckNotAlreadyReported(ctx context.Context, h *hotline.Header, body hotline.Body) error {
	return s.earlierReport(ctx, h, body)
}

func (s *Reader) earlierReport(ctx context.Context, h *hotline.Header, body hotline.Body) error {
	part := review.Part{Message: &Message{Case: h.Case, Body: body}, Header: *h, Signed: []*hotline.Header{h},
		Around: (&query.Gatherer{Log: s.log}).EarlierReports(ctx, h)}
	return part.EarlierReport(&s.identity)
}

// PreSigningCautions returns the words of the cautions about a warning.
//
// Deprecated: Use [Composer.ReviewWarning].
func (s *Reader) PreSigningCautions(ctx context.Context, p *view.Formatter, w *Warning) (list []string) {
	r := reviewParts(ctx, &query.Gatherer{Log: s.log}, p, w.partsToReview()...)
	return seq.Map(r.Cautions, func(c review.Caution) string { return c.Text })
}

// SingleSignerCaution returns the caution "alone", or "".
//
// Deprecated: Use [Composer.ReviewMessage].
func SingleSignerCaution(b *codebook.Book, h *hotline.Header) string {
	if !review.IsAlone(h) {
		return ""
	}
	return b.Text("write.alone")
}
