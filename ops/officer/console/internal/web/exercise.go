package web

import (
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/console/internal/session"
	"example.org/hotline/ops/officer/exercise"
	"example.org/hotline/ops/officer/words"
)

// ExerciseCard is the data of the part "exercise": how far an exercise has come, with its injects.
// It quotes no statement, since a scenario's texts come from its file.
type ExerciseCard struct {
	*exercise.Exercise
	Instrument, Path, Title string
	Status                  hotline.Status // EXERCISE, for its badge
	State                   string         // in one sentence
	Injects                 []injectCard
	// These say which buttons this officer gets.
	MayJoin, MayStop, MayEnd, NeedsFile bool
}

// injectCard is an inject that our officers have still to act on.
type injectCard struct {
	ID, Log  string
	Words    Words
	Appeared hotline.Time
	CasePath string   // of the statement that it has waited for, or ""
	Forms    []Option // by the id of the step that each form meets
}

// OpensForm reports whether an inject has a button for a step that refers to it.
func OpensForm(x *exercise.Step) bool { return x.Do == exercise.Alert || x.Do == exercise.Inquiry }

// NewExerciseCard lays out an exercise as of now.
func (r *Request) NewExerciseCard(i *session.Session, e *exercise.Exercise, status *desk.StatusView) *ExerciseCard {
	now := r.Site.GroupTime()
	isOver, hasJoined := e.IsOver(now), e.JoinOf(i.Party()) != nil
	mayClose := func(d desk.DutyView) bool { return exercise.MayClose(i.Profile(), &d) }
	c := &ExerciseCard{Exercise: e, Instrument: i.Name, Path: i.ExerciseURL(e.ID), Title: e.Title(r.Book),
		Status: hotline.Exercise, State: r.stateOfExercise(i, e, now), NeedsFile: e.Script == nil && !isOver}
	c.MayJoin = !isOver && !hasJoined && e.Script != nil && e.Script.HasInjects() && i.Self.Has(hotline.Operator)
	c.MayStop = !isOver && i.MaySignKind(hotline.KindText)
	c.MayEnd = c.MayStop && e.IsRunning(now) || slices.ContainsFunc(e.Owed(status), mayClose)
	if e.IsRunning(now) {
		for _, x := range e.Injects(now) {
			if !x.IsDone {
				c.Injects = append(c.Injects, r.newInjectCard(i, e.Script, &x))
			}
		}
	}
	return c
}

func (r *Request) stateOfExercise(i *session.Session, e *exercise.Exercise, now hotline.Time) string {
	f := r.FormatterWith(words.ShortTimes)
	switch {
	case e.Stopped != nil && e.Stopped.Signal == exercise.Stop:
		return r.Text("exercise.is-stopped", "party", f.PartyName(e.Stopped.Party), "time", f.Clock(e.Stopped.At))
	case e.Stopped != nil:
		return r.Text("exercise.is-ended", "party", f.PartyName(e.Stopped.Party), "time", f.Clock(e.Stopped.At))
	case e.Retracted:
		return r.Text("exercise.is-retracted")
	case e.IsOver(now):
		return r.Text("exercise.is-over", "time", f.Clock(e.Until))
	case e.Disputed:
		return r.Text("exercise.is-disputed")
	case e.Script == nil:
		return r.Text("exercise.needs-file", "party", f.PartyName(e.Lead))
	case e.JoinOf(i.Party()) == nil && e.Script.HasInjects():
		return r.Text("exercise.invites", "party", f.PartyName(e.Lead), "time", f.Clock(e.From))
	case e.Awaited != nil:
		return r.Text("exercise.awaits-consent", "parties", f.PartyNames(e.Awaited))
	case now < e.From:
		return r.Text("exercise.begins", "time", f.Clock(e.From))
	}
	return r.Text("exercise.runs", "time", f.Clock(e.Until))
}

func (r *Request) newInjectCard(i *session.Session, s *exercise.Script, x *exercise.ShownInject) injectCard {
	c := injectCard{ID: x.ID, Log: x.Pasted(), Appeared: x.Appeared, Words: r.WordsOfScenario(s, x.Text)}
	if x.Case != nil {
		c.CasePath = i.CaseURL(*x.Case)
	}
	for _, step := range x.Asks {
		if !OpensForm(step) || !i.Self.Has(hotline.Operator) {
			continue
		}
		label := r.Text("write.attack-request", "parties", r.Formatter().PartyNames(s.To(step)))
		if step.Do == exercise.Alert {
			label = r.Text("write.attack-warn", "parties", r.Formatter().PartyNames(s.To(step)))
		}
		c.Forms = append(c.Forms, Option{Value: step.ID, Text: label})
	}
	return c
}

// WordsOfScenario returns a text of a script, as its author's words.
func (r *Request) WordsOfScenario(s *exercise.Script, text string) Words {
	if s.Version != 0 {
		return Words{Text: s.Say(r.Book, text), Language: string(r.Language())}
	}
	return Words{Text: text, Language: s.Language}
}

// NeedsOfficer reports whether the card asks this officer to do something.
func (c *ExerciseCard) NeedsOfficer() bool { return c.Injects != nil || c.MayJoin }
