package network

import (
	"errors"
	"fmt"
	"net"
	"net/netip"
	"slices"
	"sync"
	"time"
)

// UDPProxies stand in front of a network's nodes; the directory lists the proxy's address
// instead of the node's. A node sends from the port on which it listens, so a proxy knows the
// sender and can drop traffic between two nodes in one direction.
type UDPProxies struct {
	delay time.Duration // of each datagram

	mu    sync.RWMutex
	nodes map[netip.AddrPort]*Node   // each node, by the address that it sends from
	cut   map[[2]*Node]bool          // pairs of sender and receiver whose datagrams are dropped
	far   map[[2]*Node]time.Duration // the further delay from a sender to a receiver
	all   []*udpProxy
}

// udpProxy passes the datagrams of one node.
type udpProxy struct {
	of     *UDPProxies
	node   *Node
	inside netip.AddrPort
	public *net.UDPConn
	wg     sync.WaitGroup

	mu     sync.Mutex
	closed bool
	flows  map[netip.AddrPort]*net.UDPConn // sockets towards the node, by the sender's address
}

// Limits of one proxy.
const (
	maxFlows    = 4096      // senders to one node; datagrams of further ones are dropped
	maxDatagram = 64 << 10  // size limit of a datagram, in bytes
	proxyBuffer = 512 << 10 // size of each socket buffer, in bytes
	maxDelayed  = 4096      // datagrams that wait for their delay in one direction; more are dropped
)

// NewUDPProxies returns an empty set of proxies that hold back each datagram for delay.
func NewUDPProxies(delay time.Duration) *UDPProxies {
	return &UDPProxies{delay: delay, nodes: map[netip.AddrPort]*Node{}, cut: map[[2]*Node]bool{},
		far: map[[2]*Node]time.Duration{}}
}

// Add puts a proxy in front of a node and returns the address on which it listens.
func (r *UDPProxies) Add(n *Node) (string, error) { return r.addAt(n, Loopback) }

func (r *UDPProxies) addAt(n *Node, at *net.UDPAddr) (string, error) {
	inside, err := netip.ParseAddrPort(n.listen)
	if err != nil {
		return "", fmt.Errorf("relay: %w", err)
	}
	public, err := net.ListenUDP("udp", at)
	if err != nil {
		return "", fmt.Errorf("relay: %w", err)
	}
	x := &udpProxy{of: r, node: n, inside: inside, public: public, flows: map[netip.AddrPort]*net.UDPConn{}}
	for _, set := range []func(int) error{public.SetReadBuffer, public.SetWriteBuffer} {
		_ = set(proxyBuffer) // If this fails, the system's default buffer size works too.
	}
	r.mu.Lock()
	r.nodes[inside] = n
	r.all = append(r.all, x)
	r.mu.Unlock()
	x.wg.Go(x.forwardToNode)
	return public.LocalAddr().String(), nil
}

// AddServer is Add for a server that is no node.
func (r *UDPProxies) AddServer(addr string) (string, error) { return r.Add(&Node{listen: addr}) }

// Close stops every proxy and waits for its goroutines. It does nothing on a nil receiver.
func (r *UDPProxies) Close() error {
	if r == nil {
		return nil
	}
	r.mu.RLock()
	list := r.all
	r.mu.RUnlock()
	var errs []error
	for _, x := range list {
		errs = append(errs, x.public.Close())
		x.mu.Lock()
		x.closed = true
		for _, f := range x.flows {
			errs = append(errs, f.Close())
		}
		x.mu.Unlock()
		x.wg.Wait()
	}
	return errors.Join(errs...)
}

// way reports how long datagrams take from one node to another, and whether they may pass. A nil
// sender stands for an officer, who is never cut off.
func (r *UDPProxies) way(from, to *Node) (delay time.Duration, isOpen bool) {
	r.mu.RLock()
	defer r.mu.RUnlock()
	return r.delay + r.far[[2]*Node{from, to}], from == nil || !r.cut[[2]*Node{from, to}]
}

func (r *UDPProxies) nodeByAddress(a netip.AddrPort) *Node {
	r.mu.RLock()
	defer r.mu.RUnlock()
	return r.nodes[a]
}

// readDatagrams calls use with each datagram until the socket is closed. Any other error only means
// that an earlier datagram was undeliverable.
func readDatagrams(c *net.UDPConn, use func(b []byte, from netip.AddrPort)) {
	for b := make([]byte, maxDatagram); ; {
		switch n, from, err := c.ReadFromUDPAddrPort(b); {
		case err == nil:
			use(b[:n], from)
		case errors.Is(err, net.ErrClosed):
			return
		}
	}
}

// forwardToNode passes datagrams to the node until the proxy is closed.
func (x *udpProxy) forwardToNode() {
	lines := delayLines{wg: &x.wg}
	defer lines.close()
	readDatagrams(x.public, func(b []byte, from netip.AddrPort) {
		from = netip.AddrPortFrom(from.Addr().Unmap(), from.Port())
		flow := x.socketFor(from)
		if delay, isOpen := x.of.way(x.of.nodeByAddress(from), x.node); flow != nil && isOpen {
			// If the node is down, the datagram is lost, as on a real network.
			lines.send(b, delay, func(b []byte) { _, _ = flow.Write(b) })
		}
	})
}

// socketFor returns the socket that forwards one sender's datagrams to the node, opening it if
// needed. It returns nil if there are already maxFlows senders.
func (x *udpProxy) socketFor(from netip.AddrPort) *net.UDPConn {
	x.mu.Lock()
	defer x.mu.Unlock()
	if f := x.flows[from]; f != nil || x.closed || len(x.flows) == maxFlows {
		return f
	}
	f, err := net.DialUDP("udp", nil, net.UDPAddrFromAddrPort(x.inside))
	if err != nil {
		return nil
	}
	x.flows[from] = f
	x.wg.Go(func() { x.forwardFromNode(f, from) })
	return f
}

// forwardFromNode passes the node's answers back to one address until the proxy is closed.
func (x *udpProxy) forwardFromNode(f *net.UDPConn, to netip.AddrPort) {
	lines := delayLines{wg: &x.wg}
	defer lines.close()
	readDatagrams(f, func(b []byte, _ netip.AddrPort) {
		if delay, isOpen := x.of.way(x.node, x.of.nodeByAddress(to)); isOpen {
			lines.send(b, delay, func(b []byte) { _, _ = x.public.WriteToUDPAddrPort(b, to) })
		}
	})
}

// delayLines holds datagrams back. Those with the same delay keep their order. Only one goroutine
// may use it.
type delayLines struct {
	wg     *sync.WaitGroup
	queues map[time.Duration]chan func()
}

func (l *delayLines) send(b []byte, delay time.Duration, write func([]byte)) {
	if delay == 0 {
		write(b)
		return
	}
	if l.queues == nil {
		l.queues = map[time.Duration]chan func(){}
	}
	if l.queues[delay] == nil {
		queue := make(chan func(), maxDelayed)
		l.queues[delay] = queue
		l.wg.Go(func() {
			for next := range queue {
				next()
			}
		})
	}
	b, due := slices.Clone(b), time.Now().Add(delay)
	select {
	case l.queues[delay] <- func() { time.Sleep(time.Until(due)); write(b) }:
	default:
	}
}

func (l *delayLines) close() {
	for _, queue := range l.queues {
		close(queue)
	}
}

// addProxy puts a proxy in front of a node, and returns the address for the directory.
func (w *Network) addProxy(n *Node) (string, error) {
	if !w.tcp {
		return w.proxies.Add(n)
	}
	// The node takes the proxy's port for TCP, so it must be none that the system hands out.
	free, err := FreePorts(1)
	if err != nil {
		return "", err
	}
	return w.proxies.addAt(n, net.UDPAddrFromAddrPort(netip.MustParseAddrPort(free[0])))
}

// Cut drops all datagrams from one node to another until Mend; the other direction stays open. The
// network needs Options.Relay.
func (w *Network) Cut(from, to *Node) {
	w.proxies.mu.Lock()
	defer w.proxies.mu.Unlock()
	w.proxies.cut[[2]*Node{from, to}] = true
}

// CutAll cuts the way from each of the senders to each of the receivers.
func (w *Network) CutAll(senders, receivers []*Node) {
	for _, from := range senders {
		for _, to := range receivers {
			w.Cut(from, to)
		}
	}
}

// Distance adds a round trip to the way between two nodes; zero takes it away. The network needs
// Options.Relay.
func (w *Network) Distance(a, b *Node, roundTrip time.Duration) {
	w.proxies.mu.Lock()
	defer w.proxies.mu.Unlock()
	w.proxies.far[[2]*Node{a, b}], w.proxies.far[[2]*Node{b, a}] = roundTrip/2, roundTrip/2
}

// Mend restores every connection dropped by Cut.
func (w *Network) Mend() {
	w.proxies.mu.Lock()
	defer w.proxies.mu.Unlock()
	clear(w.proxies.cut)
}

// Loopback is the address of any free UDP port on loopback.
var Loopback = &net.UDPAddr{IP: net.IPv4(127, 0, 0, 1)}
