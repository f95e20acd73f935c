package guide

import (
	"slices"

	"example.org/hotline/hotline/schema"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/form"
	"example.org/hotline/ops/officer/seq"
)

// CheckCorrects refuses the answers to a follow-up that is meant as a correction, if they take
// nothing out and change no fact. Words alone would send the wrong list once more, while the
// officer believes it corrected. g must have been made without answers.
func (g *Guide) CheckCorrects(a form.Answers) error {
	changes := func(q Question) bool {
		_, isAnswered := a[q.Name]
		given := form.NonEmptyValues(a, q.Name)
		isFact := q.Body && q.Name != schema.Text && q.Name != schema.Language
		return isAnswered && isFact && !(seq.Covers(given, q.Usual) && seq.Covers(q.Usual, given))
	}
	isGiven := func(name string) bool { return len(form.NonEmptyValues(a, name)) > 0 }
	if slices.ContainsFunc([]string{schema.Wrong, schema.Remove, schema.Observation}, isGiven) ||
		slices.ContainsFunc(g.Questions, changes) {
		return nil
	}
	return fault.SayWrong(schema.Wrong, "nothing-corrected")
}
