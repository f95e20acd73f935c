package desk

import (
	"example.org/hotline/hotline"
)

// NoteRequest gives a signed note to the group (SPEC §12.6). It is idempotent.
type NoteRequest struct {
	Note []byte `cbor:"1,keyasint"` // at most hotline.MaxCaseNote bytes
}

// NotesRequest requests the notebook of one case. With neither Case nor ID, it requests the owner
// and the open call of every case, without notes.
type NotesRequest struct {
	Case *hotline.CaseID `cbor:"1,keyasint,omitempty"`
	// ID names a statement of the case, as in ShowRequest.
	ID string `cbor:"2,keyasint,omitempty"`
	// Newest adds the newest text of each of the cases that were written in last.
	Newest bool `cbor:"3,keyasint,omitempty"`
	// All asks for every note of every case.
	All bool `cbor:"4,keyasint,omitempty"`

	// Cases are listed by their newest note, the newest first. Limit ends the list after that many,
	// but Newest still adds the cases with an open call or duty. After begins the list behind that
	// case. A node of 0.13 refuses both as malformed.
	Limit uint64          `cbor:"5,keyasint,omitempty"`
	After *hotline.CaseID `cbor:"6,keyasint,omitempty"`
}

func (r *NotesRequest) check() error {
	if r.ID == "" {
		return nil
	}
	if r.Case != nil {
		return hotline.Refuse(hotline.CodeMalformed, "notes names a case or a statement, not both")
	}
	return (&Request{Show: &ShowRequest{ID: r.ID}}).check()
}

// NotebookView is the owner of a case with some of its notes, oldest first. Further notes of the
// case follow in the next replies.
type NotebookView struct {
	Case  hotline.CaseID `cbor:"1,keyasint"`
	Owner string         `cbor:"2,keyasint,omitempty"`
	Call  *CallView      `cbor:"3,keyasint,omitempty"`
	Count uint64         `cbor:"4,keyasint,omitempty"` // of all notes of the case
	Notes []NoteView     `cbor:"5,keyasint,omitempty"`
}

// CallView is an open call for the duty director.
type CallView struct {
	Note hotline.ID   `cbor:"1,keyasint" json:"note"`
	By   string       `cbor:"2,keyasint" json:"by"`
	At   hotline.Time `cbor:"3,keyasint" json:"at"`
	// Who names the officers who are paged now, and Able all who may answer.
	Who  []string `cbor:"4,keyasint,omitempty" json:"who"`
	Able []string `cbor:"5,keyasint,omitempty" json:"able"`
	// Unpaged names those of Who whom no working page channel of the answering node reaches.
	Unpaged []string `cbor:"6,keyasint,omitempty" json:"unpaged,omitempty"`
}

// NoteView is a signed note with its opened text.
type NoteView struct {
	Raw []byte       `cbor:"1,keyasint"`
	By  string       `cbor:"2,keyasint"`
	At  hotline.Time `cbor:"3,keyasint"` // when the group took it
	// Text and Blind are absent if the note has no text, or the node cannot open it.
	Text  []byte `cbor:"4,keyasint,omitempty"`
	Blind []byte `cbor:"5,keyasint,omitempty"`
	// Destroyed is set if our directory has ordered the text's sealing key destroyed.
	Destroyed bool `cbor:"6,keyasint,omitempty"`
}
