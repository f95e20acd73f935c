package console

import (
	"strconv"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/view"
)

// prepareAcknowledgement prepares the acknowledgement of a statement.
func prepareAcknowledgement(r *request, i *conventionSession) (*response, error) {
	v, st, body, err := i.Reader().Read(r.Context(), r.PathValue("id"))
	if st == nil { // an unreadable body does not prevent an acknowledgement
		return nil, err
	}
	m, err := i.Composer().Acknowledge(v, st, new(hotline.Note))
	if err != nil {
		return nil, i.Reader().NameWhoHasIt(r.Context(), st.ID, v.Item.Case, err)
	}
	s := &confirmation{in: i, message: m, Says: r.translate("sign-acknowledgement", "officer", i.Self.Name, "kind",
		r.kindName(st.Header.Kind), "id", st.ID.Short(), "party", string(st.Header.From))}
	if s.fresh, err = i.Composer().Prepare(r.Context(), m); err != nil {
		return nil, err
	}
	if body != nil {
		s.subject = &decryptedStatement{st, body}
	}
	return r.storeConfirmationAndRedirect(s), nil
}

// prepareCaseAcknowledgement is like prepareBulkAcknowledgement for all that waits in one case.
func prepareCaseAcknowledgement(r *request, i *conventionSession) (*response, error) {
	in, err := r.caseFromURL()
	if err != nil {
		return nil, err
	}
	review, err := i.Composer().PrepareCaseAck(r.Context(), in, new(hotline.Note))
	if err != nil {
		return nil, err
	}
	s := &confirmation{in: i, review: review, back: i.caseURL(in)}
	for _, a := range r.console.alarms() {
		if a.Correction != nil && *a.Case == in {
			s.corrections = append(s.corrections, a.Correction)
		}
	}
	return r.storeConfirmationAndRedirect(s), nil
}

// prepareBulkAcknowledgement loads a party's waiting statements and redirects to their confirmation
// page. Statements that arrive later are not included.
func prepareBulkAcknowledgement(r *request, i *conventionSession) (*response, error) {
	review, err := i.Composer().PrepareBulkAck(r.Context(), hotline.Party(r.PathValue("party")), new(hotline.Note))
	if err != nil {
		return nil, err
	}
	return r.storeConfirmationAndRedirect(&confirmation{in: i, review: review}), nil
}

func handleTake(r *request, i *conventionSession) (*response, error) {
	seen, err := strconv.ParseInt(r.URL.Query().Get("seen"), 10, 64)
	if err != nil || seen <= 0 {
		return nil, officer.Say(hotline.CodeNotFound, "", "no-view")
	}
	if _, err := i.Connection().Take(r.Context(), hotline.Party(r.PathValue("party")), hotline.Time(seen)); err != nil {
		return nil, err
	}
	i.noteSigning()
	return redirect("/"), nil
}

// prepareRelease opens the confirmation page on which this officer countersigns a colleague's
// draft.
func prepareRelease(r *request, i *conventionSession) (*response, error) {
	d, err := i.Reader().Draft(r.Context(), r.PathValue("id"))
	if err != nil {
		return nil, err
	}
	args := []string{"officer", i.Self.Name, "kind", r.kindName(d.Statement.Header.Kind), "parties",
		view.JoinParties(d.Whole().Header.To)}
	says := r.translate("sign-release", args...)
	if len(d.Statement.Header.To) == 0 {
		says = r.translateFormText("sign-log", args...)
	}
	return r.storeConfirmationAndRedirect(&confirmation{in: i, Says: says, draft: d}), nil
}

// withdrawDraft takes a draft out of the group. It goes to the draft's case, which says what is
// still owed, or else to Now.
func withdrawDraft(r *request, i *conventionSession) (*response, error) {
	drafts, _, err := i.Reader().StoredDrafts(r.Context())
	if err != nil {
		return nil, err
	}
	id, err := i.Signer().WithdrawDraft(r.Context(), r.PathValue("id"))
	if err != nil {
		return nil, err
	}
	i.noteSigning()
	for _, d := range drafts {
		if in := d.Statement.Header.Case; d.Statement.ID == id && in != nil {
			return redirect(i.caseURL(*in) + "?withdrawn"), nil
		}
	}
	return redirect("/"), nil
}
