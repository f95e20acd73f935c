package write

import (
	"context"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/console/internal/session"
	"example.org/hotline/ops/console/internal/web"
	"example.org/hotline/ops/officer"
)

// redirectToConfirmation prepares a message and redirects to its confirmation page. summary
// describes the act in one sentence. onSent, if not nil, runs once when the statement is sent.
func (r *request) redirectToConfirmation(i *session.Session, m *officer.Message, summary string,
	onSent func()) (*web.Response, error) {
	if err := i.Courier().SendFile(r.Context(), m); err != nil {
		return nil, err
	}
	u, err := i.Composer().Prepare(r.Context(), m)
	if err != nil {
		return nil, err
	}
	return r.storeConfirmationAndRedirect(&confirmation{in: i, Says: summary, fresh: u, message: m, after: onSent}), nil
}

// storeConfirmationAndRedirect stores what is about to be signed, and redirects to the web page on
// which the officer reviews and signs it.
func (r *request) storeConfirmationAndRedirect(s *confirmation) *web.Response {
	return web.Redirect("/sheet/" + r.signing.confirmations.add(s).Key)
}

// markSignedAndRedirect records that everything is signed, and redirects to the page that shows the
// result.
func (s *confirmation) markSignedAndRedirect(resultURL string) *web.Response {
	s.outcome.Store(&resultURL)
	return web.Redirect(resultURL)
}

// signingPage is what every confirmation page has.
type signingPage struct {
	Instrument string
	Failure    *officer.Failure // why the last attempt failed, or nil
	Button     signButton
}

// signButton is the data of the part "sign", the button that ends every confirmation page.
type signButton struct {
	Key        string
	Act        string          // the words of the button
	Back       string          // where the officer goes instead of signing
	Passphrase *web.Passphrase // nil unless the desk is locked
	Status     hotline.Status  // of a statement that the officer writes or releases, or zero
}

func (r *request) newSigningPage(s *confirmation, failure *officer.Failure) signingPage {
	return signingPage{Instrument: s.in.Name, Failure: failure,
		Button: signButton{Key: s.Key, Act: r.Translate("sign-and-send"), Back: "/", Passphrase: r.NewPassphrase(s.in)}}
}

// signingSummary names the act of signing a message in one sentence.
func (r *request) signingSummary(i *session.Session, m *officer.Message) string {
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
