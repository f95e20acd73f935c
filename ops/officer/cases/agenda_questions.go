package cases

import (
	"context"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/board"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/form"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/query"
	"example.org/hotline/ops/officer/seq"
	"example.org/hotline/ops/officer/words"
)

// questions returns a row for each question that is open, or has closed within the last week. It is
// our turn while we can give our party's first position.
func (s *businessReader) questions(ctx context.Context, entries []history.Entry) (rows []board.Task, _ error) {
	entries = slices.DeleteFunc(entries, func(e history.Entry) bool {
		if q, ok := e.Body.(*hotline.Question); ok {
			return q.Closes+listedAfterVote <= s.Time()
		}
		return !s.MaySign(form.Of(hotline.KindPosition)) // who could vote is warned of it below
	})
	counted, err := s.countQuestions(ctx, seq.Map(entries, func(e history.Entry) desk.InboxItem { return e.InboxItem }))
	for _, q := range counted {
		result := casefile.VoteOn(q.Count, s.Time()).Result
		if result == casefile.VoteRetracted {
			continue
		}
		e := &entries[slices.IndexFunc(entries, func(e history.Entry) bool { return e.ID == q.ID })]
		t := newBusiness(e, q.Count.Closes+listedAfterVote)
		t.Business.Count, t.Business.Closed = q.Count, result != casefile.VoteOpen
		t.Quoted = hotline.StrictestTLP(t.Quoted, q.Count.TLP)
		if !t.Business.Closed {
			t.Deadline = q.Count.Closes
		}
		hasAnswered := slices.ContainsFunc(q.Count.Positions, func(p hotline.Stand) bool { return p.Party == s.Party() })
		takesPositions := s.Exchanges(hotline.KindPosition, 0) &&
			s.HasAddressee(form.Of(hotline.KindPosition), &e.InboxItem, e.Time)
		if takesPositions && !hasAnswered && !t.Business.Closed {
			s.makeOurTurn(&t, hotline.KindPosition)
		}
		rows = append(rows, t)
	}
	return rows, err
}

// OpenQuestions returns a task for each question on which this officer can still give our party's
// first position.
func (s *Reader) OpenQuestions(ctx context.Context) ([]board.Task, error) {
	if !s.MaySign(form.Of(hotline.KindPosition)) {
		return nil, nil
	}
	ctx, act := desk.BeginAct(ctx)
	defer act.End()
	entries, _, err := s.NewestOfEachParty(ctx, hotline.KindQuestion)
	if err != nil {
		return nil, err
	}
	list, err := (&businessReader{Reader: s}).questions(ctx, entries)
	return slices.DeleteFunc(list, func(t board.Task) bool { return t.Action == 0 }), err
}

// Questions returns the newest questions in the log, at most limit, each with the count of its
// positions. It skips, with a warning, those that this officer cannot read.
func (s *Reader) Questions(ctx context.Context, limit uint64) ([]words.Counted, error) {
	v, err := s.Conn.List(ctx, &query.Filter{Kinds: []hotline.Kind{hotline.KindQuestion}}, limit, 0)
	if err != nil {
		return nil, err
	}
	return s.countQuestions(ctx, slices.DeleteFunc(v.Items, func(it desk.InboxItem) bool { return it.Code != "" }))
}

func (s *Reader) countQuestions(ctx context.Context, items []desk.InboxItem) ([]words.Counted, error) {
	list := make([]words.Counted, 0, len(items))
	for _, it := range items {
		if s.mergeSplitQuestion(ctx, list, &it) {
			continue
		}
		_, st, asks, count, err := s.CountQuestion(ctx, it.ID.String())
		switch {
		case err == nil:
			it.TLP = st.Label()
			list = append(list, words.Counted{InboxItem: it, Asks: asks, Count: count})
		case fault.IsSingleStatementError(err):
			s.Warn(fault.Skipped(it.Kind, it.ID, it.From, err))
		default:
			return nil, err
		}
	}
	return list, nil
}

// mergeSplitQuestion reports whether a statement is another part of a question to all that is
// already in questions. If so, it replaces that element: questions runs from new to old, and the
// asker quotes the oldest part.
func (s *Reader) mergeSplitQuestion(ctx context.Context, questions []words.Counted, it *desk.InboxItem) (merged bool) {
	for i := range questions {
		q := &questions[i]
		if q.Count.Digest == "" || it.Case == nil || *q.Case != *it.Case {
			continue
		}
		_, st, err := s.Conn.Find(ctx, it.ID.String())
		if err == nil && st.Header.Digest != nil && st.Header.Digest.String() == q.Count.Digest {
			it.TLP = q.TLP
			q.InboxItem, q.Count.Question = *it, it.ID.String()
			return true
		}
	}
	return false
}
