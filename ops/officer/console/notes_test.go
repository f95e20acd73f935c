package console

import (
	"net/http"
	"strconv"
	"strings"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
)

// openCase gives the group an alert, and returns the paths of its case and of the case's notes.
func (b *bed) openCase() (page, notes string) {
	alert := b.alert()
	b.Group.Take(alert)
	page = b.Console.site.Sessions.Current()[0].CaseURL(*alert.InCase())
	return page, "/note" + strings.TrimPrefix(page, "/case")
}

// Promise: a locked desk signs no note without the passphrase and loses no word of it, and a
// double click keeps it once.
func TestNoteNeedsThePassphraseAndIsKeptOnce(t *testing.T) {
	t.Parallel()
	b := newBed(t, "L1")
	page, notes := b.openCase()
	form := []string{"form", "1", "do", "keep", "status", "ACTUAL", "note", "<i>Ours</i> alone."}
	b.Browser.Post("/lock", "back", "/board")
	b.Browser.Post(notes, form...).Has(`type="password"`, "alone.</textarea>")
	if s := b.Browser.Post(notes, append(form, "passphrase", "wrong")...).Has("alone.</textarea>"); s.Status != http.StatusUnprocessableEntity {
		t.Errorf("a wrong passphrase: status %d", s.Status)
	}
	b.Browser.Get(page).Lacks("alone.")
	b.Browser.Post(notes, append(form, "passphrase", passphrase)...)
	s := b.Browser.Post(notes, form...)
	if n := strings.Count(s.Text, "alone.</p>"); n != 1 {
		t.Errorf("the note is shown %d times:\n%s", n, s.Text)
	}
}

// Promise: a note that the group cannot take yet is refused in plain words, and stays in its box. A
// text that a node has changed is not shown.
func TestNotesAtARefusingOrLyingNode(t *testing.T) {
	t.Parallel()
	b := newFaultyBed(t, "L1", "hotline")
	page, notes := b.openCase()
	form := []string{"do", "keep", "status", "ACTUAL", "note", "Do not answer."}
	b.Group.Refuse(func(r *desk.Request) error {
		if r.Note != nil {
			return hotline.Refuse(hotline.CodeVersion, "node XA-3 has not said which it runs")
		}
		return nil
	})
	b.Browser.Get(page).Has("Internal notes")
	b.Browser.Post(notes, form...).Has("updated all our nodes", "Do not answer.</textarea>")
	b.Group.Refuse(nil)
	b.Browser.Post(notes, form...).Has("Do not answer.</p>")
	b.Group.Alter(func(_ *desk.Request, r *desk.Reply) {
		if r.Notebook != nil && len(r.Notebook.Notes) > 0 {
			r.Notebook.Notes[0].Text = []byte("Do now answer.")
		}
	})
	b.Browser.Get(page).Has("The text cannot be read here").Lacks("Do now answer.")
}

// Promise: the proposed handover tells the next shift that the duty director has been called.
func TestHandoverNamesAnOpenCall(t *testing.T) {
	t.Parallel()
	b := newBed(t, "L1")
	_, notes := b.openCase()
	b.Browser.Post(notes, "do", "call", "status", "ACTUAL", "note", "They want an answer.").Has("is calling the duty director")
	b.Until("/shift", "\n  The duty director is called to a case")
}

// Promise: a search finds a case by its notes too, or says that it could not read them.
func TestSearchReadsNotes(t *testing.T) {
	t.Parallel()
	b := newFaultyBed(t, "L1", "hotline")
	_, notes := b.openCase()
	for i, text := range []string{"The <i>minister suspects 192.0.2[.]99.", "Nothing new."} {
		b.Browser.Post(notes, "form", strconv.Itoa(i), "do", "keep", "status", "ACTUAL", "note", text)
	}
	const unread = "notes were not searched"
	b.Browser.Get("/search?q=MINISTER+XB+192.0.2.0/24").Has("Internal notes", "&lt;i&gt;minister suspects").Lacks(unread)
	b.Browser.Get("/search?q=minister+ambassador").Has("No case matches")
	b.Group.Refuse(func(r *desk.Request) error {
		if r.Notes != nil {
			return hotline.Refuse(hotline.CodeMalformed, "unknown field")
		}
		return nil
	})
	b.Browser.Get("/search?q=minister").Has("&lt;i&gt;minister suspects", unread) // from the cache
	b.Browser.Get("/search?q=ambassador").Has("No case matches", unread)
}
