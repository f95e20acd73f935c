package transport

import (
	"context"
	"crypto/tls"
	"errors"
	"net"
	"net/netip"
	"sync"
	"time"

	"github.com/quic-go/quic-go"

	"example.org/hotline/hotline/timing"
)

const (
	// firstPacketTimeout is how long a caller may take to begin its QUIC handshake. From then on
	// QUIC's own timeouts apply, as they do over UDP.
	firstPacketTimeout = 10 * time.Second
	// acceptPause is the pause after a failed accept, such as when file descriptors run out.
	acceptPause = 100 * time.Millisecond
)

// An AdmitFunc decides whether a caller may begin a handshake. If so, release is called when the
// handshake has succeeded or the caller has gone; it must be idempotent.
type AdmitFunc func(from netip.Addr) (release func(), ok bool)

// Listener accepts QUIC connections over TCP. Each TCP connection carries one QUIC connection, and
// the two end together.
type Listener struct {
	tcp       net.Listener
	admit     AdmitFunc
	packets   *packetConn
	transport *quic.Transport
	quic      *quic.Listener
	wg        sync.WaitGroup

	mu      sync.Mutex
	callers map[*stream]*caller
}

// caller is the state of one accepted TCP connection.
type caller struct {
	release func()
	mute    *time.Timer // closes the stream if no handshake begins in time

	// Guarded by Listener.mu.
	begun context.Context // ends with the QUIC connection; nil until its handshake begins
	conn  *quic.Conn      // nil until the handshake is complete
}

// Listen serves QUIC on the connections that tcp accepts. wrap may be nil. Closing the Listener
// closes tcp.
func Listen(tcp net.Listener, admit AdmitFunc, wrap WrapFunc, tlsConf *tls.Config,
	conf *quic.Config) (*Listener, error) {
	l := &Listener{tcp: tcp, admit: admit, callers: map[*stream]*caller{},
		packets: newPacketConn(context.Background(), tcp.Addr())}
	l.transport = &quic.Transport{Conn: wrap.apply(l.packets), ConnContext: l.bindHandshakeToTCP,
		DisableVersionNegotiationPackets: true}
	var err error
	if l.quic, err = l.transport.Listen(tlsConf, conf); err != nil {
		l.Close()
		return nil, err
	}
	l.wg.Go(l.acceptStreams)
	return l, nil
}

func (l *Listener) acceptStreams() {
	for {
		conn, err := l.tcp.Accept()
		if err != nil {
			if !timing.Sleep(l.packets.ctx, acceptPause) {
				return
			}
			continue
		}
		release, ok := l.admit(IP(conn.RemoteAddr()))
		if !ok {
			_ = conn.Close()
			continue
		}
		l.wg.Go(func() { l.serveStream(newStream(l.packets.ctx, conn, conn.RemoteAddr()), release) })
	}
}

// serveStream carries the packets of one TCP connection until it ends, and then closes its QUIC
// connection.
func (l *Listener) serveStream(s *stream, release func()) {
	defer release()
	c := &caller{release: release, mute: time.AfterFunc(firstPacketTimeout, s.close)}
	defer c.mute.Stop()
	l.mu.Lock()
	l.callers[s] = c
	l.mu.Unlock()
	_ = s.run(l.packets) // a caller may hang up at any time
	l.mu.Lock()
	delete(l.callers, s)
	begun, conn := c.begun, c.conn
	l.mu.Unlock()
	if conn != nil {
		timing.Sleep(conn.Context(), linger)
		_ = conn.CloseWithError(0, "")
	}
	if begun != nil {
		// An abandoned handshake holds memory until it times out, so its slot is not released
		// before then.
		select {
		case <-begun.Done():
		case <-l.packets.ctx.Done():
		}
	}
}

var errSecondHandshake = errors.New("a TCP connection carries only one QUIC connection")

// bindHandshakeToTCP ties a new QUIC connection to the TCP connection that carries it: only one
// handshake is allowed there, and the TCP connection closes with it.
func (l *Listener) bindHandshakeToTCP(ctx context.Context, info *quic.ClientInfo) (context.Context, error) {
	s, _ := info.RemoteAddr.(*stream)
	l.mu.Lock()
	defer l.mu.Unlock()
	c := l.callers[s]
	if c == nil || c.begun != nil {
		return nil, errSecondHandshake
	}
	c.begun = ctx
	c.mute.Stop()
	context.AfterFunc(ctx, s.close)
	return context.WithValue(ctx, streamKey{}, s), nil
}

// streamKey is the context key under which a QUIC connection keeps the stream on which it began.
type streamKey struct{}

// Accept returns the next connection whose handshake is complete.
func (l *Listener) Accept(ctx context.Context) (*quic.Conn, error) {
	for {
		conn, err := l.quic.Accept(ctx)
		if err != nil {
			return nil, err
		}
		s, _ := conn.Context().Value(streamKey{}).(*stream)
		l.mu.Lock()
		c := l.callers[s]
		if c != nil {
			c.conn = conn
		}
		l.mu.Unlock()
		if c != nil {
			c.release()
			return conn, nil
		}
		_ = conn.CloseWithError(0, "") // the caller has hung up already
	}
}

// Close ends all connections and waits for their goroutines.
func (l *Listener) Close() {
	// Errors from closing are ignored, since the sockets are never used again.
	_ = l.packets.Close()
	_ = l.tcp.Close()
	_ = l.transport.Close()
	l.wg.Wait()
}

// IP returns the IP address in the remote address of a connection on any path.
func IP(a net.Addr) netip.Addr {
	switch a := a.(type) {
	case *net.UDPAddr:
		return a.AddrPort().Addr().Unmap()
	case *net.TCPAddr:
		return a.AddrPort().Addr().Unmap()
	case *stream:
		return IP(a.remote)
	}
	return netip.Addr{}
}

// OverTCP reports whether the packets of a connection travel over TCP, with or without a proxy.
func OverTCP(conn *quic.Conn) bool {
	_, ok := conn.RemoteAddr().(*stream)
	return ok
}
