package replica

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/hashicorp/raft"
)

const (
	// maxReaders is the number of CatchUp calls that may ask the leader at a time,
	// maxWaitingReaders the number of waiting ones.
	maxReaders        = 8
	maxWaitingReaders = 1024
	// applyPause is how often CatchUp polls the applied index. Raft gives no notice when it applies
	// its internal entries.
	applyPause = time.Millisecond
)

// fetchProgress returns another member's progress. The errors are those of AskMember, without
// ErrUnknown.
func (m *Member) fetchProgress(ctx context.Context, id, address string) (progress, error) {
	answer, err := m.roundTrip(ctx, id, address, kindStatus, nil)
	if errors.Is(err, ErrUnknown) {
		// A status request changes nothing, so its outcome is never reported as unknown.
		return progress{}, fmt.Errorf("%w: %s did not say how far it is: %v", ErrUnreachable, id, err)
	}
	if err != nil {
		return progress{}, err
	}
	return parseProgress(answer)
}

// Answers probes another member, and returns nil if that member answers.
func (m *Member) Answers(ctx context.Context, memberToProbe string) error {
	address, err := m.addressOf(memberToProbe)
	if err != nil {
		return err
	}
	_, err = m.fetchProgress(ctx, memberToProbe, address)
	return err
}

// CatchUp waits until this member's Machine has applied every command whose result any member
// returned before the call, so that a following read is not stale. It works on every member.
// ErrNoLeader means that no leader could be asked, and the Machine may lack commands. In a group
// without a leader only the first caller waits for an election.
func (m *Member) CatchUp(ctx context.Context) error {
	if err := m.reading.acquireSlot(ctx); err != nil {
		return fmt.Errorf("%w: %w", ErrNoLeader, err)
	}
	defer m.reading.releaseSlot()
	for {
		changed := m.nextLeaderChange()
		id, known := m.Leader()
		if known {
			asking, done := m.contextWhileLeader(ctx, id)
			caughtUp := m.catchUpWith(asking, id)
			done()
			if caughtUp {
				return nil
			}
		}
		m.mu.Lock()
		waited := !known && m.leaderless == changed
		m.mu.Unlock()
		if waited {
			return ErrNoLeader
		}
		pause := time.NewTimer(retryPause)
		select {
		case <-changed:
		case <-pause.C:
		case <-m.ctx.Done():
			return ErrStopped
		case <-ctx.Done():
			m.mu.Lock()
			m.leaderless = changed
			m.mu.Unlock()
			return fmt.Errorf("%w: %w", ErrNoLeader, ctx.Err())
		}
		pause.Stop()
	}
}

// catchUpWith waits until this member's Machine has applied every entry that the leader had
// applied. It returns false if the leader does not answer or is replaced.
func (m *Member) catchUpWith(ctx context.Context, leader string) bool {
	said, err := m.fetchLeaderProgress(ctx, leader)
	if err != nil {
		return false
	}
	look := time.NewTicker(applyPause)
	defer look.Stop()
	for m.appliedIndex() < said.applied {
		select {
		case <-look.C:
		case <-ctx.Done():
			return false
		}
	}
	// A leader of an earlier version answers without confirming that it leads, so check what we
	// can.
	var l raft.Log
	err = m.log.readVerified(said.applied, &l)
	return said.term >= m.raft.CurrentTerm() &&
		(errors.Is(err, raft.ErrLogNotFound) || err == nil && l.Term == said.term)
}

// fetchLeaderProgress returns the leader's progress, after the leader has confirmed that it covers
// every command answered so far.
func (m *Member) fetchLeaderProgress(ctx context.Context, leader string) (progress, error) {
	term := m.raft.CurrentTerm()
	if leader == m.cfg.ID {
		return m.progressIfStillLeader(ctx, leader, term)
	}
	address, err := m.addressOf(leader)
	if err != nil {
		return progress{}, err
	}
	answer, err := m.roundTrip(ctx, leader, address, kindStatus, binary.BigEndian.AppendUint64(nil, term))
	if err != nil {
		return progress{}, err
	}
	said, err := parseProgress(answer)
	if err == nil {
		m.passCommitIndexToRaft(leader, said)
	}
	return said, err
}

// progressIfStillLeader returns this member's progress for a reader that is in the given term. It
// returns ErrNotLeader unless this member has applied every command that any member answered before
// the reader asked. That takes a leader that has applied an entry of its own term, and so those of
// all earlier terms, and that has no successor yet.
func (m *Member) progressIfStillLeader(ctx context.Context, reader string, term uint64) (progress, error) {
	changed, leads, p := m.nextLeaderChange(), m.IsLeader(), m.localProgress()
	if !leads || p.term != term || !m.hasEntry(p.applied, term) || !m.quorumIsInTerm(ctx, term, reader, changed) {
		return progress{}, ErrNotLeader
	}
	return p, nil
}

// quorumIsInTerm reports whether a quorum of voters is still in the given term, so that no later
// term has had a leader. It asks only if this member and the reader, who are in that term, are no
// quorum. It gives up when giveUp is closed.
func (m *Member) quorumIsInTerm(ctx context.Context, term uint64, reader string, giveUp <-chan struct{}) bool {
	all, err := m.Members()
	if err != nil {
		return false
	}
	voters := slices.DeleteFunc(all, func(s Server) bool { return !s.Voter })
	others := slices.DeleteFunc(slices.Clone(voters), func(s Server) bool { return s.ID == m.cfg.ID || s.ID == reader })
	missing := len(voters)/2 + 1 - (len(voters) - len(others))
	if missing <= 0 {
		return true
	}
	ctx, cancel := context.WithTimeout(ctx, statusTimeout)
	var wg sync.WaitGroup
	defer wg.Wait()
	defer cancel()
	inTerm := make(chan bool, len(others))
	for _, s := range others {
		wg.Go(func() {
			p, err := m.fetchProgress(ctx, s.ID, s.Address)
			inTerm <- err == nil && p.term == term
		})
	}
	for open := len(others); 0 < missing && missing <= open; open-- {
		select {
		case confirmed := <-inTerm:
			if confirmed {
				missing--
			}
		case <-giveUp:
			return false
		}
	}
	return missing == 0
}

// passCommitIndexToRaft tells Raft that the entries which the leader has applied are committed,
// without waiting for the leader's next message. It does so only if our log has the last of them,
// in the leader's term, and the leader has not changed.
func (m *Member) passCommitIndexToRaft(leader string, said progress) {
	if !m.hasEntry(said.applied, said.term) {
		return
	}
	if now, known := m.Leader(); !known || now != leader {
		return
	}
	m.trans.tryPassToRaft(&raft.AppendEntriesRequest{RPCHeader: raft.RPCHeader{ProtocolVersion: raft.ProtocolVersionMax,
		ID: []byte(leader), Addr: []byte(leader)},
		Term: said.term, PrevLogEntry: said.applied, PrevLogTerm: said.term, LeaderCommitIndex: said.applied})
}

// hasEntry reports whether this member's log has an entry with this index and term. By Raft's log
// matching property, that entry is the same on every member.
func (m *Member) hasEntry(index, term uint64) bool {
	var l raft.Log
	return m.log.readVerified(index, &l) == nil && l.Term == term
}
