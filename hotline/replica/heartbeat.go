package replica

import (
	"encoding/binary"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"
)

// serialTransport wraps Raft's transport so that every message, including heartbeats, goes through
// Raft's main loop. Raft's own heartbeat handler runs concurrently with that loop and changes state
// and term. A disconnected old leader could then write entries under a term that it never led, and
// two members would hold different entries for the same index and term.
//
// The main loop reads no messages while it writes to disk, and a leader that gets no answers steps
// down. So serialTransport answers heartbeats of the current term itself, without changing state,
// and passes them to the main loop afterwards.
//
// A leader sends its heartbeats to all followers at the same moment, so that an idle member rarely
// wakes up. Each heartbeat also carries the leader's commit index in the Leader field, which Raft
// ignores.
type serialTransport struct {
	*raft.NetworkTransport
	messages chan raft.RPC
	// answered holds a heartbeat that the transport has answered and Raft's main loop has yet to
	// see.
	answered chan raft.RPC
	raft     func() *raft.Raft        // returns the Raft instance; nil before it has started
	durable  func(index uint64) error // waits until this member's disk holds an entry
	// holds reports whether this member's log has the entry with the given index and term.
	holds func(index, term uint64) bool
	log   raft.LogStore // this member's log, with the newest entries cached
	trip  func(error)   // stops this member
	beat  time.Duration // time between two heartbeats
	id    string        // this member's id
	dir   string        // this member's directory

	distances  *distances
	contacts   contacts
	background *sync.WaitGroup // the member's goroutines

	// silence is the time without a heartbeat after which a near leader must have stepped down.
	silence       time.Duration
	lastHeartbeat timestamp     // time of the last heartbeat
	lastCandidacy timestamp     // when this member last stood for election
	ended         chan struct{} // ended is closed when the transport is closed.
	once          sync.Once
}

// newSerialTransport wraps inner so that Raft handles all incoming messages in its main loop, one
// at a time. The caller must run passIncomingToRaft until Close.
func newSerialTransport(inner *raft.NetworkTransport, m *Member, log raft.LogStore) *serialTransport {
	t := &serialTransport{NetworkTransport: inner, messages: make(chan raft.RPC), answered: make(chan raft.RPC, 1),
		raft:    m.raftIfStarted,
		durable: m.log.awaitDurable, holds: m.hasEntry, log: log, trip: m.fail, beat: m.cfg.Timing.Lease * 2 / 3,
		id: m.cfg.ID, dir: m.cfg.Dir, silence: (m.cfg.Timing.Lease + m.cfg.Timing.Heartbeat) / 2,
		distances: &m.distances, background: &m.wg, ended: make(chan struct{})}
	inner.SetHeartbeatHandler(t.handleHeartbeat)
	return t
}

// Consumer returns the messages for Raft's main loop.
func (t *serialTransport) Consumer() <-chan raft.RPC { return t.messages }

// SetHeartbeatHandler ignores Raft's handler, as raft.Transport allows.
func (t *serialTransport) SetHeartbeatHandler(func(raft.RPC)) {}

// passIncomingToRaft passes messages and answered heartbeats to the main loop until Close.
func (t *serialTransport) passIncomingToRaft() {
	var offers sync.WaitGroup
	defer offers.Wait()
	// offered counts the snapshots being received. Only this goroutine increments it, so it cannot
	// rise between a check and the next message.
	var offered atomic.Int32
	for {
		select {
		case rpc := <-t.NetworkTransport.Consumer():
			if t.refuseOtherGroup(rpc) || t.refuseIfLogEmpty(rpc) {
				continue
			}
			switch m := rpc.Command.(type) {
			case *raft.InstallSnapshotRequest:
				offered.Add(1)
				offers.Go(func() {
					// Transferring a snapshot may take long, so it is handled concurrently.
					defer offered.Add(-1)
					t.receiveSnapshot(rpc)
				})
				continue
			case *raft.AppendEntriesRequest:
				capCommitIndex(m)
				if offered.Load() == 0 {
					// Removing applied entries from a message is unsafe while a snapshot is being
					// received. Raft may refuse the untrimmed message, and the leader then tries
					// again.
					t.trimAppliedEntries(m)
				}
			}
			if !t.adjustOrAnswerVote(rpc) {
				t.passToRaft(rpc)
			}
		case rpc := <-t.answered:
			t.unpackHeartbeatCommitIndex(rpc.Command.(*raft.AppendEntriesRequest))
			t.passToRaft(rpc)
		case <-t.ended:
			return
		}
	}
}

// passToRaft blocks until Raft's main loop takes the message, or the transport closes.
func (t *serialTransport) passToRaft(rpc raft.RPC) {
	select {
	case t.messages <- rpc:
	case <-t.ended:
	}
}

// handleHeartbeat answers a heartbeat of this member's current term at once, and leaves a heartbeat
// of any other term to Raft's main loop.
func (t *serialTransport) handleHeartbeat(rpc raft.RPC) {
	if t.refuseOtherGroup(rpc) || t.refuseIfLogEmpty(rpc) {
		return
	}
	said := rpc.Command.(*raft.AppendEntriesRequest)
	if r := t.raft(); r == nil || said.Term != r.CurrentTerm() {
		t.passToRaft(rpc)
		return
	}
	rpc.Respond(&raft.AppendEntriesResponse{RPCHeader: raft.RPCHeader{ProtocolVersion: raft.ProtocolVersionMax},
		Term: said.Term, Success: true}, nil)
	t.lastHeartbeat.setToNow()
	t.tryPassToRaft(said)
}

// tryPassToRaft passes the main loop a message from the leader that needs no answer. It drops
// the message if another is pending, since the leader will soon send the next.
func (t *serialTransport) tryPassToRaft(m *raft.AppendEntriesRequest) {
	select {
	case t.answered <- raft.RPC{Command: m, RespChan: make(chan raft.RPCResponse, 1)}:
	default:
	}
}

// AppendEntries sends a message from this leader to a follower. A heartbeat is delayed until the
// next common beat. The answer to entries is held back until they are on this member's disk too.
func (t *serialTransport) AppendEntries(id raft.ServerID, at raft.ServerAddress, m *raft.AppendEntriesRequest,
	answer *raft.AppendEntriesResponse) error {
	if n := len(m.Entries); n > 0 || m.PrevLogEntry > 0 {
		//lint:ignore SA1019 no version of Raft in use reads this field
		m.Leader = t.markIfRecipientVotes(id, m.Leader)
		err := t.NetworkTransport.AppendEntries(id, at, m, answer)
		if err != nil || !answer.Success {
			return errors.Join(err, t.verifyRefusedEntryChecksums(m))
		}
		if n > 0 {
			return t.durable(m.Entries[n-1].Index)
		}
		return nil
	}
	*answer = raft.AppendEntriesResponse{}
	r := t.awaitHeartbeatTick()
	if r == nil || r.State() != raft.Leader || r.CurrentTerm() != m.Term {
		// This member no longer leads the heartbeat's term, and a late heartbeat would delay the
		// next election.
		return nil
	}
	beat := *m
	//lint:ignore SA1019 no version of Raft in use reads this field
	beat.Leader = binary.BigEndian.AppendUint64([]byte{commitForm}, r.CommitIndex())
	return t.sendHeartbeat(id, at, &beat, answer)
}

// AppendEntriesPipeline refuses pipelining, so that Raft sends every batch through AppendEntries.
// Raft counts the leader's copy of an entry as soon as StoreLogs returns, which is before the write
// ends. Only AppendEntries waits for that write. A pipeline would bypass it, and could commit an
// entry that no quorum has on disk. Raft's pipeline can also deadlock.
func (t *serialTransport) AppendEntriesPipeline(raft.ServerID, raft.ServerAddress) (raft.AppendPipeline, error) {
	return nil, raft.ErrPipelineReplicationNotSupported
}

// verifyRefusedEntryChecksums verifies the hashes of entries that a follower refused, and of the
// entry before them. If they were corrupted in this leader's memory, it must stop: every follower
// would refuse them, and it would stay leader without committing anything.
func (t *serialTransport) verifyRefusedEntryChecksums(m *raft.AppendEntriesRequest) error {
	sent, before := m.Entries, new(raft.Log)
	if t.log.GetLog(m.PrevLogEntry, before) == nil {
		sent = append([]*raft.Log{before}, sent...)
	}
	for _, l := range sent {
		if err := verifyChecksum(l); err != nil {
			err = fmt.Errorf("%w in memory, check the memory of this machine", err)
			t.trip(err)
			return err
		}
	}
	return nil
}

// awaitHeartbeatTick waits until the clock reaches the next multiple of the heartbeat interval. It
// returns the Raft instance, or nil if the transport closes first. A call in the first fifth of an
// interval does not wait: Raft pauses at least that long between heartbeats, so the call is late
// for the tick that just passed.
func (t *serialTransport) awaitHeartbeatTick() (raftUnlessClosed *raft.Raft) {
	now := time.Now()
	if late := now.Sub(now.Truncate(t.beat)); late >= t.beat/5 {
		select {
		case <-time.After(t.beat - late):
		case <-t.ended:
			return nil
		}
	}
	return t.raft()
}

// commitForm is the first byte of a heartbeat's Leader field if the leader's commit index follows.
// Earlier versions send the leader's name there.
const commitForm = 0

// unpackHeartbeatCommitIndex rewrites a heartbeat that carries a new commit index as the
// AppendEntries message with which Raft would announce that index, provided our log has the entry.
func (t *serialTransport) unpackHeartbeatCommitIndex(m *raft.AppendEntriesRequest) {
	//lint:ignore SA1019 no version of Raft in use reads this field
	commit := m.Leader
	if len(commit) != 9 || commit[0] != commitForm {
		return
	}
	index := binary.BigEndian.Uint64(commit[1:])
	if index > t.raft().CommitIndex() && t.holds(index, m.Term) {
		m.PrevLogEntry, m.PrevLogTerm, m.LeaderCommitIndex = index, m.Term, index
	}
}

// Close closes the transport. Raft calls it when it shuts down.
func (t *serialTransport) Close() error {
	t.once.Do(func() { close(t.ended) })
	return t.NetworkTransport.Close()
}
