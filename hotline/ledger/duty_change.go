package ledger

import "example.org/hotline/hotline"

// DutyChange is a change of one duty by one entry (SPEC §6.3). The duty belongs to the state: read
// it, do not change it.
type DutyChange struct {
	Duty  *Duty
	What  TurnType
	Entry uint64       // index of the log entry that changed the duty
	Time  hotline.Time // committed time of the entry that changed the duty
	// Unseen is set for a duty owed by a party without a log. We cannot know when the statement
	// reached that party, so the duty is judged neither late nor on time (SPEC §5.5).
	Unseen bool
}

// TurnType is the kind of a DutyChange.
type TurnType uint8

// The kinds of change. A duty is dropped if
//   - its only clock has fired,
//   - the line proved to be alive,
//   - the convention no longer has the duty, or the other party no longer takes part,
//   - a hidden entry may have discharged it (in a projection).
const (
	DutyOpened     TurnType = 1
	DutyDischarged TurnType = 2
	DutyDropped    TurnType = 3
	// the statement that opened the duty was retracted, or a new assessment replaced it
	DutyWithdrawn TurnType = 4
)

// DutyChanges returns the changes of duties by the last entry, in order. They are valid until the
// next entry.
func (r *Replay) DutyChanges() []DutyChange { return r.changes }

// recordDutyChange notes a change of a duty, for Replay.DutyChanges to report.
func (s *State) recordDutyChange(d *Duty, change TurnType) {
	if s.changes != nil {
		*s.changes = append(*s.changes, DutyChange{Duty: d, What: change, Entry: s.size - 1, Time: s.time,
			Unseen: isOwedByPeer(d) && !s.KeepsLog(d.Peer)})
	}
}
