package transport

import (
	"bufio"
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"io"
	"net"
	"sync"
	"time"

	"example.org/hotline/hotline/timing"
)

const (
	prefixSize = 2    // bytes of the big-endian length before each packet
	maxPacket  = 1500 // bytes; as a length prefix, the start of HTTP, TLS or SSH exceeds it
	// maxQueued limits the bytes that wait for a TCP connection. Further packets are dropped, as a
	// router would drop them, so that QUIC slows down and a FLASH never waits behind a long queue.
	maxQueued = 64 << 10
	// linger is how long the last packets, which say why a QUIC connection closes, may take to be
	// sent or processed.
	linger = 500 * time.Millisecond
)

var errNotPackets = errors.New("the bytes received are not QUIC packets")

// stream carries the packets of one QUIC connection over one TCP connection. It is also the
// net.Addr of those packets, so a reply finds its way without a lookup.
type stream struct {
	conn    net.Conn
	remote  net.Addr        // of the node or caller, even if conn leads to a proxy
	closing context.Context // ends when the stream is to be closed
	close   context.CancelFunc

	mu     sync.Mutex
	queued []byte        // packets with their prefixes, not yet written
	wake   chan struct{} // tells the writer that queued has grown
}

func newStream(ctx context.Context, conn net.Conn, remote net.Addr) *stream {
	s := &stream{conn: conn, remote: remote, wake: make(chan struct{}, 1)}
	s.closing, s.close = context.WithCancel(ctx)
	limitSendQueue(conn)
	return s
}

func (s *stream) Network() string { return string(TCP) }
func (s *stream) String() string  { return s.remote.String() }

// queuePacket queues a packet, or drops it if the queue is full. It never blocks, because one
// goroutine of a QUIC server writes to all callers.
func (s *stream) queuePacket(p []byte) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.queued)+prefixSize+len(p) > maxQueued {
		return
	}
	s.queued = append(binary.BigEndian.AppendUint16(s.queued, uint16(len(p))), p...)
	timing.Wake(s.wake)
}

// run moves packets in both directions until the TCP connection ends or the stream is closed. It
// closes the TCP connection and returns the error that ended reading.
func (s *stream) run(incoming *packetConn) error {
	defer s.conn.Close()
	// Setting a deadline fails only on a closed connection.
	defer context.AfterFunc(s.closing, func() { _ = s.conn.SetDeadline(time.Now().Add(linger)) })()
	var writer sync.WaitGroup
	writer.Go(s.writeLoop)
	err := readPackets(s.conn, func(p []byte) { incoming.deliverToQUIC(p, s) })
	s.close()
	writer.Wait()
	return err
}

// writeLoop writes the queued packets. When the stream closes it writes the rest, and then ends
// only our direction: closing both with unread data would reset the connection and lose the rest.
func (s *stream) writeLoop() {
	defer s.close()
	var batch []byte
	for last := false; !last; {
		select {
		case <-s.wake:
		case <-s.closing.Done():
			last = true
		}
		s.mu.Lock()
		batch, s.queued = s.queued, batch[:0]
		s.mu.Unlock()
		if _, err := s.conn.Write(batch); err != nil {
			return
		}
	}
	if tcp, ok := s.conn.(*net.TCPConn); ok {
		_ = tcp.CloseWrite() // the connection is closed next in any case
	}
}

// readPackets calls deliver for each packet in r, until an error. deliver must not keep its
// argument.
func readPackets(r io.Reader, deliver func([]byte)) error {
	in := bufio.NewReader(r)
	buf := make([]byte, maxPacket)
	for {
		if _, err := io.ReadFull(in, buf[:prefixSize]); err != nil {
			return err
		}
		size := int(binary.BigEndian.Uint16(buf))
		if size == 0 || size > maxPacket {
			return errNotPackets
		}
		if _, err := io.ReadFull(in, buf[:size]); err != nil {
			return err
		}
		deliver(buf[:size])
	}
}

// packetConn presents any number of streams to QUIC as one net.PacketConn. It has no deadlines, so
// it must be closed before its quic.Transport.
type packetConn struct {
	local    net.Addr
	incoming chan packet
	ctx      context.Context // ends when the socket fails; ReadFrom then returns its cause
	fail     context.CancelCauseFunc
}

type packet struct {
	data []byte
	from *stream
}

func newPacketConn(ctx context.Context, local net.Addr) *packetConn {
	c := &packetConn{local: local, incoming: make(chan packet)}
	c.ctx, c.fail = context.WithCancelCause(ctx)
	return c
}

// deliverToQUIC waits until QUIC takes a packet. Waiting streams take turns, so a flood on one of
// them slows only its own sender.
func (c *packetConn) deliverToQUIC(p []byte, from *stream) {
	select {
	case c.incoming <- packet{bytes.Clone(p), from}:
	case <-c.ctx.Done():
	}
}

func (c *packetConn) ReadFrom(b []byte) (int, net.Addr, error) {
	select {
	case p := <-c.incoming:
		return copy(b, p.data), p.from, nil
	case <-c.ctx.Done():
		return 0, nil, &streamError{context.Cause(c.ctx)}
	}
}

func (c *packetConn) WriteTo(p []byte, to net.Addr) (int, error) {
	s, ok := to.(*stream)
	if !ok || len(p) > maxPacket {
		return 0, errors.ErrUnsupported
	}
	s.queuePacket(p)
	return len(p), nil
}

func (c *packetConn) Close() error {
	c.fail(net.ErrClosed)
	return nil
}

func (c *packetConn) LocalAddr() net.Addr              { return c.local }
func (c *packetConn) SetDeadline(time.Time) error      { return errors.ErrUnsupported }
func (c *packetConn) SetReadDeadline(time.Time) error  { return errors.ErrUnsupported }
func (c *packetConn) SetWriteDeadline(time.Time) error { return errors.ErrUnsupported }

// SetReadBuffer does nothing, since TCP sizes its own buffers. Without it quic-go prints a warning.
func (c *packetConn) SetReadBuffer(int) error { return nil }

// SetWriteBuffer does nothing, like SetReadBuffer.
func (c *packetConn) SetWriteBuffer(int) error { return nil }

// streamError is the end of a TCP connection. It is not a net.Error, because quic-go would read
// again and again after one that calls itself temporary.
type streamError struct{ cause error }

func (e *streamError) Error() string { return "the TCP connection has ended: " + e.cause.Error() }
func (e *streamError) Unwrap() error { return e.cause }
