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
// two parties, or between one node and a party, and silence a single address.
type packets struct {
	*virtual.Packets
	mu   sync.Mutex
	cut  map[[2]byte]bool
	mute map[string]bool
	lost map[uplink]bool
}

// uplink is the way between the node at an address and a party.
type uplink struct {
	node  string
	party byte
}

func newPackets() *packets {
	n := &packets{cut: map[[2]byte]bool{}, mute: map[string]bool{}, lost: map[uplink]bool{}}
	n.Packets = virtual.NewPackets(n.route)
	return n
}

func (n *packets) route(from, to *net.UDPAddr) (time.Duration, bool) {
	n.mu.Lock()
	defer n.mu.Unlock()
	reaches := func(a, b *net.UDPAddr) bool { return !n.mute[a.String()] && !n.lost[uplink{a.String(), partyOf(b)}] }
	return latency, reaches(from, to) && reaches(to, from) && !n.cut[between(partyOf(from), partyOf(to))]
}

func partyOf(a *net.UDPAddr) byte { return a.IP.To4()[2] }

func between(a, b byte) [2]byte { return [2]byte{min(a, b), max(a, b)} }

// Sever cuts the line between two parties, or repairs it.
func (n *packets) Sever(a, b byte, cut bool) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.cut[between(a, b)] = cut
}

// SeverNode cuts one node off from another party, or repairs that.
func (n *packets) SeverNode(s *Seat, from *Party, cut bool) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.lost[uplink{s.Config.Listen, from.Subnet}] = cut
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
