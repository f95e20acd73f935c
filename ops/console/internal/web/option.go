package web

import (
	"example.org/hotline/hotline/schema"
	"example.org/hotline/ops/officer"
)

// Option is one choice of a field.
type Option struct {
	Value, Text, Note string
	Chosen            bool
}

// SoleReleaser returns the only possible answer if q asks for the releaser, or else "".
func SoleReleaser(q *officer.Question) string {
	if q.Name != schema.Releaser || !q.Must || len(q.Choices) != 1 {
		return ""
	}
	return q.Choices[0].Answer
}
