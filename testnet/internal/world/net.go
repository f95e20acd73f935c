package world

import (
	"net"
	"sync"
	"time"

	"example.org/hotline/testnet/virtual"
)

// latency is the travel time of a packet.
const latency = 15 * time.Millisecond

// packets is the network of a world. Addresses are 10.0.PARTY.NODE. A test can cut the line between
// two parties, and silence a single address.
type packets struct {
	*virtual.Packets
	mu   sync.Mutex
	cut  map[[2]byte]bool
	mute map[string]bool
}

func newPackets() *packets {
	n := &packets{cut: map[[2]byte]bool{}, mute: map[string]bool{}}
	n.Packets = virtual.NewPackets(n.route)
	return n
}

func (n *packets) route(from, to *net.UDPAddr) (time.Duration, bool) {
	n.mu.Lock()
	defer n.mu.Unlock()
	return latency, !n.mute[to.String()] && !n.mute[from.String()] && !n.cut[between(partyOf(from), partyOf(to))]
}

func partyOf(a *net.UDPAddr) byte { return a.IP.To4()[2] }

func between(a, b byte) [2]byte { return [2]byte{min(a, b), max(a, b)} }

// Sever cuts the line between two parties, or repairs it.
func (n *packets) Sever(a, b byte, cut bool) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.cut[between(a, b)] = cut
}

func (n *packets) Severed(a, b byte) bool {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.cut[between(a, b)]
}

// silence drops all packets to and from an address while mute is true.
func (n *packets) silence(addr string, mute bool) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.mute[addr] = mute
}
