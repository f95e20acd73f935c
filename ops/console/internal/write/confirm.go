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

// signButton is the data of the template "sign", the button that ends every confirmation page.
type signButton struct {
	Key        string
	Instrument string
	Locked     bool             // the signature needs the passphrase
	Failure    *officer.Failure // why the last attempt failed, or nil
	Status     hotline.Status   // of a statement that the officer writes or releases, or zero
}

func (r *request) newSignButton(s *confirmation, failure *officer.Failure) signButton {
	return signButton{Key: s.Key, Instrument: s.in.Name, Failure: failure,
		Locked: r.Site.Lock.IsLockedForConvention(s.in.Name)}
}

// signingSummary names the act of signing a message in one sentence.
func (r *request) signingSummary(i *session.Session, m *officer.Message) string {
	args := []string{"officer", i.Self.Name, "kind", r.KindName(m.Kind), "parties", r.Formatter().PartyNames(m.To)}
	switch {
	case len(m.To) == 0:
		return r.TranslateFormText("sign-log", args...)
	case m.Cosigner != nil:
		return r.TranslateFormText("sign-draft", append(args, "releaser", m.Cosigner.Name)...)
	}
	return r.TranslateFormText("sign-send", args...)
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
