package officer

import (
	"slices"
	"strings"

	"example.org/hotline/hotline"
)

// Choices returns the questions of a form with the answers that the documents allow, without a
// subject.
func (s *Composer) Choices(f *Form, given Answers) []Question {
	g := &Guide{Form: f, Message: &Message{Kind: f.Kind, Status: hotline.Actual, Precedence: hotline.Priority}}
	s.buildQuestions(g, nil, given)
	return g.Questions
}

// CheckChoices refuses a given answer that is none of the choices of its question. It needs neither
// key nor network.
func (s *Composer) CheckChoices(f *Form, given Answers) error {
	for _, q := range s.Choices(f, given) {
		if len(q.Choices) == 0 || isRequestField(f.Kind, q.Name) {
			// Form.Check knows the short forms
			continue
		}
		var words []string
		for _, c := range q.Choices {
			words = append(words, c.Answer)
		}
		for _, answer := range given[q.Name] {
			plain := strings.TrimPrefix(strings.ToUpper(strings.TrimSpace(answer)), "TLP:")
			if plain != "" && !slices.ContainsFunc(words, func(w string) bool { return strings.EqualFold(w, plain) }) {
				return invalidChoiceError(q.Name, answer, words)
			}
		}
	}
	return nil
}
