package paths

import (
	"context"
	"crypto/tls"
	"errors"
	"net"
	"net/url"
	"sync"
	"sync/atomic"
	"time"

	"github.com/quic-go/quic-go"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline/sleep"
)

// headStart is how long a path is tried alone before the next one is tried too.
const headStart = 300 * time.Millisecond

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
	udp   *quic.Transport
	proxy *url.URL

	ctx    context.Context
	cancel context.CancelFunc
	mu     sync.Mutex // orders spawn and Close
	wg     sync.WaitGroup
}

// NewDialer returns a Dialer that sends UDP packets through udp. proxy is an HTTP proxy with its
// port and any login, or nil. The caller must close the Dialer.
func NewDialer(udp *quic.Transport, proxy *url.URL) *Dialer {
	d := &Dialer{udp: udp, proxy: proxy}
	d.ctx, d.cancel = context.WithCancel(context.Background())
	return d
}

// Kinds returns the Dialer's paths, best first.
func (d *Dialer) Kinds() []Kind {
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

// spawn runs f in a goroutine that Close waits for. It returns false if the Dialer is closed.
func (d *Dialer) spawn(f func()) bool {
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
	conn, attempts := d.race(ctx, t, d.Kinds(), true)
	if conn == nil {
		return nil, dialError(attempts)
	}
	return conn, nil
}

var (
	errWrongKey = errors.New("the key at this address is not the one in the directory")
	errEnough   = errors.New("this handshake only tested the path")
)

// race tries the paths in order, each after headStart or as soon as the one before has failed. It
// returns the outcomes in that order, ending with the path that worked, if there is one.
//
// The race is decided when the node has proved its key, before we show ours. Only the winner goes
// on, since the node would take a second connection for the replacement of the first. Unless
// connect is set the winner stops there too, which tests a path without disturbing any connection.
func (d *Dialer) race(ctx context.Context, t Target, kinds []Kind, connect bool) (*quic.Conn, []attempt) {
	var (
		wg       sync.WaitGroup
		winner   atomic.Int32 // one more than the index of the winner
		won      *quic.Conn
		attempts = make([]attempt, 0, len(kinds))
	)
	undecided, decide := context.WithCancel(ctx)
	defer decide()
	for i, kind := range kinds {
		attempts = append(attempts, attempt{kind: kind})
		outcome := &attempts[i]
		trying, abandon := context.WithCancel(ctx)
		isWinner := func() bool { return winner.Load() == int32(i+1) }
		context.AfterFunc(undecided, func() {
			if !isWinner() {
				abandon()
			}
		})
		claim := func() bool {
			winner.CompareAndSwap(0, int32(i+1))
			decide()
			return connect && isWinner()
		}
		wg.Go(func() {
			defer abandon()
			conn, err := d.dialPath(trying, t, kind, claim)
			switch {
			case err == nil:
				won = conn
			case connect || !isWinner():
				outcome.failure = classify(err)
			}
		})
		if i < len(kinds)-1 {
			sleep.For(trying, headStart)
		}
		if undecided.Err() != nil {
			break
		}
	}
	wg.Wait()
	if n := winner.Load(); n > 0 {
		attempts = attempts[:n]
	}
	return won, attempts
}

// dialPath dials over one path. It calls proceed once the node has proved its key, and abandons the
// handshake if that returns false.
func (d *Dialer) dialPath(ctx context.Context, t Target, kind Kind, proceed func() bool) (*quic.Conn, error) {
	tlsConf := keys.ClientTLSFor(t.Cert, t.ALPN, func(shown keys.Public) error {
		if shown != t.Key {
			return errWrongKey
		}
		return nil
	})
	// TLS 1.3 asks for our certificate after it has verified the server's signature and Finished.
	tlsConf.GetClientCertificate = func(*tls.CertificateRequestInfo) (*tls.Certificate, error) {
		if !proceed() {
			return nil, errEnough
		}
		return &t.Cert, nil
	}
	addr, err := net.ResolveUDPAddr("udp", t.Addr)
	if err != nil {
		return nil, err
	}
	var tcp net.Conn
	switch kind {
	case UDP:
		return d.udp.Dial(ctx, addr, tlsConf, t.QUIC)
	case TCP:
		tcp, err = new(net.Dialer).DialContext(ctx, "tcp", addr.String())
	case Proxy:
		tcp, err = dialProxy(ctx, d.proxy, addr.String())
	}
	if err != nil {
		return nil, err
	}
	return d.dialOver(ctx, tcp, tlsConf, t.QUIC)
}

// dialOver opens a QUIC connection over a TCP connection. The two end together.
func (d *Dialer) dialOver(ctx context.Context, tcp net.Conn, tlsConf *tls.Config,
	conf *quic.Config) (*quic.Conn, error) {
	s, packets := newStream(d.ctx, tcp), newPacketConn(d.ctx, tcp.LocalAddr())
	transport := &quic.Transport{Conn: packets}
	over, end := context.WithCancel(d.ctx) // ends with the QUIC connection
	context.AfterFunc(over, s.close)
	started := d.spawn(func() {
		defer end()
		err := s.run(packets)
		sleep.For(over, linger)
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
