package replica

import (
	"context"
	"fmt"
	"time"

	"github.com/hashicorp/raft"
)

// leadershipLoop publishes Raft's changes of leadership until Raft has ended. Raft blocks if
// notify is not read.
func (m *Member) leadershipLoop(notify <-chan bool, moved <-chan raft.Observation) {
	for {
		select {
		case leading := <-notify:
			m.notifyLeadershipWatchers(leading)
		case <-moved:
			m.mu.Lock()
			m.noteNewLeader()
			m.signalLeaderChange()
			m.mu.Unlock()
		case <-m.quit:
			return
		}
	}
}

// maxNewLeaders is the number of changes of leader that a member remembers.
const maxNewLeaders = 32

// noteNewLeader records the time if a new term has got a leader. The caller holds m.mu.
func (m *Member) noteNewLeader() {
	_, known := m.Leader()
	if term := m.raft.CurrentTerm(); known && term != m.ledTerm {
		m.ledTerm = term
		m.newLeaders = append(m.newLeaders[max(0, len(m.newLeaders)+1-maxNewLeaders):], time.Now())
	}
}

// NewLeaders returns how long ago this member learnt of each of its latest leaders, the oldest
// first. A leader that is elected again counts again.
func (m *Member) NewLeaders() (ages []time.Duration) {
	m.mu.Lock()
	defer m.mu.Unlock()
	for _, at := range m.newLeaders {
		ages = append(ages, time.Since(at))
	}
	return ages
}

// notifyLeadershipWatchers tells every watcher whether this member is the leader.
func (m *Member) notifyLeadershipWatchers(leading bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.leading = leading && m.failure == nil
	for ch := range m.watchers {
		select {
		case <-ch: // discard an older state that was not read
		default:
		}
		ch <- m.leading
	}
	m.signalLeaderChange()
}

// signalLeaderChange wakes the requests that wait for a new leader. The caller holds m.mu.
func (m *Member) signalLeaderChange() {
	close(m.changed)
	m.changed = make(chan struct{})
}

func (m *Member) nextLeaderChange() <-chan struct{} {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.changed
}

// Leadership returns a channel with the current state, true for leading, and then with every
// change. A slow reader gets only the newest state; true after true means that leadership was lost
// and won again. After a failure and after Close the last state is false. The caller must call
// stop, which does not close the channel.
func (m *Member) Leadership() (changes <-chan bool, stop func()) {
	ch := make(chan bool, 1)
	m.mu.Lock()
	defer m.mu.Unlock()
	ch <- m.leading
	m.watchers[ch] = struct{}{}
	return ch, func() {
		m.mu.Lock()
		defer m.mu.Unlock()
		delete(m.watchers, ch)
	}
}

// IsLeader reports whether this member believes that it leads. A disconnected member may believe so
// for Timing.Lease and a few round trips; Barrier gives certainty.
func (m *Member) IsLeader() bool { return m.ctx.Err() == nil && m.raft.State() == raft.Leader }

// Leader returns the id of the leader that this member knows.
func (m *Member) Leader() (id string, ok bool) {
	if m.ctx.Err() != nil {
		return "", false
	}
	_, leader := m.raft.LeaderWithID()
	return string(leader), leader != ""
}

// WaitLeader waits until this member knows a leader, and returns the leader's id.
func (m *Member) WaitLeader(ctx context.Context) (string, error) {
	for {
		changed := m.nextLeaderChange()
		if id, ok := m.Leader(); ok {
			return id, nil
		}
		select {
		case <-changed:
		case <-m.ctx.Done():
			return "", ErrStopped
		case <-ctx.Done():
			return "", fmt.Errorf("%w: %w", ErrNoLeader, ctx.Err())
		}
	}
}
