package officer

import (
	"context"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/courier"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/kept"
	"example.org/hotline/ops/officer/query"
	"example.org/hotline/ops/officer/review"
	"example.org/hotline/ops/officer/words"
)

// Signer has the officer's key. Callers use it for what needs no review: to write internal notes,
// withdraw drafts, and send again what is signed already. New statements are signed by an [Act].
//
// It stores each submission on disk until the outcome is known, so that a retry is idempotent.
type Signer struct {
	*query.Log
	key     keys.Signer
	courier *courier.Courier
	session *Session

	bodies kept.Bodies // see remember
}

// Signer returns the part that has the key.
func (s *Session) Signer() *Signer {
	return &Signer{Log: s.Log(), key: s.Key, courier: s.Courier(), session: s}
}

// signParts signs a statement and its further parts, unless its check has found something to which
// the officer has not consented. It records a batch on disk, so that preparing the same message
// again resumes it.
func (s *Signer) signParts(u *Unsigned, given review.Consent) (signed [][]byte, err error) {
	if err := review.Admit(u.check, given); err != nil {
		return nil, err
	}
	for _, part := range append([]*Unsigned{u}, u.Further...) {
		raw := part.signed
		if raw == nil {
			if raw, err = hotline.Sign(part.Header, part.payload, s.key); err != nil {
				return nil, err
			}
		}
		signed = append(signed, raw)
	}
	if u.act != nil {
		err = u.act.save(signed)
	}
	return signed, err
}

// countersignParts is Sign for a draft with all its parts. found is the result of its check.
func (s *Signer) countersignParts(d *history.Draft, found *review.Check, given review.Consent) (signed [][]byte, err error) {
	if err := review.Admit(found, given); err != nil {
		return nil, err
	}
	for _, part := range append([]*history.Draft{d}, d.Further...) {
		raw, err := hotline.Countersign(part.Statement.Raw, s.key)
		if err != nil {
			return nil, err
		}
		signed = append(signed, raw)
	}
	return signed, nil
}

// NewNote is a note that an officer is about to sign. The fields are those of [hotline.CaseNote].
type NewNote struct {
	Case   hotline.CaseID
	Status hotline.Status
	Act    hotline.NoteAct
	Owner  string
	Call   hotline.ID
	Text   string
}

// Note signs a note and gives it to our group. It returns the owner and the open call of the case
// afterwards, or nil if the node could not tell. The check before signing does not apply: the note
// is sealed to our party alone, and is no statement. If a colleague was faster to call the
// director, or to end the call, the text is kept as a plain note.
func (s *Signer) Note(ctx context.Context, n NewNote) (*words.Notebook, error) {
	if !s.Directory().KeepsLog() {
		return nil, fault.Say(hotline.CodeDenied, "", "notes-no-nodes")
	}
	if len(n.Text) > hotline.MaxNoteText {
		return nil, fault.Say(hotline.CodeTooLarge, "", "note-too-long", "size", len(n.Text), "most", hotline.MaxNoteText)
	}
	raw, err := hotline.SignCaseNote(hotline.CaseNote{Convention: s.Convention().ID, Case: n.Case, Status: n.Status,
		Issued: s.Time(), Act: n.Act, Owner: n.Owner, Call: n.Call}, n.Text, &s.Directory().Directory, s.key)
	if err != nil {
		return nil, err
	}
	r, err := s.Conn.Client.Do(ctx, &desk.Request{Note: &desk.NoteRequest{Note: raw}})
	switch code := hotline.CodeOf(err); {
	case code == hotline.CodeDuplicate && n.Act == hotline.NoteCalls, code == hotline.CodeNotOwed && n.Act == hotline.NoteEndsCall:
		if n.Text == "" {
			return nil, fault.WithHint(err, "hotline note "+n.Case.ID.Short()+" shows the notes and the call")
		}
		b, failed := s.Note(ctx, NewNote{Case: n.Case, Status: n.Status, Act: hotline.NoteWrites, Text: n.Text})
		if failed == nil {
			s.Warn(fault.WithHint(err, "your text is kept as a note: hotline note "+n.Case.ID.Short()+" shows it"))
		}
		return b, failed
	case code == hotline.CodeVersion:
		return nil, fault.Say(code, fault.Explain(err).Text, "notes-too-new")
	case code == hotline.CodeLadder:
		return nil, fault.Say(code, "telephone a superior; an authority can name a director with hotline ladder", "no-director")
	case code == hotline.CodeUnknown:
		return nil, fault.WithHint(err, "read the notes of the case before you write this one again")
	case err != nil || r.Notebook == nil:
		return nil, err
	}
	return new(query.NotebookWithoutNotes(r.Notebook)), nil
}
