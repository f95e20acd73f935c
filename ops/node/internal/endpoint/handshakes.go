package endpoint

import (
	"context"
	"errors"
	"net"
	"net/netip"
	"sync"

	"github.com/quic-go/quic-go"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/transport"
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
	// maxOverTCP limits the pending handshakes over TCP, where an idle connection holds a slot at
	// no cost. Strangers get maxStrangersOverTCP of them. Both leave unreserved slots for UDP.
	maxOverTCP          = 384
	maxStrangersOverTCP = 256
	// maxPerSource limits the pending handshakes of one source, and maxPerKnownSource those of a
	// known address, behind which may be many nodes.
	maxPerSource      = 32
	maxPerKnownSource = 128
	// While fewer than slowStrangers handshakes are pending, unknown addresses also get the long
	// handshake timeout that a narrow line needs. A peer behind NAT has an unknown address at
	// first.
	slowStrangers = 16
	// knownAddresses limits the set of recently accepted addresses. A full set is kept as the
	// previous one while a new set fills.
	knownAddresses = 1024
)

// handshakeLimiter limits the unfinished handshakes on both sockets, so that a flood can neither
// exhaust memory nor lock out known callers, and one source can lock out nobody else.
type handshakeLimiter struct {
	roster admitter
	count  func(event string)

	mu       sync.Mutex
	open     int
	overTCP  int
	bySource map[source]int      // only handshakes whose address is validated
	known    map[netip.Addr]bool // addresses of recently accepted callers
	before   map[netip.Addr]bool // the previous set of recently accepted addresses
}

// source is an IPv4 address or an IPv6 /64, on one transport. The transports count separately, so
// that idle TCP connections from behind a NAT leave UDP to the officers there.
type source struct {
	network netip.Prefix
	tcp     bool
}

func sourceOf(a netip.Addr, tcp bool) source {
	network, _ := a.Prefix(min(a.BitLen(), 64)) // the length is within range
	return source{network, tcp}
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
	release, ok := l.reserveSlot(transport.IP(caller.RemoteAddr), false, caller.AddrVerified)
	if !ok {
		return nil, errTooManyHandshakes
	}
	context.AfterFunc(ctx, release)
	return context.WithValue(ctx, handshakeKey{}, release), nil
}

// admitTCP reserves a slot for a TCP connection and its handshake. TCP has verified the address.
func (l *handshakeLimiter) admitTCP(from netip.Addr) (release func(), ok bool) {
	return l.reserveSlot(from, true, true)
}

// reserveSlot takes a slot, if there is one for this caller. release is idempotent.
//
// An address that is not validated counts towards no source, or anyone could use up an officer's
// slots by spoofing. retryThreshold limits such handshakes.
func (l *handshakeLimiter) reserveSlot(from netip.Addr, tcp, addrValidated bool) (release func(), ok bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	src := sourceOf(from, tcp)
	fits := func(all, overTCP, perSource int) bool {
		return l.open < all && (!tcp || l.overTCP < overTCP) && (!addrValidated || l.bySource[src] < perSource)
	}
	if !fits(maxHandshakes/2, maxStrangersOverTCP, maxPerSource) &&
		!(addrValidated && fits(maxHandshakes, maxOverTCP, maxPerKnownSource) && l.isKnownAddress(from)) {
		l.count("crowded")
		return nil, false
	}
	l.addToCounts(src, addrValidated, 1)
	return sync.OnceFunc(func() {
		l.mu.Lock()
		defer l.mu.Unlock()
		l.addToCounts(src, addrValidated, -1)
	}), true
}

// addToCounts counts n more handshakes of a source. l.mu must be held.
func (l *handshakeLimiter) addToCounts(src source, addrValidated bool, n int) {
	l.open += n
	if src.tcp {
		l.overTCP += n
	}
	if !addrValidated {
		return
	}
	if l.bySource == nil {
		l.bySource = map[source]int{}
	}
	if l.bySource[src] += n; l.bySource[src] == 0 {
		delete(l.bySource, src)
	}
}

// canAllowSlowHandshake reports whether a caller's handshake may take as long as a narrow line
// needs.
func (l *handshakeLimiter) canAllowSlowHandshake(caller net.Addr) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.open < slowStrangers || l.isKnownAddress(transport.IP(caller))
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
	l.known[transport.IP(caller)] = true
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
