package console

import (
	"crypto/sha256"
	"maps"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/strict"
)

// noteActs holds, by the value of a form's "do", the act and the label of its button.
var noteActs = map[string]struct {
	act   hotline.NoteAct
	label codebook.Key
}{
	"keep": {hotline.NoteWrites, "notes.keep"}, "assign": {hotline.NoteAssigns, "notes.assign"},
	"call": {hotline.NoteCalls, "notes.call"}, "end-call": {hotline.NoteEndsCall, "notes.answer"},
}

// handleNote signs a note and gives it to our group. It needs no confirmation page, because nothing
// leaves our party. Posting twice keeps it once.
func handleNote(r *request, i *conventionSession) (*response, error) {
	n, err := r.postedNote()
	if err != nil {
		return nil, err
	}
	if r.console.lock.isLockedForConvention(i.Name) {
		if !r.PostForm.Has("passphrase") {
			return r.renderHeldNote(i, &n, nil), nil
		}
		if err := i.CheckPassphrase([]byte(r.PostFormValue("passphrase"))); err != nil {
			return r.renderHeldNote(i, &n, officer.Explain(err)), nil
		}
	}
	r.console.lock.unlockForConvention(i.Name)
	posted := maps.Clone(r.PostForm)
	delete(posted, "passphrase")
	sum := sha256.Sum256([]byte(r.URL.Path + "?" + posted.Encode()))
	if last := i.lastNote.Swap(&sum); last == nil || *last != sum {
		if _, err := i.Signer().Note(r.Context(), n); err != nil {
			i.lastNote.CompareAndSwap(&sum, nil)
			return r.renderHeldNote(i, &n, officer.Explain(err)), nil
		}
	}
	i.notesRead.Store(false)
	i.noteSigning()
	return redirect(i.caseURL(n.Case) + "#notes"), nil
}

func (r *request) postedNote() (n officer.NewNote, err error) {
	n = officer.NewNote{Act: noteActs[r.PostFormValue("do")].act, Owner: r.PostFormValue("owner"),
		Status: hotline.StatusByName(r.PostFormValue("status")), Text: officer.Typed(r.PostFormValue("note"))}
	if n.Case, err = r.caseFromURL(); err == nil && n.Act == hotline.NoteEndsCall {
		n.Call, err = strict.ID(r.PostFormValue("call"))
	}
	if err != nil || n.Act == 0 {
		return n, officer.Say(hotline.CodeNotFound, "", "no-view")
	}
	return n, nil
}

// renderHeldNote shows a note on a page of its own, so that its text survives even if our group is
// unreachable.
func (r *request) renderHeldNote(i *conventionSession, n *officer.NewNote, failure *officer.Failure) *response {
	h := &heldNote{Form: i.newNoteForm(n.Case, n.Status), Do: r.PostFormValue("do"), Owner: n.Owner,
		Call: r.PostFormValue("call"), Text: r.PostFormValue("note"), Back: i.caseURL(n.Case), Instrument: i.Name,
		Locked: r.console.lock.isLockedForConvention(i.Name), Failure: failure}
	if h.Label = r.Text(noteActs[h.Do].label); n.Act == hotline.NoteEndsCall &&
		r.summarizeNotes(i, n.Case, n.Status).Call != n.Call {
		h.Label = r.Text("notes.withdraw")
	}
	return &response{Name: "note", Title: r.Text("notes.heading"), Refused: failure != nil, Data: h}
}
