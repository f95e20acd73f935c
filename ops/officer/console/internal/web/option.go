package web

import (
	"slices"
	"strings"

	"example.org/hotline/hotline/schema"
	"example.org/hotline/ops/officer/form"
	"example.org/hotline/ops/officer/guide"
)

// Option is one choice of a field.
type Option struct {
	Value, Text, Note string
	Chosen            bool
}

// SoleReleaser returns the only possible answer if q asks for the releaser, or else "". The
// choice to send alone has a text, and is never taken for granted.
func SoleReleaser(q *guide.Question) string {
	if q.Name != schema.Releaser || !q.Must || len(q.Choices) != 1 || q.Choices[0].Text != "" {
		return ""
	}
	return q.Choices[0].Answer
}

// AnswersBeyondChoices returns the answers that are none of the choices of a question.
func AnswersBeyondChoices(q *guide.Question, answers []string) (others []string) {
	for _, answer := range answers {
		if !slices.ContainsFunc(q.Choices, func(c form.Choice) bool { return strings.EqualFold(c.Answer, answer) }) {
			others = append(others, answer)
		}
	}
	return others
}
