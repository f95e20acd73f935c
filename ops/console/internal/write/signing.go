package write

import (
	"net/http"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/console/internal/session"
	"example.org/hotline/ops/console/internal/web"
)

// Signing holds what waits for the officer's signature.
type Signing struct {
	confirmations confirmations
	// warnings that can be signed straight from their form; each change of the form adds one
	previewedWarnings confirmations
}

// NewSigning returns an empty Signing, whose confirmations expire by the clock now.
func NewSigning(now func() time.Time) *Signing {
	return &Signing{confirmations{now: now}, confirmations{now: now}}
}

// request is a request that can reach what waits for a signature.
type request struct {
	*web.Request
	signing *Signing
}

// DropAllOf removes all that was made from the state of a session.
func (s *Signing) DropAllOf(old *session.Session) {
	s.confirmations.dropAllOf(old)
	s.previewedWarnings.dropAllOf(old)
}

// FetchAhead asks in one round trip for what is read to show or sign the confirmation that a
// request names, if it names one.
func (s *Signing) FetchAhead(r *web.Request) {
	if c, err := s.confirmations.find(r.PathValue("sheet")); err == nil {
		c.in.Reader().Expect(r.Context(), c.needs(r.Method == http.MethodPost))
	}
}

// SubjectOf returns the statement or draft for which the officer is about to sign, or zero if the
// request names no confirmation.
func (s *Signing) SubjectOf(r *web.Request) (id hotline.ID) {
	if c, err := s.confirmations.find(r.PathValue("sheet")); err == nil {
		return c.draftOrReferencedID()
	}
	return id
}
