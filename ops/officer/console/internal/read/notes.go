package read

import (
	"crypto/rand"
	"crypto/sha256"
	"maps"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/input/strict"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/board"
	"example.org/hotline/ops/officer/console/internal/session"
	"example.org/hotline/ops/officer/console/internal/web"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/words"
)

// shownNotes is how many of the newest notes a case shows unfolded.
const shownNotes = 5

// notesPanel is what our officers keep among themselves about a case.
type notesPanel struct {
	Form           noteForm
	Owner          string   // the sentence that names the owner
	Owners         []string // who can own the case
	Proposed       string   // the owner that the list offers first
	Earlier, Notes []*noteRow
	Calling        []string   // says who is being called; nil without a call
	Call           hotline.ID // the open call, if this officer can end it
	EndCall        string     // the label of the button that ends it
}

// noteRow is a note with the sentences that say what it did.
type noteRow struct {
	words.Note
	Remarks []string
}

// noteForm holds what every form that posts a note has to send.
type noteForm struct {
	Action string
	Status hotline.Status
	// a random token that distinguishes a double submit from the same note written twice
	Token string
}

func newNoteForm(i *session.Session, in hotline.CaseID, status hotline.Status) noteForm {
	return noteForm{"/note/" + i.Name + "/" + in.Key(), status, rand.Text()}
}

// newNotesPanel returns the panel of a case, or nil if this officer may not read notes.
func newNotesPanel(r *web.Request, i *session.Session, c *board.Case) *notesPanel {
	if !i.Profile().MayKeepNotes() {
		return nil
	}
	b, f := &c.Notebook, r.Formatter()
	p := &notesPanel{Form: newNoteForm(i, c.ID, c.Status), Owner: f.OwnerLine(b.Owner),
		Owners: i.Profile().PossibleOwners(), Proposed: i.Self.Name}
	rows := make([]*noteRow, len(b.Notes))
	for n := range b.Notes {
		rows[n] = newNoteRow(r, &b.Notes[n])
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

func newNoteRow(r *web.Request, n *words.Note) *noteRow {
	return &noteRow{*n, r.Formatter().NoteRemarks(n)}
}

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
func summarizeNotes(r *web.Request, i *session.Session, in hotline.CaseID, status hotline.Status) (s notesSummary) {
	list := i.CurrentStatus().Notebooks
	n := slices.IndexFunc(list, func(b words.Notebook) bool { return b.Case == in })
	if n < 0 {
		return s
	}
	b := &list[n]
	if s.Called = b.Call != nil; b.Owner != "" {
		s.Owner = r.Formatter().OwnerLine(b.Owner)
	}
	if len(b.Notes) > 0 {
		s.Newest = newNoteRow(r, &b.Notes[len(b.Notes)-1])
	}
	if b.MayEndCall(i.Self.Name) && b.Call.By != i.Self.Name {
		s.Answer, s.Call = newNoteForm(i, in, status), b.Call.Note
	}
	return s
}

var noteTemplate = web.NewTemplate[*heldNote]("note")

// heldNote is a note that was refused, or that waits for the passphrase.
type heldNote struct {
	Form                  noteForm
	Do, Owner, Call, Text string // as posted
	Label                 string // of the button
	Back                  string
	Passphrase            *web.Passphrase // nil if the desk is unlocked
	Failure               *fault.Failure
}

// noteActs holds, by the value of a form's "do", the act and the label of its button.
var noteActs = map[string]struct {
	act   hotline.NoteAct
	label codebook.Key
}{
	"keep": {hotline.NoteWrites, "notes.keep"}, "assign": {hotline.NoteAssigns, "notes.assign"},
	"call": {hotline.NoteCalls, "notes.call"}, "end-call": {hotline.NoteEndsCall, "notes.answer"},
}

// callDirectorView asks why the duty director is to be called. A button in a list leads here and
// does not call at once, because a slip of the hand would wake that officer.
func callDirectorView(r *web.Request, i *session.Session) (*web.Response, error) {
	in, err := r.CaseFromURL()
	if err != nil {
		return nil, err
	}
	h := &heldNote{Form: newNoteForm(i, in, hotline.StatusByName(r.FormValue("status"))), Do: "call",
		Label: r.Text("notes.call"), Back: i.CaseURL(in), Passphrase: r.NewPassphrase(i)}
	return noteTemplate.Show(r.Text("notes.heading"), h), nil
}

// handleNote signs a note and gives it to our group. It needs no confirmation page, because nothing
// leaves our party. Posting twice keeps it once.
func handleNote(r *web.Request, i *session.Session) (*web.Response, error) {
	n, err := postedNote(r)
	if err != nil {
		return nil, err
	}
	if open, failure := r.Unlock(i); !open {
		return renderHeldNote(r, i, &n, failure), nil
	}
	posted := maps.Clone(r.PostForm)
	delete(posted, "passphrase")
	sum := sha256.Sum256([]byte(r.URL.Path + "?" + posted.Encode()))
	if last := i.LastNote.Swap(&sum); last == nil || *last != sum {
		if _, err := i.Signer().Note(r.Context(), n); err != nil {
			i.LastNote.CompareAndSwap(&sum, nil)
			return renderHeldNote(r, i, &n, fault.Explain(err)), nil
		}
	}
	i.ForgetNotes()
	i.NoteSigning()
	return web.Redirect(i.CaseURL(n.Case) + "#notes"), nil
}

func postedNote(r *web.Request) (n officer.NewNote, err error) {
	n = officer.NewNote{Act: noteActs[r.PostFormValue("do")].act, Owner: r.PostFormValue("owner"),
		Status: hotline.StatusByName(r.PostFormValue("status")), Text: officer.Typed(r.PostFormValue("note"))}
	if n.Case, err = r.CaseFromURL(); err == nil && n.Act == hotline.NoteEndsCall {
		n.Call, err = strict.ID(r.PostFormValue("call"))
	}
	if err != nil || n.Act == 0 {
		return n, fault.Say(hotline.CodeNotFound, "", "no-view")
	}
	return n, nil
}

// renderHeldNote shows a note on a page of its own, so that its text survives even if our group is
// unreachable.
func renderHeldNote(r *web.Request, i *session.Session, n *officer.NewNote, failure *fault.Failure) *web.Response {
	h := &heldNote{Form: newNoteForm(i, n.Case, n.Status), Do: r.PostFormValue("do"), Owner: n.Owner,
		Call: r.PostFormValue("call"), Text: r.PostFormValue("note"), Back: i.CaseURL(n.Case),
		Passphrase: r.NewPassphrase(i), Failure: failure}
	if h.Label = r.Text(noteActs[h.Do].label); n.Act == hotline.NoteEndsCall &&
		summarizeNotes(r, i, n.Case, n.Status).Call != n.Call {
		h.Label = r.Text("notes.withdraw")
	}
	v := noteTemplate.Show(r.Text("notes.heading"), h)
	v.Refused = failure != nil
	return v
}
