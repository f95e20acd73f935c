package transport

import (
	"context"
	"crypto/tls"
	"errors"
	"net"
	"net/url"
	"sync"

	"github.com/quic-go/quic-go"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline/timing"
)

var (
	errWrongKey = errors.New("the key at this address is not the one in the directory")
	errEnough   = errors.New("this handshake only tested the path")
)

// Target is a node to dial, with the settings of the connection.
type Target struct {
	Addr string      // IP:port, the same for UDP and TCP
	Key  keys.Public // the key that the node must prove
	Cert tls.Certificate
	ALPN []string
	QUIC *quic.Config
}

// Dialer opens QUIC connections over any path. It is safe for concurrent use.
type Dialer struct {
	// Wrap, if set before the first dial, wraps the packet socket that QUIC uses on each TCP
	// connection.
	Wrap WrapFunc
	// UDPOnly, if set before the first dial, rules out TCP and the proxy. The addresses of a
	// simulated network must not be dialled on the real one.
	UDPOnly bool
	// NoUDP, if set before the first dial, says why there is no UDP socket. Each dial over UDP
	// fails with it at once, and the other paths are tried.
	NoUDP error

	udp   *quic.Transport
	proxy *url.URL

	ctx    context.Context
	cancel context.CancelFunc
	mu     sync.Mutex // keeps spawn from starting a goroutine once Close waits
	wg     sync.WaitGroup
}

// A WrapFunc returns a socket that filters the packets of another.
type WrapFunc func(net.PacketConn) net.PacketConn

func (wrap WrapFunc) apply(c net.PacketConn) net.PacketConn {
	if wrap == nil {
		return c
	}
	return wrap(c)
}

// NewDialer returns a Dialer that sends UDP packets through udp. proxy is an HTTP proxy with its
// port and any login, or nil. The caller must close the Dialer.
func NewDialer(udp *quic.Transport, proxy *url.URL) *Dialer {
	d := &Dialer{udp: udp, proxy: proxy}
	d.ctx, d.cancel = context.WithCancel(context.Background())
	return d
}

// Kinds returns the transports that the Dialer can use, such as UDP and TCP, best first.
func (d *Dialer) Kinds() []Kind {
	if d.UDPOnly {
		return []Kind{UDP}
	}
	if d.proxy == nil {
		return []Kind{UDP, TCP}
	}
	return []Kind{UDP, TCP, Proxy}
}

// Close ends the connections over TCP and waits for all goroutines. It leaves the UDP transport
// open.
func (d *Dialer) Close() {
	d.mu.Lock()
	d.cancel()
	d.mu.Unlock()
	d.wg.Wait()
}

// startGoroutine runs f in a goroutine that Close waits for. It returns false if the Dialer is
// closed.
func (d *Dialer) startGoroutine(f func()) (started bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.ctx.Err() != nil {
		return false
	}
	d.wg.Go(f)
	return true
}

// Dial connects over the first path on which the node proves its key. The error names the failure
// of each path.
func (d *Dialer) Dial(ctx context.Context, t Target) (*quic.Conn, error) {
	conn, attempts := (&dialRace{dialer: d, target: t, connect: true}).run(ctx, d.Kinds())
	if conn == nil {
		return nil, dialError(attempts)
	}
	return conn, nil
}

// Answers reports whether the node proves its key on some path before ctx ends. It makes no
// connection, and needs no t.Cert.
func (d *Dialer) Answers(ctx context.Context, t Target) bool {
	race := &dialRace{dialer: d, target: t}
	race.run(ctx, d.Kinds())
	return race.winner.Load() != nil
}

// dialTCPOrProxy opens the TCP connection of the path TCP or Proxy.
func (d *Dialer) dialTCPOrProxy(ctx context.Context, kind Kind, addr net.Addr) (net.Conn, error) {
	if kind == Proxy {
		return dialProxy(ctx, d.proxy, addr.String())
	}
	return new(net.Dialer).DialContext(ctx, "tcp", addr.String())
}

// clientTLS returns the settings of a handshake with the node. The handshake calls
// shouldFinishHandshake once the node has proved its key, and is abandoned if that returns false.
func (t Target) clientTLS(shouldFinishHandshake func() bool) *tls.Config {
	tlsConf := keys.ClientTLSFor(t.Cert, t.ALPN, func(shown keys.Public) error {
		if shown != t.Key {
			return errWrongKey
		}
		return nil
	})
	// TLS 1.3 asks for our certificate after it has verified the server's signature and Finished.
	tlsConf.GetClientCertificate = func(*tls.CertificateRequestInfo) (*tls.Certificate, error) {
		if !shouldFinishHandshake() {
			return nil, errEnough
		}
		return &t.Cert, nil
	}
	return tlsConf
}

// dialQUICOverTCP opens a QUIC connection over a TCP connection. Closing either closes the other.
func (d *Dialer) dialQUICOverTCP(ctx context.Context, tcp net.Conn, node net.Addr, tlsConf *tls.Config,
	conf *quic.Config) (*quic.Conn, error) {
	s, packets := newStream(d.ctx, tcp, node), newPacketConn(d.ctx, tcp.LocalAddr())
	transport := &quic.Transport{Conn: d.Wrap.apply(packets)}
	over, end := context.WithCancel(d.ctx) // ends with the QUIC connection
	context.AfterFunc(over, s.close)
	started := d.startGoroutine(func() {
		defer end()
		err := s.run(packets)
		timing.Sleep(over, linger)
		packets.fail(err)
		_ = transport.Close() // fails only for a socket that the transport has opened itself
	})
	if !started {
		end()
		return nil, errors.Join(net.ErrClosed, tcp.Close())
	}
	conn, err := transport.Dial(ctx, s, tlsConf, conf)
	if err != nil {
		if errors.Is(err, quic.ErrTransportClosed) && packets.ctx.Err() != nil {
			err = &streamError{context.Cause(packets.ctx)} // quic-go may have lost the cause
		}
		end()
		return nil, err
	}
	context.AfterFunc(conn.Context(), end)
	return conn, nil
}
