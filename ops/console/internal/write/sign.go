package write

import (
	"cmp"
	"maps"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/schema"
	"example.org/hotline/ops/console/internal/web"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/view"
)

var signedTemplate = web.NewTemplate[signedPage]("signed")

// signedPage replaces a confirmation page once all is signed.
type signedPage struct {
	Outcome string // path of the page that shows the result
}

// confirmationView shows exactly what the officer signs.
func confirmationView(r *request) (*web.Response, error) {
	s, err := r.signing.confirmations.find(r.PathValue("sheet"))
	if err != nil {
		return nil, err
	}
	if outcome := s.outcome.Load(); outcome != nil {
		// Show a page instead of redirecting to the result: the browser's Back button would land
		// here and be sent forward again.
		return signedTemplate.Show(r.Translate("signed-already"), signedPage{*outcome}), nil
	}
	return renderConfirmation(r, s, nil), nil
}

// renderConfirmation shows what the officer is about to sign. failure is why the last attempt
// failed, or nil.
func renderConfirmation(r *request, s *confirmation, failure *officer.Failure) *web.Response {
	v := r.showConfirmation(s, r.newSigningPage(s, failure))
	v.Refused = failure != nil && v.Status == 0 // An error page keeps its own status.
	return v
}

func (r *request) showConfirmation(s *confirmation, frame signingPage) *web.Response {
	switch {
	case s.flood != nil:
		return r.showFloodReview(s, frame)
	case s.rota != nil:
		return rotaReviewTemplate.Show(r.Text("rota.changes"), r.newRotaReview(s, frame))
	case s.review != nil:
		return reviewTemplate.Show(r.Translate("review"), r.newReviewPage(s, frame))
	}
	review, err := r.reviewToSign(s)
	switch {
	case err != nil:
		return web.ErrorView(r.Request, err, view.TextOf(s.message.Body))
	case s.warning != nil:
		return warningReviewTemplate.Show(r.TranslateFormText("warn-review"), r.newWarningReview(s, review, frame))
	case s.subject != nil:
		return acknowledgementTemplate.Show(r.Translate("sign"), r.newAcknowledgementPage(s, review, frame))
	}
	page := r.newConfirmationPage(s, review, frame)
	for next := s.then; next != nil; next = next.then {
		if err := page.addFurtherStatement(r, next); err != nil {
			return web.ErrorView(r.Request, err, "")
		}
	}
	if s.isForMany && s.then != nil {
		page.Says, page.InCase, page.Answers = r.TranslateFormText("flood-signs-all", "officer", s.in.Self.Name), nil, nil
	}
	return confirmationTemplate.Show(r.Translate("sign"), page)
}

// handleSignAndSend signs and sends what the officer has confirmed, and redirects to the statement.
// Posting twice sends the same statement.
func handleSignAndSend(r *request) (*web.Response, error) {
	s, err := r.signing.confirmations.find(r.PathValue("sheet"))
	if err != nil {
		return nil, err
	}
	if words := officer.Typed(r.PostFormValue(schema.Text)); s.proposal != nil && strings.TrimSpace(words) != "" {
		return r.reviewWithWords(s.in, s.proposal, words) // the officer signs only what was shown
	}
	if s.flood != nil {
		if review, err := r.replanFlood(s); review != nil || err != nil {
			return review, err
		}
	}
	if r.Site.Lock.IsLockedForConvention(s.in.Name) {
		if err := s.in.CheckPassphrase([]byte(r.PostFormValue("passphrase"))); err != nil {
			return renderConfirmation(r, s, officer.Explain(err)), nil
		}
	}
	r.Site.Lock.UnlockForConvention(s.in.Name)
	if s.flood != nil {
		if err := r.signFlood(s); err != nil {
			return renderConfirmation(r, s, officer.Explain(err)), nil
		}
		return web.Redirect(*s.outcome.Load()), nil
	}
	if s.rota != nil {
		return r.signRota(s), nil
	}
	if s.warning != nil {
		return signWarning(r, s)
	}
	if s.review != nil {
		if err := s.acknowledgeAll(r.Context()); err != nil {
			return renderConfirmation(r, s, officer.Explain(err)), nil
		}
		s.in.NoteSigning()
		return s.markSignedAndRedirect(cmp.Or(s.back, "/")), nil
	}
	return r.sendConfirmed(s), nil
}

// sendConfirmed signs and sends a statement or draft, and redirects to the result.
func (r *request) sendConfirmed(s *confirmation) *web.Response {
	for part := s; part != nil; part = part.then {
		sent, err := part.send(r.Context(), r.Site.Now())
		if err != nil {
			return renderConfirmation(r, s, officer.Explain(err))
		}
		s.in.NoteSigning(sent)
	}
	return s.markSignedAndRedirect(cmp.Or(s.back, pathAfterSigning(r.Context(), s.in, s.sent.Statement)))
}

// signWarning signs the steps of a reviewed warning. If that stops midway, the officer is back at
// the form, whose next review holds only what is missing.
func signWarning(r *request, s *confirmation) (*web.Response, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	w, i := s.warning, s.in
	if outcome := s.outcome.Load(); outcome != nil {
		return web.Redirect(*outcome), nil
	}
	if s.isExpired(r.Site.Now()) {
		return r.renderWarning(i, w.form, true,
			officer.Say(hotline.CodeStale, "", "sheet-old", "span", view.FormatDuration(confirmationLifetime)))
	}
	if seen := s.shown.Load(); seen != nil && !s.tried {
		if first := i.Composer().ReviewAgain(r.Context(), seen); first != nil {
			return r.renderWarning(i, w.form, true, first)
		}
	}
	s.tried = true
	if err := i.Signer().ResubmitPendingWarnings(r.Context()); err != nil {
		return r.renderWarning(i, w.form, true, err)
	}
	sent, err := s.signer().Warn(r.Context(), w.Warning)
	i.NoteSigning(sent...)
	if err == nil {
		r.deleteForm(w.form)
		return s.markSignedAndRedirect(i.CaseURL(*w.Case)), nil
	}
	if len(sent) > 0 && w.form.HitOrStatementID() == "" {
		// Store the form under its new case. Otherwise a retry with changed words would open a
		// second case.
		moved := *w.form
		moved.About, moved.Answers, moved.HitGone = w.Case.ID.String(), maps.Clone(moved.Answers), false
		delete(moved.Answers, schema.Observation) // The signed detection already holds the observations.
		if err := r.Site.Unsent.Put(&moved); err != nil {
			return nil, err
		}
		r.deleteForm(w.form)
		w.form = &moved
	}
	return r.renderWarning(i, w.form, true, err)
}

// signRota signs the reviewed ladders. Each has the number after the one that it was made from, so
// the ledger refuses it if a colleague's came first.
func (r *request) signRota(s *confirmation) *web.Response {
	p := s.rota
	for _, l := range p.ladders {
		sent, err := l.send(r.Context(), r.Site.Now())
		if err != nil {
			failure := officer.Explain(err)
			if failure.Code == string(hotline.CodeOldNumber) {
				return r.planRota(s.in, p.Way, p.Form, true)
			}
			return renderConfirmation(r, s, failure)
		}
		s.in.NoteSigning(sent)
	}
	return s.markSignedAndRedirect(p.Path())
}
