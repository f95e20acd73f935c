package replica

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/hashicorp/raft"
)

// enqueueWait bounds the time until Raft's main loop takes a request.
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
	case m.stopped():
		return nil, ErrStopped
	case !m.IsLeader():
		return nil, ErrNotLeader
	case ctx.Err() != nil:
		return nil, ctx.Err()
	}
	return m.await(ctx, command)
}

// await adds a command to the waiting ones, and returns the group's decision.
func (m *Member) await(ctx context.Context, command []byte) (any, error) {
	free, err := m.reserve(int64(len(command)))
	if err != nil {
		return nil, err
	}
	if !m.begin() {
		free()
		return nil, ErrStopped
	}
	p := &proposal{command: command, decided: make(chan decision, 1), release: func() { free(); m.undecided.Done() }}
	if list := m.waiting.put(p); list != nil {
		m.send(list)
	}
	select {
	case d := <-p.decided:
		return d.result, d.err
	case <-ctx.Done():
	case <-m.ctx.Done():
	}
	if m.waiting.withdraw(p) {
		p.release()
		if err := ctx.Err(); err != nil {
			return nil, fmt.Errorf("%w: %w", ErrBusy, err)
		}
		return nil, ErrStopped
	}
	select {
	case d := <-p.decided: // if both are ready, the decision is worth more
		return d.result, d.err
	default:
		return nil, m.unknown(ctx)
	}
}

// begin counts one undecided request, or returns false if the member is stopped. After true the
// caller must call undecided.Done.
func (m *Member) begin() bool {
	m.mu.Lock() // Close sets closing under mu: prevents undecided.Add after undecided.Wait
	defer m.mu.Unlock()
	if m.stopped() {
		return false
	}
	m.undecided.Add(1)
	return true
}

// unknown returns the error of a request without Raft's answer.
func (m *Member) unknown(ctx context.Context) error {
	if err := ctx.Err(); err != nil {
		return fmt.Errorf("%w: %w", ErrUnknown, err)
	}
	return fmt.Errorf("%w: %w", ErrUnknown, ErrStopped)
}

// reserve takes a place for one proposal. The place is taken until Raft has decided, even if the
// proposer leaves.
func (m *Member) reserve(size int64) (release func(), err error) {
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
	release, err := m.reserve(0)
	if err != nil {
		return err
	}
	err = m.decide(ctx, release, m.raft.Barrier)
	switch {
	case errors.Is(err, ErrUnknown) && ctx.Err() == nil:
		return fmt.Errorf("%w: %w", ErrNotLeader, err)
	case err == nil && m.state.broken.Load() != nil: // Raft answers a barrier without the Machine
		return ErrStopped
	}
	return err
}

// decide gives a request to Raft and waits for the answer within ctx. A wait for Raft cannot be
// cancelled, so it has its own goroutine. Raft answers every request while it runs, at the latest
// when leadership is lost.
func (m *Member) decide(ctx context.Context, release func(), submit func(wait time.Duration) raft.Future) error {
	if !m.begin() {
		release()
		return ErrStopped
	}
	wait := enqueueWait
	if deadline, ok := ctx.Deadline(); ok {
		wait = max(min(wait, time.Until(deadline)), time.Millisecond)
	}
	answered := make(chan error, 1)
	go func() {
		defer m.undecided.Done()
		defer release()
		err := submit(wait).Error()
		m.noteRefusal(err)
		answered <- err
	}()
	select {
	case err := <-answered:
		return classify(err)
	case <-ctx.Done():
	case <-m.ctx.Done():
	}
	select {
	case err := <-answered: // if both are ready, the answer is worth more
		return classify(err)
	default:
		return m.unknown(ctx)
	}
}

// classify returns ErrNotLeader or ErrBusy for a command that was certainly not proposed, and
// ErrUnknown after any other error: a failed write may have reached the disk, and an entry of a
// lost leader may survive.
func classify(err error) error {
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
