package node_test

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"sync"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/ops/node"
	"example.org/hotline/ops/party/config"
	"example.org/hotline/testnet/hazard"
	"example.org/hotline/testnet/virtual"
)

// simulation is the network of a test on virtual time.
type simulation struct {
	packets *virtual.Packets

	mu      sync.Mutex
	hosts   int
	servers map[string]*pipeListener // by address
	cuts    map[[2]string]bool       // by the addresses of sender and receiver
	delays  map[string]time.Duration // where each address lies on a line, in travel time
}

func (s *simulation) route(from, to *net.UDPAddr) (time.Duration, bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	delay := time.Millisecond + (s.delays[from.String()] - s.delays[to.String()]).Abs()
	return delay, !s.cuts[[2]string{from.String(), to.String()}]
}

// moveAway delays the packets between a party and those that have not moved.
func (s *simulation) moveAway(p *party, delay time.Duration) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, c := range p.cfgs {
		s.delays[c.Listen] = delay
	}
}

// mendCuts undoes each cutOff.
func (s *simulation) mendCuts() {
	s.mu.Lock()
	defer s.mu.Unlock()
	clear(s.cuts)
}

// cutOff drops all packets between one node and the nodes of a party.
func (s *simulation) cutOff(c *config.Config, from *party) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, other := range from.cfgs {
		s.cuts[[2]string{c.Listen, other.Listen}] = true
		s.cuts[[2]string{other.Listen, c.Listen}] = true
	}
}

// simulations holds the *simulation of each *testing.T that simulate has made.
var simulations sync.Map

// simulate runs a test on virtual time. Its nodes, desks and page channels talk through memory, so
// elections and deadlines cost no time, and a busy machine changes no outcome. Only a test of real
// sockets, servers or processes does without it.
func simulate(t *testing.T, test func(t *testing.T)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		// A bubble begins in the year 2000, when no key is valid.
		time.Sleep(time.Until(time.UnixMilli(int64(hotlinetest.Epoch)).Add(24 * time.Hour)))
		s := &simulation{servers: map[string]*pipeListener{}, cuts: map[[2]string]bool{},
			delays: map[string]time.Duration{}}
		s.packets = virtual.NewPackets(s.route)
		simulations.Store(t, s)
		t.Cleanup(func() {
			s.packets.Close()
			simulations.Delete(t)
		})
		test(t)
	})
}

// simulationOf returns nil for a test on real time.
func simulationOf(t *testing.T) *simulation {
	s, _ := simulations.Load(t)
	if s == nil {
		return nil
	}
	return s.(*simulation)
}

// step names a part of a simulated test, which can have no subtests.
func step(t *testing.T, name string, part func(t *testing.T)) {
	t.Helper()
	t.Log(name)
	part(t)
}

// wire connects a node to the test's network, unless the options name another socket.
func wire(t *testing.T, o *node.Options) {
	if s := simulationOf(t); s != nil {
		if o.DialPages = s.dial; o.Listen == nil {
			o.Listen = s.packets.Listen
		}
	}
}

// listenUDP opens a node's socket on the test's network.
func listenUDP(t *testing.T, at *net.UDPAddr) (net.PacketConn, error) {
	if s := simulationOf(t); s != nil {
		return s.packets.Listen(at)
	}
	return net.ListenUDP("udp", at)
}

// deskDialer connects desks to the test's network.
func deskDialer(t *testing.T) desk.Dialer {
	if s := simulationOf(t); s != nil {
		return desk.Dialer{Network: s.packets}
	}
	return desk.Dialer{}
}

// newHost returns the address of a further node.
func (s *simulation) newHost() string {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.hosts++
	return fmt.Sprintf("10.0.1.%d:4870", s.hosts)
}

// serveHTTP runs the server of a page channel on the test's network until the test ends.
func serveHTTP(t *testing.T, handler http.HandlerFunc) *httptest.Server {
	var server *httptest.Server
	if s := simulationOf(t); s != nil {
		server = &httptest.Server{Listener: s.listen(), Config: &http.Server{Handler: hazard.WholeRequest(handler)}}
		server.Start()
	} else {
		server = httptest.NewServer(hazard.WholeRequest(handler))
	}
	t.Cleanup(server.Close)
	return server
}

// listen uses loopback, where channels need no TLS, and port 0, on which no real server listens.
func (s *simulation) listen() *pipeListener {
	s.mu.Lock()
	defer s.mu.Unlock()
	addr := &net.TCPAddr{IP: net.IPv4(127, 0, 0, byte(len(s.servers)+1))}
	l := &pipeListener{addr: addr, conns: make(chan net.Conn)}
	l.open, l.close = context.WithCancel(context.Background())
	s.servers[l.addr.String()] = l
	return l
}

func (s *simulation) dial(ctx context.Context, _, server string) (net.Conn, error) {
	s.mu.Lock()
	l := s.servers[server]
	s.mu.Unlock()
	if l == nil {
		return nil, syscall.ECONNREFUSED
	}
	near, far := net.Pipe()
	select {
	case l.conns <- far:
		return pipeEnd{near}, nil
	case <-l.open.Done():
		return nil, syscall.ECONNREFUSED
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

// pipeEnd has the method that a syslog channel needs.
type pipeEnd struct{ net.Conn }

func (pipeEnd) CloseWrite() error { return nil }

// pipeListener accepts connections in memory.
type pipeListener struct {
	addr  net.Addr
	conns chan net.Conn
	open  context.Context
	close context.CancelFunc
}

func (l *pipeListener) Addr() net.Addr { return l.addr }

func (l *pipeListener) Close() error {
	l.close()
	return nil
}

func (l *pipeListener) Accept() (net.Conn, error) {
	select {
	case c := <-l.conns:
		return c, nil
	case <-l.open.Done():
		return nil, net.ErrClosed
	}
}
