package agenda

import (
	"context"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/internal/failure"
	"example.org/hotline/ops/officer/internal/form"
	"example.org/hotline/ops/officer/internal/group"
	"example.org/hotline/ops/officer/internal/needs"
	"example.org/hotline/ops/officer/view"
)

// maxOpenQuestions is how many of the newest questions put to a vote PendingQuestions examines.
const maxOpenQuestions = 20

// PendingQuestions returns a task for each question that has not closed. It has an action if this
// officer can give our party's first position, and the step to write if only a colleague can. An
// officer who reads no bodies gets none.
func (s *Reader) PendingQuestions(ctx context.Context) ([]view.Task, error) {
	if !s.MayTake() {
		return nil, nil
	}
	ctx, act := desk.BeginAct(ctx)
	defer act.End()
	items, err := s.listQuestions(ctx, maxOpenQuestions)
	if err != nil {
		return nil, err
	}
	questions, err := s.countQuestions(ctx, s.withoutClosed(ctx, items))
	position := &hotline.Header{Kind: hotline.KindPosition, From: s.Party(), Case: &hotline.CaseID{}}
	takesPositions := s.Convention().Excludes(s.Party(), position) == ""
	var list []view.Task
	for _, q := range questions {
		t := view.Task{Count: 1, Body: q.Asks, Item: desk.Item{Step: desk.StepWait},
			Header: &hotline.Header{Kind: q.Kind, From: q.From, To: q.To, TLP: q.TLP},
			DutyView: desk.DutyView{Subject: q.ID, Case: q.Case, Peer: q.From, Precedence: q.Precedence,
				Status: q.Status, Opened: q.Time, Deadline: q.Count.Closes}}
		answered := slices.ContainsFunc(q.Count.Positions, func(p hotline.Stand) bool { return p.Party == s.Party() })
		switch {
		case q.Retracted != nil || s.Time() >= q.Count.Closes:
			continue
		case answered || !takesPositions:
		case s.MaySign(form.Of(hotline.KindPosition)):
			t.Action, t.Form = view.FillForm, hotline.KindPosition
			t.Item.Step = "" // the form is the step
		default:
			t.Item.Step = desk.StepWrite
		}
		list = append(list, t)
	}
	return list, err
}

// withoutClosed drops the questions that have closed, since counting one takes round trips. It
// keeps one that cannot be read only for an officer who could vote, and who is then warned of it.
func (s *Reader) withoutClosed(ctx context.Context, items []desk.InboxItem) []desk.InboxItem {
	var n needs.Needs
	for _, it := range items {
		n.Statements = append(n.Statements, it.ID.String())
	}
	s.Expect(ctx, n)
	return slices.DeleteFunc(items, func(it desk.InboxItem) bool {
		_, _, body, err := s.Read(ctx, it.ID.String())
		if q, ok := body.(*hotline.Question); ok {
			return q.Closes <= s.Time()
		}
		isUnreadable := err == nil || failure.IsSingleStatementError(err)
		return isUnreadable && !s.MaySign(form.Of(hotline.KindPosition))
	})
}

// OpenQuestions returns a task for each question on which this officer can still give our party's
// first position.
func (s *Reader) OpenQuestions(ctx context.Context) ([]view.Task, error) {
	if !s.MaySign(form.Of(hotline.KindPosition)) {
		return nil, nil
	}
	list, err := s.PendingQuestions(ctx)
	return slices.DeleteFunc(list, func(t view.Task) bool { return t.Action == 0 }), err
}

// Questions returns the newest questions in the log, at most limit, each with the count of its
// positions. It skips, with a warning, those that this officer cannot read.
func (s *Reader) Questions(ctx context.Context, limit uint64) ([]view.Counted, error) {
	items, err := s.listQuestions(ctx, limit)
	if err != nil {
		return nil, err
	}
	return s.countQuestions(ctx, items)
}

// listQuestions returns the accepted ones among the newest questions.
func (s *Reader) listQuestions(ctx context.Context, limit uint64) ([]desk.InboxItem, error) {
	v, err := s.Conn.List(ctx, &group.Filter{Kinds: []hotline.Kind{hotline.KindQuestion}}, limit, 0)
	return slices.DeleteFunc(v.Items, func(it desk.InboxItem) bool { return it.Code != "" }), err
}

func (s *Reader) countQuestions(ctx context.Context, items []desk.InboxItem) ([]view.Counted, error) {
	list := make([]view.Counted, 0, len(items))
	for _, it := range items {
		if s.mergeSplitQuestion(ctx, list, &it) {
			continue
		}
		_, st, asks, count, err := s.CountQuestion(ctx, it.ID.String())
		switch {
		case err == nil:
			it.TLP = st.Label()
			list = append(list, view.Counted{InboxItem: it, Asks: asks, Count: count})
		case failure.IsSingleStatementError(err):
			s.Warn(failure.Skipped(it.Kind, it.ID, it.From, err))
		default:
			return nil, err
		}
	}
	return list, nil
}

// mergeSplitQuestion reports whether a statement is another part of a question to all that is
// already in questions. If so, it replaces that element: questions runs from new to old, and the
// asker quotes the oldest part.
func (s *Reader) mergeSplitQuestion(ctx context.Context, questions []view.Counted, it *desk.InboxItem) (merged bool) {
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
