package write

import (
	"net/http"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/officer/compose"
	"example.org/hotline/ops/officer/console/internal/session"
	"example.org/hotline/ops/officer/console/internal/web"
	"example.org/hotline/ops/officer/flood"
	"example.org/hotline/ops/officer/history"
)

// prepareAcknowledgement prepares the acknowledgement of a statement. A post signs it at once, if
// Now has shown all of the statement.
func prepareAcknowledgement(r *request, i *session.Session) (*web.Response, error) {
	v, st, body, err := i.Reader().Read(r.Context(), r.PathValue("id"))
	if st == nil { // an unreadable body does not prevent an acknowledgement
		return nil, err
	}
	m, err := i.Composer().Acknowledge(v, st, new(hotline.Note))
	if err != nil {
		return nil, i.Reader().NameWhoHasIt(r.Context(), st.ID, v.Item.Case, err)
	}
	s, err := r.prepareStatement(i, m)
	if err != nil {
		return nil, err
	}
	s.says = r.Translate("sign-acknowledgement", "officer", i.Self.Name, "kind", r.KindName(st.Header.Kind),
		"id", st.ID.Short(), "party", string(st.Header.From))
	if body == nil {
		return r.storeConfirmationAndRedirect(i, statementsOf(s)), nil
	}
	a := &acknowledgement{statementsOf(s), &session.DecryptedStatement{Statement: st, Body: body}}
	if r.Method == http.MethodPost && web.SaysOnlyEnded(&st.Header, body) {
		return r.signAtOnce(i, a, r.URL.Path)
	}
	return r.storeConfirmationAndRedirect(i, a), nil
}

// prepareCaseAcknowledgement is like prepareBulkAcknowledgement for all that waits in one case.
func prepareCaseAcknowledgement(r *request, i *session.Session) (*web.Response, error) {
	in, err := r.CaseFromURL()
	if err != nil {
		return nil, err
	}
	s, err := r.newCaseAcknowledgement(i, in)
	if err != nil {
		return nil, err
	}
	return r.storeConfirmationAndRedirect(i, &bulkAcknowledgement{list: []*waitingStatements{s}, back: i.CaseURL(in)}), nil
}

func (r *request) newCaseAcknowledgement(i *session.Session, in hotline.CaseID) (*waitingStatements, error) {
	review, err := i.Composer().PrepareCaseAck(r.Context(), in, new(hotline.Note))
	if err != nil {
		return nil, err
	}
	s := &waitingStatements{review: review, inCase: &in}
	for _, a := range r.Site.Sessions.Alarms() {
		if a.Correction != nil && *a.Case == in {
			s.corrections = append(s.corrections, a.Correction)
		}
	}
	return s, nil
}

// prepareBulkAcknowledgement loads a party's waiting statements and redirects to their confirmation
// page. Statements that arrive later are not included.
func prepareBulkAcknowledgement(r *request, i *session.Session) (*web.Response, error) {
	review, err := i.Composer().PrepareBulkAck(r.Context(), hotline.Party(r.PathValue("party")), new(hotline.Note))
	if err != nil {
		return nil, err
	}
	return r.storeConfirmationAndRedirect(i, &bulkAcknowledgement{list: []*waitingStatements{{review: review}}, back: "/"}), nil
}

// prepareRelease opens the confirmation page on which this officer countersigns a colleague's
// draft, or all drafts of the flood to which it belongs.
func prepareRelease(r *request, i *session.Session) (*web.Response, error) {
	id := r.PathValue("id")
	d, err := i.Reader().Draft(r.Context(), id)
	// After an interrupted release, the draft with this id may have left before the others.
	if err != nil || d.Statement.Header.Kind == hotline.KindInquiry || d.Statement.Header.Kind == hotline.KindEvidence {
		release, err := flood.FindRelease(r.Context(), i.Session, r.reviewFormatter(), id)
		if err != nil {
			return nil, err
		}
		if release != nil {
			p := &plannedFlood{Table: &release.Table, release: release, draft: id, again: r.URL.Path}
			return r.storeConfirmationAndRedirect(i, p), nil
		}
	}
	if err != nil {
		return nil, err
	}
	released := []*history.Draft{d}
	if d.Statement.Header.Kind == hotline.KindInquiry { // A corrected request of a flood has new lists.
		drafts, _ := i.Reader().Drafts(r.Context()) // If they cannot be read, each list gets its own release.
		released = append(released, compose.ListsReleasedWith(d, drafts)...)
	}
	return r.storeConfirmationAndRedirect(i, &release{act: i.PrepareRelease(released...)}), nil
}

// withdrawDraft takes a draft out of the group. It goes to the draft's case, which says what is
// still owed, or else to Now.
func withdrawDraft(r *request, i *session.Session) (*web.Response, error) {
	if r.URL.Query().Has("all") { // the drafts of a flood
		defer i.NoteSigning()
		_, err := flood.Withdraw(r.Context(), i.Session, r.PathValue("id"))
		return web.Redirect("/"), err
	}
	drafts, _, err := i.Reader().StoredDrafts(r.Context())
	if err != nil {
		return nil, err
	}
	id, err := i.Signer().WithdrawDraft(r.Context(), r.PathValue("id"))
	if err != nil {
		return nil, err
	}
	i.NoteSigning()
	for _, d := range drafts {
		if in := d.Statement.Header.Case; d.Statement.ID == id && in != nil {
			return web.Redirect(i.CaseURL(*in) + "?withdrawn"), nil
		}
	}
	return web.Redirect("/"), nil
}
