package drill

import (
	"context"
	"errors"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/exercise"
)

// ErrOtherScript means that a case belongs to no exercise of the given script.
var ErrOtherScript = errors.New("the case is not of this script")

// EvaluateLog judges the case of an exercise by our own log. If x is nil, the terms alone judge it.
func EvaluateLog(ctx context.Context, s *officer.Session, x *exercise.Script, in *hotline.CaseID) (*exercise.Evaluation, error) {
	if x != nil {
		for e, err := range s.Reader().ExercisesOf(ctx, x) {
			if err != nil {
				return nil, err
			}
			if slices.Contains(e.Record.Cases, *in) {
				return evaluate(s, x, &e.Record), nil
			}
		}
	}

	// The announcement may be too old to be listed.
	r, err := s.Reader().RecordOfCase(ctx, *in)
	if err != nil {
		return nil, err
	}
	if x != nil && !slices.ContainsFunc(r.Statements, func(st exercise.Statement) bool { return st.Script == x.Short() }) {
		return nil, ErrOtherScript
	}
	return evaluate(s, x, r), nil
}

func evaluate(s *officer.Session, x *exercise.Script, r *exercise.Record) *exercise.Evaluation {
	return exercise.Evaluate(x, r, &s.Documents.ConventionAt(r.Now).Terms)
}
