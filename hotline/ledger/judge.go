package ledger

import (
	"maps"
	"slices"

	"example.org/hotline/hotline"
)

// Judge verifies the signatures and proofs in committed entries against a snapshot of the known
// documents. It is safe for concurrent use, even while Apply runs.
type Judge struct{ s *State }

// Judge returns a Judge that verifies against the documents known now.
func (s *State) Judge() *Judge {
	d := &State{self: s.self, generation: s.generation, convention: s.convention, rules: s.rules,
		conventions: slices.Clone(s.conventions), directories: maps.Clone(s.directories)}
	for p, list := range d.directories {
		d.directories[p] = slices.Clone(list)
	}
	return &Judge{d}
}

// Verify is like State.Verify, but uses the documents known when the judge was created.
func (j *Judge) Verify(c *Command, own func(index uint64) (*Own, error)) error {
	return j.s.Verify(c, own)
}

// Entry repeats, for an entry of our log, the checks that the leader made with Verify before
// proposing it; own is as for Verify. judged is false if the entry's directory has been evicted, so
// that its keys are unavailable. An error means that the group committed an entry that its leader
// never verified, and the process must stop.
func (j *Judge) Entry(raw []byte, own func(index uint64) (*Own, error)) (judged bool, err error) {
	e, content, err := hotline.DecodeEntry(raw)
	if err != nil {
		return true, err
	}
	switch content.(type) {
	case *hotline.Sent, *hotline.Received, *hotline.Receipted, *hotline.Witnessed, *hotline.Brought:
	default:
		// Apply verifies documents by their root keys; other entries have no signature
		return true, nil
	}
	c, _ := commandForEntry(e, content)
	if err = j.s.Verify(c, own); err != nil && j.needsEvictedDirectory(e, content) {
		return false, nil
	}
	return true, err
}

// needsEvictedDirectory reports whether an entry depends on a directory older than those retained.
func (j *Judge) needsEvictedDirectory(e *hotline.Entry, content any) bool {
	older := func(p hotline.Party, number uint64) bool {
		list := j.s.directories[p]
		return len(list) == hotline.DirectoryMemory && number < list[0].Number
	}
	switch c := content.(type) {
	case *hotline.Sent:
		return older(j.s.self, c.Directory)
	case *hotline.Received:
		st, err := hotline.Parse(c.Statement)
		return err == nil && older(st.Header.From, e.Parts.Sender.Sent.Directory)
	case *hotline.Brought:
		st, err := hotline.Parse(c.Statement)
		return err == nil && older(st.Header.From, c.Directory)
	case *hotline.Receipted:
		// A receipt names no directory, so it needs the one that its signer had at the receipt's
		// time. That may be older than all that we remember.
		rc := e.Parts.Receipt
		list := j.s.directories[rc.Party]
		return len(list) == hotline.DirectoryMemory && rc.Time < list[0].Issued
	case *hotline.Witnessed:
		return slices.ContainsFunc(c.Heads, func(h hotline.WitnessedHead) bool {
			return len(j.s.directories[h.Party]) == hotline.DirectoryMemory
		})
	}
	return false
}
