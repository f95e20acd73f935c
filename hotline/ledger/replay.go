package ledger

import (
	"fmt"
	"slices"

	"example.org/hotline/hotline"
)

// Replay re-executes a stored log and checks that it gets the same entries (SPEC §7.4). It turns
// externally caused entries back into commands, and derived entries into ticks. It takes salts from
// the log and skips admission control (busy, rate, stale).
//
// Feed it a whole log entry by entry. For a projection, feed it the visible entries and call Skip
// for the hidden ones.
type Replay struct {
	s        *State
	pending  []expectedEntry // entries that the replay produced and the log has yet to match
	clock    *hotline.Entry  // a clock entry held back until its command is known
	readings []hotline.Reading
	space    []expectedEntry // backing array of the pending entries, kept for reuse
	effects  []Effect
	changes  []DutyChange

	// Other states in which the ledger may have been; see replay_alternatives.go.
	alternatives []*Replay
	incomplete   bool         // a state in which the ledger may have been is not among them
	branchedAt   uint64       // newest version of the convention that already has its alternative
	unreported   []DutyChange // of an alternative: the changes by which it differs

	// In a projection: whether an entry was hidden, and the keys of the cases whose state rests on
	// a guess about hidden entries.
	hides   bool
	guessed map[string]bool
}

// expectedEntry is an entry that the replay produced, with its content not yet encoded.
type expectedEntry struct {
	entry   hotline.Entry
	content any
}

// NewReplay returns a replay of an empty log. part selects the visible part of the log; nil means
// all of it.
func NewReplay(part *Part) *Replay {
	s := New()
	s.tree, s.part = nil, part
	r := &Replay{s: s}
	s.changes = &r.changes
	return r
}

// State returns the state after the last entry.
func (r *Replay) State() *State { return r.s }

// Effects returns the effects of the last entry. They are valid until the next entry.
func (r *Replay) Effects() []Effect { return r.effects }

// Difference reports a logged entry that differs from what the replay produced.
type Difference struct {
	Index uint64
	Text  string
	// Missing is the type of the entry that the replay expected here. It is 0 if none was expected,
	// or if only the content differs.
	Missing hotline.EntryType
	// Uncertain is set if the replay had to guess what the ledger knew, because of hidden entries
	// or of commands without an entry. The log may then be honest, and only cannot be judged.
	Uncertain bool
	// Bookkeeping is set if the difference lies in clocks, rungs, pages or voters, which another
	// program need not log.
	Bookkeeping bool

	unverified bool // a signature or proof does not hold, which no guess can excuse
}

func (d *Difference) Error() string { return fmt.Sprintf("entry %d: %s", d.Index, d.Text) }

// Skip skips hidden entries. index is that of the next visible entry.
func (r *Replay) Skip(index uint64) error {
	return r.inEveryAlternative(func(r *Replay) error { return r.skip(index) })
}

func (r *Replay) skip(index uint64) error {
	if len(r.pending) > 0 {
		return &Difference{Index: r.s.size, Missing: r.pending[0].entry.Type,
			Text: "an entry that the decisions demand here is not shown"}
	}
	r.s.size, r.hides = index, true
	return nil
}

// Feed replays the entry at index, which hotline.DecodeEntry has decoded. It first calls verify
// with the command that caused the entry. verify may be nil for derived entries.
func (r *Replay) Feed(index uint64, e *hotline.Entry, content any, verify func(*Command) error) error {
	if err := r.inEveryAlternative(func(r *Replay) error { return r.beginEntry(index, e) }); err != nil {
		return err
	}
	if err := r.doubtHiddenRungs(index, e); err != nil {
		return err
	}
	r.addAlternatives(e.Time)
	if len(r.alternatives) > 0 {
		verify = verifyOnce(verify)
	}
	return r.inEveryAlternative(func(r *Replay) error { return r.replayEntry(index, e, content, verify) })
}

// beginEntry finishes what came before the entry at index. A clock entry precedes the first entry
// of its command, which has the same time, or is the only one that the command made.
func (r *Replay) beginEntry(index uint64, e *hotline.Entry) error {
	r.effects, r.changes = r.effects[:0], r.changes[:0]
	switch {
	case len(r.pending) > 0:
	case index != r.s.size:
		return &Difference{Index: index, Text: fmt.Sprintf("entry %d was expected next", r.s.size)}
	case r.clock != nil && (e.Type == hotline.EntryClock || r.clock.Time != e.Time):
		return r.replayHeldClockEntry(index)
	}
	return nil
}

func (r *Replay) replayEntry(index uint64, e *hotline.Entry, content any, verify func(*Command) error) error {
	if len(r.pending) > 0 {
		return r.matchNextEntry(index, e, content)
	}
	if r.s.part != nil {
		err := r.replayPartialLogEntry(index, e, content, verify)
		r.s.atBound, r.s.caseGone = false, false
		return err
	}
	return r.replayFullLogEntry(index, e, content, verify)
}

// replayFullLogEntry replays one entry of a complete log.
func (r *Replay) replayFullLogEntry(index uint64, e *hotline.Entry, content any, verify func(*Command) error) error {
	if c, ok := content.(*hotline.Clock); ok {
		r.clock, r.readings = e, c.Readings
		r.s.size++
		return nil
	}
	c, loggedSequences := commandForEntry(e, content)
	if c.Type != Tick && verify != nil {
		if err := verify(c); err != nil {
			return &Difference{Index: index, Text: err.Error(), unverified: true}
		}
	}
	clock := r.clock
	if clock != nil {
		c.Readings = r.readings
		r.clock, r.readings = nil, nil
		r.s.size-- // the clock entry was already counted, and the command will make it again
	}
	if err := r.applyCommand(c, loggedSequences); err != nil {
		return r.refusedEntry(index, e, err)
	}
	if clock != nil {
		if err := r.matchNextEntry(index-1, clock, nil); err != nil {
			return err
		}
	}
	return r.matchNextEntry(index, e, content)
}

// replayHeldClockEntry replays a held-back clock entry, just before index, whose command made no
// other entry.
func (r *Replay) replayHeldClockEntry(index uint64) error {
	clock := r.clock
	if clock == nil {
		return nil
	}
	c := &Command{Type: Tick, Time: clock.Time, Readings: r.readings}
	r.clock, r.readings = nil, nil
	r.s.size-- // the clock entry was already counted, and the command will make it again
	if err := r.applyCommand(c, nil); err != nil {
		return &Difference{Index: index - 1, Text: err.Error()}
	}
	if err := r.matchNextEntry(index-1, clock, nil); err != nil {
		return err
	}
	if len(r.pending) > 0 {
		return &Difference{Index: index, Missing: r.pending[0].entry.Type,
			Text: "the entry before this one demands another here"}
	}
	return nil
}

func (r *Replay) applyCommand(c *Command, loggedSequences []hotline.Sequence) error {
	run := r.newCommandRun(c)
	run.loggedSequences = loggedSequences
	run.apply()
	r.queueExpectedEntries(run)
	if run.res.Code != "" {
		return hotline.Refuse(run.res.Code, "the ledger refuses this: %s", run.res.Text)
	}
	if run.res.Existing {
		return hotline.Refuse(hotline.CodeDuplicate, "entry %d already holds the statement", run.res.Index)
	}
	return nil
}

// newCommandRun starts a run. It reuses the previous run's memory, since all of that run's entries
// have been matched.
func (r *Replay) newCommandRun(c *Command) *commandRun {
	return &commandRun{s: r.s, c: c, res: &Result{First: r.s.size, Effects: r.effects[:0]}, replays: true,
		made: r.space[:0]}
}

// queueExpectedEntries queues the entries that a replayed command produced, to be matched against
// the log.
func (r *Replay) queueExpectedEntries(run *commandRun) {
	r.pending, r.space = run.made, run.made
	r.effects = run.res.Effects
}

// matchNextEntry compares a logged entry with the next expected one, ignoring the salt.
func (r *Replay) matchNextEntry(index uint64, e *hotline.Entry, found any) error {
	if len(r.pending) == 0 {
		return &Difference{Index: index, Bookkeeping: isBookkeeping(e.Type),
			Text: "the decisions make no entry here; found " + describeEntry(e, found)}
	}
	want, content := r.pending[0].entry, r.pending[0].content
	r.pending[0] = expectedEntry{} // let the entry's content be garbage collected
	r.pending = r.pending[1:]
	if r.s.part.filtersByParty() {
		content = copyClockNumber(&want, content, e)
	}
	if r.s.part.hidesRota() {
		content = copyRung(content, found)
	}
	d := &Difference{Index: index, Bookkeeping: isBookkeeping(e.Type) || isBookkeeping(want.Type)}
	switch {
	case want.Type != e.Type:
		d.Missing, d.Text = want.Type, "type differs"
	case want.Time != e.Time:
		d.Text, d.Bookkeeping = "time differs", e.Time > want.Time // a later time only lacks a clock entry
	case want.Cause != e.Cause || !sameScope(want.Scope, e.Scope):
		d.Text = "scope or cause differ"
	case !hotline.Encodes(content, e.Content):
		d.Text = "content differs"
	default:
		return nil
	}
	d.Text += " from the decisions: expected " + describeEntry(&want, content) + "; found " + describeEntry(e, found)
	return d
}

// refusedEntry returns the difference for an entry whose command the ledger refuses.
func (r *Replay) refusedEntry(index uint64, e *hotline.Entry, err error) *Difference {
	return &Difference{Index: index, Text: err.Error(), Bookkeeping: isBookkeeping(e.Type) || len(r.s.voters) == 0}
}

// isBookkeeping reports whether entries of a type only record how this program keeps its time and
// wakes its people.
func isBookkeeping(t hotline.EntryType) bool {
	return t == hotline.EntryDue || t == hotline.EntryClock || t == hotline.EntryMembers || t == hotline.EntryRules ||
		t == hotline.EntryPage
}

// describeEntry shows the parts of an entry that a ledger decides.
func describeEntry(e *hotline.Entry, content any) string {
	text := fmt.Sprintf("type %d, time %d, cause %d, parties %v", e.Type, e.Time, e.Cause, e.Scope.Parties)
	if e.Scope.Case != nil {
		text += ", case " + e.Scope.Case.String()
	}
	switch c := content.(type) {
	case *hotline.Sent:
		text += fmt.Sprintf(": sent with sequences %v, directory %d, convention %d, marks %d, voters %d, %d bytes of anchor",
			c.Sequences, c.Directory, c.Convention, c.Marks, c.Voters, len(c.Anchor))
	case *hotline.Received:
		text += fmt.Sprintf(": received with code %q, marks %d, voters %d", c.Code, c.Marks, c.Voters)
	case *hotline.Receipted:
		text += fmt.Sprintf(": receipt for statement %s in entry %d", c.Statement.Short(), c.Index)
	case *hotline.Due:
		text += fmt.Sprintf(": clock %d at %d permille of the duty to %s for statement %s, peer %q, seat %d, due at %d, overdue %t, office %q, targets %q",
			c.Clock, c.Permille, c.Duty, c.Subject.Short(), c.Peer, c.Seat, c.Due, c.Overdue, c.Office, c.Targets)
	}
	return "{" + text + "}"
}

func sameScope(a, b hotline.Scope) bool {
	return a.Class == b.Class && slices.Equal(a.Parties, b.Parties) &&
		(a.Case == nil) == (b.Case == nil) && (a.Case == nil || *a.Case == *b.Case)
}

// End checks that the log did not end early, and reports an expected entry that is missing.
func (r *Replay) End() error { return r.inEveryAlternative((*Replay).end) }

func (r *Replay) end() error {
	if len(r.pending) > 0 {
		return &Difference{Index: r.s.size - uint64(len(r.pending)), Missing: r.pending[0].entry.Type,
			Text: "the log ends before an entry that its last command makes"}
	}
	return r.replayHeldClockEntry(r.s.size)
}

// commandForEntry reconstructs the command that caused an entry. For a local statement it also
// returns the sequence numbers.
func commandForEntry(e *hotline.Entry, entryContent any) (_ *Command, sentSequences []hotline.Sequence) {
	c := &Command{Time: e.Time}
	unproven := func(m hotline.Marks) {
		if m&hotline.MarkTimeUnproven != 0 {
			c.Time++ // exceed the cap on time, so that the replay sets the same mark
		}
	}
	switch x := entryContent.(type) {
	case *hotline.Genesis:
		c.Type, c.Genesis = Genesis, x
	case *hotline.Sent:
		c.Type, c.Statement, c.Anchor = Submit, x.Statement, x.Anchor
		unproven(x.Marks)
		return c, x.Sequences
	case *hotline.Received:
		c.Type, c.Statement, c.Sender, c.Tender = Receive, x.Statement, x.Sender, x.Tender
		c.parts.sender, c.parts.tender = e.Parts.Sender, e.Parts.Tender
		if s, err := c.ParseSender(); err == nil {
			unproven(x.Marks &^ s.Sent.Marks)
		}
	case *hotline.Receipted:
		c.Type, c.Receipt, c.Tender = Receipt, x.Receipt, x.Tender
		c.parts.tender, c.parts.receipt = e.Parts.Tender, e.Parts.Receipt
	case *hotline.Brought:
		c.Type, c.Statement, c.By = Bring, x.Statement, x.By
		unproven(x.Marks)
	case *hotline.Handed:
		c.Type, c.Handed = Hand, x
	case *hotline.Members:
		c.Type, c.Voters = Members, x.Voters
	case *hotline.RulesVersion:
		c.Type, c.Rules = Rules, x.Version
	case *hotline.Document:
		c.Type, c.Document = Document, x.Raw
	case *hotline.Page:
		c.Type, c.Page = Paged, x
	case *hotline.Witnessed:
		c.Type, c.Witnessed = Witness, x
	default:
		c.Type = Tick
	}
	return c, nil
}
