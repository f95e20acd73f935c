package ledger

import (
	"slices"
	"time"

	"example.org/hotline/hotline"
)

// Limits on notes. A case and an officer have less room for texts than for changes of the owner,
// and most for calls, so that much talk does not keep the director from being called.
const (
	maxTextsOfCase    = 224
	maxTextsOfOfficer = 256 // within noteQuotaSpan
	noteReserve       = 16  // further notes for each higher act
	noteQuotaSpan     = hotline.Time(24 * time.Hour / time.Millisecond)
)

// Limits on the notes of all cases.
const (
	// FirstFormNotes is the number from which a command without KeepAll drops old notes.
	FirstFormNotes = 4096
	// MaxNotes is the number from which texts are refused. With the reserves, that many notes of
	// hotline.MaxCaseNote bytes still fit a snapshot and a backup.
	MaxNotes         = 100_000
	groupNoteReserve = 2_000 // further notes for each higher act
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

// KeepsAllNotes reports whether a command with KeepAll has been applied. No node of 0.13 can read
// such a state.
func (s *State) KeepsAllNotes() bool { return s.working.KeepsAllNotes }

// FitsFirstForm reports whether the next command may carry n without KeepAll: it would drop
// nothing, and the group has not left that form behind.
func (s *State) FitsFirstForm(n *hotline.SignedCaseNote) bool {
	b := s.Notebook(n.Case)
	needsNoRoom := n.Act == hotline.NoteEndsCall || b.Has(n.ID)
	return !s.KeepsAllNotes() && (s.notes.count < FirstFormNotes || needsNoRoom)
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
	// Even a refused note has stopped any node that does not know its form.
	w.KeepsAllNotes = w.KeepsAllNotes || r.c.KeepAll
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
	s.notes.add(b, KeptNote{ID: n.ID, Raw: slices.Clone(n.Raw), By: by, At: r.t})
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

// makeRoomForNote refuses a note beyond the limits of its case, its author or the group.
func (r *commandRun) makeRoomForNote(b *Notebook, act hotline.NoteAct, by string) error {
	if act == hotline.NoteEndsCall {
		return nil // there is at most one for each call, and it must be possible to stop the pages
	}
	notes, rank := r.s.notes, int(act-hotline.NoteWrites)
	own, reserve := notes.countWrittenAfter(by, r.t-noteQuotaSpan), rank*noteReserve
	switch {
	case len(b.Notes) >= maxTextsOfCase+reserve:
		return hotline.Refuse(hotline.CodeTooLarge, "the case has %d notes, and takes no more", len(b.Notes))
	case own >= maxTextsOfOfficer+reserve:
		return hotline.Refuse(hotline.CodeBusy, "%s has written %d notes within a day: ask a colleague", by, own)
	case !r.c.KeepAll:
		return r.dropNotebookIfFull(b.Case, reserve)
	case notes.count+len(notes.called) >= MaxNotes+rank*groupNoteReserve: // each open call will need its end
		return hotline.Refuse(hotline.CodeTooLarge, "our nodes hold %d notes, and take no more: "+
			"tell a technician, and telephone your colleague instead", notes.count)
	}
	return nil
}

// dropNotebookIfFull makes room as the first form of the command does. It drops the notebook that
// has rested longest, among those of cases that need nothing any more. Only a leader of 0.13 lets
// it come to that, but its commands must have the same effect on every node.
func (r *commandRun) dropNotebookIfFull(spared hotline.CaseID, reserve int) error {
	notes := r.s.notes
	if notes.count < FirstFormNotes {
		return nil
	}
	for b := range notes.oldestFirst() {
		k := r.s.Case(b.Case)
		if b.Case != spared && b.Call == nil && (k == nil || len(k.Duties) == 0) {
			notes.drop(b)
			return nil
		}
	}
	if notes.count >= FirstFormNotes+reserve {
		return hotline.Refuse(hotline.CodeBusy, "the group holds %d notes, all on cases with open duties: settle some",
			notes.count)
	}
	return nil
}
