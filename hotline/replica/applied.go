package replica

import (
	"encoding/binary"
	"errors"
	"os"
	"path/filepath"
	"sync/atomic"
)

// Raft never takes a committed entry back, unless a voter's disk has gone back in time. That voter
// and one that lags can then elect a leader without the entry, and the leader would erase it from
// the last member that has it. So a member notes how far it has applied, and stops instead.

const appliedFile = "applied"

var errCommittedElsewhere = errors.New("the group's leader lacks entries that this node has committed, so the disk of " +
	"another node has gone back in time. This node may have the only copy of them: keep its data. " +
	"If the other nodes cannot sign, stop them, and run hotlined recover here; otherwise, see RUNBOOK.md, " +
	"A snapshot was reverted")

// appliedMark holds the highest index that the member has ever applied. Its file is not synced: a
// lower index only guards fewer entries. A nil mark guards none.
type appliedMark struct {
	f     *os.File
	index atomic.Uint64
}

// openAppliedMark takes a missing or damaged file for index 0.
func openAppliedMark(dir string) (*appliedMark, error) {
	f, err := os.OpenFile(filepath.Join(dir, appliedFile), os.O_CREATE|os.O_RDWR, 0o600)
	if err != nil {
		return nil, err
	}
	a := &appliedMark{f: f}
	b := make([]byte, tailSize)
	_, _ = f.ReadAt(b, 0)
	if index := binary.BigEndian.Uint64(b); string(b) == string(encodeLastIndex(index)) {
		a.index.Store(index)
	}
	return a, nil
}

// raise notes an applied index. Calls must not overlap.
func (a *appliedMark) raise(index uint64) {
	if a != nil && index > a.index.Load() {
		a.index.Store(index)
		_, _ = a.f.WriteAt(encodeLastIndex(index), 0) // the log reports a disk that fails
	}
}

func (a *appliedMark) covers(index uint64) bool { return a != nil && index <= a.index.Load() }
