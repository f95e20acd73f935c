package replica

import (
	"errors"
	"io"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"
)

// A follower stands for election after a random wait, from Timing.Heartbeat to twice this time.
// Under Raft's rules the other followers refuse the candidate until their own wait is over, and two
// candidates refuse each other. Each refusal costs another wait. So the transport lets a follower
// agree as soon as the leader must have stepped down, and of two candidates the one with the
// greater name gives way.

// standing is the length of an election. Two candidacies that begin within this time count as
// simultaneous.
const standing = 100 * time.Millisecond

// moment is the time of the last event of a kind, in Unix nanoseconds.
type moment struct{ at atomic.Int64 }

func (m *moment) now()                 { m.at.Store(time.Now().UnixNano()) }
func (m *moment) since() time.Duration { return time.Since(time.Unix(0, m.at.Load())) }

// RequestPreVote asks another member for the consent to stand for election.
func (t *serialTransport) RequestPreVote(id raft.ServerID, at raft.ServerAddress, m *raft.RequestPreVoteRequest,
	answer *raft.RequestPreVoteResponse) error {
	t.stood.now()
	return overOpenStream(func() error { return t.NetworkTransport.RequestPreVote(id, at, m, answer) })
}

// RequestVote asks another member for its vote.
func (t *serialTransport) RequestVote(id raft.ServerID, at raft.ServerAddress, m *raft.RequestVoteRequest,
	answer *raft.RequestVoteResponse) error {
	return overOpenStream(func() error { return t.NetworkTransport.RequestVote(id, at, m, answer) })
}

// overOpenStream repeats a request that met the end of its stream. Raft keeps streams from one
// election to the next, and a restart of the other member ends them.
func overOpenStream(request func() error) (err error) {
	for range raftPool + 1 {
		if err = request(); err == nil || !errors.Is(err, io.EOF) && !farEndGone(err) {
			return err
		}
	}
	return err
}

// elect prepares a candidate's request for Raft's main loop. It returns true for a request that it
// has answered.
func (t *serialTransport) elect(rpc raft.RPC) bool {
	r := t.raft()
	if r == nil {
		return false
	}
	leader, id := r.LeaderWithID()
	lost := r.State() == raft.Follower && leader != "" && min(t.heard.since(), time.Since(r.LastContact())) >= t.silence
	switch m := rpc.Command.(type) {
	case *raft.RequestPreVoteRequest:
		if t.stood.since() < standing && t.id < string(m.ID) && t.holds(m.LastLogIndex, m.LastLogTerm) {
			rpc.Respond(&raft.RequestPreVoteResponse{RPCHeader: raft.RPCHeader{ProtocolVersion: raft.ProtocolVersionMax},
				Term: r.CurrentTerm()}, nil)
			return true
		}
		if lost {
			// Raft refuses each candidate but the known leader; its other rules go by the id
			m.Addr = t.EncodePeer(id, leader)
		}
	case *raft.RequestVoteRequest:
		// Raft then votes although it knows a leader
		m.LeadershipTransfer = m.LeadershipTransfer || lost
	}
	return false
}
