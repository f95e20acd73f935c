package console

import (
	"example.org/hotline/hotline"
	"example.org/hotline/ops/officer"
)

// redirectToConfirmation prepares a message and redirects to its confirmation page. summary
// describes the act in one sentence. onSent, if not nil, runs once when the statement is sent.
func (r *request) redirectToConfirmation(i *conventionSession, m *officer.Message, summary string,
	onSent func()) (*response, error) {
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
func (r *request) storeConfirmationAndRedirect(s *confirmation) *response {
	return redirect("/sheet/" + r.console.confirmations.add(s).Key)
}

// markSignedAndRedirect records that everything is signed, and redirects to the page that shows the
// result.
func (s *confirmation) markSignedAndRedirect(resultURL string) *response {
	s.outcome.Store(&resultURL)
	return redirect(resultURL)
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
		Locked: r.console.lock.isLockedForConvention(s.in.Name)}
}

// signingSummary names the act of signing a message in one sentence.
func (r *request) signingSummary(i *conventionSession, m *officer.Message) string {
	args := []string{"officer", i.Self.Name, "kind", r.kindName(m.Kind), "parties", r.formatter().PartyNames(m.To)}
	switch {
	case len(m.To) == 0:
		return r.translateFormText("sign-log", args...)
	case m.Cosigner != nil:
		return r.translateFormText("sign-draft", append(args, "releaser", m.Cosigner.Name)...)
	}
	return r.translateFormText("sign-send", args...)
}
