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

// A member without a log is either new, or a voter that lost its disk and so forgot its votes and
// the entries it acknowledged. Only the leader can tell which, so it marks the messages that it
// sends to voters. Neither a founding member nor a promoted one can be a voter with an empty log:
// the first has an entry from its first start, and Promote refuses the second.

// voterForm is the value of the Leader field in AppendEntries and InstallSnapshot messages to a
// voter. Raft ignores that field.
const voterForm = "\x01"

// lostDiskFile marks the directory of a voter that was found to have lost its disk, and keeps it
// from starting again.
const lostDiskFile = "lost-disk"

var (
	errBlank    = errors.New("this member has no log yet")
	errLostDisk = errors.New("this node has lost its disk: its log is empty, but its group knows it as a voter. " +
		"If its volume is only not mounted, mount it and start again. " +
		"Otherwise it must not vote again under this name: if the other nodes have a leader, " +
		"run hotline node replace where the root key is; if not, run hotlined ready on one of them")
)

// markIfRecipientVotes returns the value of the Leader field for a message to the given member: a
// mark if it is a voter, by which it can tell that it has lost its disk.
func (t *serialTransport) markIfRecipientVotes(recipient raft.ServerID, leaderField []byte) []byte {
	voter := func(s raft.Server) bool { return s.ID == recipient && s.Suffrage == raft.Voter }
	if r := t.raft(); r != nil && slices.ContainsFunc(r.GetConfiguration().Configuration().Servers, voter) {
		return []byte(voterForm)
	}
	return leaderField
}

// InstallSnapshot sends a snapshot of this leader to a follower.
func (t *serialTransport) InstallSnapshot(id raft.ServerID, at raft.ServerAddress, m *raft.InstallSnapshotRequest,
	answer *raft.InstallSnapshotResponse, data io.Reader,
) error {
	m.Leader = t.markIfRecipientVotes(id, m.Leader)
	return t.NetworkTransport.InstallSnapshot(id, at, m, answer, data)
}

// refuseIfLogEmpty refuses a message that would let a member without a log vote or count towards a
// quorum. It reports whether it did.
func (t *serialTransport) refuseIfLogEmpty(rpc raft.RPC) bool {
	r := t.raft()
	if r == nil || r.LastIndex() > 0 {
		return false
	}
	var field []byte
	switch m := rpc.Command.(type) {
	case *raft.AppendEntriesRequest:
		if leader, _ := r.LeaderWithID(); leader == "" && m.PrevLogEntry == 0 && len(m.Entries) == 0 {
			// A heartbeat does not say whether we are a voter, and an answer would extend the
			// leader's lease.
			rpc.Respond(nil, errBlank)
			return true
		}
		//lint:ignore SA1019 no version of Raft in use reads this field
		field = m.Leader
	case *raft.InstallSnapshotRequest:
		field = m.Leader
	default: // any other request belongs to an election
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

// checkLostDiskMarker refuses to start a member that was found to have lost its disk, even if no
// leader is running to say so again.
func checkLostDiskMarker(dir string) error {
	switch _, err := os.Stat(filepath.Join(dir, lostDiskFile)); {
	case err == nil:
		return errLostDisk
	case !errors.Is(err, fs.ErrNotExist):
		return fmt.Errorf("reading %s failed: %w", dir, err)
	}
	return nil
}
