package replica

import (
	"errors"
	"fmt"

	"github.com/hashicorp/raft"
)

// A group starts either empty ("founded") or from a backup ("seeded"). A seeded group has the same
// node names and keys as the one that was lost, so it can meet old nodes that return, or nodes on
// which somebody has founded the group again. Raft cannot tell the groups apart: the leader with
// the higher term would overwrite the other group's log.
//
// So a seeded group begins at a term that no founded group ever reaches, and the term of a message
// tells from which kind of group it comes.

// seedTerm is the term at which a seeded group begins.
const seedTerm = 1_000_000_000

var errOtherGroup = errors.New("the two nodes have different logs")

// refuseOtherGroup refuses a message between a seeded and a founded group, and reports whether it
// did. The answer is an error, because any answer of Raft would give the sender our term.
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
	weAreSeeded, senderIsSeeded := r.CurrentTerm() >= seedTerm, term >= seedTerm
	// A founder's first entry only lists the members, so until the second it has nothing to lose.
	if weAreSeeded == senderIsSeeded || senderIsSeeded && r.LastIndex() <= 1 {
		return false
	}
	recovered, other := t.id, "this node" // the sender logs the error
	if senderIsSeeded {
		recovered, other = other, recovered
	}
	rpc.Respond(nil, fmt.Errorf("%w, because only %s was recovered from a backup: "+
		"stop %s, move its data away, and run hotlined recover --join on it", errOtherGroup, recovered, other))
	return true
}
