package node_test

import (
	"context"
	"net"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/ops/node"
)

// tunnel is a socket that silently drops datagrams above a size, as tunnels do.
type tunnel struct {
	net.PacketConn
	most *atomic.Int64 // size of the largest datagram that passes
}

// The largest UDP payloads that fit into an MTU over IPv6.
const (
	ofMTU1300 = 1300 - 48
	ofMTU1500 = 1500 - 48
)

func (s *tunnel) ReadFrom(b []byte) (int, net.Addr, error) {
	for {
		n, from, err := s.PacketConn.ReadFrom(b)
		if err != nil || int64(n) <= s.most.Load() {
			return n, from, err
		}
	}
}

func (s *tunnel) WriteTo(b []byte, to net.Addr) (int, error) {
	if int64(len(b)) > s.most.Load() {
		return len(b), nil
	}
	return s.PacketConn.WriteTo(b, to)
}

// startBehindTunnels starts every node behind a tunnel.
func (w *network) startBehindTunnels(most *atomic.Int64) {
	w.t.Helper()
	for _, p := range w.parties {
		w.startStopping(p, func(o *node.Options) {
			o.Listen = func(a *net.UDPAddr) (net.PacketConn, error) {
				c, err := listenUDP(w.t, a)
				if raw, ok := c.(syscall.Conn); ok { // QUIC discovers the MTU only of a real socket
					return struct {
						*tunnel
						syscall.Conn
					}{&tunnel{c, most}, raw}, err
				}
				return &tunnel{c, most}, err
			}
		})
	}
}

// Promise: over paths with an MTU of 1300 a group elects its leader, an officer reaches the group,
// and a statement of many packets reaches the other party.
func TestPathOfMTU1300CarriesEveryConversation(t *testing.T) {
	t.Parallel()
	w := prepare(t, hotlinetest.Terms("crisis"), 3, "XA", "XB")
	most := new(atomic.Int64)
	most.Store(ofMTU1300)
	w.startBehindTunnels(most)
	w.ready()
	a, b := w.parties["XA"], w.parties["XB"]
	came := b.watch(t, 0)
	ctx, cancel := context.WithTimeout(t.Context(), deadline)
	defer cancel()
	var nodes []desk.Node
	for _, n := range a.page.Nodes {
		nodes = append(nodes, desk.Node{Name: n.Name, Addr: n.Addr, Key: n.Key})
	}
	c, err := desk.Connect(ctx, a.Officer("O1"), nodes)
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	st := a.Text(now(), "XB", strings.Repeat("words ", hotline.MaxText/8))
	if _, err := c.Do(ctx, &desk.Request{Submit: &desk.SubmitRequest{Statement: st.Raw}}); err != nil {
		t.Fatal(err)
	}
	wait(t, came, func(e desk.Event) bool { return e.Type == desk.EventReceived && e.ID == st.ID })
}

// Promise: an open connection keeps carrying statements when its path MTU shrinks, as when a route
// changes to a tunnel.
func TestPathThatNarrowsGoesOn(t *testing.T) {
	t.Parallel()
	w := prepare(t, hotlinetest.Terms("crisis"), 1, "XA", "XB")
	most := new(atomic.Int64)
	most.Store(ofMTU1500)
	w.startBehindTunnels(most)
	w.ready()
	a, b := w.parties["XA"], w.parties["XB"]
	came := b.watch(t, 0)
	for i := range 6 {
		if i == 5 {
			// The earlier statements gave path MTU discovery time to finish.
			most.Store(ofMTU1300)
		}
		st := a.Text(now(), "XB", strings.Repeat("words ", hotline.MaxText/8))
		a.submit(t, 0, st)
		wait(t, came, func(e desk.Event) bool { return e.Type == desk.EventReceived && e.ID == st.ID })
	}
}
