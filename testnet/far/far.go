// Package far (public only for this module; use ops/client) counts the round trips of a desk that
// is far from its nodes. Unmodified nodes run in the test's process, on virtual time, in which
// computing takes none. So the time that an act takes is a count of round trips, with those of
// QUIC's handshake and congestion control.
package far

import (
	"context"
	"log/slog"
	"net"
	"path/filepath"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/quic-go/quic-go/testutils/simnet"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/node"
	"example.org/hotline/ops/config"
	"example.org/hotline/testnet"
)

const (
	// roundTrip is that of a desk on a satellite line. Nodes are nodeDelay apart.
	roundTrip = 600 * time.Millisecond
	nodeDelay = time.Millisecond
	// queueSize limits the packets on their way to one address; further ones are lost.
	queueSize = 4096
)

// deskIP is the address of every desk. Nodes have their addresses on loopback, without sockets.
var deskIP = net.IPv4(10, 0, 0, 1)

// Network is two parties of three nodes each. XA's territory is testnet.SampleTerritory.
type Network struct {
	*testnet.Network
	Dialer desk.Dialer // opens a desk's long line
}

// Test runs f in a bubble of package synctest, once both groups have a leader.
func Test(t *testing.T, f func(*testing.T, *Network)) {
	synctest.Test(t, func(t *testing.T) {
		must := func(err error) {
			t.Helper()
			if err != nil {
				t.Fatal(err)
			}
		}
		terms, _ := hotline.Profile("standard")
		w, err := testnet.New(testnet.Options{Dir: t.TempDir(), Parties: 2, Nodes: 3, Terms: terms,
			Suite: hotline.MaxSuite, Territory: testnet.SampleTerritory})
		must(err)
		lines := &router{hosts: map[string]simnet.PacketReceiver{}, queues: map[line]chan underWay{}}
		t.Cleanup(func() { lines.close(); must(w.Close()) })
		for _, p := range w.Parties {
			for _, n := range p.Nodes {
				c, err := config.Load(filepath.Join(filepath.Dir(n.Log), "hotlined.toml"))
				must(err)
				must(node.Found(c))
				running, err := node.Open(c, node.Options{Passphrase: []byte(testnet.Passphrase),
					Logger: slog.New(slog.DiscardHandler), Fatal: func(err error) { t.Error(err) },
					Listen: func(a *net.UDPAddr) (net.PacketConn, error) {
						return simnet.NewBlockingSimConn(a, lines), nil
					}})
				must(err)
				t.Cleanup(func() { must(running.Close()) })
			}
		}
		time.Sleep(10 * time.Second)
		f(t, &Network{w, desk.Dialer{Network: lines}})
	})
}

// Expect runs an act, and fails the test if it takes more round trips than most.
func Expect(t *testing.T, name string, most int, act func()) {
	t.Helper()
	began := time.Now()
	act()
	took := time.Since(began)
	trips := int(took.Round(roundTrip) / roundTrip)
	t.Logf("%-32s %2d round trips, %v", name, trips, took.Round(time.Millisecond))
	if trips > most {
		t.Errorf("%s takes %d round trips, want at most %d", name, trips, most)
	}
}

// router carries packets in memory.
type router struct {
	mu      sync.Mutex
	hosts   map[string]simnet.PacketReceiver
	queues  map[line]chan underWay // nil after close
	desks   int
	workers sync.WaitGroup
}

// line holds the packets to one address that have one delay, so that they stay in order.
type line struct {
	to    string
	delay time.Duration
}

type underWay struct {
	simnet.Packet
	arrives time.Time
}

// ListenPacket opens a desk's socket.
func (r *router) ListenPacket(context.Context, string, string) (net.PacketConn, error) {
	r.mu.Lock()
	r.desks++
	port := r.desks
	r.mu.Unlock()
	return simnet.NewBlockingSimConn(&net.UDPAddr{IP: deskIP, Port: port}, r), nil
}

// AddNode makes router a simnet.Router.
func (r *router) AddNode(addr net.Addr, conn simnet.PacketReceiver) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.hosts[addr.String()] = conn
}

// SendPacket makes router a simnet.Router. Like UDP it reports no lost packet.
func (r *router) SendPacket(p simnet.Packet) error {
	l := line{p.To.String(), nodeDelay}
	if p.To.(*net.UDPAddr).IP.Equal(deskIP) || p.From.(*net.UDPAddr).IP.Equal(deskIP) {
		l.delay = roundTrip / 2
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	host := r.hosts[l.to]
	if host == nil || r.queues == nil {
		return nil
	}
	if r.queues[l] == nil {
		queue := make(chan underWay, queueSize)
		r.queues[l] = queue
		r.workers.Go(func() {
			for p := range queue {
				time.Sleep(time.Until(p.arrives))
				host.RecvPacket(p.Packet)
			}
		})
	}
	select {
	case r.queues[l] <- underWay{p, time.Now().Add(l.delay)}:
	default:
	}
	return nil
}

func (r *router) close() {
	r.mu.Lock()
	for _, queue := range r.queues {
		close(queue)
	}
	r.queues = nil
	r.mu.Unlock()
	r.workers.Wait()
}
