package hotline

import (
	"crypto/sha256"
	"strings"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/crypto/seal"
)

// domainCaseNote keeps the signature and the sealed text of a note apart from a statement's, so
// that no party would accept one as the other.
const domainCaseNote = "hotline/case-note"

// Size limits of a note, in bytes.
const (
	MaxNoteText = 4000
	MaxCaseNote = 8 << 10 // signed and sealed
)

// NoteAct says what a note does besides carrying a text.
type NoteAct uint8

// The acts of a note.
const (
	NoteWrites   NoteAct = 1 // nothing else
	NoteAssigns  NoteAct = 2 // makes CaseNote.Owner the owner of the case
	NoteCalls    NoteAct = 3 // calls the duty director
	NoteEndsCall NoteAct = 4 // answers or withdraws the call CaseNote.Call
)

func (a NoteAct) String() string {
	return enumName(a, "act(%d)", "note", "owner", "call", "call-ended")
}

// CaseNote is what an officer tells colleagues about a case (SPEC §12.6). It is not a statement: it
// is in no log entry, and reaches no other party. It has a type of its own, so that no code which
// delivers, logs or exports statements can be given a note by mistake. For the same reason, desks
// never copy notes into the text of a handover, which is logged.
//
// Naming a case's owner and calling the director are notes too. So one signature and one list serve
// all three, and the list shows who did what.
type CaseNote struct {
	Convention ID      `cbor:"1,keyasint"`
	Case       CaseID  `cbor:"2,keyasint"`
	Status     Status  `cbor:"3,keyasint"` // of the case
	Author     keys.ID `cbor:"4,keyasint"`
	Issued     Time    `cbor:"5,keyasint"`
	Act        NoteAct `cbor:"6,keyasint"`
	Owner      string  `cbor:"7,keyasint,omitempty"` // an officer's role name; "" for nobody
	Call       ID      `cbor:"8,keyasint,omitzero"`
	// Sealed is the text, sealed to our party alone, or nil. Commitment binds it to its plain form.
	Sealed     []byte `cbor:"9,keyasint,omitempty"`
	Commitment ID     `cbor:"10,keyasint,omitzero"`
}

// SignedCaseNote is a note with its author's signature.
type SignedCaseNote struct {
	CaseNote
	ID  ID
	Raw []byte

	signature []byte
}

type encodedCaseNote struct {
	Note      CaseNote `cbor:"1,keyasint"`
	Signature []byte   `cbor:"2,keyasint"`
}

func (n *CaseNote) signedMessage() []byte {
	return MustMarshal([]any{domainCaseNote, uint64(Protocol), *n})
}

// sealingContext ties a sealed text to its case and author.
func (n *CaseNote) sealingContext() []byte {
	return MustMarshal([]any{domainCaseNote, n.Convention, n.Case, n.Author})
}

func (n *CaseNote) validate() error {
	switch {
	case !n.Case.Party.Valid() || n.Status < Actual || n.Status > Test || n.Act < NoteWrites || n.Act > NoteEndsCall:
		return Refuse(CodeMalformed, "note: the case, the status or the act is out of range")
	case n.Act == NoteWrites && n.Sealed == nil:
		return Refuse(CodeMalformed, "the note is empty: write a text")
	case n.Owner != "" && (n.Act != NoteAssigns || !isValidRoleName(n.Owner)):
		return Refuse(CodeMalformed, "note: %.40q cannot be the owner", n.Owner)
	case n.Call.IsZero() == (n.Act == NoteEndsCall), n.Commitment.IsZero() != (n.Sealed == nil):
		return Refuse(CodeMalformed, "note: the fields do not fit its act")
	}
	return nil
}

// SignCaseNote seals text to the party of our directory, unless it is blank, and signs the note.
func SignCaseNote(n CaseNote, text string, ours *Directory, author keys.Signer) (raw []byte, err error) {
	if err := checkText("text", text, MaxNoteText); err != nil {
		return nil, err
	}
	if n.Author = author.Public().ID(); strings.TrimSpace(text) != "" {
		n.Sealed, n.Commitment, err = seal.SealBody([]byte(text), n.sealingContext(),
			[]seal.Recipient{{Party: string(ours.Party), Key: ours.Sealing}})
		if err != nil {
			return nil, err
		}
	}
	if err := n.validate(); err != nil {
		return nil, err
	}
	signature, err := author.Sign(n.signedMessage())
	if err != nil {
		return nil, err
	}
	return Marshal(encodedCaseNote{n, signature})
}

// ParseCaseNote decodes a signed note. It does not verify the signature.
func ParseCaseNote(raw []byte) (*SignedCaseNote, error) {
	var e encodedCaseNote
	if err := Unmarshal(raw, &e, MaxCaseNote); err != nil {
		return nil, err
	}
	if err := e.Note.validate(); err != nil {
		return nil, err
	}
	return &SignedCaseNote{e.Note, sha256.Sum256(e.Note.signedMessage()), raw, e.Signature}, nil
}

// Verify checks the signature with the author's key.
func (n *SignedCaseNote) Verify(author keys.Public) error {
	if author.ID() != n.Author || author.Verify(n.signedMessage(), n.signature) != nil {
		return Refuse(CodeBadSignature, "note %s: its author has not signed it", n.ID.Short())
	}
	return nil
}

// SealedTo returns the id of the one key that opens the text. It is false if there is no text, or
// if the text is sealed to several keys.
func (n *CaseNote) SealedTo() (key keys.ID, ok bool) {
	readers, err := seal.Recipients(n.Sealed)
	if err != nil || len(readers) != 1 {
		return key, false
	}
	return readers[0].Key, true
}

// Open decrypts the text. With the blind, a desk that lacks the key can check it.
func (n *CaseNote) Open(key *keys.SealingPrivate) (blind [32]byte, text []byte, err error) {
	return seal.OpenBody(n.Sealed, n.sealingContext(), n.Commitment, key)
}

// Disclose returns the text if it is the one that the author has sealed, and is safe to show.
func (n *CaseNote) Disclose(blind [32]byte, text []byte) (string, error) {
	if seal.Commitment(blind, text) != n.Commitment {
		return "", Refuse(CodeUnreadable, "the text is not the one that the note's author has sealed")
	}
	if err := checkText("text", string(text), MaxNoteText); err != nil {
		return "", err
	}
	return string(text), nil
}
