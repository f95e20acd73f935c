package officer

import (
	"context"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/schema"
	"example.org/hotline/ops/officer/compose"
	"example.org/hotline/ops/officer/exercise"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/form"
	"example.org/hotline/ops/officer/prose"
)

// EndOfExercise returns the messages with which this officer ends an exercise: one for each duty
// that they may close, and the word to the other parties unless it is over already. It leaves out
// the acknowledgements, which need [Composer.PrepareExerciseAck]: the officer must read first.
func (s *Composer) EndOfExercise(ctx context.Context, e *exercise.Exercise) (list []*compose.Message, _ error) {
	status, err := s.query.Conn.Status(ctx)
	if err != nil {
		return nil, err
	}
	// The word comes first, so that no report takes what follows for the officers' work.
	if !e.IsOver(s.Time()) {
		list = append(list, e.Message(&s.Profile, exercise.End))
	}
	var closed []hotline.ID
	for _, d := range e.Owed(status) {
		kind, subject := exercise.ClosingKind(d.Class), subjectOfClosing(e, &d)
		if kind == hotline.KindAcknowledgement || !exercise.MayClose(&s.Profile, &d) || slices.Contains(closed, subject) {
			continue
		}
		closed = append(closed, subject)
		answers, err := s.closingAnswers(ctx, kind, subject)
		if err != nil {
			return nil, err
		}
		m, err := s.Fill(ctx, form.Of(kind), subject.String(), answers)
		if err != nil {
			return nil, err
		}
		list = append(list, m)
	}
	return list, nil
}

// subjectOfClosing returns the statement that the closing one refers to. A duty may have been
// opened by a later statement, such as a progress report or an interim reply.
func subjectOfClosing(e *exercise.Exercise, d *desk.DutyView) hotline.ID {
	for _, st := range e.Record.Statements {
		isOurAlert := casefile.IsAlert(st.Kind) && st.From == e.Record.Party && slices.Contains(st.To, d.Peer)
		if slices.Contains(casefile.ReportDuties, d.Class) && isOurAlert && *st.Case == *d.Case {
			return st.ID
		}
		if st.ID == d.Subject && form.IsAnswer(st.Kind) && st.Re != nil {
			return *st.Re
		}
	}
	return d.Subject
}

// closingAnswers fills a form with the fact that the exercise has ended. It claims nothing that the
// officers have not done, so it declines what was requested.
func (s *Composer) closingAnswers(ctx context.Context, kind hotline.Kind, subject hotline.ID) (form.Answers, error) {
	text := prose.English("exercise.closes")
	a := form.Answers{schema.Text: {text}, schema.Language: {string(codebook.English)},
		schema.Precedence: {hotline.Routine.String()}}
	switch kind {
	case hotline.KindAssessment:
		return form.Answers{schema.Note: {text}, schema.Verdict: {hotline.BelowThreshold.String()},
			schema.Answer: slices.Repeat([]string{"no"}, len(s.Convention().Questions))}, nil
	case hotline.KindFinal:
		a[schema.State] = []string{"ended"}
	case hotline.KindAssistanceResponse:
		a[schema.Disposition] = []string{"denied"}
	case hotline.KindReply:
		_, request, err := s.query.Conn.Find(ctx, subject.String())
		if err != nil {
			return nil, err
		}
		a[schema.Disposition] = []string{"final"}
		for _, r := range request.Header.Requests {
			a[schema.Outcome] = append(a[schema.Outcome], r.String()+"="+hotline.ResultRefused.String())
			a[schema.Ground] = []string{"other"}
		}
	}
	return a, nil
}

// PrepareExerciseAck is like [Composer.PrepareBulkAck] for the statements of an exercise. It
// returns nil if none waits for this officer.
func (s *Composer) PrepareExerciseAck(ctx context.Context, e *exercise.Exercise) (*BulkAck, error) {
	status, err := s.query.Conn.Status(ctx)
	if err != nil {
		return nil, err
	}
	waiting := new(desk.DutiesView)
	for _, d := range e.Owed(status) {
		if d.Class == hotline.DutyAcknowledge && exercise.MayClose(&s.Profile, &d) {
			waiting.Rows = append(waiting.Rows, d.Row())
		}
	}
	if waiting.Rows == nil {
		return nil, nil
	}
	none := fault.Say(hotline.CodeNotOwed, "hotline inbox lists the statements", "none-waits-in-case")
	r, err := s.prepareReview(ctx, waiting, new(hotline.Note), inLogOrder, none)
	if err != nil {
		return nil, err
	}
	r.ofCase = true
	return r, nil
}
