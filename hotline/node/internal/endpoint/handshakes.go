package endpoint

import (
	"context"
	"errors"
	"net"
	"net/netip"
	"sync"

	"github.com/quic-go/quic-go"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/internal/paths"
)

// Limits on unfinished QUIC handshakes. Each one holds about 28 KB, even if the caller's address is
// spoofed.
const (
	// retryThreshold is the number of pending handshakes above which a new caller must first prove
	// its address (Retry, RFC 9000 section 8.1.2), at the cost of a round trip.
	retryThreshold = 128
	// maxHandshakes limits the pending handshakes. Half of the slots are reserved for known
	// addresses. The largest supported network opens about 500 connections at once.
	maxHandshakes = 1024
	// While fewer than slowStrangers handshakes are pending, unknown addresses also get the long
	// handshake timeout that a narrow line needs. A peer behind NAT has an unknown address at
	// first.
	slowStrangers = 16
	// knownAddresses limits the set of recently accepted addresses. A full set is kept as the
	// previous one while a new set fills.
	knownAddresses = 1024
)

// handshakeLimiter limits the unfinished handshakes on both sockets, so that a flood can neither
// exhaust memory nor lock out known callers.
type handshakeLimiter struct {
	roster Roster
	count  func(event string)

	mu     sync.Mutex
	open   int
	known  map[netip.Addr]bool // addresses of recently accepted callers
	before map[netip.Addr]bool // the previous set of recently accepted addresses
}

// handshakeKey is the context key under which a connection keeps the function that frees its slot.
type handshakeKey struct{}

// attachToTransport makes the transport consult the limiter about each new caller. It must be
// called before the transport listens.
func (l *handshakeLimiter) attachToTransport(t *quic.Transport) {
	t.VerifySourceAddress = func(net.Addr) bool {
		l.mu.Lock()
		defer l.mu.Unlock()
		return l.open >= retryThreshold
	}
	t.ConnContext = l.admitUDP
}

var errTooManyHandshakes = errors.New("too many connections are being opened")

// admitUDP reserves a slot for a handshake over UDP, or refuses the caller.
func (l *handshakeLimiter) admitUDP(ctx context.Context, caller *quic.ClientInfo) (context.Context, error) {
	release, ok := l.reserveSlot(paths.IP(caller.RemoteAddr), caller.AddrVerified)
	if !ok {
		return nil, errTooManyHandshakes
	}
	context.AfterFunc(ctx, release)
	return context.WithValue(ctx, handshakeKey{}, release), nil
}

// admitTCP reserves a slot for a TCP connection and its handshake. TCP has verified the address.
func (l *handshakeLimiter) admitTCP(from netip.Addr) (release func(), ok bool) {
	return l.reserveSlot(from, true)
}

// reserveSlot takes a slot, if there is one for this caller. release is idempotent.
func (l *handshakeLimiter) reserveSlot(from netip.Addr, addrValidated bool) (release func(), ok bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.open >= maxHandshakes || l.open >= maxHandshakes/2 && !(addrValidated && l.isKnownAddress(from)) {
		l.count("crowded")
		return nil, false
	}
	l.open++
	return sync.OnceFunc(func() {
		l.mu.Lock()
		defer l.mu.Unlock()
		l.open--
	}), true
}

// canAllowSlowHandshake reports whether a caller's handshake may take as long as a narrow line
// needs.
func (l *handshakeLimiter) canAllowSlowHandshake(caller net.Addr) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.open < slowStrangers || l.isKnownAddress(paths.IP(caller))
}

// releaseSlot frees the slot of a connection whose handshake has completed.
func (l *handshakeLimiter) releaseSlot(conn *quic.Conn) {
	if release, ok := conn.Context().Value(handshakeKey{}).(func()); ok {
		release()
	}
}

// rememberAddress lets the address of an accepted caller use the reserved slots from now on.
func (l *handshakeLimiter) rememberAddress(caller net.Addr) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.known == nil || len(l.known) == knownAddresses {
		l.known, l.before = map[netip.Addr]bool{}, l.known
	}
	l.known[paths.IP(caller)] = true
}

// isKnownAddress reports whether an address is listed in a current directory or belongs to a caller
// accepted earlier. l.mu must be held.
func (l *handshakeLimiter) isKnownAddress(a netip.Addr) bool {
	if l.known[a] || l.before[a] {
		return true
	}
	return l.roster.HasNode(func(n hotline.Node) bool {
		listed, err := netip.ParseAddrPort(n.Addr)
		return err == nil && listed.Addr().Unmap() == a
	})
}
