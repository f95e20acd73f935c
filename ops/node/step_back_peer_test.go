package node_test

import (
	"context"
	"net"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/quic-go/quic-go"

	"example.org/hotline/crypto/tlog"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/hotline/link"
	"example.org/hotline/hotline/ready"
	"example.org/hotline/hotline/timing"
	"example.org/hotline/ops/node"
)

// hostility is how XD tries to keep XA from signing.
type hostility int

const (
	saysNoHello hostility = iota
	inventsHeads
	inventsHeadsAndFlaps
	hostilities // their number
)

// hostilePeer plays XD. It refuses each statement and checkpoint of XA as if XA had forked.
type hostilePeer struct {
	scriptedPeer
	hostility hostility
	relents   atomic.Bool // it receipts statements after all
}

func (p *hostilePeer) Greeting(ctx context.Context, to hotline.Party) *link.Hello {
	if p.hostility == saysNoHello {
		<-ctx.Done()
	}
	h := p.scriptedPeer.Greeting(ctx, to)
	if h.Head == nil {
		c := tlog.Checkpoint{Origin: tlog.Origin("XA", 1), Size: 1 << 40}
		h.Head, h.Unsure = &hotline.PeerHead{Origin: c.Origin, Size: c.Size}, true
		h.Checkpoint, _ = tlog.SignCheckpoint(c, p.Log) // its own key, which cannot fail
	}
	return h
}

func (p *hostilePeer) Deliver(ctx context.Context, from hotline.Party, name string, d *hotline.Delivery) *link.Answer {
	if p.relents.Load() {
		return p.scriptedPeer.Deliver(ctx, from, name, d)
	}
	return &link.Answer{Code: hotline.CodeDuplicate}
}

func (p *hostilePeer) Checkpoint(context.Context, hotline.Party, []byte) *link.Answer {
	return &link.Answer{Code: hotline.CodeInconsistent}
}

func startHostilePeer(w *network, h hostility) *hostilePeer {
	t, d := w.t, w.parties["XD"]
	p := &hostilePeer{hostility: h}
	p.Party, p.journal = d.Party, hotlinetest.NewJournal(d.Party, now()-60_000)
	var err error
	if p.cert, err = d.Nodes["XD-1"].Certificate(); err != nil {
		t.Fatal(err)
	}
	udp, err := listenUDP(t, &net.UDPAddr{IP: net.IPv4(127, 0, 0, 1)})
	if err != nil {
		t.Fatal(err)
	}
	p.socket = &quic.Transport{Conn: udp}
	p.line = link.New(link.Config{Party: "XD", Node: "XD-1", Host: p, Dialer: p, Witness: p})
	peers := []link.Peer{{Party: "XA", Nodes: w.parties["XA"].page.Nodes}}
	p.line.SetPeers(peers)

	var flapping sync.WaitGroup
	flapping.Go(func() {
		for h == inventsHeadsAndFlaps && timing.Sleep(t.Context(), 2*time.Second) {
			p.line.SetPeers(nil)
			p.line.SetPeers(peers)
		}
	})
	t.Cleanup(func() { flapping.Wait(); p.line.Close(); _ = p.socket.Close(); _ = udp.Close() })
	return p
}

// Promise: a party whose log another party disputes is not ready, and the finding names that party.
// It goes on signing. The dispute about a statement ends with its receipt.
func TestDisputedLogIsNotReady(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		w := prepare(t, hotlinetest.Terms("crisis"), 1, "XA", "XB", "XD")
		a := w.parties["XA"]
		w.startAll(a)
		w.startAll(w.parties["XB"])
		w.ready()
		hostile := startHostilePeer(w, inventsHeads)
		untilDisputes := func(want int) {
			t.Helper()
			until(t, "the disputes", func() bool { return len(findingsOf(a.nodes[0], ready.LogDisputed)) == want })
			for _, f := range findingsOf(a.nodes[0], ready.LogDisputed) {
				if f.Severity != ready.Degraded || !slices.Equal(f.About, []string{"XD"}) {
					t.Errorf("%+v", f)
				}
			}
		}

		untilDisputes(1) // about the checkpoint
		a.submit(t, 0, a.Text(now(), "XD", "words"))
		untilDisputes(2)
		w.settled("XA", "XB")
		hostile.relents.Store(true)
		untilDisputes(1)
	})
}

// Promise: a machine that goes back with its memory still has its connections, and has had its
// hellos. Once its clock jumps, it signs nothing before its peers have said hello again.
func TestJumpOfTheClockAsksThePeersAgain(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		w := prepare(t, hotlinetest.Terms("crisis"), 1, "XA", "XD")
		a, start := w.parties["XA"], time.Now()
		var jump atomic.Int64
		var o node.Options
		o.ReadClocks(func() (time.Time, time.Duration) {
			return time.Now().Add(time.Duration(jump.Load())), time.Since(start)
		})
		a.nodes = append(a.nodes, w.startWith(a.cfgs[0], o))
		w.ready()
		peer := startHostilePeer(w, inventsHeads)
		showHead := func(size uint64, root tlog.Hash) {
			c := tlog.Checkpoint{Origin: tlog.Origin("XA", 1), Size: size, Root: root}
			note, err := tlog.SignCheckpoint(c, a.Log)
			if err != nil {
				t.Fatal(err)
			}
			peer.mu.Lock()
			defer peer.mu.Unlock()
			peer.greet = func(h *link.Hello) {
				h.Head, h.Checkpoint = &hotline.PeerHead{Origin: c.Origin, Size: size, Root: root}, note
			}
		}
		note, _, _ := a.exported(t, 0)
		present, err := tlog.ClaimedCheckpoint(note)
		if err != nil {
			t.Fatal(err)
		}
		showHead(present.Size, present.Root)
		time.Sleep(5 * time.Second) // for a sure hello, after which the next is half a minute away

		showHead(present.Size+10, tlog.Hash{1}) // signed after the snapshot
		jump.Store(int64(time.Hour))
		if _, err := a.ask(t, 0, &desk.Request{Export: &desk.ExportRequest{}}); hotline.CodeOf(err) != hotline.CodeBehind {
			t.Errorf("a checkpoint after the jump: %v", err)
		}
	})
}
