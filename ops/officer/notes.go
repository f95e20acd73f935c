package officer

import (
	"context"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/internal/signers"
	"example.org/hotline/ops/officer/view"
)

// MayKeepNotes reports whether this officer may read and write notes. A party without nodes has no
// place for them.
func (s *Profile) MayKeepNotes() bool { return s.MayTake() && s.Directory().KeepsLog() }

// PossibleOwners returns the names of our officers who can own a case.
func (s *Profile) PossibleOwners() (names []string) {
	for _, o := range s.Directory().Officers {
		if o.Revoked == 0 && o.InForce(s.Time()) &&
			o.Has(hotline.Operator, hotline.Releaser, hotline.Liaison, hotline.Authority) {
			names = append(names, o.Name)
		}
	}
	return names
}

// Notebook returns the owner and the notes of a case. It is empty for an officer who may not read
// notes, and at a node that is too old to hold any.
func (s *Reader) Notebook(ctx context.Context, id hotline.CaseID) (view.Notebook, error) {
	list, err := s.readNotebooks(ctx, &desk.NotesRequest{Case: &id})
	if len(list) == 0 {
		return view.Notebook{Case: id}, err
	}
	return list[0], err
}

// NotebookOf is like Notebook for the case of a statement, which is named as in Needs.Notes.
func (s *Reader) NotebookOf(ctx context.Context, statementID string) (view.Notebook, error) {
	if !s.conn.mayBeLogged(statementID) {
		return view.Notebook{}, nil
	}
	list, err := s.readNotebooks(ctx, &desk.NotesRequest{ID: stripPartyPrefix(statementID)})
	if len(list) == 0 {
		return view.Notebook{}, err
	}
	return list[0], err
}

// NewestNotes returns all notebooks, the one with the newest note first. The first few dozen have
// their newest text.
func (s *Reader) NewestNotes(ctx context.Context) ([]view.Notebook, error) {
	return s.readNotebooks(ctx, &desk.NotesRequest{Newest: true})
}

func (s *Reader) readNotebooks(ctx context.Context, r *desk.NotesRequest) (list []view.Notebook, err error) {
	if !s.MayKeepNotes() {
		return nil, nil
	}
	err = s.conn.client.Stream(ctx, &desk.Request{Notes: r}, func(reply *desk.Reply) error {
		v := reply.Notebook
		if v == nil {
			return desk.ErrAnswer
		}
		if len(list) == 0 || list[len(list)-1].Case != v.Case {
			list = append(list, notebookWithoutNotes(v))
		}
		b := &list[len(list)-1]
		for i := range v.Notes {
			b.Notes = append(b.Notes, s.readNote(b, &v.Notes[i]))
		}
		return nil
	})
	if hotline.CodeOf(err) == hotline.CodeMalformed && list == nil {
		return nil, nil // while one node is that old, the group takes no notes
	}
	return list, err
}

func notebookWithoutNotes(v *desk.NotebookView) view.Notebook {
	return view.Notebook{Case: v.Case, Owner: v.Owner, Call: v.Call, Count: int(v.Count)}
}

// readNote checks the signature and the text of the note that follows those in b.
func (s *Profile) readNote(b *view.Notebook, v *desk.NoteView) view.Note {
	x := view.Note{By: v.By, At: v.At, Unread: view.NotOpened, Unproven: true}
	n, err := hotline.ParseCaseNote(v.Raw)
	if err != nil || n.Case != b.Case {
		return x
	}
	x.ID, x.Act, x.Owner = n.ID, n.Act, n.Owner
	if key, o := signers.FindKey(s.Documents, s.Party(), n.Author); o != nil && n.Verify(key) == nil {
		x.By, x.Unproven = o.Name, false
	}
	x.Withdraws = slices.ContainsFunc(b.Notes, func(y view.Note) bool {
		return n.Act == hotline.NoteEndsCall && y.ID == n.Call && y.By == x.By
	})
	switch {
	case n.Sealed == nil:
		x.Unread = ""
	case v.Destroyed:
		x.Unread = view.KeyDestroyed
	case len(v.Blind) == 32:
		if x.Text, err = n.Disclose([32]byte(v.Blind), v.Text); err == nil {
			x.Unread = ""
		}
	}
	return x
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
// is sealed to our party alone, and is no statement. If a colleague was faster to call the director,
// or to end the call, the text is kept as a plain note.
func (s *Signer) Note(ctx context.Context, n NewNote) (*view.Notebook, error) {
	if !s.Directory().KeepsLog() {
		return nil, Say(hotline.CodeDenied, "", "notes-no-nodes")
	}
	if len(n.Text) > hotline.MaxNoteText {
		return nil, Say(hotline.CodeTooLarge, "", "note-too-long", "size", len(n.Text), "most", hotline.MaxNoteText)
	}
	raw, err := hotline.SignCaseNote(hotline.CaseNote{Convention: s.Convention().ID, Case: n.Case, Status: n.Status,
		Issued: s.Time(), Act: n.Act, Owner: n.Owner, Call: n.Call}, n.Text, &s.Directory().Directory, s.key)
	if err != nil {
		return nil, err
	}
	r, err := s.conn.client.Do(ctx, &desk.Request{Note: &desk.NoteRequest{Note: raw}})
	switch code := hotline.CodeOf(err); {
	case code == hotline.CodeDuplicate && n.Act == hotline.NoteCalls, code == hotline.CodeNotOwed && n.Act == hotline.NoteEndsCall:
		if n.Text == "" {
			return nil, withHint(err, "hotline note "+n.Case.ID.Short()+" shows the notes and the call")
		}
		b, failed := s.Note(ctx, NewNote{Case: n.Case, Status: n.Status, Act: hotline.NoteWrites, Text: n.Text})
		if failed == nil {
			s.warn(withHint(err, "your text is kept as a note: hotline note "+n.Case.ID.Short()+" shows it"))
		}
		return b, failed
	case code == hotline.CodeMalformed:
		return nil, Say(hotline.CodeVersion, "update every node: node "+s.conn.client.Node()+" runs an older program",
			"notes-too-new")
	case code == hotline.CodeVersion:
		return nil, Say(code, Explain(err).Text, "notes-too-new")
	case code == hotline.CodeLadder:
		return nil, Say(code, "telephone a superior; an authority can name a director with hotline ladder", "no-director")
	case code == hotline.CodeUnknown:
		return nil, withHint(err, "read the notes of the case before you write this one again")
	case err != nil || r.Notebook == nil:
		return nil, err
	}
	return new(notebookWithoutNotes(r.Notebook)), nil
}
