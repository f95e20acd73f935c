package audit

import (
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit/render"
)

// Field is one named value of a body, in English.
type Field = render.Field

// Fields returns the content of a body in the order of the specification, with codes as words.
func Fields(b hotline.Body) []Field { return render.Fields(b) }
