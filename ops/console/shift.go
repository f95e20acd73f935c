package console

import (
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/view"
)

// shift is the data of the shift's template, for one instrument.
type shift struct {
	Instrument string
	Posts      []desk.PostView
	Successors []officer.Choice
	Open       string         // the open duties as text
	Drafts     []waitingDraft // handovers that wait for a signature
}

// shiftView shows the officer at the desk, and the form of a handover.
func shiftView(r *request) (*response, error) {
	var list []shift
	for _, i := range r.console.conventionDesks() {
		p := i.currentSnapshot()
		if p.Status == nil {
			continue
		}
		s := shift{Instrument: i.Name, Posts: p.Status.Posts, Successors: i.Profile().Successors(),
			Open: view.OpenWork(r.Book, p.Status)}
		if p.Lost == nil && p.Status.Drafts > 0 {
			// the overview page explains why some drafts cannot be shown
			drafts, _ := i.waitingDrafts(r)
			for _, d := range drafts {
				if d.Header.Kind == hotline.KindHandover {
					s.Drafts = append(s.Drafts, d)
				}
			}
		}
		list = append(list, s)
	}
	return &response{Name: "shift", Title: r.translate("shift"), Data: list}, nil
}

// handleHandover prepares the handover of the desk. The other officer signs the same text.
func handleHandover(r *request) (*response, error) {
	i, err := r.instrument()
	if err != nil {
		return nil, err
	}
	to := r.PostFormValue("to")
	m, err := i.Composer().Fill(r.Context(), officer.FormOf(hotline.KindHandover), "",
		officer.Answers{"releaser": {to}, "text": {officer.Typed(r.PostFormValue("text"))},
			"language": {string(r.Language())}})
	if err != nil {
		return nil, err
	}
	return r.redirectToConfirmation(i, m, r.translate("sign-handover", "officer", i.Self.Name, "successor", to), nil)
}
