package audit

import (
	"io"

	"example.org/hotline/hotline/audit/internal/dossier"
	"example.org/hotline/hotline/codebook"
)

// WriteHTML writes the report as HTML in English.
//
// Deprecated: use WritePage.
func (r *Report) WriteHTML(w io.Writer) error { return r.WritePage(w, codebook.English) }

// ProvableEvent is a row of a dossier's chronology.json.
//
// Deprecated: use Report.Chronology and Report.Interval.
type ProvableEvent = dossier.ProvableEvent
