package console

import (
	"crypto/rand"
	"crypto/sha256"
	"net/http"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/officer"
)

// handleSendText signs and sends the text of a compose box. Posting twice sends it once. The
// confirmation page comes first if signing is locked, or if the check has found something.
func handleSendText(r *request, i *conventionSession) (*response, error) {
	s, err := r.confirmationForPostedText(i)
	if err != nil {
		return r.renderRefusedText(i, officer.Explain(err)), nil
	}
	if r.console.lock.isLockedForConvention(i.Name) || len(s.fresh.Check().Cautions(r.Book)) > 0 {
		return redirect("/sheet/" + s.Key), nil
	}
	r.console.lock.unlockForConvention(i.Name)
	sent, err := s.send(r.Context(), r.console.Now())
	if err != nil {
		return renderConfirmation(r, s, officer.Explain(err)), nil
	}
	i.noteSigning(sent)
	return redirect(pathAfterSigning(r.Context(), i, sent.Statement)), nil
}

// confirmationForPostedText returns the confirmation of a posted text: a new one, or that of the
// same post.
func (r *request) confirmationForPostedText(i *conventionSession) (*confirmation, error) {
	a := officer.Answers{"text": {officer.Typed(r.PostFormValue("text"))}}
	for _, name := range []string{"to", "case", "re", "precedence", "status"} {
		if value := r.PostFormValue(name); value != "" {
			a[name] = []string{value}
		}
	}
	f := officer.FormOf(hotline.KindText)
	i.Reader().Expect(r.Context(), f.Needs("", a))
	m, err := i.Composer().Fill(r.Context(), f, "", a)
	if err != nil {
		return nil, err
	}
	// The box showed the strictest label of the whole case, which the officer relies on.
	m.TLP = hotline.StrictestTLP(m.TLP, r.tlpFromForm("tlp"))
	u, err := i.Composer().Prepare(r.Context(), m)
	if err != nil {
		return nil, err
	}
	sum := sha256.Sum256([]byte(i.Name + "?" + r.PostForm.Encode()))
	return r.console.confirmations.add(
		&confirmation{in: i, Says: r.signingSummary(i, m), fresh: u, form: string(sum[:])}), nil
}

// renderRefusedText shows a refused message in a compose box on a page of its own, so that the text
// survives even if our group is unreachable.
func (r *request) renderRefusedText(i *conventionSession, failure *officer.Failure) *response {
	c := &composeBox{Instrument: i.Name, Path: "/states", Form: rand.Text(), To: hotline.Party(r.PostFormValue("to")),
		Case: r.PostFormValue("case"), Re: r.PostFormValue("re"), Status: hotline.Actual, TLP: r.tlpFromForm("tlp"),
		Precedence: r.PostFormValue("precedence"), Text: r.PostFormValue("text"), Focus: true, Failure: failure}
	c.Parties, c.Phrases = []hotline.Party{c.To}, r.phrases()
	for _, status := range []hotline.Status{hotline.Exercise, hotline.Test} {
		if status.String() == r.PostFormValue("status") {
			c.Status = status
		}
	}
	if back := r.PostFormValue("back"); strings.HasPrefix(back, "/case/") || strings.HasPrefix(back, "/state/") {
		c.Path = back
	}
	return &response{Name: "talk", Title: r.translate("refused"), Status: http.StatusUnprocessableEntity, Data: c}
}
