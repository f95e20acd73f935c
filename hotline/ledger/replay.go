package ledger

import (
	"fmt"
	"slices"

	"example.org/hotline/hotline"
)

// Replay decides a stored log again (SPEC §7.4). It turns outside entries back into commands and
// derived entries into ticks. It takes salts from the log and does not repeat admission (busy,
// rate, stale).
//
// Feed a whole log entry by entry. Of a projection, feed the visible entries and call Skip for the
// hidden ones.
type Replay struct {
	s        *State
	pending  []made         // decided, and not yet seen in the log
	clock    *hotline.Entry // seen, and held until its command is known
	readings []hotline.Reading
	space    []made // memory of pending, for reuse
	effects  []Effect
	changes  []DutyChange
}

// made is a decided entry with its content not encoded yet.
type made struct {
	entry   hotline.Entry
	content any
}

// NewReplay starts before genesis. part is the visible part of the log; nil: the whole log.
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

// Difference is an entry that contradicts the decisions.
type Difference struct {
	Index uint64
	Text  string
	// type of the entry that belongs here; 0: none does, or only the content differs
	Missing hotline.EntryType
}

func (d *Difference) Error() string { return fmt.Sprintf("entry %d: %s", d.Index, d.Text) }

// Skip passes over hidden entries: index is that of the next visible entry.
func (r *Replay) Skip(index uint64) error {
	if len(r.pending) > 0 {
		return &Difference{Index: r.s.size, Missing: r.pending[0].entry.Type,
			Text: "an entry that the decisions demand here is not shown"}
	}
	r.s.size = index
	return nil
}

// Next takes the entry at index. It calls verify with the command behind the entry, before it
// decides. verify may be nil for derived entries.
func (r *Replay) Next(index uint64, raw []byte, verify func(*Command) error) error {
	e, content, err := hotline.DecodeEntry(raw)
	if err != nil {
		return &Difference{Index: index, Text: err.Error()}
	}
	return r.Feed(index, e, content, verify)
}

// Feed is Next for an entry that hotline.DecodeEntry has decoded.
func (r *Replay) Feed(index uint64, e *hotline.Entry, content any, verify func(*Command) error) error {
	r.effects, r.changes = r.effects[:0], r.changes[:0]
	if len(r.pending) > 0 {
		return r.match(index, e)
	}
	if index != r.s.size {
		return &Difference{Index: index, Text: fmt.Sprintf("entry %d was expected next", r.s.size)}
	}
	if r.s.part != nil {
		err := r.project(index, e, content, verify)
		r.s.atBound, r.s.caseGone = false, false
		return err
	}
	return r.whole(index, e, content, verify)
}

// whole takes an entry of a complete log.
func (r *Replay) whole(index uint64, e *hotline.Entry, content any, verify func(*Command) error) error {
	if c, ok := content.(*hotline.Clock); ok {
		// The clock entry stands before the first entry of its command, or alone if the command
		// made no other.
		if err := r.clockAlone(index); err != nil {
			return err
		}
		r.clock, r.readings = e, c.Readings
		r.s.size++
		return nil
	}
	if r.clock != nil && r.clock.Time != e.Time {
		if err := r.clockAlone(index); err != nil {
			return err
		}
	}
	c, given := recall(e, content)
	if c.Type != Tick && verify != nil {
		if err := verify(c); err != nil {
			return &Difference{Index: index, Text: err.Error()}
		}
	}
	clock := r.clock
	if clock != nil {
		c.Readings = r.readings
		r.clock, r.readings = nil, nil
		r.s.size-- // Apply makes the clock entry again
	}
	if err := r.apply(c, given); err != nil {
		return &Difference{Index: index, Text: err.Error()}
	}
	if clock != nil {
		if err := r.match(index-1, clock); err != nil {
			return err
		}
	}
	return r.match(index, e)
}

// clockAlone handles a clock entry before index that belongs to a command without another entry.
func (r *Replay) clockAlone(index uint64) error {
	clock := r.clock
	if clock == nil {
		return nil
	}
	c := &Command{Type: Tick, Time: clock.Time, Readings: r.readings}
	r.clock, r.readings = nil, nil
	r.s.size-- // Apply makes the clock entry again
	if err := r.apply(c, nil); err != nil {
		return &Difference{Index: index - 1, Text: err.Error()}
	}
	if err := r.match(index-1, clock); err != nil {
		return err
	}
	if len(r.pending) > 0 {
		return &Difference{Index: index, Missing: r.pending[0].entry.Type,
			Text: "the entry before this one demands another here"}
	}
	return nil
}

func (r *Replay) apply(c *Command, given []hotline.Sequence) error {
	run := r.run(c)
	run.given = given
	run.apply()
	r.expect(run)
	if run.res.Code != "" {
		return hotline.Refuse(run.res.Code, "the ledger refuses this: %s", run.res.Text)
	}
	if run.res.Existing {
		return hotline.Refuse(hotline.CodeDuplicate, "entry %d already holds the statement", run.res.Index)
	}
	return nil
}

// run begins a run that reuses the memory of the last one: the log has shown all entries of that
// run.
func (r *Replay) run(c *Command) *run {
	return &run{s: r.s, c: c, res: &Result{First: r.s.size, Effects: r.effects[:0]}, replays: true, made: r.space[:0]}
}

// expect keeps the entries of a run until the log shows them.
func (r *Replay) expect(run *run) {
	r.pending, r.space = run.made, run.made
	r.effects = run.res.Effects
}

// match compares an entry with the next decided one, except for the salt.
func (r *Replay) match(index uint64, e *hotline.Entry) error {
	if len(r.pending) == 0 {
		return &Difference{Index: index, Text: "the decisions make no entry here"}
	}
	want, content := r.pending[0].entry, r.pending[0].content
	r.pending[0] = made{} // frees the content
	r.pending = r.pending[1:]
	if r.s.part.ofParties() {
		content = numberAsGiven(&want, content, e)
	}
	switch {
	case want.Type != e.Type:
		return &Difference{Index: index, Missing: want.Type, Text: instead(e, &want, content)}
	case want.Time != e.Time:
		return &Difference{Index: index,
			Text: fmt.Sprintf("bears time %d; the decisions make it at %d", e.Time, want.Time)}
	case want.Cause != e.Cause || !sameScope(want.Scope, e.Scope):
		return &Difference{Index: index, Text: "scope or cause differ from the decisions"}
	case !hotline.Encodes(content, e.Content):
		return &Difference{Index: index, Text: "content differs from the decisions"}
	}
	return nil
}

// instead describes an entry that stands in place of the decided one.
func instead(e, want *hotline.Entry, content any) string {
	text := fmt.Sprintf("is of type %d; the decisions make one of type %d here", e.Type, want.Type)
	if d, ok := content.(*hotline.Due); ok {
		text += fmt.Sprintf(": the clock at %d permille of the duty to %s for statement %s, due at %d",
			d.Permille, d.Duty, d.Subject.Short(), d.Due)
	}
	return text
}

func sameScope(a, b hotline.Scope) bool {
	return a.Class == b.Class && slices.Equal(a.Parties, b.Parties) &&
		(a.Case == nil) == (b.Case == nil) && (a.Case == nil || *a.Case == *b.Case)
}

// End reports an entry that is missing at the end of the log.
func (r *Replay) End() error {
	if len(r.pending) > 0 {
		return &Difference{Index: r.s.size - uint64(len(r.pending)), Missing: r.pending[0].entry.Type,
			Text: "the log ends before an entry that its last command makes"}
	}
	if err := r.clockAlone(r.s.size); err != nil {
		return err
	}
	return nil
}

// recall returns the command behind an entry, with the sequences of an own statement.
func recall(e *hotline.Entry, content any) (*Command, []hotline.Sequence) {
	c := &Command{Time: e.Time}
	unproven := func(m hotline.Marks) {
		if m&hotline.MarkTimeUnproven != 0 {
			c.Time++ // the leader's time was beyond the permitted time
		}
	}
	switch x := content.(type) {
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
