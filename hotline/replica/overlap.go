package replica

import "github.com/hashicorp/raft"

// capCommitIndex lowers a message's commit index to the last entry that the message confirms. Raft
// would commit up to the end of our log, where entries of a deposed leader may remain.
func capCommitIndex(m *raft.AppendEntriesRequest) {
	m.LeaderCommitIndex = min(m.LeaderCommitIndex, m.PrevLogEntry+uint64(len(m.Entries)))
}

// trimAppliedEntries removes the applied entries from a message that begins before our log. Raft
// looks for the previous entry only in the log, not in the snapshot, so it would refuse this
// message and each earlier one that the leader tries next.
//
// Skipping the comparison is safe: applied entries are committed, so the leader of our term or a
// later one has the same entries. Raft still refuses an older term, and still compares the
// remaining entries. No snapshot may be installed before Raft takes the message, or Raft would
// store those entries in the emptied log, below the new snapshot.
func (t *serialTransport) trimAppliedEntries(m *raft.AppendEntriesRequest) {
	r := t.raft()
	if r == nil {
		return
	}
	applied := r.AppliedIndex()
	if m.PrevLogEntry > applied || m.PrevLogEntry == r.LastIndex() {
		return
	}
	if first, err := t.log.FirstIndex(); err != nil || first != 0 && first <= max(m.PrevLogEntry, 1) {
		return // The previous entry is still in our log, so Raft can compare it itself.
	}
	m.Entries = m.Entries[min(applied-m.PrevLogEntry, uint64(len(m.Entries))):]
	m.PrevLogEntry, m.PrevLogTerm = 0, 0
}
