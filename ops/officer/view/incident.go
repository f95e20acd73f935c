package view

import "example.org/hotline/hotline"

// Described returns what a body says about an event: its facts, or a copy of those fields of an
// inquiry that facts have too. It returns nil for other bodies.
func Described(b hotline.Body) *hotline.Facts {
	if q, ok := b.(*hotline.Inquiry); ok {
		return &hotline.Facts{Indicators: q.Indicators, Networks: q.Networks, Title: q.Title, Incident: q.Incident,
			Severity: q.Severity, Ticket: q.Ticket, Typed: q.Typed}
	}
	return FactsOf(b)
}
