package replica

import (
	"errors"
	"io"

	"github.com/hashicorp/raft"
)

// errLongerLog is the cause of Stop after a snapshot took the place of a log with more entries.
var errLongerLog = errors.New("the leader's snapshot replaced a longer log, start this node again")

// offer answers a snapshot from the leader. Raft drops the whole log for a snapshot, but still
// counts the entries behind the snapshot. Entries that this member has confirmed would be gone, and
// their commit would end the process. So a member with the snapshot's last entry keeps its log, and
// answers as if it had taken up the snapshot.
func (t *serialTransport) offer(rpc raft.RPC) {
	r := t.raft()
	if r == nil {
		// the leader offers the snapshot again
		rpc.Respond(nil, errors.New("this member is starting"))
		return
	}
	said := rpc.Command.(*raft.InstallSnapshotRequest)
	question := &raft.AppendEntriesRequest{RPCHeader: said.RPCHeader, Term: said.Term}
	if said.LastLogIndex > r.AppliedIndex() {
		// an applied entry is the leader's, and may no longer be in the log
		question.PrevLogEntry, question.PrevLogTerm = said.LastLogIndex, said.LastLogTerm
	}
	answer, ok := t.ask(raft.RPC{Command: question})
	if !ok {
		return
	}
	if has, _ := answer.Response.(*raft.AppendEntriesResponse); has != nil && has.Success {
		_, _ = io.Copy(io.Discard, rpc.Reader) // the next message stands behind the snapshot
		rpc.Respond(&raft.InstallSnapshotResponse{RPCHeader: has.RPCHeader, Term: has.Term, Success: true}, nil)
		return
	}
	longer := r.LastIndex() > said.LastLogIndex // with entries that were never committed
	if answer, ok = t.ask(rpc); !ok {
		return
	}
	if taken, _ := answer.Response.(*raft.InstallSnapshotResponse); longer && taken != nil && taken.Success {
		t.trip(errLongerLog)
	}
	rpc.Respond(answer.Response, answer.Error)
}

// ask gives the main loop a message and returns the answer, or false after Close.
func (t *serialTransport) ask(rpc raft.RPC) (raft.RPCResponse, bool) {
	answers := make(chan raft.RPCResponse, 1)
	rpc.RespChan = answers
	t.hand(rpc)
	select {
	case a := <-answers:
		return a, true
	case <-t.ended:
		return raft.RPCResponse{}, false
	}
}
