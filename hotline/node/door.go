package node

import (
	"context"
	"errors"
	"net"
	"net/netip"
	"slices"
	"sync"

	"github.com/quic-go/quic-go"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/link"
)

// Bounds of unfinished QUIC handshakes. Each holds some 28 KB until its end, even if the caller's
// address is forged.
const (
	// freeHandshakes is the number under way from which a new caller must first prove its address
	// (Retry, RFC 9000 section 8.1.2). The proof costs the caller a round trip.
	freeHandshakes = 128
	// maxHandshakes is the highest number under way. Half of them are reserved for known addresses.
	// The largest network opens some 500 at once.
	maxHandshakes = 1024
	// knownAddresses is the least number of addresses that are remembered; the most is twice as
	// many.
	knownAddresses = 1024
)

// door bounds the unfinished handshakes on the node's socket.
type door struct {
	roster *rosterBox
	count  func(event string)

	mu     sync.Mutex
	open   int
	known  map[netip.Addr]bool // newest addresses of accepted callers
	before map[netip.Addr]bool // earlier addresses of accepted callers
}

// handshake is one place at the door.
type handshake struct {
	d    *door
	once sync.Once
}

type handshakeKey struct{}

// guard makes a transport ask the door about each new caller. The transport must not listen yet.
func (d *door) guard(t *quic.Transport) {
	t.VerifySourceAddress = func(net.Addr) bool {
		d.mu.Lock()
		defer d.mu.Unlock()
		return d.open >= freeHandshakes
	}
	t.ConnContext = d.enter
}

var errCrowded = errors.New("too many connections are being opened")

// enter takes a place for a handshake, or refuses the caller.
func (d *door) enter(ctx context.Context, caller *quic.ClientInfo) (context.Context, error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.open >= maxHandshakes ||
		d.open >= maxHandshakes/2 && !(caller.AddrVerified && d.knows(addressOf(caller.RemoteAddr))) {
		d.count("crowded")
		return nil, errCrowded
	}
	d.open++
	h := &handshake{d: d}
	context.AfterFunc(ctx, h.end)
	return context.WithValue(ctx, handshakeKey{}, h), nil
}

// end gives the place back once.
func (h *handshake) end() {
	h.once.Do(func() {
		h.d.mu.Lock()
		defer h.d.mu.Unlock()
		h.d.open--
	})
}

// opened ends the handshake of a connection.
func (d *door) opened(conn *quic.Conn) {
	if h, ok := conn.Context().Value(handshakeKey{}).(*handshake); ok {
		h.end()
	}
}

// remember makes the address of an accepted caller a known one.
func (d *door) remember(caller net.Addr) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.known == nil || len(d.known) == knownAddresses {
		d.known, d.before = map[netip.Addr]bool{}, d.known
	}
	d.known[addressOf(caller)] = true
}

// knows reports whether an address is in a directory in force, or belongs to an accepted caller.
// d.mu is held.
func (d *door) knows(a netip.Addr) bool {
	if d.known[a] || d.before[a] {
		return true
	}
	at := func(n hotline.Node) bool {
		listed, err := netip.ParseAddrPort(n.Addr)
		return err == nil && listed.Addr().Unmap() == a
	}
	r := d.roster.get()
	for _, n := range r.nodes {
		if at(n) {
			return true
		}
	}
	return slices.ContainsFunc(r.peers, func(p link.Peer) bool { return slices.ContainsFunc(p.Nodes, at) })
}

// addressOf returns the IP address of a UDP address, and the zero Addr for any other type.
func addressOf(a net.Addr) netip.Addr {
	udp, ok := a.(*net.UDPAddr)
	if !ok {
		return netip.Addr{}
	}
	return udp.AddrPort().Addr().Unmap()
}
