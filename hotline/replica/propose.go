package replica

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/hashicorp/raft"
)

// enqueueWait is how long to wait for Raft's main loop to accept a request.
const enqueueWait = 2 * time.Second

// Propose commits a command through the group and returns the result of this member's Machine. Only
// the leader can propose. The log keeps the command, so the caller must not change it afterwards.
// Several commands may leave as one entry of the log (bundle.go), in their order.
//
// Only ErrUnknown leaves the outcome open; the caller must never treat it as a refusal. After every
// other error the command was not proposed: ErrNotLeader, ErrBusy (also if ctx ends while the
// command waits), ErrTooLarge, ErrStopped, or ctx's error if ctx had ended before the call.
func (m *Member) Propose(ctx context.Context, command []byte) (any, error) {
	size := int64(len(command))
	switch {
	case size > MaxCommand:
		return nil, fmt.Errorf("%w: command of %d bytes, at most %d", ErrTooLarge, size, MaxCommand)
	case m.isStopped():
		return nil, ErrStopped
	case !m.IsLeader():
		return nil, ErrNotLeader
	case ctx.Err() != nil:
		return nil, ctx.Err()
	}
	return m.enqueueAndWait(ctx, command)
}

// enqueueAndWait queues a command and returns the group's decision.
func (m *Member) enqueueAndWait(ctx context.Context, command []byte) (any, error) {
	free, err := m.reserveProposalSlot(int64(len(command)))
	if err != nil {
		return nil, err
	}
	if !m.admitRequestUnlessStopped() {
		free()
		return nil, ErrStopped
	}
	p := &proposal{command: command, decided: make(chan decision, 1), release: func() { free(); m.undecided.Done() }}
	if list := m.waiting.put(p); list != nil {
		m.submitBatch(list)
	}
	select {
	case d := <-p.decided:
		return d.result, d.err
	case <-ctx.Done():
	case <-m.ctx.Done():
	}
	if m.waiting.remove(p) {
		p.release()
		if err := ctx.Err(); err != nil {
			return nil, fmt.Errorf("%w: %w", ErrBusy, err)
		}
		return nil, ErrStopped
	}
	select {
	case d := <-p.decided:
		// If the decision has arrived by the time the wait ends, return the decision.
		return d.result, d.err
	default:
		return nil, m.raftUnansweredError(ctx)
	}
}

// admitRequestUnlessStopped counts one undecided request, or returns false if the member is
// stopped. After true the caller must call undecided.Done.
func (m *Member) admitRequestUnlessStopped() bool {
	// Close sets closing under mu, so the lock keeps undecided.Add from being called after
	// undecided.Wait.
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.isStopped() {
		return false
	}
	m.undecided.Add(1)
	return true
}

// raftUnansweredError returns the error for a request that Raft has not answered.
func (m *Member) raftUnansweredError(ctx context.Context) error {
	if err := ctx.Err(); err != nil {
		return fmt.Errorf("%w: %w", ErrUnknown, err)
	}
	return fmt.Errorf("%w: %w", ErrUnknown, ErrStopped)
}

// reserveProposalSlot takes a slot for one proposal. The slot is held until Raft has decided, even
// if the proposer gives up.
func (m *Member) reserveProposalSlot(size int64) (release func(), err error) {
	release = func() {
		m.proposals.Add(-1)
		m.proposalBytes.Add(-size)
	}
	n, b := m.proposals.Add(1), m.proposalBytes.Add(size)
	if n > MaxProposals || b > MaxProposalBytes {
		release()
		return nil, fmt.Errorf("%w: %d proposals of %d bytes are undecided", ErrBusy, n-1, b-size)
	}
	return release, nil
}

// Barrier waits until this member's Machine has applied every command that was committed before the
// call, and proves that this member still leads. It works only on the leader.
func (m *Member) Barrier(ctx context.Context) error {
	if m.draining.Load() > 0 {
		return ErrNotLeader
	}
	release, err := m.reserveProposalSlot(0)
	if err != nil {
		return err
	}
	err = m.submitAndWait(ctx, release, m.raft.Barrier)
	switch {
	case errors.Is(err, ErrUnknown) && ctx.Err() == nil:
		return fmt.Errorf("%w: %w", ErrNotLeader, err)
	case err == nil && m.state.broken.Load() != nil:
		// Raft answers a barrier without calling the Machine, so a failed Machine must be checked
		// for here.
		return ErrStopped
	}
	return err
}

// submitAndWait submits a request to Raft and waits for the answer until ctx ends. A Raft future
// cannot be cancelled, so a separate goroutine waits for it. Raft resolves every future while it
// runs, at the latest when leadership is lost.
func (m *Member) submitAndWait(ctx context.Context, releaseSlot func(),
	submit func(wait time.Duration) raft.Future) error {
	if !m.admitRequestUnlessStopped() {
		releaseSlot()
		return ErrStopped
	}
	wait := enqueueWait
	if deadline, ok := ctx.Deadline(); ok {
		wait = max(min(wait, time.Until(deadline)), time.Millisecond)
	}
	answered := make(chan error, 1)
	go func() {
		defer m.undecided.Done()
		err := submit(wait).Error()
		releaseSlot() // before the answer, so that the caller's next request finds the slot free
		m.failIfTransferStuck(err)
		answered <- err
	}()
	select {
	case err := <-answered:
		return classifyProposalError(err)
	case <-ctx.Done():
	case <-m.ctx.Done():
	}
	select {
	case err := <-answered:
		// If Raft's answer has arrived by the time the wait ends, return the answer.
		return classifyProposalError(err)
	default:
		return m.raftUnansweredError(ctx)
	}
}

// classifyProposalError returns ErrNotLeader or ErrBusy for a command that was certainly not
// proposed, and ErrUnknown after any other error: a failed write may have reached the disk, and an
// entry of a lost leader may survive.
func classifyProposalError(err error) error {
	switch {
	case err == nil:
		return nil
	case errors.Is(err, raft.ErrNotLeader), errors.Is(err, raft.ErrLeadershipTransferInProgress):
		return fmt.Errorf("%w: %w", ErrNotLeader, err)
	case errors.Is(err, raft.ErrEnqueueTimeout):
		return fmt.Errorf("%w: %w", ErrBusy, err)
	default:
		return fmt.Errorf("%w: %w", ErrUnknown, err)
	}
}
