package officer

import (
	"slices"
	"strings"
)

// Choices returns the questions of a form, each with the answers that the convention and
// directories allow. Unlike Guide, it reads no statement from the log.
func (s *Composer) Choices(f *Form, answers Answers) []Question {
	g := &Guide{Form: f, Message: f.newMessage()}
	s.buildQuestions(g, nil, answers)
	return g.Questions
}

// CheckChoices refuses a given answer that is none of the choices of its question. It needs neither
// key nor network.
func (s *Composer) CheckChoices(f *Form, answers Answers) error {
	for _, q := range s.Choices(f, answers) {
		if len(q.Choices) == 0 || isRequestedActionField(f.Kind, q.Name) {
			// Fields about an inquiry's requested actions also accept abbreviated values, so
			// Form.Check validates them instead.
			continue
		}
		var words []string
		for _, c := range q.Choices {
			words = append(words, c.Answer)
		}
		for _, answer := range answers[q.Name] {
			plain := strings.TrimPrefix(strings.ToUpper(strings.TrimSpace(answer)), "TLP:")
			if plain != "" && !slices.ContainsFunc(words, func(w string) bool { return strings.EqualFold(w, plain) }) {
				return invalidChoiceError(q.Name, answer, words)
			}
		}
	}
	return nil
}
