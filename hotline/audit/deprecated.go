package audit

import (
	"io"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit/internal/dossier"
	"example.org/hotline/hotline/audit/internal/render"
	"example.org/hotline/hotline/codebook"
)

// WriteHTML writes the report as HTML in English.
//
// Deprecated: use WritePage.
func (r *Report) WriteHTML(w io.Writer) error { return r.WritePage(w, codebook.English) }

// Field is one named value of a body, in English.
//
// Deprecated: use the fields of the body's own type.
type Field = render.Field

// Fields returns the content of a body in the order of the specification, with codes as words.
//
// Deprecated: use the fields of the body's own type.
func Fields(b hotline.Body) []Field { return render.Fields(b) }

// ProvableEvent is a row of a dossier's chronology.json.
//
// Deprecated: use Report.Chronology and Report.Interval.
type ProvableEvent = dossier.ProvableEvent
