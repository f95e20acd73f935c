package replica

import (
	"errors"
	"io"

	"github.com/hashicorp/raft"
)

// errReplacedLog is the error with which a member stops after the leader's snapshot has replaced a
// log that was at least as long.
var errReplacedLog = errors.New("the leader's snapshot replaced uncommitted entries, start this node again")

// receiveSnapshot handles a snapshot from the leader. Raft drops the whole log when it installs
// one, yet still counts the entries after the snapshot as present. Entries that this member has
// acknowledged would be lost, and committing them would crash the process. So a member that already
// has the snapshot's last entry keeps its log, and answers as if it had installed the snapshot.
func (t *serialTransport) receiveSnapshot(rpc raft.RPC) {
	r := t.raft()
	if r == nil {
		// Refusing is safe, because the leader will send the snapshot again.
		rpc.Respond(nil, errors.New("this member is starting"))
		return
	}
	said := rpc.Command.(*raft.InstallSnapshotRequest)
	question := &raft.AppendEntriesRequest{RPCHeader: said.RPCHeader, Term: said.Term}
	if said.LastLogIndex > r.AppliedIndex() {
		// Ask Raft whether our log has the snapshot's last entry. An applied entry needs no check:
		// it matches the leader's, and may be compacted.
		question.PrevLogEntry, question.PrevLogTerm = said.LastLogIndex, said.LastLogTerm
	}
	answer, ok := t.passToRaftAndWait(raft.RPC{Command: question})
	if !ok {
		return
	}
	if has, _ := answer.Response.(*raft.AppendEntriesResponse); has != nil && has.Success {
		// Discard the snapshot's bytes, to reach the next message on the stream.
		_, _ = io.Copy(io.Discard, rpc.Reader)
		rpc.Respond(&raft.InstallSnapshotResponse{RPCHeader: has.RPCHeader, Term: has.Term, Success: true}, nil)
		return
	}
	// If our log reaches the snapshot's last index, it ends with entries that were never committed.
	// Raft goes on taking the last of them for the end of the log, until a restart.
	longer := r.LastIndex() >= said.LastLogIndex
	if answer, ok = t.passToRaftAndWait(rpc); !ok {
		return
	}
	if taken, _ := answer.Response.(*raft.InstallSnapshotResponse); longer && taken != nil && taken.Success {
		t.trip(errReplacedLog)
	}
	rpc.Respond(answer.Response, answer.Error)
}

// passToRaftAndWait passes a message to the main loop and returns the answer, or false after Close.
func (t *serialTransport) passToRaftAndWait(rpc raft.RPC) (raft.RPCResponse, bool) {
	answers := make(chan raft.RPCResponse, 1)
	rpc.RespChan = answers
	t.passToRaft(rpc)
	select {
	case a := <-answers:
		return a, true
	case <-t.ended:
		return raft.RPCResponse{}, false
	}
}
