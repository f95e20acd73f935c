package console

import (
	"context"
	"net/http"
	"strings"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/officer"
)

// fetchAhead asks in one round trip for what a view is about to read, and for a newer status if the
// officer has just signed.
func (r *request) fetchAhead() {
	if i, err := r.sessionFromURL(); err == nil {
		i.Reader().Expect(r.Context(), r.needs(i))
	} else if s, err := r.console.confirmations.find(r.PathValue("sheet")); err == nil {
		s.in.Reader().Expect(r.Context(), s.needs(r.Method == http.MethodPost))
	}
	for _, i := range r.console.conventionSessions() {
		i.refreshIfSigned(r.Context())
	}
}

// needs returns what the view of a request reads first.
func (r *request) needs(i *conventionSession) officer.Needs {
	id := r.PathValue("id")
	switch r.Pattern {
	case "GET /case/{instrument}/{party}/{id}":
		if in, err := r.caseFromURL(); err == nil {
			return i.cases.Needs(in, i.Party())
		}
	case "GET /statement/{instrument}/{id}", "GET /export/{instrument}/{id}/{format}":
		return officer.Needs{Cases: []string{id}, Origins: strings.HasPrefix(r.Pattern, "GET /export")}
	case "GET /acknowledge/{instrument}/{id}":
		return officer.Needs{Status: true, Statements: []string{id}}
	}
	return officer.Needs{}
}

// needs returns what is read to show a confirmation, or to sign it.
func (s *confirmation) needs(signing bool) officer.Needs {
	switch {
	case s.review != nil || s.outcome.Load() != nil:
		return officer.Needs{}
	case s.warning != nil:
		return officer.NeedsOfWarning("")
	}
	st, body := s.previewSignedStatement()
	if signing && s.draft == nil { // its case was checked before it was shown
		return officer.NeedsToSign(&hotline.Header{Kind: st.Header.Kind}, nil)
	}
	return officer.NeedsToSign(&st.Header, body)
}

// isAutosave reports whether write.js has posted a form while the officer types.
func (r *request) isAutosave() bool { return r.PostForm.Get("do") == "autosave" }

// formAnswersWait limits how long a form waits for answers that only its autosave needs.
const formAnswersWait = 2 * time.Second

// keepAnswersForAutosave lets the next autosave plan from the answers behind the form that this
// request shows. Every other request asks the group again.
func (r *request) keepAnswersForAutosave(i *conventionSession) {
	if i.currentStatus().Lost == nil {
		// An empty form has read nothing yet.
		ctx, cancel := context.WithTimeout(r.Context(), formAnswersWait)
		defer cancel()
		r.act.Wait(ctx)
	}
	i.mu.Lock()
	defer i.mu.Unlock()
	i.formAct = r.act
}

// continueFormAct goes on with the answers behind the form, unless an event or a lost connection
// has ended them.
func (r *request) continueFormAct(i *conventionSession) {
	i.mu.Lock()
	earlier, lost := i.formAct, i.cached.Lost
	i.mu.Unlock()
	if lost == nil {
		r.act.Continue(earlier)
	}
}
