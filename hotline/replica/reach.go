package replica

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/hashicorp/raft"
)

const (
	// maxReaders is the number of CatchUp calls that may ask the leader at a time,
	// maxWaitingReaders the number of waiting ones.
	maxReaders        = 8
	maxWaitingReaders = 1024
	// applyPause is the time between two looks at this member's applied index. Raft gives no notice
	// after its own entries.
	applyPause = time.Millisecond
)

// progressOf returns another member's progress. The errors are those of AskMember, without
// ErrUnknown.
func (m *Member) progressOf(ctx context.Context, id, address string) (progress, error) {
	answer, err := m.exchange(ctx, id, address, kindStatus, nil)
	if errors.Is(err, ErrUnknown) { // this request changes nothing, so it has no unknown outcome
		return progress{}, fmt.Errorf("%w: %s did not say how far it is: %v", ErrUnreachable, id, err)
	}
	if err != nil {
		return progress{}, err
	}
	return parseProgress(answer)
}

// Answers returns nil if another member answers a request.
func (m *Member) Answers(ctx context.Context, id string) error {
	address, err := m.addressOf(id)
	if err != nil {
		return err
	}
	_, err = m.progressOf(ctx, id, address)
	return err
}

// CatchUp waits until this member's Machine has finished every command that any member answered
// before the call. It works on every member. ErrNoLeader means that no leader could be asked, and
// the Machine may lack commands. In a group without a leader only the first caller waits for a new
// one.
func (m *Member) CatchUp(ctx context.Context) error {
	if err := m.reading.enter(ctx); err != nil {
		return fmt.Errorf("%w: %w", ErrNoLeader, err)
	}
	defer m.reading.leave()
	for {
		changed := m.leaderChanged()
		id, known := m.Leader()
		if known {
			asking, done := m.whileLeads(ctx, id)
			caughtUp := m.followed(asking, id)
			done()
			if caughtUp {
				return nil
			}
		}
		m.mu.Lock()
		vain := !known && m.vain == changed
		m.mu.Unlock()
		if vain {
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
			m.vain = changed
			m.mu.Unlock()
			return fmt.Errorf("%w: %w", ErrNoLeader, ctx.Err())
		}
		pause.Stop()
	}
}

// followed waits until this member's Machine has finished every entry that the leader had finished.
// It returns false if the leader does not answer or is replaced.
func (m *Member) followed(ctx context.Context, leader string) bool {
	said := m.status()
	if leader != m.cfg.ID {
		address, err := m.addressOf(leader)
		if err != nil {
			return false
		}
		if said, err = m.progressOf(ctx, leader, address); err != nil {
			return false
		}
		m.learn(leader, said)
	}
	look := time.NewTicker(applyPause)
	defer look.Stop()
	for m.applied() < said.applied {
		select {
		case <-look.C:
		case <-ctx.Done():
			return false
		}
	}
	// A new leader has every command that the old one answered only after it has applied an entry
	// of its own term.
	var l raft.Log
	err := m.log.read(said.applied, &l)
	return said.term >= m.raft.CurrentTerm() &&
		(errors.Is(err, raft.ErrLogNotFound) || err == nil && l.Term == said.term)
}

// learn tells Raft the commit index from the leader's answer, like the leader's next report. A
// member with an entry of a term knows the leader of the term, so another member's answer is never
// taken for the leader's.
func (m *Member) learn(leader string, said progress) {
	if !m.holds(said.applied, said.term) {
		return
	}
	if now, known := m.Leader(); !known || now != leader {
		return
	}
	m.trans.tell(&raft.AppendEntriesRequest{RPCHeader: raft.RPCHeader{ProtocolVersion: raft.ProtocolVersionMax,
		ID: []byte(leader), Addr: []byte(leader)},
		Term: said.term, PrevLogEntry: said.applied, PrevLogTerm: said.term, LeaderCommitIndex: said.applied})
}

// holds reports whether this member's log holds an entry of a term at an index. Such an entry is
// the same in the log of each member.
func (m *Member) holds(index, term uint64) bool {
	var l raft.Log
	return m.log.read(index, &l) == nil && l.Term == term
}
