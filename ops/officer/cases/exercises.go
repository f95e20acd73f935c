package cases

import (
	"context"
	"iter"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/board"
	"example.org/hotline/ops/officer/exercise"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/query"
	"example.org/hotline/ops/officer/seq"
)

// maxExerciseStatements limits the statements of one exercise that are opened, the oldest first.
const maxExerciseStatements = 1000

// Exercises returns the exercises among each party's newest notices, the newest first. They hold
// only what was announced; [Reader.Exercise] reads the rest.
func (s *Reader) Exercises(ctx context.Context) (list []*exercise.Exercise, err error) {
	notices, _, err := s.NewestOfEachParty(ctx, hotline.KindAdvanceNotice)
	return s.exercisesIn(notices), err
}

func (s *Reader) exercisesIn(notices []history.Entry) (list []*exercise.Exercise) {
	for n := range notices {
		if e := exercise.Announced(&s.Profile, &notices[n]); e != nil {
			list = append(list, e)
		}
	}
	return list
}

// Limits of the exercises that a board follows. A final report may be due for a month.
const (
	maxFollowedExercises = 8
	followedAfterWindow  = 45 * oneDay
)

// readExercises follows the exercises among the notices that readBusiness has just read. The
// leading parties take turns, so that one that announces many hides none of the others.
func (s *Reader) readExercises(ctx context.Context, o *board.Overview, notices []history.Entry) error {
	ctx, act := desk.BeginAct(ctx)
	defer act.End()
	list := slices.DeleteFunc(s.exercisesIn(notices), func(e *exercise.Exercise) bool {
		return e.Until+followedAfterWindow < s.Time()
	})
	list = seq.InTurns(list, func(e *exercise.Exercise) hotline.Party { return e.Lead })
	var followed []*exercise.Exercise
	for _, e := range list[:min(len(list), maxFollowedExercises)] {
		if err := s.followExercise(ctx, e, o.Status.Clock); err != nil {
			return err
		}
		followed = append(followed, e)
	}
	o.Exercises = followed
	return nil
}

// ExercisesOf reads each of [Reader.Exercises] that has a script.
func (s *Reader) ExercisesOf(ctx context.Context, x *exercise.Script) iter.Seq2[*exercise.Exercise, error] {
	return func(yield func(*exercise.Exercise, error) bool) {
		list, err := s.Exercises(ctx)
		if err != nil {
			yield(nil, err)
			return
		}
		for _, e := range list {
			if e.IsOf(x) && !yield(s.Exercise(ctx, e.ID.String(), x)) {
				return
			}
		}
	}
}

// Exercise reads an exercise with all that was done in it. id is that of its announcement, or a
// prefix. given are scripts that this desk may not have kept.
func (s *Reader) Exercise(ctx context.Context, id string, given ...*exercise.Script) (*exercise.Exercise, error) {
	ctx, act := desk.BeginAct(ctx)
	defer act.End()
	notice, err := s.Entry(ctx, id)
	if err != nil {
		return nil, err
	}
	e := exercise.Announced(&s.Profile, notice, given...)
	if e == nil {
		return nil, fault.Say(hotline.CodeNotFound, "", "no-exercise", "id", notice.ID.Short())
	}
	status, err := s.Conn.Status(ctx)
	if err != nil {
		return nil, err
	}
	return e, s.followExercise(ctx, e, status.Clock)
}

func (s *Reader) followExercise(ctx context.Context, e *exercise.Exercise, now hotline.Time) error {
	notice, err := s.History(ctx, e.Case)
	if err != nil {
		return err
	}

	var later []*history.Entry
	reachedNotice := false
	request := desk.InboxRequest{Since: e.Announced.At, NoLineTests: true}
	err = s.Conn.ScanLog(ctx, request, func(it *desk.InboxItem) (more bool, _ error) {
		reachedNotice = it.Index <= e.Index
		if !reachedNotice && it.Status == hotline.Exercise {
			later = append(later, &history.Entry{InboxItem: *it})
		}
		return !reachedNotice, nil
	})
	if err != nil {
		return err
	}
	slices.Reverse(later)

	selected := e.Select(later)
	opened := selected[:min(len(selected), maxExerciseStatements)]
	if err := s.openInBatches(ctx, opened); err != nil {
		return err
	}
	e.Follow(&s.Profile, now, notice, opened)
	e.Record.IsPartial = e.Record.IsPartial || !reachedNotice || len(opened) < len(selected)
	return nil
}

func (s *Reader) openInBatches(ctx context.Context, entries []*history.Entry) error {
	for batch := range slices.Chunk(entries, query.MostPerParty) {
		var needs query.Needs
		for _, e := range batch {
			needs.Statements = append(needs.Statements, e.ID.String())
		}
		s.Expect(ctx, needs)
		if err := s.Conn.OpenEntries(ctx, batch); err != nil {
			return err
		}
	}
	return nil
}

// RecordOfCase returns the record of one case, whether or not it was announced as an exercise.
func (s *Reader) RecordOfCase(ctx context.Context, id hotline.CaseID) (*exercise.Record, error) {
	ctx, act := desk.BeginAct(ctx)
	defer act.End()
	status, err := s.Conn.Status(ctx)
	if err != nil {
		return nil, err
	}
	items, err := s.Conn.ListCase(ctx, id)
	if err != nil {
		return nil, err
	}
	var entries []*history.Entry
	for _, it := range slices.Backward(items) {
		if it.Code == "" {
			entries = append(entries, &history.Entry{InboxItem: it})
		}
	}
	if err := s.openInBatches(ctx, entries[:min(len(entries), maxExerciseStatements)]); err != nil {
		return nil, err
	}
	return exercise.NewRecord(&s.Profile, status.Clock, entries), nil
}
