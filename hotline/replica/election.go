package replica

import (
	"errors"
	"io"
	"math"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"
)

// A follower stands for election after a random timeout of one to two times Timing.Heartbeat. Raft
// makes the other followers refuse it until their own timeouts expire, and two simultaneous
// candidates refuse each other. Each refusal costs another timeout. To fail over faster, the
// transport lets a follower grant its vote as soon as the leader's lease must have expired, and of
// two candidates the one with the greater name yields.

// electionWindow is about how long an election takes, without the round trip. Two candidacies that
// begin within it count as simultaneous.
const electionWindow = 100 * time.Millisecond

// timestamp is the time of the last event of some kind, and is safe for concurrent use. It keeps
// the monotonic reading, because a step of the wall clock must not make a live leader look silent.
type timestamp struct{ at atomic.Pointer[time.Time] }

func (t *timestamp) setToNow() { t.at.Store(new(time.Now())) }

// since returns the time since the last event, or the longest duration if there was none.
func (t *timestamp) since() time.Duration {
	at := t.at.Load()
	if at == nil {
		return math.MaxInt64
	}
	return time.Since(*at)
}

// RequestPreVote asks another member whether it would vote for this one.
func (t *serialTransport) RequestPreVote(id raft.ServerID, at raft.ServerAddress, m *raft.RequestPreVoteRequest,
	answer *raft.RequestPreVoteResponse) error {
	t.lastCandidacy.setToNow()
	return retryOnEOF(func() error { return t.NetworkTransport.RequestPreVote(id, at, m, answer) })
}

// RequestVote asks another member for its vote.
func (t *serialTransport) RequestVote(id raft.ServerID, at raft.ServerAddress, m *raft.RequestVoteRequest,
	answer *raft.RequestVoteResponse) error {
	err := retryOnEOF(func() error { return t.NetworkTransport.RequestVote(id, at, m, answer) })
	if err == nil && answer.Granted {
		// A far voter's first answer to the new leader may take longer than the lease.
		t.contacts.with(id).answered.setToNow()
	}
	return err
}

// retryOnEOF retries a request that failed because its stream was closed. Raft pools streams
// between elections, and a restart of the other member closes them.
func retryOnEOF(request func() error) (err error) {
	for range raftPool + 1 {
		if err = request(); err == nil || !errors.Is(err, io.EOF) && !isRemoteClosed(err) {
			return err
		}
	}
	return err
}

// adjustOrAnswerVote adjusts a candidate's request before Raft's main loop sees it. It returns
// true if it has answered the request itself.
func (t *serialTransport) adjustOrAnswerVote(rpc raft.RPC) (answered bool) {
	r := t.raft()
	if r == nil {
		return false
	}
	leader, id := r.LeaderWithID()
	lost := r.State() == raft.Follower && leader != "" &&
		min(t.lastHeartbeat.since(), time.Since(r.LastContact())) >= t.silence
	switch m := rpc.Command.(type) {
	case *raft.RequestPreVoteRequest:
		simultaneous := t.lastCandidacy.since() < electionWindow+t.distances.allowance(string(m.ID))
		if simultaneous && t.id < string(m.ID) && t.holds(m.LastLogIndex, m.LastLogTerm) {
			rpc.Respond(&raft.RequestPreVoteResponse{RPCHeader: raft.RPCHeader{ProtocolVersion: raft.ProtocolVersionMax},
				Term: r.CurrentTerm()}, nil)
			return true
		}
		if lost {
			// Raft refuses a pre-vote from any address but the known leader's, so give the request
			// that address. Raft's other rules use the candidate's ID.
			m.Addr = t.EncodePeer(id, leader)
		}
	case *raft.RequestVoteRequest:
		// The transfer flag makes Raft grant a vote even though it knows a leader.
		m.LeadershipTransfer = m.LeadershipTransfer || lost
	}
	return false
}
