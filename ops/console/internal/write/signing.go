package write

import (
	"net/http"
	"slices"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/console/internal/session"
	"example.org/hotline/ops/console/internal/web"
	"example.org/hotline/ops/officer/view"
)

// Signing holds what waits for the officer's signature.
type Signing struct {
	confirmations confirmations
	// warnings that can be signed straight from their form; each change of the form adds one
	previewedWarnings confirmations
	floods            floodLogs
}

// NewSigning returns an empty Signing, whose confirmations expire by the clock now.
func NewSigning(now func() time.Time) *Signing {
	return &Signing{confirmations: confirmations{now: now}, previewedWarnings: confirmations{now: now}}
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
	s.floods.drop(s.floods.find(old))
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
	c, err := s.confirmations.find(r.PathValue("sheet"))
	if err != nil {
		return id
	}
	if c.flood != nil && c.flood.release != nil {
		for _, a := range r.Site.Sessions.Alarms() {
			for _, l := range c.flood.Lines {
				if slices.ContainsFunc(c.flood.release.Drafts(l), func(d *view.Draft) bool { return d.Statement.ID == a.Subject }) {
					return a.Subject // Of all the drafts on the page, the one that rings.
				}
			}
		}
	}
	return c.draftOrReferencedID()
}
