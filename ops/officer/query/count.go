package query

import (
	"context"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/fault"
)

// CountQuestion finds a question and counts the positions on it.
func (s *Log) CountQuestion(ctx context.Context,
	id string) (*desk.ShowView, *hotline.Statement, *hotline.Question, *hotline.Count, error) {
	v, st, body, err := s.Read(ctx, id)
	if err != nil {
		return nil, nil, nil, nil, err
	}
	if st.Header.Kind != hotline.KindQuestion {
		return nil, nil, nil, nil, fault.Say(hotline.CodeReference, "hotline question list lists the questions",
			"no-question", "id", st.ID.Short(), "kind", st.Header.Kind)
	}
	asks, ok := body.(*hotline.Question)
	if !ok {
		return nil, nil, nil, nil,
			fault.Say(hotline.CodeUnreadable, "hotline show "+st.ID.Short()+" says why", "unread-question",
				"id", st.ID.Short())
	}
	about := []hotline.ID{st.ID}
	// A position may arrive before its question, because the two come from different parties.
	since := min(st.Header.Issued, v.Item.Time) - SubmitWindow
	kinds := casefile.KindsFor(hotline.KindPosition)
	if s.Convention().Suite >= hotline.Suite3 { // older nodes don't know these kinds
		kinds = append(kinds, hotline.KindQuietPosition, hotline.KindTally)
	}
	toAll := st.Header.Digest != nil
	if toAll {
		kinds = append(kinds, hotline.KindQuestion)
	}
	if st.Header.From == s.Party() && (toAll || len(v.Receipts) < len(st.Header.To)) {
		// An acknowledgement proves delivery where a receipt is missing.
		kinds = append(kinds, hotline.KindAcknowledgement)
	}
	err = s.Conn.ScanLog(ctx, desk.InboxRequest{Kinds: kinds, Since: since},
		func(it *desk.InboxItem) (bool, error) {
			acknowledges := it.Kind == hotline.KindAcknowledgement && it.Re != nil && *it.Re == st.ID
			inCase := it.Case != nil && *it.Case == *st.InCase() && it.ID != st.ID
			if acknowledges || inCase && (TakesSides(it.Kind) || toAll && slices.Contains(kinds, it.Kind)) {
				about = append(about, it.ID)
			}
			return it.Time >= since, nil
		})
	if err != nil {
		return nil, nil, nil, nil, err
	}
	count, err := s.CountPositions(ctx, st, asks, about)
	return v, st, asks, count, err
}

// TakesSides reports whether a kind of statement can change the count of a question. Positions and
// retractions do.
func TakesSides(k hotline.Kind) bool {
	return slices.Contains(casefile.KindsFor(hotline.KindPosition, hotline.KindQuietPosition), k)
}

// CountPositions counts the positions on a question. relatedIDs holds the ids of the related
// statements that hotline.CountPositions needs.
func (s *Log) CountPositions(ctx context.Context, question *hotline.Statement, questionBody *hotline.Question,
	relatedIDs []hotline.ID) (*hotline.Count, error) {
	var said []hotline.Said
	for _, id := range relatedIDs {
		v, x, body, err := s.Read(ctx, id.String())
		if x == nil {
			return nil, err
		}
		if v.Item.Code == "" || id == question.ID {
			said = append(said, s.LocateStatementInLogs(v, x, body))
		}
	}
	return s.CountSaid(question, questionBody, said)
}
