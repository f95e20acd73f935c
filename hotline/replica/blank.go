package replica

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"github.com/hashicorp/raft"

	"example.org/hotline/crypto/keys"
)

// A member without a log is either new, or a voter that has lost its disk and with it its votes and
// confirmations. Only the leader can tell which, so it marks what it sends to voters. A founder has
// an entry from its first start on, and Promote refuses a member that has none.

// voterForm is the whole field Leader of entries and snapshots for a voter. Raft ignores the field.
const voterForm = "\x01"

// lostDiskFile keeps a member that was found out from starting again.
const lostDiskFile = "lost-disk"

var (
	errBlank    = errors.New("this member has no log yet")
	errLostDisk = errors.New("this node has lost its disk: its log is empty, but its group knows it as a voter. " +
		"It must not vote again under this name: run hotline node replace where the root key is")
)

// leaderField returns the field Leader for a message to a member.
func (t *serialTransport) leaderField(to raft.ServerID, usual []byte) []byte {
	voter := func(s raft.Server) bool { return s.ID == to && s.Suffrage == raft.Voter }
	if r := t.raft(); r != nil && slices.ContainsFunc(r.GetConfiguration().Configuration().Servers, voter) {
		return []byte(voterForm)
	}
	return usual
}

// InstallSnapshot sends a snapshot of this leader to a follower.
func (t *serialTransport) InstallSnapshot(id raft.ServerID, at raft.ServerAddress, m *raft.InstallSnapshotRequest,
	answer *raft.InstallSnapshotResponse, data io.Reader,
) error {
	m.Leader = t.leaderField(id, m.Leader)
	return t.NetworkTransport.InstallSnapshot(id, at, m, answer, data)
}

// refuseBlank answers a message that would let a member without a log vote or count, and reports
// whether it did.
func (t *serialTransport) refuseBlank(rpc raft.RPC) bool {
	r := t.raft()
	if r == nil || r.LastIndex() > 0 {
		return false
	}
	var field []byte
	switch m := rpc.Command.(type) {
	case *raft.AppendEntriesRequest:
		if leader, _ := r.LeaderWithID(); leader == "" && m.PrevLogEntry == 0 && len(m.Entries) == 0 {
			// a heartbeat has no mark, and its answer would prolong a lease
			rpc.Respond(nil, errBlank)
			return true
		}
		//lint:ignore SA1019 no version of Raft in use reads this field
		field = m.Leader
	case *raft.InstallSnapshotRequest:
		field = m.Leader
	default: // an election
		rpc.Respond(nil, errBlank)
		return true
	}
	if string(field) != voterForm {
		return false
	}
	rpc.Respond(nil, errLostDisk)
	t.trip(errors.Join(errLostDisk, keys.Replace(filepath.Join(t.dir, lostDiskFile), nil, 0o600)))
	return true
}

// checkLostDisk repeats an earlier refusal, also while no leader runs.
func checkLostDisk(dir string) error {
	switch _, err := os.Stat(filepath.Join(dir, lostDiskFile)); {
	case err == nil:
		return errLostDisk
	case !errors.Is(err, fs.ErrNotExist):
		return fmt.Errorf("reading %s failed: %w", dir, err)
	}
	return nil
}
