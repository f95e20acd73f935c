package ledger

import (
	"slices"
	"time"

	"example.org/hotline/hotline"
)

// Limits on notes. A case and an officer have less room for texts than for changes of the owner,
// and most for calls, so that much talk does not keep the director from being called.
const (
	maxNotes          = 4096 // in all cases
	maxTextsOfCase    = 224
	maxTextsOfOfficer = 256 // within noteQuotaSpan
	noteReserve       = 16  // further notes for each higher act
	noteQuotaSpan     = hotline.Time(24 * time.Hour / time.Millisecond)
)

// Notebook holds the owner of a case and our officers' notes on it. It is working state: no
// decision that makes an entry reads it (SPEC §12.6). Notes go through Raft all the same, because
// they must survive the loss of a node.
type Notebook struct {
	Case  hotline.CaseID
	Owner string        // an officer's role name, or ""
	Call  *DirectorCall // nil unless a call is open; replaced, never changed
	Notes []KeptNote    // oldest first; only appended to
}

// KeptNote is a signed note as the group took it.
type KeptNote struct {
	ID  hotline.ID
	Raw []byte
	By  string // the author's role name at that time
	At  hotline.Time
}

// DirectorCall is a call for the duty director that nobody has ended yet.
type DirectorCall struct {
	Note   hotline.ID
	By     string
	At     hotline.Time
	Status hotline.Status
}

// Notebooks returns the notebooks of all cases, the one with the newest note last.
func (s *State) Notebooks() []Notebook { return slices.Clone(s.working.Notebooks) }

// Notebook returns the notebook of a case. It is empty if the case has no notes.
func (s *State) Notebook(id hotline.CaseID) Notebook {
	if i := s.working.findNotebook(id); i >= 0 {
		return s.working.Notebooks[i]
	}
	return Notebook{Case: id}
}

// CalledCases returns the notebooks that have an open call.
func (s *State) CalledCases() (list []Notebook) {
	for i := range s.working.Notebooks {
		if b := &s.working.Notebooks[i]; b.Call != nil {
			list = append(list, *b)
		}
	}
	return list
}

// NodesKnowingNotes returns the nodes that had reported that they know notes when the newest note
// was proposed.
func (s *State) NodesKnowingNotes() []string { return slices.Clone(s.working.NoteNodes) }

// Has reports whether the notebook holds the note with this id.
func (b *Notebook) Has(id hotline.ID) bool {
	return slices.ContainsFunc(b.Notes, func(n KeptNote) bool { return n.ID == id })
}

// MayKeepNotes reports whether an officer's roles allow reading and writing notes, and owning a
// case.
func MayKeepNotes(o *hotline.Officer) bool {
	return o.Has(hotline.Operator, hotline.Releaser, hotline.Liaison, hotline.Authority)
}

func (w *Working) findNotebook(id hotline.CaseID) int {
	return slices.IndexFunc(w.Notebooks, func(b Notebook) bool { return b.Case == id })
}

func (s *State) verifyNote(c *Command) error {
	n, err := hotline.ParseCaseNote(c.Note)
	if err != nil {
		return err
	}
	key, ok := s.Key(s.self, n.Author)
	if !ok {
		return hotline.Refuse(hotline.CodeDenied, "the note's author is no officer of %s", s.self)
	}
	return n.Verify(key)
}

// storeNote adds a note to the notebook of its case, and does what the note says.
func (r *commandRun) storeNote() error {
	n, err := hotline.ParseCaseNote(r.c.Note)
	if err != nil {
		return err
	}
	s, w := r.s, &r.s.working
	b := s.Notebook(n.Case)
	if b.Has(n.ID) {
		return nil
	}
	by, err := r.checkNoteOrigin(n)
	if err != nil {
		return err
	}
	if err := r.applyNoteAct(&b, n, by); err != nil {
		return err
	}
	if err := r.makeRoomForNote(&b, n.Act, by); err != nil {
		return err
	}
	b.Notes = append(b.Notes, KeptNote{ID: n.ID, Raw: slices.Clone(n.Raw), By: by, At: r.t})
	w.Notebooks = append(slices.DeleteFunc(w.Notebooks, func(x Notebook) bool { return x.Case == n.Case }), b)
	w.NoteNodes = r.c.Voters
	// At this event desks of every release read again, and do not ring. A call rings as a page.
	r.addEffect(Effect{Type: Stop, Case: &n.Case, Status: n.Status, Time: r.c.Time, Text: n.Act.String() + " by " + by})
	return nil
}

// checkNoteOrigin returns the name of a note's author, if the note is fresh and ours alone.
func (r *commandRun) checkNoteOrigin(n *hotline.SignedCaseNote) (author string, err error) {
	d := r.s.Directory(r.s.self)
	if d == nil {
		return "", hotline.Refuse(hotline.CodeNeed, "the ledger does not have our directory yet")
	}
	o := d.Officer(n.Author)
	switch key, one := n.SealedTo(); {
	case n.Convention != r.s.convention:
		return "", hotline.Refuse(hotline.CodeConvention, "the note belongs to another convention")
	case !r.canOfficerAct(o) || !MayKeepNotes(o):
		return "", hotline.Refuse(hotline.CodeDenied, "the note's author is no officer in force who keeps the watch")
	case n.Issued < r.t-window || n.Issued > r.t+window:
		return "", hotline.Refuse(hotline.CodeStale, "the note's time is far from the group's: set this machine's clock")
	case n.Sealed != nil && (!one || key != d.Sealing.ID()):
		return "", hotline.Refuse(hotline.CodeUnreadable,
			"the note is not sealed to the key of directory %d alone: write it again", d.Number)
	}
	return o.Name, nil
}

// applyNoteAct changes the owner or the call in b, which is a copy.
func (r *commandRun) applyNoteAct(b *Notebook, n *hotline.SignedCaseNote, by string) error {
	switch n.Act {
	case hotline.NoteAssigns:
		if o := r.s.Directory(r.s.self).OfficerByName(n.Owner); n.Owner != "" && !(r.canOfficerAct(o) && MayKeepNotes(o)) {
			return hotline.Refuse(hotline.CodeNotFound,
				"%s is no operator, releaser, liaison or authority in force: choose another owner", n.Owner)
		}
		b.Owner = n.Owner
	case hotline.NoteCalls:
		if b.Call != nil {
			return hotline.Refuse(hotline.CodeDuplicate, "%s has called the duty director to this case already", b.Call.By)
		}
		b.Call = &DirectorCall{Note: n.ID, By: by, At: r.t, Status: n.Status}
	case hotline.NoteEndsCall:
		if b.Call == nil || b.Call.Note != n.Call {
			return hotline.Refuse(hotline.CodeNotOwed, "this call for the duty director has ended already")
		}
		b.Call = nil
	}
	return nil
}

// makeRoomForNote refuses a note beyond the limits of its case or author. If the group is full, it
// drops the notebook that has rested longest, among those of cases that need nothing any more.
func (r *commandRun) makeRoomForNote(b *Notebook, act hotline.NoteAct, by string) error {
	if act == hotline.NoteEndsCall {
		return nil // there is at most one for each call, and it must be possible to stop the pages
	}
	w, all, own := &r.s.working, 0, 0
	for i := range w.Notebooks {
		for _, n := range w.Notebooks[i].Notes {
			if all++; n.By == by && n.At > r.t-noteQuotaSpan {
				own++
			}
		}
	}
	reserve := int(act-hotline.NoteWrites) * noteReserve
	switch {
	case len(b.Notes) >= maxTextsOfCase+reserve:
		return hotline.Refuse(hotline.CodeTooLarge, "the case has %d notes, and takes no more", len(b.Notes))
	case own >= maxTextsOfOfficer+reserve:
		return hotline.Refuse(hotline.CodeBusy, "%s has written %d notes within a day: ask a colleague", by, own)
	case all < maxNotes:
		return nil
	}
	i := slices.IndexFunc(w.Notebooks, func(x Notebook) bool {
		k := r.s.Case(x.Case)
		return x.Case != b.Case && x.Call == nil && (k == nil || len(k.Duties) == 0)
	})
	if i >= 0 {
		w.Notebooks = slices.Delete(w.Notebooks, i, i+1)
	} else if all >= maxNotes+reserve {
		return hotline.Refuse(hotline.CodeBusy, "the group holds %d notes, all on cases with open duties: settle some", all)
	}
	return nil
}
