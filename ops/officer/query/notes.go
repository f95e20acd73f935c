package query

import (
	"context"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/form"
	"example.org/hotline/ops/officer/home"
	"example.org/hotline/ops/officer/words"
)

// Notebook returns the owner and the notes of a case. It is empty for an officer who may not read
// notes, and at a node that is too old to hold any.
func (s *Log) Notebook(ctx context.Context, id hotline.CaseID) (words.Notebook, error) {
	list, err := s.Notebooks(ctx, &desk.NotesRequest{Case: &id})
	if len(list) == 0 {
		return words.Notebook{Case: id}, err
	}
	return list[0], err
}

// NotebookOf is like Notebook for the case of a statement, which is named as in Needs.Notes.
func (s *Log) NotebookOf(ctx context.Context, statementID string) (words.Notebook, error) {
	if form.CheckID(statementID) != nil {
		return words.Notebook{}, nil
	}
	list, err := s.Notebooks(ctx, &desk.NotesRequest{ID: form.StripPartyPrefix(statementID)})
	if len(list) == 0 {
		return words.Notebook{}, err
	}
	return list[0], err
}

// RecentNotebooks is the number of notebooks beyond which NewestNotes leaves out settled cases.
const RecentNotebooks = 1024

func newestNotesRequest() *desk.NotesRequest {
	return &desk.NotesRequest{Newest: true, Limit: RecentNotebooks}
}

// NewestNotes returns the notebooks that were written in last, the newest first, and then all
// others with an open call or duty. The first few dozen have their newest text.
func (s *Log) NewestNotes(ctx context.Context) ([]words.Notebook, error) {
	return s.Notebooks(ctx, newestNotesRequest())
}

// Notebooks returns what r asks for. The list may exceed r.Limit.
func (s *Log) Notebooks(ctx context.Context, r *desk.NotesRequest) ([]words.Notebook, error) {
	if !s.MayKeepNotes() {
		return nil, nil
	}
	list, err := s.streamNotebooks(ctx, r)
	if r.Limit == 0 || hotline.CodeOf(err) != hotline.CodeMalformed {
		return list, err
	}

	// A node of 0.13 gives only the whole list, which is short there.
	list, err = s.streamNotebooks(ctx, &desk.NotesRequest{Newest: r.Newest, All: r.All})
	if r.After != nil {
		list = list[slices.IndexFunc(list, func(b words.Notebook) bool { return b.Case == *r.After })+1:]
	}
	return list, err
}

func (s *Log) streamNotebooks(ctx context.Context, r *desk.NotesRequest) (list []words.Notebook, err error) {
	err = s.Conn.Client.Stream(ctx, &desk.Request{Notes: r}, func(reply *desk.Reply) error {
		v := reply.Notebook
		if v == nil {
			return desk.ErrAnswer
		}
		if len(list) == 0 || list[len(list)-1].Case != v.Case {
			list = append(list, NotebookWithoutNotes(v))
		}
		b := &list[len(list)-1]
		for i := range v.Notes {
			b.Notes = append(b.Notes, s.readNote(b, &v.Notes[i]))
		}
		return nil
	})
	return list, err
}

// NotebookWithoutNotes returns the owner, the call and the number of notes in v.
func NotebookWithoutNotes(v *desk.NotebookView) words.Notebook {
	return words.Notebook{Case: v.Case, Owner: v.Owner, Call: v.Call, Count: int(v.Count)}
}

// readNote checks the signature and the text of the note that follows those in b.
func (s *Log) readNote(b *words.Notebook, v *desk.NoteView) words.Note {
	x := words.Note{By: v.By, At: v.At, Unread: words.NotOpened, Unproven: true}
	n, err := hotline.ParseCaseNote(v.Raw)
	if err != nil || n.Case != b.Case {
		return x
	}
	x.ID, x.Act, x.Owner = n.ID, n.Act, n.Owner
	if key, o := home.FindKey(s.Documents, s.Party(), n.Author); o != nil && n.Verify(key) == nil {
		x.By, x.Unproven = o.Name, false
	}
	x.Withdraws = slices.ContainsFunc(b.Notes, func(y words.Note) bool {
		return n.Act == hotline.NoteEndsCall && y.ID == n.Call && y.By == x.By
	})
	switch {
	case n.Sealed == nil:
		x.Unread = ""
	case v.Destroyed:
		x.Unread = words.KeyDestroyed
	case len(v.Blind) == 32:
		if x.Text, err = n.Disclose([32]byte(v.Blind), v.Text); err == nil {
			x.Unread = ""
		}
	}
	return x
}
