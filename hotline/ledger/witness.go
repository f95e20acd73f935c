package ledger

import (
	"cmp"
	"slices"

	"example.org/hotline/crypto/tlog"
	"example.org/hotline/hotline"
)

// A witness must never cosign two conflicting histories of a log, even across leader changes. So
// the group commits a checkpoint before it releases its cosignature. The commit goes to the working
// state, because if it made an entry, two idle logs would keep cosigning each other forever. Once
// per interval, a witnessed entry logs the newest checkpoints (SPEC §7.8).

// Cosigned is the newest checkpoint of a peer's log that this party has cosigned, or recorded as
// cosigned.
type Cosigned struct {
	Party      hotline.Party
	Generation uint64
	Size       uint64 // size of the cosigned checkpoint; 0 if there is none
	Root       tlog.Hash
	Note       []byte // the signed checkpoint; kept only in the working state
}

func (c *Cosigned) isNewerThan(than *Cosigned) bool {
	return c.Generation > than.Generation || c.Generation == than.Generation && c.Size > than.Size
}

// Cosigned returns the newest checkpoint of logOwner's log that we have cosigned.
func (s *State) Cosigned(logOwner hotline.Party) Cosigned {
	known := s.witnessed[logOwner]
	for i := range s.working.Cosigned {
		if w := &s.working.Cosigned[i]; w.Party == logOwner && !known.isNewerThan(w) {
			known = *w
		}
	}
	known.Party = logOwner
	return known
}

// CallsForCheckpoint reports whether an entry of this type is a reason to have the log cosigned.
// All are, except witnessed entries and clock entries, which only accompany another entry (SPEC
// §7.5).
func CallsForCheckpoint(t hotline.EntryType) bool {
	return t != hotline.EntryWitnessed && t != hotline.EntryClock
}

// CheckpointSize returns the size of the log up to its newest entry that is a reason to have it
// cosigned. Witnessed entries are no such reason, or idle logs would keep cosigning each other
// forever.
func (s *State) CheckpointSize() uint64 { return s.checkpointSize }

// ToWitness returns the content of the next entry that lists the checkpoints we cosigned. It
// returns nil if there are no new ones, or if the last such entry is too recent at t.
func (s *State) ToWitness(t hotline.Time) *hotline.Witnessed {
	if !s.witnessIntervalElapsed(t) {
		return nil
	}
	w := new(hotline.Witnessed)
	for i := range s.working.Cosigned {
		known := s.witnessed[s.working.Cosigned[i].Party]
		if c := &s.working.Cosigned[i]; c.isNewerThan(&known) {
			w.Heads = append(w.Heads, hotline.WitnessedHead{Party: c.Party, Checkpoint: c.Note})
		}
	}
	if len(w.Heads) == 0 {
		return nil
	}
	return w
}

func (s *State) witnessIntervalElapsed(t hotline.Time) bool {
	return s.witnessedAt == 0 || t >= s.witnessedAt+hotline.Time(hotline.WitnessInterval.Milliseconds())
}

// checkpointToCosign returns the checkpoint that a peer asks to have cosigned.
func (c *Command) checkpointToCosign() (request *tlog.Extension, head Cosigned, err error) {
	if request, err = tlog.ParseExtension(c.Extension); err != nil {
		return nil, head, hotline.Refuse(hotline.CodeMalformed, "%v", err)
	}
	w := hotline.WitnessedHead{Party: c.Peer, Checkpoint: request.Note}
	generation, claimed, err := w.Head()
	if err != nil {
		return nil, head, err
	}
	if request.Old > claimed.Size {
		return nil, head, hotline.Refuse(hotline.CodeMalformed,
			"the old size %d is greater than the size %d of the checkpoint", request.Old, claimed.Size)
	}
	return request, Cosigned{Party: c.Peer, Generation: generation, Size: claimed.Size, Root: claimed.Root,
		Note: request.Note}, nil
}

// MayCosign returns an error if we must not cosign the checkpoint in a cosign command. It does not
// check the checkpoint's signature; Verify does.
func (s *State) MayCosign(c *Command) (head Cosigned, err error) {
	x, head, err := c.checkpointToCosign()
	if err != nil {
		return head, err
	}
	known := s.Cosigned(head.Party)
	switch {
	case head.Party == s.self:
		return head, hotline.Refuse(hotline.CodeWrongSender, "a party cannot witness its own log")
	case head.Generation < known.Generation:
		return head, hotline.Refuse(hotline.CodeConflict, "generation %d of the log is already cosigned here",
			known.Generation)
	case head.Generation > known.Generation:
		known = Cosigned{Generation: head.Generation}
	case head.Size == known.Size && head.Root != known.Root:
		return head, hotline.Refuse(hotline.CodeInconsistent,
			"another checkpoint of size %d is already cosigned here: the log has two histories", known.Size)
	}
	if x.Old != known.Size {
		return head, hotline.Refuse(hotline.CodeConflict,
			"the checkpoint cosigned here has size %d, not %d: prove the extension from there", known.Size, x.Old)
	}
	if err := x.Extends(known.Root, tlog.Checkpoint{Size: head.Size, Root: head.Root}); err != nil {
		return head, hotline.Refuse(hotline.CodeInconsistent, "%v", err)
	}
	return head, nil
}

// storeCheckpointToCosign commits a checkpoint before it is cosigned. It repeats the consistency
// check, because two conflicting checkpoints may both have passed it before either was committed.
func (r *commandRun) storeCheckpointToCosign() error {
	head, err := r.s.MayCosign(r.c)
	if err != nil {
		return err
	}
	w := &r.s.working
	i, found := slices.BinarySearchFunc(w.Cosigned, head.Party,
		func(c Cosigned, p hotline.Party) int { return cmp.Compare(c.Party, p) })
	if found {
		w.Cosigned[i] = head
	} else {
		w.Cosigned = slices.Insert(w.Cosigned, i, head)
	}
	return nil
}

// logWitnessedCheckpoints records the checkpoints cosigned since the last witnessed entry.
func (r *commandRun) logWitnessedCheckpoints() error {
	s, w := r.s, r.c.Witnessed
	if w == nil {
		return hotline.Refuse(hotline.CodeMalformed, "the command carries no checkpoints")
	}
	if err := w.Validate(); err != nil {
		return err
	}
	if !s.witnessIntervalElapsed(r.t) {
		return hotline.Refuse(hotline.CodeBusy, "the last witnessed entry is younger than %v", hotline.WitnessInterval)
	}
	heads := make([]Cosigned, 0, len(w.Heads))
	for i := range w.Heads {
		h := &w.Heads[i]
		generation, c, err := h.Head()
		if err != nil {
			return err
		}
		head, known := Cosigned{Party: h.Party, Generation: generation, Size: c.Size, Root: c.Root},
			s.witnessed[h.Party]
		switch {
		case h.Party == s.self:
			return hotline.Refuse(hotline.CodeWrongSender, "a party cannot witness its own log")
		case !head.isNewerThan(&known):
			return hotline.Refuse(hotline.CodeOldNumber,
				"size %d of generation %d is already recorded for the log of %s", known.Size, known.Generation, h.Party)
		}
		heads = append(heads, head)
	}
	r.addEntry(hotline.EntryWitnessed, hotline.Common(), hotline.Outside, w)
	for _, h := range heads {
		s.witnessed[h.Party] = h
	}
	s.witnessedAt = r.t
	return nil
}

// verifyCheckpoint checks that a checkpoint is signed with a log key of its party.
func (s *State) verifyCheckpoint(p hotline.Party, note []byte, generation uint64) error {
	list := s.LogKeys(p)
	if len(list) == 0 {
		return hotline.Refuse(hotline.CodeNeed, "no directory of %s is known here", p)
	}
	var err error
	for _, k := range list {
		if _, err = tlog.ParseCheckpoint(note, tlog.Origin(string(p), generation), k); err == nil {
			return nil
		}
	}
	return hotline.Refuse(hotline.CodeBadSignature, "%v", err)
}

// verifyCheckpointToCosign checks the signature of a checkpoint to cosign, and its generation.
func (s *State) verifyCheckpointToCosign(c *Command) error {
	x, head, err := c.checkpointToCosign()
	if err != nil {
		return err
	}
	if d := s.Directory(head.Party); d == nil || d.Generation < head.Generation {
		return hotline.Refuse(hotline.CodeNeed, "no directory of %s opens generation %d of its log",
			head.Party, head.Generation)
	}
	return s.verifyCheckpoint(head.Party, x.Note, head.Generation)
}

func (s *State) verifyWitnessedCheckpoints(w *hotline.Witnessed) error {
	if w == nil {
		return hotline.Refuse(hotline.CodeMalformed, "the command carries no checkpoints")
	}
	for i := range w.Heads {
		h := &w.Heads[i]
		generation, _, err := h.Head()
		if err == nil {
			err = s.verifyCheckpoint(h.Party, h.Checkpoint, generation)
		}
		if err != nil {
			return err
		}
	}
	return nil
}
