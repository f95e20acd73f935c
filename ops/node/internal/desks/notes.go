package desks

import (
	"context"
	"slices"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/ready"
	"example.org/hotline/hotline/store"
	"example.org/hotline/ops/node/internal/attention"
	"example.org/hotline/ops/node/internal/board"
	"example.org/hotline/ops/node/internal/keyring"
)

const (
	notesPerReply = 16 // each is at most hotline.MaxCaseNote and its text
	// newestNotebooks limits the cases for which desk.NotesRequest.Newest opens a text.
	newestNotebooks = 64
)

// Notes handles the requests for the owner of a case, its notes, and calls for the duty director.
type Notes struct {
	Store   *store.Store
	Keys    *keyring.Keyring
	Board   *board.Board
	Commit  func(context.Context, *hotline.SignedCaseNote) error // through the group's leader
	CatchUp func(context.Context) error
	Self    func() ready.Node // returns this node's readiness report
}

// addNote commits a note, and answers with the owner and the call that result.
func (ns *Notes) addNote(ctx context.Context, who *desk.Officer, r *desk.NoteRequest, send sendFunc) error {
	n, err := hotline.ParseCaseNote(r.Note)
	if err != nil {
		return err
	}
	if n.Author != who.Key {
		return hotline.Refuse(hotline.CodeDenied, "%s is not the note's author", who.Name)
	}
	if err := ns.CatchUp(ctx); err != nil {
		return err
	}
	if err := ns.checkCase(n); err != nil {
		return err
	}
	if err := ns.checkCall(n, who.Name); err != nil {
		return err
	}
	if err := ns.Commit(ctx, n); err != nil {
		return err
	}
	if ns.CatchUp(ctx) != nil {
		return send(&desk.Reply{}) // the note is kept, but this node cannot tell what resulted
	}
	return send(&desk.Reply{Notebook: ns.summarize(new(ns.notebook(n.Case)))})
}

func (ns *Notes) notebook(id hotline.CaseID) (b ledger.Notebook) {
	ns.Store.View(func(s *ledger.State) { b = s.Notebook(id) })
	return b
}

// checkCase refuses a note on a case that our log does not hold with that status. Apply cannot
// tell, because the ledger forgets settled cases.
func (ns *Notes) checkCase(n *hotline.SignedCaseNote) error {
	for before := ns.Store.Size(); before > 0; {
		found, next, err := ns.Store.NewestInCase(n.Case.ID, before)
		if err != nil {
			return err
		}
		for _, i := range found {
			st, _, _, err := ns.Store.Statement(i)
			if err != nil {
				return err
			}
			if in := st.InCase(); in != nil && *in == n.Case && st.Header.Status == n.Status {
				return nil
			}
		}
		before = next
	}
	return hotline.Refuse(hotline.CodeNotFound, "our log has no %s case %s", n.Status, n.Case)
}

// checkCall refuses a call that would reach nobody, and its end by an officer who was not called.
func (ns *Notes) checkCall(n *hotline.SignedCaseNote, author string) error {
	b := ns.notebook(n.Case)
	switch {
	case b.Has(n.ID):
	case n.Act == hotline.NoteCalls:
		if first, _ := ns.directors(n.Case, author); len(first) == 0 {
			return hotline.Refuse(hotline.CodeLadder, "nobody can be called: the ladder has no duty director on call "+
				"but %s, and no other authority is in force", author)
		}
	case n.Act == hotline.NoteEndsCall && b.Call != nil && b.Call.By != author:
		if _, able := ns.directors(n.Case, b.Call.By); len(able) > 0 && !slices.Contains(able, author) {
			return hotline.Refuse(hotline.CodeDenied, "only %s can answer this call, or %s withdraw it",
				strings.Join(able, " or "), b.Call.By)
		}
	}
	return nil
}

func (ns *Notes) directors(in hotline.CaseID, caller string) (first, able []string) {
	f := &attention.Facts{Now: ns.Board.Now(), Officers: ns.Board.Officers()}
	ns.Store.View(func(s *ledger.State) {
		f.State = s
		first, able = attention.Directors(f, in, caller)
	})
	return first, able
}

// listNotes sends the notebook of one case, or a summary of all.
func (ns *Notes) listNotes(r *desk.NotesRequest, send sendFunc) error {
	in := r.Case
	if r.ID != "" {
		i, err := store.FindByIDPrefix(ns.Store, r.ID)
		if err != nil {
			return err
		}
		st, _, _, err := ns.Store.Statement(i)
		if err != nil || st.InCase() == nil {
			return err
		}
		in = st.InCase()
	}
	if in == nil {
		return ns.listNotebooks(r, send)
	}
	return ns.sendNotebook(new(ns.notebook(*in)), send)
}

func (ns *Notes) sendNotebook(b *ledger.Notebook, send sendFunc) error {
	v := ns.summarize(b)
	for batch := range slices.Chunk(b.Notes, notesPerReply) {
		v.Notes = nil
		for i := range batch {
			v.Notes = append(v.Notes, ns.open(&batch[i]))
		}
		if err := send(&desk.Reply{Notebook: new(*v)}); err != nil {
			return err
		}
	}
	return nil
}

// listNotebooks sends what r asks of each case, the one with the newest note first.
func (ns *Notes) listNotebooks(r *desk.NotesRequest, send sendFunc) (err error) {
	var all []ledger.Notebook
	ns.Store.View(func(s *ledger.State) { all = selectNotebooks(s, r) })
	for i := 0; i < len(all) && err == nil; i++ {
		v := ns.summarize(&all[i])
		if r.Newest && i < newestNotebooks {
			v.Notes = ns.openNewestText(&all[i])
		}
		if r.All {
			err = ns.sendNotebook(&all[i], send)
		} else if r.Newest || v.Owner != "" || v.Call != nil {
			err = send(&desk.Reply{Notebook: v})
		}
	}
	return err
}

// selectNotebooks returns the part of the list of notebooks that r asks for.
func selectNotebooks(s *ledger.State, r *desk.NotesRequest) (list []ledger.Notebook) {
	listed := map[hotline.CaseID]bool{}
	for b := range s.Notebooks(r.After) {
		if r.Limit > 0 && uint64(len(list)) == r.Limit {
			break
		}
		list = append(list, b)
		listed[b.Case] = true
	}
	if !r.Newest || r.After != nil {
		return list
	}

	// However long a case has rested, a desk must see its call, and the owner of its open duties.
	open := s.CalledCases()
	for _, d := range s.OpenDuties() {
		if d.Case != nil {
			open = append(open, s.Notebook(*d.Case))
		}
	}
	for _, b := range open {
		if !listed[b.Case] && len(b.Notes) > 0 {
			list = append(list, b)
			listed[b.Case] = true
		}
	}
	return list
}

func (ns *Notes) openNewestText(b *ledger.Notebook) []desk.NoteView {
	for _, kept := range slices.Backward(b.Notes) {
		if n, err := hotline.ParseCaseNote(kept.Raw); err == nil && n.Sealed != nil {
			return []desk.NoteView{ns.open(&kept)}
		}
	}
	return nil
}

func (ns *Notes) open(kept *ledger.KeptNote) desk.NoteView {
	v := desk.NoteView{Raw: kept.Raw, By: kept.By, At: kept.At}
	if n, err := hotline.ParseCaseNote(kept.Raw); err == nil { // else the desk reports it
		v.Blind, v.Text, v.Destroyed = ns.Keys.OpenNote(&n.CaseNote)
	}
	return v
}

// summarize returns the view of a notebook without its notes.
func (ns *Notes) summarize(b *ledger.Notebook) *desk.NotebookView {
	v := &desk.NotebookView{Case: b.Case, Owner: b.Owner, Count: uint64(len(b.Notes))}
	if b.Call == nil {
		return v
	}
	c := &desk.CallView{Note: b.Call.Note, By: b.Call.By, At: b.Call.At}
	c.Who, c.Able = ns.directors(b.Case, c.By)
	self := ns.Self()
	for _, name := range c.Who {
		if len(self.Channels) == 0 || slices.Contains(self.Unreachable, name) || slices.Contains(self.CutOff, name) {
			c.Unpaged = append(c.Unpaged, name)
		}
	}
	v.Call = c
	return v
}
