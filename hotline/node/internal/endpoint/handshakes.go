package endpoint

import (
	"context"
	"errors"
	"net"
	"net/netip"
	"sync"

	"github.com/quic-go/quic-go"

	"example.org/hotline/hotline"
)

// Bounds of unfinished QUIC handshakes. Each holds some 28 KB until its end, even if the caller's
// address is forged.
const (
	// retryThreshold is the number under way from which a new caller must first prove its address
	// (Retry, RFC 9000 section 8.1.2). The proof costs the caller a round trip.
	retryThreshold = 128
	// maxHandshakes is the highest number under way. Half of them are reserved for known addresses.
	// The largest network opens some 500 at once.
	maxHandshakes = 1024
	// knownAddresses is the least number of addresses that are remembered; the most is twice as
	// many.
	knownAddresses = 1024
)

// door bounds the unfinished handshakes on the node's socket.
type handshakeLimiter struct {
	roster Roster
	count  func(event string)

	mu     sync.Mutex
	open   int
	known  map[netip.Addr]bool // newest addresses of accepted callers
	before map[netip.Addr]bool // earlier addresses of accepted callers
}

// handshake is one place at the door.
type handshake struct {
	l    *handshakeLimiter
	once sync.Once
}

type handshakeKey struct{}

// install makes a transport ask the door about each new caller. The transport must not listen yet.
func (l *handshakeLimiter) install(t *quic.Transport) {
	t.VerifySourceAddress = func(net.Addr) bool {
		l.mu.Lock()
		defer l.mu.Unlock()
		return l.open >= retryThreshold
	}
	t.ConnContext = l.admit
}

var errTooManyHandshakes = errors.New("too many connections are being opened")

// admit takes a place for a handshake, or refuses the caller.
func (l *handshakeLimiter) admit(ctx context.Context, caller *quic.ClientInfo) (context.Context, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.open >= maxHandshakes ||
		l.open >= maxHandshakes/2 && !(caller.AddrVerified && l.isKnown(ipOf(caller.RemoteAddr))) {
		l.count("crowded")
		return nil, errTooManyHandshakes
	}
	l.open++
	h := &handshake{l: l}
	context.AfterFunc(ctx, h.release)
	return context.WithValue(ctx, handshakeKey{}, h), nil
}

// release gives the place back once.
func (h *handshake) release() {
	h.once.Do(func() {
		h.l.mu.Lock()
		defer h.l.mu.Unlock()
		h.l.open--
	})
}

// finish ends the handshake of a connection.
func (l *handshakeLimiter) finish(conn *quic.Conn) {
	if h, ok := conn.Context().Value(handshakeKey{}).(*handshake); ok {
		h.release()
	}
}

// remember makes the address of an accepted caller a known one.
func (l *handshakeLimiter) remember(caller net.Addr) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.known == nil || len(l.known) == knownAddresses {
		l.known, l.before = map[netip.Addr]bool{}, l.known
	}
	l.known[ipOf(caller)] = true
}

// isKnown reports whether an address is in a directory in force, or belongs to an accepted caller.
// l.mu is held.
func (l *handshakeLimiter) isKnown(a netip.Addr) bool {
	if l.known[a] || l.before[a] {
		return true
	}
	return l.roster.HasNode(func(n hotline.Node) bool {
		listed, err := netip.ParseAddrPort(n.Addr)
		return err == nil && listed.Addr().Unmap() == a
	})
}

// ipOf returns the IP address of a UDP address, and the zero Addr for any other type.
func ipOf(a net.Addr) netip.Addr {
	udp, ok := a.(*net.UDPAddr)
	if !ok {
		return netip.Addr{}
	}
	return udp.AddrPort().Addr().Unmap()
}
