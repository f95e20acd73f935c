package write

import (
	"context"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/officer/board"
	"example.org/hotline/ops/officer/compose"
	"example.org/hotline/ops/officer/console/internal/session"
	"example.org/hotline/ops/officer/console/internal/web"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/query"
)

// storeConfirmationAndRedirect stores what is about to be signed, and redirects to the web page on
// which the officer reviews and signs it.
func (r *request) storeConfirmationAndRedirect(i *session.Session, a act) *web.Response {
	return web.Redirect(r.signing.confirmations.add(&confirmation{in: i, act: a}).path())
}

var signedTemplate = web.NewTemplate[signedPage]("signed")

// signedPage replaces a confirmation page once all is signed.
type signedPage struct {
	Title   string
	Outcome string   // path of the page that shows the result
	Files   []string // sentences that name the files which the officer must hand over
}

// leadToOutcome redirects to the result of an act that is signed. At a party without nodes nothing
// has left yet, so a page with the files to hand over comes first. A draft has no file.
func (r *request) leadToOutcome(c *confirmation) *web.Response {
	isNew := func(t board.Task) bool { return t.Opened >= hotline.TimeOf(c.made) }
	if !slices.ContainsFunc(r.filesToGive(c.in), isNew) {
		return web.Redirect(*c.outcome.Load())
	}
	signed := &confirmation{in: c.in, act: c.act} // c has no page if a form has shown its act
	signed.outcome.Store(c.outcome.Load())
	return web.Redirect(r.signing.confirmations.add(signed).path())
}

func (r *request) filesToGive(i *session.Session) (tasks []board.Task) {
	if !i.Profile().Offline() {
		return nil
	}
	i.RefreshIfSigned(r.Context())
	for _, t := range i.CurrentStatus().Agenda.Tasks {
		if t.File != "" {
			tasks = append(tasks, t)
		}
	}
	return tasks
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
		page := signedPage{Title: r.Translate("signed-already"), Outcome: *outcome}
		for _, t := range r.filesToGive(s.in) {
			page.Title = r.Translate("carry-signed")
			page.Files = append(page.Files, board.TaskName(r.Formatter(), &t))
		}
		return signedTemplate.Show(page.Title, page), nil
	}
	return r.showConfirmation(s, nil), nil
}

// showConfirmation shows what the officer is about to sign. failure is why the last attempt failed,
// or nil.
func (r *request) showConfirmation(c *confirmation, failure *fault.Failure) *web.Response {
	v := c.act.show(r, c, r.newSigningPage(c, failure))
	v.Refused = failure != nil && v.Status == 0 // An error page keeps its own status.
	return v
}

func (r *request) newSigningPage(s *confirmation, failure *fault.Failure) signingPage {
	return signingPage{Instrument: s.in.Name, Failure: failure,
		Button: signButton{Key: s.Key, Act: r.Translate("sign-and-send"), Back: "/", Passphrase: r.NewPassphrase(s.in)}}
}

// usualAct gives an act the methods in which most acts agree.
type usualAct struct{}

func (usualAct) revise(*request, *confirmation) (*web.Response, error) { return nil, nil }
func (usualAct) needs(bool) query.Needs                                { return query.Needs{} }
func (usualAct) signsFor(*request) hotline.ID                          { return hotline.ID{} }

func (usualAct) refused(r *request, c *confirmation, err error) (*web.Response, error) {
	return r.showConfirmation(c, fault.Explain(err)), nil
}

// signingSummary names the act of signing a message in one sentence.
func (r *request) signingSummary(i *session.Session, m *compose.Message) string {
	name, kind, parties := i.Self.Name, r.KindName(m.Kind), r.Formatter().PartyNames(m.To)
	switch {
	case len(m.To) == 0:
		return r.TranslateFormText("sign-log", "officer", name, "kind", kind)
	case m.Cosigner != nil:
		return r.TranslateFormText("sign-draft", "officer", name, "kind", kind, "parties", parties, "releaser", m.Cosigner.Name)
	}
	return r.TranslateFormText("sign-send", "officer", name, "kind", kind, "parties", parties)
}

// pathAfterSigning returns where the officer goes on: to the conversation from which they came, or
// else to the statement and its progress.
func pathAfterSigning(ctx context.Context, i *session.Session, st *hotline.Statement) string {
	h := &st.Header
	conversation := func() string {
		if h.Case != nil {
			return i.CaseURL(*h.Case)
		}
		return i.PartyURL(h.To[0])
	}
	switch {
	case h.Kind == hotline.KindText:
		return conversation() + "?write=text"
	case h.Kind == hotline.KindAcknowledgement:
		if o := i.CachedStatement(ctx, *h.Re); h.Case == nil && (o == nil || o.Header.Kind != hotline.KindText) {
			return "/statement/" + i.Name + "/" + h.Re.String()
		}
		return conversation()
	case slices.Contains(web.ShortForms, h.Kind), h.Kind == hotline.KindReply,
		h.Kind == hotline.KindInformation && h.Case != nil:
		return conversation()
	}
	return "/statement/" + i.Name + "/" + st.ID.String()
}
