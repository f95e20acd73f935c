package officer

import (
	"context"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/view"
)

// Questions returns the newest questions in the log, at most limit, each with the count of its
// positions. It skips, with a warning, those that this officer cannot read.
func (s *Reader) Questions(ctx context.Context, limit uint64) ([]view.Counted, error) {
	v, err := s.conn.List(ctx, &Filter{Kinds: []hotline.Kind{hotline.KindQuestion}}, limit, 0)
	if err != nil {
		return nil, err
	}
	list := make([]view.Counted, 0, len(v.Items))
	for _, it := range v.Items {
		if it.Code != "" || s.mergeSplitQuestion(ctx, list, &it) {
			continue
		}
		_, _, asks, count, err := s.CountQuestion(ctx, it.ID.String())
		switch {
		case err == nil:
			list = append(list, view.Counted{InboxItem: it, Asks: asks, Count: count})
		case isSingleStatementError(err):
			s.warn(skippedStatementWarning(it.Kind, it.ID, it.From, err))
		default:
			return nil, err
		}
	}
	return list, nil
}

// CountQuestion finds a question and counts the positions on it.
func (s *Reader) CountQuestion(ctx context.Context,
	id string) (*desk.ShowView, *hotline.Statement, *hotline.Question, *hotline.Count, error) {
	v, st, body, err := s.Read(ctx, id)
	if err != nil {
		return nil, nil, nil, nil, err
	}
	if st.Header.Kind != hotline.KindQuestion {
		return nil, nil, nil, nil, Say(hotline.CodeReference, "hotline question list lists the questions",
			"no-question", "id", st.ID.Short(), "kind", st.Header.Kind)
	}
	asks, ok := body.(*hotline.Question)
	if !ok {
		return nil, nil, nil, nil,
			Say(hotline.CodeUnreadable, "hotline show "+st.ID.Short()+" says why", "unread-question",
				"id", st.ID.Short())
	}
	about := []hotline.ID{st.ID}
	// A position may arrive before its question, because the two come from different parties.
	since := min(st.Header.Issued, v.Item.Time) - submitWindow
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
	err = s.conn.scanLog(ctx, desk.InboxRequest{Kinds: kinds, Since: since},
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

// NoVotingRightCaution returns a sentence if h is a position of a member that has no vote on its
// question. Otherwise it returns "".
func (s *Reader) NoVotingRightCaution(ctx context.Context, b *codebook.Book, h *hotline.Header) string {
	if !h.Kind.IsPosition() || h.Re == nil {
		return ""
	}
	ctx, cancel := context.WithTimeout(ctx, advisoryTimeout)
	defer cancel()
	votes := s.Convention().May(s.Party(), hotline.ActVote)
	if _, question, err := s.conn.Find(ctx, h.Re.String()); err == nil {
		for _, c := range s.Documents.Conventions {
			if c.Version == question.Header.ConventionVersion {
				votes = c.May(s.Party(), hotline.ActVote)
			}
		}
	}
	if votes {
		return ""
	}
	return b.Text("write.voteless", "party", string(s.Party()))
}

// TakesSides reports whether a kind of statement can change the count of a question. Positions and
// retractions do.
func TakesSides(k hotline.Kind) bool {
	return slices.Contains(casefile.KindsFor(hotline.KindPosition, hotline.KindQuietPosition), k)
}

// CountPositions counts the positions on a question. relatedIDs holds the ids of the related
// statements that hotline.CountPositions needs.
func (s *Reader) CountPositions(ctx context.Context, question *hotline.Statement, questionBody *hotline.Question,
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

// CountSaid counts the positions on a question among statements of its case. It leaves out those
// without a valid signature.
func (s *Profile) CountSaid(st *hotline.Statement, asks *hotline.Question,
	said []hotline.Said) (*hotline.Count, error) {
	i := slices.IndexFunc(s.Documents.Conventions, func(c *hotline.SignedConvention) bool {
		return c.Version == st.Header.ConventionVersion
	})
	if i < 0 {
		return nil, Say(hotline.CodeNeed, "hotline documents lists the versions", "no-version",
			"version", st.Header.ConventionVersion)
	}
	said = slices.DeleteFunc(slices.Clone(said), func(x hotline.Said) bool {
		if x.Statement.ID == st.ID {
			// Always keep the question itself. Its receipts show who received it; without them,
			// every addressee would count as having received it.
			return false
		}
		err := s.Verify(x.Statement)
		s.warn(skippedStatementWarning(x.Statement.Header.Kind, x.Statement.ID, x.Statement.Header.From, err))
		return err != nil
	})
	return hotline.CountPositions(st, asks, &s.Documents.Conventions[i].Convention, said), nil
}

// LocateStatementInLogs pairs a statement with its index in each party's log, for counting
// positions. The tender gives the index in the sender's log, and the receipts give those in the
// receivers' logs.
func (s *Profile) LocateStatementInLogs(v *desk.ShowView, st *hotline.Statement, body hotline.Body) hotline.Said {
	x := hotline.Said{Statement: st, Body: body, AtSender: v.Item.Direction != desk.Received}
	if v.Tender != nil {
		x.Generation, x.Index = v.Tender.Generation, v.Tender.Index
	} else if v.Item.Direction != desk.Received {
		x.Generation, x.Index = s.Directory().Generation, v.Item.Index
	}
	for _, r := range v.Receipts {
		x.Seen = append(x.Seen, hotline.Sighting{Party: r.Party, Generation: r.Generation, Index: r.Index,
			Time: r.Time})
	}
	if v.Item.Direction == desk.Received {
		x.Seen = append(x.Seen, hotline.Sighting{Party: s.Party(), Generation: s.Directory().Generation,
			Index: v.Item.Index, Time: v.Item.Time})
	}
	return x
}
