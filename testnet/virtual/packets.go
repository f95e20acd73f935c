// Package virtual carries the packets of unmodified nodes and desks in memory, so that they can run
// in a bubble of package testing/synctest. There computing takes no time and waiting costs none, so
// a test is quick and does not depend on the load of the machine. Start at [Packets].
//
// A goroutine that waits for a real socket or for a mutex stops the time of its bubble.
//
// The tests of this package run five parties with Raft and QUIC in one process. A seed draws late
// and sleeping officers, cut lines, and lost leaders and quorums. All clocks skip idle hours
// together, so a day costs about two seconds, and Raft and QUIC never see those hours. Package
// invariants derives the duties a second time. Goroutines are not seeded, so two runs of one seed
// may differ.
package virtual

import (
	"context"
	"net"
	"sync"
	"testing/synctest"
	"time"

	"github.com/quic-go/quic-go/testutils/simnet"
)

// queueSize limits the packets on one line; further ones are lost.
const queueSize = 4096

// DeskIP is the address of the sockets that [Packets.ListenPacket] opens.
var DeskIP = net.IPv4(10, 0, 0, 1)

// Route returns the travel time of a packet, or false if the packet is lost.
type Route func(from, to *net.UDPAddr) (delay time.Duration, arrives bool)

// Packets is a network of UDP sockets. Like UDP it reports no lost packet.
type Packets struct {
	route   Route
	workers sync.WaitGroup

	mu       sync.Mutex
	sockets  map[string]simnet.PacketReceiver // the newest at each address
	lines    map[line]chan flight             // nil after Close
	inFlight int
	desks    int
}

// line holds the packets to one address that have one delay, so that they stay in order.
type line struct {
	to    string
	delay time.Duration
}

type flight struct {
	simnet.Packet
	arrives time.Time
}

// NewPackets returns a network without sockets. The caller must call Close.
func NewPackets(route Route) *Packets {
	return &Packets{route: route, sockets: map[string]simnet.PacketReceiver{}, lines: map[line]chan flight{}}
}

// Listen opens a node's socket. It fits Listen of node.Options.
func (n *Packets) Listen(addr *net.UDPAddr) (net.PacketConn, error) {
	return simnet.NewBlockingSimConn(addr, (*router)(n)), nil
}

// ListenPacket opens a desk's socket. It fits Network of desk.Dialer.
func (n *Packets) ListenPacket(context.Context, string, string) (net.PacketConn, error) {
	n.mu.Lock()
	n.desks++
	port := n.desks
	n.mu.Unlock()
	return n.Listen(&net.UDPAddr{IP: DeskIP, Port: port})
}

// Quiet waits at most a second for a moment without packets on their way, and reports whether it
// came. Until the caller waits again nothing moves, so it may set the clocks of all nodes forward.
func (n *Packets) Quiet() bool {
	for range 500 {
		synctest.Wait()
		n.mu.Lock()
		left := n.inFlight
		n.mu.Unlock()
		if left == 0 {
			return true
		}
		time.Sleep(2 * time.Millisecond)
	}
	return false
}

// Close ends the network's goroutines. Every socket must be closed before.
func (n *Packets) Close() {
	n.mu.Lock()
	for _, queue := range n.lines {
		close(queue)
	}
	n.lines = nil
	n.mu.Unlock()
	n.workers.Wait()
}

// router is Packets as a simnet.Router.
type router Packets

func (r *router) AddNode(addr net.Addr, socket simnet.PacketReceiver) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.sockets[addr.String()] = socket
}

func (r *router) SendPacket(p simnet.Packet) error {
	delay, arrives := r.route(p.From.(*net.UDPAddr), p.To.(*net.UDPAddr))
	l := line{p.To.String(), delay}
	r.mu.Lock()
	defer r.mu.Unlock()
	if !arrives || r.sockets[l.to] == nil || r.lines == nil {
		return nil
	}
	if r.lines[l] == nil {
		queue := make(chan flight, queueSize)
		r.lines[l] = queue
		r.workers.Go(func() { r.deliver(l.to, queue) })
	}
	select {
	case r.lines[l] <- flight{p, time.Now().Add(delay)}:
		r.inFlight++
	default:
	}
	return nil
}

func (r *router) deliver(to string, queue <-chan flight) {
	for p := range queue {
		time.Sleep(time.Until(p.arrives))
		r.mu.Lock()
		socket := r.sockets[to]
		r.mu.Unlock()
		socket.RecvPacket(p.Packet)
		r.mu.Lock()
		r.inFlight--
		r.mu.Unlock()
	}
}
