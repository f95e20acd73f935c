package replica

import (
	"context"
	"errors"
	"io"
	"net"
	"os"
	"sync"
	"time"

	"github.com/hashicorp/raft"
	"github.com/quic-go/quic-go"
)

// The first byte of a stream says what the stream carries. QUIC shows the other side a stream only
// once that byte is sent.
const (
	kindRaft    byte = 1 // the stream carries Raft's own protocol until it is closed
	kindRequest byte = 2 // the stream carries one request for this member
	kindLeader  byte = 3 // The stream carries one request for the leader. Other members refuse it.
	kindStatus  byte = 4 // the stream asks for this member's replication status
)

const (
	// maxRaftStreams is the number of Raft's streams on one connection, not counting those for
	// requests. Raft keeps raftPool of them for each member and opens a few more during elections
	// and snapshots.
	maxRaftStreams = 64
	raftPool       = 3
	// maxInbound is the number of accepted connections kept for one member: after a restart its
	// dead connection may still seem open.
	maxInbound = 3
	// dialTimeout is the timeout of one dial, including the handshake.
	dialTimeout = 3 * time.Second
	// headerTimeout is the timeout for the first byte of a stream, and for Raft to accept the
	// stream.
	headerTimeout = 5 * time.Second
	// closedByUs is the QUIC application error code of an orderly close.
	closedByUs quic.ApplicationErrorCode = 0
	noReason   quic.StreamErrorCode      = 0
)

// connPool holds one dialled connection to each other member.
type connPool struct {
	network connector
	ctx     context.Context // ends when the member closes or fails

	mu     sync.Mutex
	peers  map[string]*pooledConn
	closed bool // no new dial may begin
	wg     sync.WaitGroup
}

// pooledConn is a connection that is being dialled or is in use.
type pooledConn struct {
	ready chan struct{} // closed when the dial has finished
	conn  connection
	err   error
}

func (l *pooledConn) isDead() bool {
	select {
	case <-l.ready:
		return l.err != nil || l.conn.Context().Err() != nil
	default:
		return false // the connection is still being dialled
	}
}

func newConnPool(ctx context.Context, network connector) *connPool {
	return &connPool{network: network, ctx: ctx, peers: make(map[string]*pooledConn)}
}

// openStream returns a new stream to a member, after writing its first byte. If the connection
// proves dead, it dials once more. After an error nothing was delivered.
func (p *connPool) openStream(ctx context.Context, member, addr string, kind byte) (stream, connection, error) {
	var err error
	for range 2 {
		var l *pooledConn
		if l, err = p.getOrDial(ctx, member, addr); err != nil {
			return nil, nil, err
		}
		var s stream
		if s, err = l.conn.openStream(ctx); err == nil {
			if _, err = s.Write([]byte{kind}); err == nil {
				return s, l.conn, nil
			}
		}
		if ctx.Err() != nil {
			return nil, nil, err
		}
		p.closeAndForget(member, l)
	}
	return nil, nil, err
}

// getOrDial returns an open connection, and dials if there is none. Simultaneous callers share one
// dial.
func (p *connPool) getOrDial(ctx context.Context, member, addr string) (*pooledConn, error) {
	p.mu.Lock()
	if p.closed || p.ctx.Err() != nil {
		p.mu.Unlock()
		return nil, ErrStopped
	}
	l := p.peers[member]
	if l == nil || l.isDead() {
		l = &pooledConn{ready: make(chan struct{})}
		p.peers[member] = l
		p.wg.Go(func() { p.dial(l, member, addr) })
	}
	p.mu.Unlock()
	select {
	case <-l.ready:
		return l, l.err
	case <-ctx.Done():
		return nil, ctx.Err()
	case <-p.ctx.Done():
		return nil, ErrStopped
	}
}

func (p *connPool) dial(l *pooledConn, member, addr string) {
	ctx, cancel := context.WithTimeout(p.ctx, dialTimeout)
	defer cancel()
	conn, err := p.network.dial(ctx, member, addr)
	if err == nil && p.ctx.Err() != nil {
		_ = conn.CloseWithError(closedByUs, "closing")
		err = ErrStopped
	}
	l.conn, l.err = conn, err
	close(l.ready)
	if err == nil {
		// Close the connection when the member stops.
		stop := context.AfterFunc(p.ctx, func() { _ = conn.CloseWithError(closedByUs, "closing") })
		context.AfterFunc(conn.Context(), func() { stop() })
	}
}

func (p *connPool) closeAndForget(member string, l *pooledConn) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.peers[member] == l {
		delete(p.peers, member)
	}
	_ = l.conn.CloseWithError(closedByUs, "no stream")
}

// close waits for dials under way and closes their connections. ctx must have ended.
func (p *connPool) close() {
	p.mu.Lock()
	p.closed = true
	p.mu.Unlock()
	p.wg.Wait()
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, l := range p.peers {
		if l.err == nil {
			_ = l.conn.CloseWithError(closedByUs, "closing")
		}
	}
	clear(p.peers)
}

// streamConn is a stream with the methods of a net.Conn, for Raft.
type streamConn struct {
	stream
	conn   connection
	closed sync.Once
	onEnd  func()
}

func (s *streamConn) LocalAddr() net.Addr  { return s.conn.LocalAddr() }
func (s *streamConn) RemoteAddr() net.Addr { return s.conn.RemoteAddr() }

// Close ends both directions; Close of quic.Stream ends only the sending one.
func (s *streamConn) Close() error {
	var err error
	s.closed.Do(func() {
		s.CancelRead(noReason)
		err = s.stream.Close()
		if s.onEnd != nil {
			s.onEnd()
		}
	})
	return err
}

// Write queues the whole message if flow control allows, so that Raft does not block until the
// packets are sent.
func (s *streamConn) Write(p []byte) (int, error) {
	err := s.TryWriteAll(p)
	if errors.Is(err, quic.ErrWouldBlock) {
		return s.stream.Write(p)
	}
	if err != nil {
		return 0, err
	}
	return len(p), nil
}

// Read returns io.EOF however the other side ended the stream, because Raft logs every other error.
func (s *streamConn) Read(p []byte) (int, error) {
	n, err := s.stream.Read(p)
	if err != nil && isRemoteClosed(err) {
		err = io.EOF
	}
	return n, err
}

// inboundConn is a stream on which another member sends Raft's messages. It may be idle between
// messages, but not within one: Raft's main loop reads a snapshot without a deadline, and does not
// vote meanwhile.
type inboundConn struct {
	*streamConn
	inMessage bool // bytes have come since the last answer; Raft never reads and writes at once
}

func (c *inboundConn) Read(p []byte) (int, error) {
	if c.inMessage {
		_ = c.SetReadDeadline(time.Now().Add(transferTimeout))
		defer c.SetReadDeadline(time.Time{})
	}
	n, err := c.streamConn.Read(p)
	if errors.Is(err, os.ErrDeadlineExceeded) {
		c.CancelRead(noReason) // or Raft would wait again, to drain the message
	}
	c.inMessage = true
	return n, err
}

func (c *inboundConn) Write(p []byte) (int, error) {
	c.inMessage = false
	return c.streamConn.Write(p)
}

func isRemoteClosed(err error) bool {
	return errors.As(err, new(*quic.StreamError)) || errors.As(err, new(*quic.ApplicationError)) ||
		errors.As(err, new(*quic.IdleTimeoutError)) || errors.As(err, new(*quic.StatelessResetError))
}

// raftAddr is the address of a member for Raft's transport: the member's ID. The network address is
// looked up for each dial, so Raft never holds an outdated one.
type raftAddr string

func (raftAddr) Network() string  { return "quic" }
func (a raftAddr) String() string { return string(a) }

// raftLayer is the raft.StreamLayer. It works before Raft starts.
type raftLayer struct {
	id      string
	links   *connPool
	address func(member string) (string, error)
	ready   <-chan struct{} // closed once the local address is available
	inbound chan net.Conn
	open    sync.WaitGroup // accepted connections that Raft's transport has not closed
	once    sync.Once
	closed  chan struct{}
}

var (
	_ raft.StreamLayer           = (*raftLayer)(nil)
	_ raft.ServerAddressProvider = (*raftLayer)(nil)
)

func newRaftLayer(id string, l *connPool, address func(string) (string, error), ready <-chan struct{}) *raftLayer {
	return &raftLayer{
		id: id, links: l, address: address, ready: ready,
		inbound: make(chan net.Conn), closed: make(chan struct{}),
	}
}

// ServerAddr returns the member's ID as its address.
func (r *raftLayer) ServerAddr(id raft.ServerID) (raft.ServerAddress, error) {
	return raft.ServerAddress(id), nil
}

// Dial opens a stream to the member with that ID.
func (r *raftLayer) Dial(member raft.ServerAddress, timeout time.Duration) (net.Conn, error) {
	ctx, cancel := context.WithTimeout(r.links.ctx, timeout)
	defer cancel()
	select {
	case <-r.ready:
	case <-ctx.Done():
		return nil, ctx.Err()
	}
	addr, err := r.address(string(member))
	if err != nil {
		return nil, err
	}
	s, conn, err := r.links.openStream(ctx, string(member), addr, kindRaft)
	if err != nil {
		return nil, err
	}
	return &streamConn{stream: s, conn: conn}, nil
}

// passToTransport passes an accepted stream to Raft's transport, which closes it.
func (r *raftLayer) passToTransport(s stream, conn connection) error {
	r.open.Add(1)
	c := &inboundConn{streamConn: &streamConn{stream: s, conn: conn, onEnd: r.open.Done}}
	select {
	case r.inbound <- c:
		return nil
	case <-r.closed:
	case <-time.After(headerTimeout):
	}
	_ = c.Close()
	return os.ErrDeadlineExceeded
}

// Accept implements net.Listener.
func (r *raftLayer) Accept() (net.Conn, error) {
	select {
	case c := <-r.inbound:
		return c, nil
	case <-r.closed:
		return nil, net.ErrClosed
	}
}

// Close implements net.Listener; it ends Accept only.
func (r *raftLayer) Close() error {
	r.once.Do(func() { close(r.closed) })
	return nil
}

// Addr implements net.Listener.
func (r *raftLayer) Addr() net.Addr { return raftAddr(r.id) }
