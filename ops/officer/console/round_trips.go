package console

import (
	"strings"

	"example.org/hotline/ops/officer/console/internal/session"
	"example.org/hotline/ops/officer/console/internal/web"
	"example.org/hotline/ops/officer/query"
)

// fetchAhead asks in one round trip for what a view is about to read, and for a newer status if the
// officer has just signed.
func (c *Console) fetchAhead(r *web.Request) {
	if i, err := r.SessionFromURL(); err == nil {
		i.Reader().Expect(r.Context(), needsOfRequest(r, i))
	} else {
		c.signing.FetchAhead(r)
	}
	for _, i := range r.Sessions() {
		i.RefreshIfSigned(r.Context())
	}
}

// needsOfRequest returns what the view of a request reads first.
func needsOfRequest(r *web.Request, i *session.Session) query.Needs {
	id := r.PathValue("id")
	switch r.Pattern {
	case "GET /case/{instrument}/{party}/{id}":
		if in, err := r.CaseFromURL(); err == nil {
			return i.Cases.Needs(in, i.Party())
		}
	case "GET /statement/{instrument}/{id}", "GET /export/{instrument}/{id}/{format}":
		return query.Needs{Cases: []string{id}, Origins: strings.HasPrefix(r.Pattern, "GET /export")}
	case "GET /acknowledge/{instrument}/{id}":
		return query.Needs{Status: true, Statements: []string{id}}
	}
	return query.Needs{}
}
