package officer

import (
	"context"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/ops/officer/board"
	"example.org/hotline/ops/officer/query"
	"example.org/hotline/ops/officer/seq"
)

// maxEndCases limits the cases that one acknowledgement reads for reports of an end.
const maxEndCases = 8

// EndsToConfirm returns a statement that the officer acknowledges, if it reports the end of an
// attack on us and we have not answered; see [board.ReportOfEnd]. body may be nil.
func (s *Session) EndsToConfirm(ctx context.Context, st *hotline.Statement, body hotline.Body) []*casefile.Statement {
	if st.InCase() == nil || !board.SaysEnded(body) {
		return nil
	}
	return s.endsAmong(ctx, []hotline.ID{st.ID}, []hotline.CaseID{*st.InCase()})
}

// EndsToConfirm is like [Session.EndsToConfirm] for all statements of the review.
func (r *BulkAck) EndsToConfirm(ctx context.Context) []*casefile.Statement {
	var reports []hotline.ID
	var in []hotline.CaseID
	for _, c := range r.contents {
		if !board.SaysEnded(c.body) {
			continue
		}
		for _, a := range c.acks {
			if a.message.Case != nil {
				reports = append(reports, *a.message.Re)
				in = append(in, *a.message.Case)
			}
		}
	}
	return r.session.endsAmong(ctx, reports, seq.Unique(in))
}

// endsAmong skips a case that it cannot read in time, because a question must not hold up an
// acknowledgement. The page of that case asks too.
func (s *Session) endsAmong(ctx context.Context, reports []hotline.ID, in []hotline.CaseID) (ends []*casefile.Statement) {
	ctx, cancel := context.WithTimeout(ctx, query.AdvisoryTimeout)
	defer cancel()

	r := s.Reader()
	for _, id := range in[:min(len(in), maxEndCases)] {
		f, err := r.FileOfCase(ctx, id)
		if err != nil {
			continue
		}
		for _, a := range f.AttacksFor(r.Viewpoint(), true) {
			if x := board.ReportOfEnd(&a, s.Party()); x != nil && slices.Contains(reports, x.ID) {
				ends = append(ends, x)
			}
		}
	}
	return seq.Unique(ends)
}
