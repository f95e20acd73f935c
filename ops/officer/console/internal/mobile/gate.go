package mobile

import (
	"crypto/tls"
	"errors"
	"maps"
	"net"
	"net/http"
	"net/netip"
	"slices"
	"sync"
	"time"

	"golang.org/x/time/rate"

	"example.org/hotline/hotline/codebook"
)

// gate decides by the address alone who may connect, and how often.
type gate struct {
	networks []netip.Prefix
	now      func() time.Time
	rejected *rejections

	mu         sync.Mutex
	open       int
	handshakes *rate.Limiter
	callers    map[netip.Addr]*caller
}

type caller struct {
	open int
	rate *rate.Limiter
}

func newGate(networks []netip.Prefix, now func() time.Time, rejected *rejections) *gate {
	return &gate{networks: networks, now: now, rejected: rejected, callers: map[netip.Addr]*caller{},
		handshakes: rate.NewLimiter(handshakeRate, maxConnections)}
}

// connect takes a slot for a connection, and returns the function that frees it, or nil.
func (g *gate) connect(from netip.Addr) (release func()) {
	if !slices.ContainsFunc(g.networks, func(n netip.Prefix) bool { return n.Contains(from) }) {
		g.rejected.add(outsideNetworks, from)
		return nil
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	now := g.now()
	if len(g.callers) >= maxAddresses {
		maps.DeleteFunc(g.callers, func(_ netip.Addr, c *caller) bool { return c.open == 0 })
	}
	c := g.callers[from]
	if c == nil {
		c = &caller{rate: rate.NewLimiter(addressRate, addressBurst)}
		g.callers[from] = c
	}
	// The common limit comes last, so that one address cannot use it up.
	if c.open >= maxAddressConnections || g.open >= maxConnections || !c.rate.AllowN(now, 1) ||
		!g.handshakes.AllowN(now, 1) {
		g.rejected.add(overLimit, from)
		return nil
	}
	c.open++
	g.open++
	return sync.OnceFunc(func() {
		g.mu.Lock()
		defer g.mu.Unlock()
		c.open--
		g.open--
	})
}

// allowRequest reports whether a connected address is within its rate.
func (g *gate) allowRequest(from netip.Addr) bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	c := g.callers[from]
	return c != nil && c.rate.AllowN(g.now(), 1)
}

// addressOf returns the IP address of a remote end. An invalid one is in no network.
func addressOf(remote string) netip.Addr {
	at, _ := netip.ParseAddrPort(remote)
	return at.Addr().Unmap().WithZone("")
}

// gatedListener closes the connections that its gate refuses, before a byte of them is read.
type gatedListener struct {
	net.Listener
	gate *gate
}

func (l gatedListener) Accept() (net.Conn, error) {
	for {
		conn, err := l.Listener.Accept()
		if err != nil {
			return nil, err
		}
		if release := l.gate.connect(addressOf(conn.RemoteAddr().String())); release != nil {
			return &gatedConn{Conn: conn, release: release}, nil
		}
		_ = conn.Close()
	}
}

type gatedConn struct {
	net.Conn
	release func()
	// suspected is why the handshake has failed, if it does. It is "" before the caller's first
	// message.
	suspected codebook.Key
}

func (c *gatedConn) Close() error {
	c.release()
	return c.Conn.Close()
}

// noteHello remembers what a caller has offered. After a fitting offer, a browser leaves the
// handshake when it sees the certificate, and not every browser says why.
func noteHello(hello *tls.ClientHelloInfo) (*tls.Config, error) {
	c := hello.Conn.(*gatedConn)
	c.suspected = distrustedSite
	if !slices.Contains(hello.SupportedVersions, tls.VersionTLS13) {
		c.suspected = oldTLS
	}
	return nil, nil
}

// noteFailedHandshake counts a connection that has closed before the end of its handshake. One
// that has sent nothing is no failure: browsers open spare ones.
func (g *gate) noteFailedHandshake(conn net.Conn, state http.ConnState) {
	if state != http.StateClosed {
		return
	}
	secured := conn.(*tls.Conn)
	err := secured.Handshake() // returns the result of the first call
	cause := secured.NetConn().(*gatedConn).suspected
	if _, plain := errors.AsType[tls.RecordHeaderError](err); plain && cause == "" {
		cause = withoutTLS
	}
	if err != nil && cause != "" {
		g.rejected.add(cause, addressOf(conn.RemoteAddr().String()))
	}
}
