package console

import (
	"crypto/rand"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/view"
)

// shownNotes is how many of the newest notes a case shows unfolded.
const shownNotes = 5

// notesPanel is what our officers keep among themselves about a case.
type notesPanel struct {
	Form           noteForm
	Owner          string   // the sentence that names the owner
	Owners         []string // who can own the case
	Proposed       string   // the owner that the list offers first
	Earlier, Notes []noteRow
	Calling        []string   // says who is being called; nil without a call
	Call           hotline.ID // the open call, if this officer can end it
	EndCall        string     // the label of the button that ends it
}

// noteRow is a note with the sentences that say what it did.
type noteRow struct {
	view.Note
	Remarks []string
}

// noteForm holds what every form that posts a note has to send.
type noteForm struct {
	Action string
	Status hotline.Status
	// a random token that distinguishes a double submit from the same note written twice
	Token string
}

func (i *conventionSession) newNoteForm(in hotline.CaseID, status hotline.Status) noteForm {
	return noteForm{"/note/" + i.Name + "/" + in.Key(), status, rand.Text()}
}

// newNotesPanel returns the panel of a case, or nil if this officer may not read notes.
func (r *request) newNotesPanel(i *conventionSession, c *view.Case) *notesPanel {
	if !i.Profile().MayKeepNotes() {
		return nil
	}
	b, f := &c.Notebook, r.formatter()
	p := &notesPanel{Form: i.newNoteForm(c.ID, c.Status), Owner: f.OwnerLine(b.Owner),
		Owners: i.Profile().PossibleOwners(), Proposed: i.Self.Name}
	rows := make([]noteRow, len(b.Notes))
	for n := range b.Notes {
		rows[n] = r.newNoteRow(&b.Notes[n])
	}
	folded := max(0, len(rows)-shownNotes)
	p.Earlier, p.Notes = rows[:folded], rows[folded:]
	if b.Call != nil {
		p.Calling = f.CallLines(b.Call)
	}
	if b.MayEndCall(i.Self.Name) {
		p.Call, p.EndCall = b.Call.Note, r.Text("notes.answer")
		if b.Call.By == i.Self.Name {
			p.EndCall = r.Text("notes.withdraw")
		}
	}
	return p
}

func (r *request) newNoteRow(n *view.Note) noteRow { return noteRow{*n, r.formatter().NoteRemarks(n)} }

// notesSummary is the owner of a case and its newest note, for a list or an alarm.
type notesSummary struct {
	Owner  string   // the sentence that names the owner; "" if there is none
	Newest *noteRow // nil if there is no text, or it was not fetched
	Called bool     // the duty director is being called
	// Answer posts the end of Call. Both are set if this officer is the one who is called.
	Answer noteForm
	Call   hotline.ID
}

// summarizeNotes describes the notebook of a case as of the cached status, and sends no request.
func (r *request) summarizeNotes(i *conventionSession, in hotline.CaseID, status hotline.Status) (s notesSummary) {
	list := i.currentStatus().Notebooks
	n := slices.IndexFunc(list, func(b view.Notebook) bool { return b.Case == in })
	if n < 0 {
		return s
	}
	b := &list[n]
	if s.Called = b.Call != nil; b.Owner != "" {
		s.Owner = r.formatter().OwnerLine(b.Owner)
	}
	if len(b.Notes) > 0 {
		s.Newest = new(r.newNoteRow(&b.Notes[len(b.Notes)-1]))
	}
	if b.MayEndCall(i.Self.Name) && b.Call.By != i.Self.Name {
		s.Answer, s.Call = i.newNoteForm(in, status), b.Call.Note
	}
	return s
}

// heldNote is the data of note.html: a note that was refused, or that waits for the passphrase.
type heldNote struct {
	Form                  noteForm
	Do, Owner, Call, Text string // as posted
	Label                 string // of the button
	Back                  string
	Instrument            string
	Locked                bool
	Failure               *officer.Failure
}
