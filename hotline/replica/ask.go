package replica

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"sync"
	"time"

	"example.org/hotline/hotline/timing"
)

// retryPause is the delay before the leader is asked again after a failure or refusal. A change of
// leader cuts it short.
const retryPause = 50 * time.Millisecond

// concurrencyLimiters holds one concurrencyLimiter for each member of the group, so that one
// member's requests cannot crowd out another's.
type concurrencyLimiters struct {
	inside, waiting int64

	mu       sync.Mutex
	byMember map[string]*concurrencyLimiter
}

func (g *concurrencyLimiters) forMember(member string) *concurrencyLimiter {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.byMember == nil {
		g.byMember = make(map[string]*concurrencyLimiter)
	}
	one := g.byMember[member]
	if one == nil {
		one = newConcurrencyLimiter(g.inside, g.waiting)
		g.byMember[member] = one
	}
	return one
}

// Ask sends a request to the current leader's Serve and returns the answer; on the leader it calls
// Serve directly. It waits for a leader until ctx ends, and retries only if the request was
// certainly not delivered.
//
// ErrNoLeader, ErrBusy, ErrTooLarge (of the request) and ErrStopped mean that the request was not
// delivered. ErrUnknown means that the leader may have served it.
func (m *Member) Ask(ctx context.Context, request []byte) ([]byte, error) {
	for {
		changed := m.nextLeaderChange()
		err := error(ErrNoLeader)
		if leader, ok := m.Leader(); ok {
			var response []byte
			asking, done := m.contextWhileLeader(ctx, leader)
			response, err = m.askMemberOnce(asking, leader, kindLeader, request)
			done()
			if !isRetriable(err) {
				return response, err
			}
		}
		select {
		case <-changed:
		case <-time.After(retryPause):
		case <-m.ctx.Done():
			return nil, ErrStopped
		case <-ctx.Done():
			if errors.Is(err, ErrNoLeader) {
				return nil, fmt.Errorf("%w: %w", ErrNoLeader, ctx.Err())
			}
			return nil, fmt.Errorf("%w: %w: %w", ErrNoLeader, err, ctx.Err())
		}
	}
}

// replacedGrace is how long a request waits for the answer of a leader that has since been
// replaced.
const replacedGrace = 200 * time.Millisecond

// contextWhileLeader returns a context that is cancelled soon after leader is replaced. Without it,
// a request to a dead leader would wait for the connection to time out, which takes much longer
// than an election. The caller must call done, which waits for the goroutine.
func (m *Member) contextWhileLeader(ctx context.Context, leader string) (_ context.Context, done func()) {
	ctx, cancel := context.WithCancel(ctx)
	if leader == m.cfg.ID {
		// A request to this member needs no watcher: its Serve already returns when it loses
		// leadership.
		return ctx, cancel
	}
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		for {
			changed := m.nextLeaderChange()
			if next, ok := m.Leader(); ok && next != leader {
				break
			}
			select {
			case <-changed:
			case <-ctx.Done():
				return
			}
		}
		timing.Sleep(ctx, replacedGrace)
		cancel()
	}()
	return ctx, func() { cancel(); <-ended }
}

// isRetriable reports whether the request was certainly not delivered and a retry may succeed.
func isRetriable(err error) bool {
	return errors.Is(err, ErrUnreachable) || errors.Is(err, ErrNotLeader) || errors.Is(err, ErrNotMember)
}

// AskMember sends a request once to one member's Serve and returns the answer; for this member it
// calls Serve directly.
//
// ErrUnreachable, ErrNotMember, ErrBusy, ErrTooLarge (of the request) and ErrStopped mean that the
// request was not delivered. ErrUnknown means that the member may have served it.
func (m *Member) AskMember(ctx context.Context, member string, request []byte) ([]byte, error) {
	return m.askMemberOnce(ctx, member, kindRequest, request)
}

func (m *Member) askMemberOnce(ctx context.Context, member string, kind byte, request []byte) ([]byte, error) {
	switch {
	case m.isStopped():
		return nil, ErrStopped
	case len(request) > MaxRequest:
		return nil, fmt.Errorf("%w: request of %d bytes, at most %d", ErrTooLarge, len(request), MaxRequest)
	case member == m.cfg.ID:
		return m.askSelf(ctx, kind, request)
	}
	addr, err := m.addressOf(member)
	if err != nil {
		return nil, err
	}
	g := m.askGates.forMember(member)
	if err := g.acquireSlot(ctx); err != nil {
		return nil, notDeliveredError(err)
	}
	defer g.releaseSlot()
	return m.roundTrip(ctx, member, addr, kind, request)
}

// Here calls runIfLeader if this member is the leader, in one of the slots for the leader's own
// requests. If it returns ErrNotLeader, ErrBusy, ErrStopped or ctx's error, the function did not
// run.
func (m *Member) Here(ctx context.Context, runIfLeader func(ctx context.Context)) error {
	if m.isStopped() {
		return ErrStopped
	}
	g := m.serveGates.forMember(m.cfg.ID)
	if err := g.acquireSlot(ctx); err != nil {
		return err
	}
	defer g.releaseSlot()
	if !m.IsLeader() {
		return ErrNotLeader
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer context.AfterFunc(m.ctx, cancel)()
	runIfLeader(ctx)
	return nil
}

func notDeliveredError(err error) error {
	if errors.Is(err, ErrBusy) || errors.Is(err, ErrStopped) {
		return err
	}
	return fmt.Errorf("%w: %w", ErrUnreachable, err)
}

func (m *Member) askSelf(ctx context.Context, kind byte, request []byte) ([]byte, error) {
	if m.cfg.Serve == nil {
		return nil, fmt.Errorf("%w: this member serves nothing", ErrUnreachable)
	}
	g := m.serveGates.forMember(m.cfg.ID)
	if err := g.acquireSlot(ctx); err != nil {
		return nil, notDeliveredError(err)
	}
	defer g.releaseSlot()
	if kind == kindLeader && !m.IsLeader() {
		return nil, ErrNotLeader
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer context.AfterFunc(m.ctx, cancel)()
	response := m.cfg.Serve(ctx, m.cfg.ID, bytes.Clone(request))
	if len(response) > MaxResponse {
		// The handler has already carried out the request, so this is no refusal: the caller only
		// cannot learn the outcome.
		return nil, fmt.Errorf("%w: %w: answer of %d bytes, at most %d", ErrUnknown, ErrTooLarge,
			len(response), MaxResponse)
	}
	return response, nil
}

// roundTrip sends one request on a new stream and returns the answer. The other member serves only
// complete requests, so one whose stream was not closed was certainly not served.
func (m *Member) roundTrip(ctx context.Context, member, addr string, kind byte, request []byte) ([]byte, error) {
	s, _, err := m.links.openStream(ctx, member, addr, kind)
	if err != nil {
		return nil, notDeliveredError(err)
	}
	defer s.CancelRead(noReason)
	defer context.AfterFunc(ctx, func() { _ = s.SetDeadline(time.Unix(1, 0)) })()

	_, sendErr := s.Write(request)
	if sendErr == nil {
		sendErr = s.Close() // Close fails if the other member has already refused the request.
	}
	finished := sendErr == nil
	// Read even after a failed write: a member that refuses a request early still sends its answer.
	answer, err := io.ReadAll(io.LimitReader(s, 1+MaxResponse+1))
	if !finished || err != nil {
		s.CancelWrite(noReason)
	}
	if err != nil || len(answer) == 0 {
		err = errors.Join(ctx.Err(), sendErr, cmp.Or(err, io.ErrUnexpectedEOF))
		if finished {
			return nil, fmt.Errorf("%w: no answer from %s: %w", ErrUnknown, member, err)
		}
		return nil, fmt.Errorf("%w: %s: %w", ErrUnreachable, member, err)
	}
	return parseAnswer(member, answer)
}

func parseAnswer(member string, answer []byte) ([]byte, error) {
	body := answer[1:]
	switch answer[0] {
	case answerOK:
		if len(body) > MaxResponse {
			return nil, fmt.Errorf("%w: %w: answer of %s", ErrUnknown, ErrTooLarge, member)
		}
		return body, nil
	case answerBusy:
		return nil, fmt.Errorf("%w: at %s", ErrBusy, member)
	case answerStopped:
		return nil, fmt.Errorf("%w: %s is closing", ErrUnreachable, member)
	case answerFollower:
		return nil, fmt.Errorf("%w: %s", ErrNotLeader, member)
	case answerTooLarge:
		// The request's size was checked before it was sent, so the refusal must concern the size
		// of the answer.
		return nil, fmt.Errorf("%w: %w: answer of %s", ErrUnknown, ErrTooLarge, member)
	default:
		return nil, fmt.Errorf("%w: unknown answer %d of %s", ErrUnknown, answer[0], member)
	}
}
