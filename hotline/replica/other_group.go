package replica

import (
	"crypto/rand"
	"encoding/binary"
	"errors"
	"fmt"

	"github.com/hashicorp/raft"
)

// A group starts either empty ("founded") or from a backup ("seeded"). A seeded group has the same
// node names and keys as the one that was lost, so it can meet old nodes that return, or nodes on
// which somebody has founded the group again. Raft cannot tell the groups apart: the leader with
// the higher term would overwrite the other group's log.
//
// So each group has a range of terms to itself, and the term of a message tells from which group it
// comes. A founded group has range 0. Up to version 0.13 every seeded group had range 1.

// termsPerGroup is the size of a range. At one election a second it lasts for thirty years.
const termsPerGroup = 1_000_000_000

var errOtherGroup = errors.New("the two nodes have different logs")

// newSeedTerm returns the first term of a new seeded group. Its range is one of four billion, drawn
// at random: neither a backup nor a clock can tell which recoveries there have been.
func newSeedTerm() uint64 {
	var drawn [4]byte
	rand.Read(drawn[:])
	return (2 + uint64(binary.BigEndian.Uint32(drawn[:]))) * termsPerGroup
}

// refuseOtherGroup refuses a message from another group, and reports whether it did. The answer is
// an error, because any answer of Raft would give the sender our term.
func (t *serialTransport) refuseOtherGroup(rpc raft.RPC) bool {
	var term uint64
	switch m := rpc.Command.(type) {
	case *raft.AppendEntriesRequest:
		term = m.Term
	case *raft.InstallSnapshotRequest:
		term = m.Term
	case *raft.RequestPreVoteRequest:
		term = m.Term
	case *raft.RequestVoteRequest:
		term = m.Term
	default:
		return false
	}
	r := t.raft()
	if r == nil {
		return false
	}
	ours, theirs := r.CurrentTerm()/termsPerGroup, term/termsPerGroup
	// A founder's first entry only lists the members, so until the second it has nothing to lose.
	if ours == theirs || theirs > ours && r.LastIndex() <= 1 {
		return false
	}
	rpc.Respond(nil, describeOtherGroup(t.id, ours, theirs))
	return true
}

// describeOtherGroup returns the error for the log of the sender, which is "this node".
func describeOtherGroup(receiver string, receiversRange, sendersRange uint64) error {
	const rejoin = "move its data away, and run hotlined recover --join on it"
	if receiversRange > 0 && sendersRange > 0 {
		return fmt.Errorf("%w, because %s and this node stem from different recoveries: "+
			"stop the one from the earlier recovery, %s", errOtherGroup, receiver, rejoin)
	}
	recovered, other := receiver, "this node"
	if sendersRange > 0 {
		recovered, other = other, recovered
	}
	return fmt.Errorf("%w, because only %s was recovered from a backup: stop %s, %s",
		errOtherGroup, recovered, other, rejoin)
}
