// Package far counts the round trips of a desk that is far from its nodes. Unmodified nodes run in
// the test's process, on virtual time, in which computing takes none. So the time that an act takes
// is a count of round trips, with those of QUIC's handshake and congestion control. Start at
// [Test].
package far

import (
	"errors"
	"fmt"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/node"
	"example.org/hotline/ops/party/config"
	"example.org/hotline/ops/party/recovery"
	"example.org/hotline/testnet/network"
	"example.org/hotline/testnet/virtual"
)

const (
	// roundTrip is that of a desk on a satellite line. Nodes are nodeDelay apart.
	roundTrip = 600 * time.Millisecond
	nodeDelay = time.Millisecond
)

// Network is the parties of a test. XA's territory is network.SampleTerritory.
type Network struct {
	*network.Network
	Dialer desk.Dialer // opens a desk's long line

	lines   *virtual.Packets
	ahead   atomic.Int64 // of the nodes' clocks over the bubble's, in nanoseconds
	running map[*network.Node]*node.Node
}

// StartNode starts a node that does not run.
func (w *Network) StartNode(t *testing.T, n *network.Node) {
	t.Helper()
	running, err := node.Open(loadConfig(t, n), node.Options{Passphrase: []byte(network.Passphrase),
		Logger: slog.New(slog.DiscardHandler), Fatal: func(err error) { t.Error(err) },
		Listen: w.lines.Listen, Now: w.Now})
	if err != nil {
		t.Fatal(err)
	}
	w.running[n] = running
	t.Cleanup(func() { w.StopNode(t, n) })
}

// StopNode stops a node, if it runs.
func (w *Network) StopNode(t *testing.T, n *network.Node) {
	t.Helper()
	if running := w.running[n]; running != nil {
		delete(w.running, n)
		if err := running.Close(); err != nil {
			t.Fatal(err)
		}
	}
}

// LoseLog gives a party of one node an empty log of the next generation, as a recovery without a
// backup does.
func (w *Network) LoseLog(t *testing.T, p *network.Party, last hotline.ClosedLog) {
	t.Helper()
	n := p.Nodes[0]
	w.StopNode(t, n)
	c, old := loadConfig(t, n), w.Documents.Directory(p.Code).Generation
	w.closeLog(t, p, last)
	record := &recovery.Record{Party: p.Code, Generation: old, Opened: old + 1, Heads: map[hotline.Party]*recovery.Head{}}
	err := errors.Join(os.RemoveAll(c.Data), node.Found(c), record.Write(filepath.Join(c.Data, recovery.File)))
	if err != nil {
		t.Fatal(err)
	}
	w.StartNode(t, n)
	time.Sleep(time.Minute)
}

// closeLog signs a party's next generation, and gives that directory to its first node.
func (w *Network) closeLog(t *testing.T, p *network.Party, last hotline.ClosedLog) {
	t.Helper()
	old := w.Documents.Directory(p.Code)
	draft := network.DirectoryDraft(p, old.Number+1)
	draft.Generation, draft.Closed = old.Generation+1, fmt.Sprintf("%d:%s", last.Size, last.Root)
	_, err := (*network.Network)(w.Network).SignDirectory(p, draft, hotline.TimeOf(w.Now()))
	if err := errors.Join(err, w.Documents.Store(loadConfig(t, p.Nodes[0]).Documents)); err != nil {
		t.Fatal(err)
	}
}

// Recover stops the only node of a party, and takes it through hotlined recover, with the root key
// if that is needed. The other parties must run.
func (w *Network) Recover(t *testing.T, p *network.Party) {
	t.Helper()
	w.StopNode(t, p.Nodes[0])
	advance := func() node.Recovery {
		r, err := node.Recover(t.Context(), loadConfig(t, p.Nodes[0]), recovery.Order{Wait: time.Minute},
			node.Options{Passphrase: []byte(network.Passphrase), Listen: w.lines.Listen})
		if err != nil {
			t.Fatal(err)
		}
		return r
	}

	r := advance()
	if r.Stage == recovery.NeedsRoot {
		last := r.Record.LargestHead()
		w.closeLog(t, p, hotline.ClosedLog{Size: last.Size, Root: hotline.ID(last.Root)})
		r = advance()
	}
	if r.Stage != recovery.Opened && r.Stage != recovery.Resumed {
		t.Fatalf("the recovery stays at %s: %v", r.Stage, r.Record)
	}
}

func loadConfig(t *testing.T, n *network.Node) *config.Config {
	t.Helper()
	c, err := config.Load(filepath.Join(filepath.Dir(n.Log), "hotlined.toml"))
	if err != nil {
		t.Fatal(err)
	}
	c.Backups = config.BackupsElsewhere // tests skip days, and take none
	return c
}

// Now returns the time of the nodes.
func (w *Network) Now() time.Time { return time.Now().Add(time.Duration(w.ahead.Load())) }

// Skip sets the clocks of all nodes forward, and lets them act on the deadlines that have passed.
// Sleeping for as long would cost every heartbeat in between.
func (w *Network) Skip(t *testing.T, d time.Duration) {
	t.Helper()
	if !w.lines.Quiet() {
		t.Fatal("the network does not come to rest")
	}
	w.ahead.Add(int64(d))
	time.Sleep(10 * time.Second)
}

// SignAmendment has every party of a network sign the next version of its convention.
func SignAmendment(w *network.Network, edit func(*hotline.Convention)) (*hotline.SignedConvention, error) {
	return (*network.Network)(w).SignAmendment(edit, w.Parties...)
}

// Test runs f in a bubble of package synctest, once two groups of three nodes have leaders.
func Test(t *testing.T, f func(*testing.T, *Network)) { TestOf(t, 2, 3, f) }

// TestOf is Test with any number of parties, and of nodes in each.
func TestOf(t *testing.T, parties, nodes int, f func(*testing.T, *Network)) {
	run(t, network.Options{Parties: parties, Nodes: nodes}, route, f)
}

// TestNear is Test with further options, and with desks that are as near as nodes. Many acts then
// cost few heartbeats. It sets the folder, the terms, the suite and the territory.
func TestNear(t *testing.T, o network.Options, f func(*testing.T, *Network)) {
	run(t, o, func(_, _ *net.UDPAddr) (time.Duration, bool) { return nodeDelay, true }, f)
}

func run(t *testing.T, o network.Options, route func(from, to *net.UDPAddr) (time.Duration, bool),
	f func(*testing.T, *Network)) {
	synctest.Test(t, func(t *testing.T) {
		must := func(err error) {
			t.Helper()
			if err != nil {
				t.Fatal(err)
			}
		}
		o.Terms, _ = hotline.Profile("standard")
		o.Dir, o.Suite, o.Territory = t.TempDir(), hotline.MaxSuite, network.SampleTerritory
		w, err := network.New(o)
		must(err)
		lines := virtual.NewPackets(route)
		network := &Network{Network: w, Dialer: desk.Dialer{Network: lines}, lines: lines,
			running: map[*network.Node]*node.Node{}}
		t.Cleanup(func() { lines.Close(); must(w.Close()) })
		for _, p := range w.Parties {
			for _, n := range p.Nodes {
				must(node.Found(loadConfig(t, n)))
				network.StartNode(t, n)
			}
		}
		time.Sleep(10 * time.Second)
		f(t, network)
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

func route(from, to *net.UDPAddr) (time.Duration, bool) {
	if from.IP.Equal(virtual.DeskIP) || to.IP.Equal(virtual.DeskIP) {
		return roundTrip / 2, true
	}
	return nodeDelay, true
}
