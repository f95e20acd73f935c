package officer

import (
	"bytes"
	"context"
	"fmt"
	"slices"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/hotlinetest"
)

// notedLog is a searchLog with notes.
type notedLog struct {
	*searchLog
	notebooks []desk.NotebookView // the one with the newest note first
	unpaged   bool                // it refuses a limit, as a node of 0.13 does
	sent      int                 // number of notebooks sent
	afterPage func()
}

func (l *notedLog) Handle(ctx context.Context, o desk.Officer, r *desk.Request, send func(*desk.Reply) error) error {
	if r.Notes == nil {
		return l.searchLog.Handle(ctx, o, r, send)
	}
	if l.unpaged && r.Notes.Limit > 0 {
		return hotline.Refuse(hotline.CodeMalformed, "not strict cbor")
	}
	page := l.notebooks
	if r.Notes.After != nil {
		page = page[l.find(*r.Notes.After)+1:]
	}
	if r.Notes.Limit > 0 {
		page = page[:min(len(page), int(r.Notes.Limit))]
	}
	for _, b := range page {
		l.sent++
		if err := send(&desk.Reply{Notebook: &b}); err != nil {
			return err
		}
	}
	if f := l.afterPage; f != nil {
		l.afterPage = nil
		f()
	}
	return nil
}

func (l *notedLog) find(in hotline.CaseID) int {
	return slices.IndexFunc(l.notebooks, func(b desk.NotebookView) bool { return b.Case == in })
}

func (l *notedLog) write(t *testing.T, in hotline.CaseID, text string) {
	raw, err := hotline.SignCaseNote(hotline.CaseNote{Case: in, Status: hotline.Actual, Act: hotline.NoteWrites},
		text, &l.Directory().Directory, l.xa.Officer("O1"))
	if err != nil {
		t.Fatal(err)
	}
	n, err := hotline.ParseCaseNote(raw)
	if err != nil {
		t.Fatal(err)
	}
	blind, _, err := n.Open(l.xa.Sealing)
	if err != nil {
		t.Fatal(err)
	}
	b, list := desk.NotebookView{Case: in}, slices.Clone(l.notebooks)
	if i := l.find(in); i >= 0 {
		b = list[i]
		list = slices.Delete(list, i, i+1)
	}
	b.Notes = append(slices.Clone(b.Notes), desk.NoteView{Raw: raw, By: "XA-O1", Text: []byte(text), Blind: blind[:]})
	l.notebooks = slices.Insert(list, 0, b)
}

// Promise: a search finds the notes of every case, however old, and fetches only those that are
// new. It follows the group when that loses notes or a key, and never hides that some are unread.
func TestSearchReadsEachNoteOnce(t *testing.T) {
	l := &notedLog{searchLog: &searchLog{deskLog: newDeskLog(t), key: bytes.Repeat([]byte{1}, 32)}}
	l.Client, l.Settings.Home = desk.Local(desk.Officer{Name: "XA-O1", Roles: hotline.Roles}, l), t.TempDir()
	var cases []hotline.CaseID
	for i := range 2*notebooksPerPage + 10 {
		detection := l.xa.Detection(hotlinetest.Epoch + hotline.Time(i+1))
		l.add(detection)
		cases = append(cases, hotlinetest.CaseOf(detection))
		l.write(t, cases[i], fmt.Sprint("Walrus ", i))
	}
	// search does what each run of hotline search does.
	search := func(word string) (total int, unread bool) {
		t.Helper()
		query, err := l.ParseQuery(english, word)
		x := new(Searcher)
		for done := false; !done && err == nil; {
			done, err = x.IndexOlderStatements(t.Context(), l.Session)
		}
		if err != nil {
			t.Fatal(err)
		}
		found, err := x.Find(t.Context(), l.Session, query, 0, 1)
		if err != nil {
			t.Fatal(err)
		}
		return found.Total, found.NotesUnread
	}
	want := func(when, word string, total int) {
		t.Helper()
		if got, unread := search(word); got != total || unread {
			t.Fatalf("%s: %d cases have %q, want %d; some notes are unread: %t", when, got, word, total, unread)
		}
	}

	want("at first", "walrus", len(cases))
	backup := l.notebooks
	l.write(t, cases[0], "Narwhal")
	l.sent = 0
	want("after a note on the oldest case", "narwhal", 1)
	if l.sent > 10 {
		t.Errorf("%d notebooks were fetched for one new note", l.sent)
	}
	want("beside the new note", "walrus", len(cases))

	l.key = bytes.Repeat([]byte{2}, 32) // so the cache is made anew, with that note
	want("under another key", "narwhal", 1)
	l.notebooks = backup
	want("after a restore", "narwhal", 0)
	want("after a restore", "walrus", len(cases))

	l.key = bytes.Repeat([]byte{3}, 32)
	l.afterPage = func() {
		l.write(t, cases[1], "Orca")
		l.write(t, cases[len(cases)-1], "Orca")
	}
	want("while colleagues write", "orca", 2)
	want("while colleagues write", "walrus", len(cases))

	l.key, l.unpaged = bytes.Repeat([]byte{4}, 32), true
	want("at a node of the last release", "walrus", len(cases))
}
