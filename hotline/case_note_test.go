package hotline_test

import (
	"testing"

	"example.org/hotline/crypto/seal"
	. "example.org/hotline/hotline"
)

func plainNote() CaseNote {
	return CaseNote{Case: CaseID{Party: "XA", ID: ID{1}}, Status: Actual, Issued: at, Act: NoteAssigns}
}

// Promise: a note on a case is read only if its fields are in range and fit what the note does.
func TestFieldsOfANoteFitItsAct(t *testing.T) {
	for name, c := range map[string]struct {
		change func(*CaseNote)
		want   Code
	}{
		"an owner":                  {func(n *CaseNote) { n.Owner = "XA-O1" }, ""},
		"the last status":           {func(n *CaseNote) { n.Status = Test }, ""},
		"the end of a call":         {func(n *CaseNote) { n.Act, n.Call = NoteEndsCall, ID{1} }, ""},
		"a case of no party":        {func(n *CaseNote) { n.Case.Party = "x" }, CodeMalformed},
		"no status":                 {func(n *CaseNote) { n.Status = 0 }, CodeMalformed},
		"an unknown status":         {func(n *CaseNote) { n.Status = Test + 1 }, CodeMalformed},
		"no act":                    {func(n *CaseNote) { n.Act = 0 }, CodeMalformed},
		"an unknown act":            {func(n *CaseNote) { n.Act = NoteEndsCall + 1 }, CodeMalformed},
		"nothing written":           {func(n *CaseNote) { n.Act = NoteWrites }, CodeMalformed},
		"an owner in a call":        {func(n *CaseNote) { n.Act, n.Owner = NoteCalls, "XA-O1" }, CodeMalformed},
		"the end of no call":        {func(n *CaseNote) { n.Act = NoteEndsCall }, CodeMalformed},
		"a commitment without text": {func(n *CaseNote) { n.Commitment = ID{1} }, CodeMalformed},
	} {
		note := plainNote()
		c.change(&note)
		_, err := ParseCaseNote(MustMarshal(map[int]any{1: note, 2: []byte("signature")}))
		wantCode(t, name, err, c.want)
	}
}

// Promise: a note counts only as its author has signed it. A desk shows only the text that the
// author has sealed, and only if that text cannot control a terminal.
func TestNoteIsBoundToItsAuthorAndText(t *testing.T) {
	w := newWorld()
	author := w.a.Officer("O1")
	note := must(ParseCaseNote(must(SignCaseNote(plainNote(), "words", w.a.Page(1), author))))
	wantCode(t, "its author", note.Verify(author.Public()), "")
	wantCode(t, "another officer", note.Verify(w.a.Officer("O2").Public()), CodeBadSignature)

	blind, text, err := note.Open(w.a.Sealing)
	wantCode(t, "opening", err, "")
	wantCode(t, "its text", errorOf(note.Disclose(blind, text)), "")
	wantCode(t, "another text", errorOf(note.Disclose(blind, []byte("other words"))), CodeUnreadable)

	for _, unsafe := range []string{"\x1b[2J", "\xff"} {
		note.Commitment = seal.Commitment(blind, []byte(unsafe))
		wantCode(t, "showing an unsafe text", errorOf(note.Disclose(blind, []byte(unsafe))), CodeMalformed)
		wantCode(t, "signing it", errorOf(SignCaseNote(plainNote(), unsafe, w.a.Page(1), author)), CodeMalformed)
	}
	wantCode(t, "a changed note", note.Verify(author.Public()), CodeBadSignature)
}
