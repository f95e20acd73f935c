package replica

import (
	"bytes"
	"context"
	"errors"
	"io"
	"net"
	"os"
	"slices"
	"sync"
	"time"

	"github.com/quic-go/quic-go"

	"example.org/hotline/hotline/timing"
)

// The search's network implements connector, connection and stream in memory. Like QUIC, it keeps
// the order within a stream, and none between streams. A message is what one Write sends.

// messageFaults holds the probability of each fault for one message.
type messageFaults struct {
	lose   float64 // the message never arrives, and its stream is silent until the sender gives up
	reset  float64 // the message never arrives, and both ends see its stream fail
	delay  float64
	repeat float64 // a request of Raft arrives again later, on a new stream
	sever  float64 // the connection breaks after some byte of the message
}

// simLink is one direction between two members. It outlives their processes.
type simLink struct {
	dice    dice
	latency time.Duration // varies from this to twice as much
	length  time.Duration // a fixed delay on top of that

	mu        sync.Mutex
	faults    messageFaults
	downUntil time.Time // until then messages are held back, as QUIC would keep resending them
}

// arrival returns when a message that is sent now arrives, if no fault hits it.
func (l *simLink) arrival() time.Time {
	l.mu.Lock()
	defer l.mu.Unlock()
	return time.Now().Add(max(0, time.Until(l.downUntil)) + l.length + l.dice.between(l.latency, 2*l.latency))
}

func (l *simLink) currentFaults() messageFaults {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.faults
}

func (l *simLink) setFaults(f messageFaults) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.faults = f
}

// holdFor holds messages back for a time. Zero repairs the link.
func (l *simLink) holdFor(d time.Duration) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.downUntil = time.Now().Add(d)
}

func (l *simLink) isDown() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return time.Now().Before(l.downUntil)
}

// dial implements connector. Like a QUIC handshake it tries again until ctx ends.
func (p *simProcess) dial(ctx context.Context, member, _ string) (connection, error) {
	out, in := p.sim.link(p.node.id, member), p.sim.link(member, p.node.id)
	handshake := 2*out.length + out.dice.between(2*out.latency, 4*out.latency)
	for pause := handshake; timing.Sleep(ctx, pause); pause = 2*pause + 100*time.Millisecond {
		peer := p.sim.node(member).running.Load()
		if peer == nil || peer.ctx.Err() != nil || p.ctx.Err() != nil || out.isDown() || in.isDown() {
			continue
		}
		near, far := newSimConn(p, out), newSimConn(peer, in)
		near.peer, far.peer = far, near
		select {
		case peer.inbound <- far:
			p.addConn(near)
			peer.addConn(far)
			return near, nil
		default:
		}
	}
	return nil, ctx.Err()
}

// accept implements connector.
func (p *simProcess) accept(ctx context.Context) (connection, string, error) {
	select {
	case c := <-p.inbound:
		return c, c.peer.owner.node.id, nil
	case <-ctx.Done():
		return nil, "", ctx.Err()
	}
}

func (p *simProcess) addConn(c *simConn) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.conns = append(p.conns, c)
}

func (p *simProcess) openConns() []*simConn {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.conns = slices.DeleteFunc(p.conns, func(c *simConn) bool { return c.ctx.Err() != nil })
	return slices.Clone(p.conns)
}

// simConn is one end of a connection.
type simConn struct {
	owner   *simProcess
	link    *simLink // carries what this end sends
	peer    *simConn
	streams chan *simStream // opened by the peer
	ctx     context.Context
	cancel  context.CancelCauseFunc
}

func newSimConn(owner *simProcess, link *simLink) *simConn {
	c := &simConn{owner: owner, link: link, streams: make(chan *simStream, maxRaftStreams)}
	c.ctx, c.cancel = context.WithCancelCause(context.Background())
	return c
}

func (c *simConn) Context() context.Context { return c.ctx }
func (c *simConn) LocalAddr() net.Addr      { return raftAddr(c.owner.node.id) }
func (c *simConn) RemoteAddr() net.Addr     { return c.peer.LocalAddr() }

func (c *simConn) CloseWithError(code quic.ApplicationErrorCode, _ string) error {
	if c.ctx.Err() == nil {
		c.cancel(&quic.ApplicationError{ErrorCode: code})
		c.peer.failAt(c.link.arrival(), &quic.ApplicationError{ErrorCode: code, Remote: true})
	}
	return nil
}

func (c *simConn) failAt(at time.Time, err error) {
	time.AfterFunc(time.Until(at), func() { c.cancel(err) })
}

// vanish closes this end without notice. The peer finds out by a stateless reset or a timeout.
func (c *simConn) vanish() {
	c.cancel(&quic.IdleTimeoutError{})
	c.peer.failAt(time.Now().Add(c.link.dice.scaled(10*time.Millisecond, QUICConfig().MaxIdleTimeout)),
		&quic.StatelessResetError{})
}

func (c *simConn) openStream(context.Context) (stream, error) {
	if c.ctx.Err() != nil {
		return nil, context.Cause(c.ctx)
	}
	return c.newStreamPair(), nil
}

func (c *simConn) newStreamPair() *simStream {
	near, far := newSimStream(c), newSimStream(c.peer)
	near.peer, far.peer, near.dialled = far, near, true
	time.AfterFunc(time.Until(c.link.arrival()), func() {
		select {
		case c.peer.streams <- far:
		default: // the peer's process has stopped accepting
		}
	})
	return near
}

func (c *simConn) acceptStream(ctx context.Context) (stream, error) {
	select {
	case s := <-c.streams:
		return s, nil
	case <-c.ctx.Done():
		return nil, context.Cause(c.ctx)
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

// simChunk is data, or the end of a stream, on its way to the reader.
type simChunk struct {
	arrives time.Time
	data    []byte
	err     error
}

// simStream is one end of a stream. Writes never block: flow control is not simulated.
type simStream struct {
	conn    *simConn
	peer    *simStream
	dialled bool            // this end opened the stream
	ctx     context.Context // ends when nothing more can be written
	cancel  context.CancelCauseFunc
	changed chan struct{} // wakes the reader

	kind byte // the first byte that the opening end wrote

	mu       sync.Mutex
	incoming []simChunk
	stuck    bool // a message was lost, so no later one arrives
	deadline time.Time
}

func newSimStream(c *simConn) *simStream {
	s := &simStream{conn: c, changed: make(chan struct{}, 1)}
	s.ctx, s.cancel = context.WithCancelCause(c.ctx)
	return s
}

// update changes what the reader sees, and wakes it.
func (s *simStream) update(change func()) {
	s.mu.Lock()
	change()
	s.mu.Unlock()
	select {
	case s.changed <- struct{}{}:
	default:
	}
}

func (s *simStream) deliver(c simChunk) {
	s.update(func() {
		if !s.stuck {
			s.incoming = append(s.incoming, c)
		}
	})
}

func (s *simStream) Read(p []byte) (int, error) {
	for {
		n, wait, err := s.tryRead(p)
		if n > 0 || err != nil || len(p) == 0 {
			return n, err
		}
		var expired <-chan time.Time
		if wait > 0 {
			expired = time.After(wait)
		}
		select {
		case <-s.changed:
		case <-expired:
		case <-s.conn.ctx.Done():
		}
	}
}

// tryRead reads what has arrived. If nothing has, wait is the time until the next arrival or the
// deadline, or zero if there is neither.
func (s *simStream) tryRead(p []byte) (n int, wait time.Duration, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.conn.ctx.Err() != nil {
		return 0, 0, context.Cause(s.conn.ctx)
	}
	if !s.deadline.IsZero() {
		if wait = time.Until(s.deadline); wait <= 0 {
			return 0, 0, os.ErrDeadlineExceeded
		}
	}
	if len(s.incoming) == 0 {
		return 0, wait, nil
	}
	next := &s.incoming[0]
	if d := time.Until(next.arrives); d > 0 {
		if wait == 0 || d < wait {
			wait = d
		}
		return 0, wait, nil
	}
	if next.err != nil {
		return 0, 0, next.err
	}
	n = copy(p, next.data)
	if next.data = next.data[n:]; len(next.data) == 0 {
		s.incoming = s.incoming[1:]
	}
	return n, 0, nil
}

func (s *simStream) Write(p []byte) (int, error) {
	if err := s.TryWriteAll(p); err != nil {
		return 0, err
	}
	return len(p), nil
}

func (s *simStream) TryWriteAll(p []byte) error {
	switch {
	case s.ctx.Err() != nil:
		return context.Cause(s.ctx)
	case len(p) == 0:
	case s.dialled && s.kind == 0:
		s.kind = p[0] // this byte travels with the first message, and shares its fate
		s.peer.deliver(simChunk{data: []byte{s.kind}})
	default:
		s.send(bytes.Clone(p))
	}
	return nil
}

// send draws the fate of one message.
func (s *simStream) send(message []byte) {
	link := s.conn.link
	faults, dice, at := link.currentFaults(), link.dice, link.arrival()
	record := func(event string) {
		s.conn.owner.sim.record(event, "%v to %v, %d bytes, the first %#x", s.conn.LocalAddr(), s.conn.RemoteAddr(),
			len(message), message[0])
	}
	if s.kind == kindRaft && dice.chance(faults.repeat) {
		record("message repeated")
		whole := message // a delay below reslices message
		time.AfterFunc(dice.scaled(time.Millisecond, 4*time.Second), func() { s.conn.resend(whole) })
	}
	switch {
	case dice.chance(faults.lose):
		record("message lost")
		s.peer.update(func() { s.peer.stuck = true })
		return
	case dice.chance(faults.reset):
		record("stream reset")
		reset := simChunk{arrives: at, err: &quic.StreamError{Remote: true}}
		s.peer.deliver(reset)
		s.deliver(reset)
		return
	case dice.chance(faults.sever):
		record("connection broken")
		if n := dice.IntN(len(message) + 1); n > 0 {
			s.peer.deliver(simChunk{arrives: at, data: message[:n]})
		}
		s.peer.update(func() { s.peer.stuck = true })
		for _, end := range []*simConn{s.conn, s.conn.peer} {
			end.failAt(at.Add(dice.scaled(time.Microsecond, time.Second)), &quic.StatelessResetError{})
		}
		return
	case dice.chance(faults.delay):
		record("message delayed")
		// The delay begins at any byte, so that a reader may be left with half a snapshot.
		if n := dice.IntN(len(message)); n > 0 {
			s.peer.deliver(simChunk{arrives: at, data: message[:n]})
			message = message[n:]
		}
		at = at.Add(dice.scaled(10*time.Millisecond, 3*time.Second))
	}
	s.peer.deliver(simChunk{arrives: at, data: message})
}

// resend delivers a request of Raft once more, on a stream whose answer nobody reads.
func (c *simConn) resend(request []byte) {
	if c.ctx.Err() == nil {
		far := c.newStreamPair().peer
		far.deliver(simChunk{data: append([]byte{kindRaft}, request...)})
		far.deliver(simChunk{err: io.EOF})
	}
}

func (s *simStream) Close() error {
	if s.ctx.Err() != nil {
		return context.Cause(s.ctx)
	}
	s.endWrites(io.EOF)
	return nil
}

func (s *simStream) CancelWrite(code quic.StreamErrorCode) {
	if s.ctx.Err() == nil {
		s.endWrites(&quic.StreamError{ErrorCode: code, Remote: true})
	}
}

var errWriteAfterClose = errors.New("write on a closed stream")

// endWrites lets the peer read err after the messages that were sent. QUIC never loses part of a
// stream unnoticed, so after a lost message the peer reads a reset.
func (s *simStream) endWrites(err error) {
	s.cancel(errWriteAfterClose)
	s.peer.update(func() {
		if s.peer.stuck {
			err = &quic.StreamError{Remote: true}
		}
		s.peer.incoming = append(s.peer.incoming, simChunk{arrives: s.conn.link.arrival(), err: err})
	})
}

func (s *simStream) CancelRead(code quic.StreamErrorCode) {
	s.update(func() { s.incoming, s.stuck = []simChunk{{err: &quic.StreamError{ErrorCode: code}}}, true })
	if s.peer.ctx.Err() == nil && s.conn.ctx.Err() == nil {
		time.AfterFunc(time.Until(s.conn.link.arrival()), func() {
			s.peer.cancel(&quic.StreamError{ErrorCode: code, Remote: true})
		})
	}
}

func (s *simStream) Context() context.Context         { return s.ctx }
func (s *simStream) SetDeadline(t time.Time) error    { return s.SetReadDeadline(t) }
func (s *simStream) SetWriteDeadline(time.Time) error { return nil }

func (s *simStream) SetReadDeadline(t time.Time) error {
	s.update(func() { s.deadline = t })
	return nil
}
