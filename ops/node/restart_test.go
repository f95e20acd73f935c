package node_test

import (
	"bytes"
	"net"
	"slices"
	"sync"
	"sync/atomic"
	"testing"

	"example.org/hotline/crypto/tlog"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/ops/node"
	"example.org/hotline/ops/party/config"
)

// stop closes a node in an orderly way.
func (p *party) stop(t *testing.T, i int) {
	t.Helper()
	if err := p.nodes[i].Close(); err != nil {
		t.Fatal(err)
	}
}

func (p *party) leader(t *testing.T) (i int) {
	t.Helper()
	until(t, "the group has a leader", func() bool {
		re, err := p.ask(t, 0, &desk.Request{Status: &desk.StatusRequest{}})
		if err != nil {
			t.Fatal(err)
		}
		i = slices.IndexFunc(p.cfgs, func(c *config.Config) bool { return c.Node == re.Status.Leader })
		return i >= 0
	})
	return i
}

// Promise: a party that loses its leader goes on: the next leader delivers open statements and gets
// their receipts and acknowledgements.
func TestAnotherLeaderGoesOn(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		w := newNetwork(t, hotlinetest.Terms("crisis"), 3, "XA", "XB")
		w.ready()
		a, b := w.parties["XA"], w.parties["XB"]
		first := w.warn("XA", "XB")
		lead := a.leader(t)
		rest := (lead + 1) % 3
		seen := a.watch(t, rest)
		a.stop(t, lead)
		a.nodes[0] = a.nodes[rest] // the officers' desks find another node
		second := w.warn("XA", "XB")
		wait(t, seen, func(e desk.Event) bool { return e.Type == desk.EventSettled && e.ID == second.ID })
		bl := b.leader(t)
		b.stop(t, bl)
		b.nodes[0] = b.nodes[(bl+1)%3]
		for _, st := range []*hotline.Statement{first, second} {
			b.submit(t, 0, b.Acknowledgement(now(), st))
		}
		for range 2 {
			wait(t, seen, func(e desk.Event) bool { return e.Type == desk.EventReceived && e.Kind == hotline.KindAcknowledgement })
		}
	})
}

// partition is a simulated network in which single nodes can be cut off.
type partition struct {
	t       *testing.T
	mu      sync.Mutex
	sockets map[string]*partitionSocket // by address
}

type partitionSocket struct {
	net.PacketConn
	cut atomic.Bool
}

func (a *partition) listen(at *net.UDPAddr) (net.PacketConn, error) {
	c, err := listenUDP(a.t, at)
	if err != nil {
		return nil, err
	}
	s := &partitionSocket{PacketConn: c}
	a.mu.Lock()
	defer a.mu.Unlock()
	a.sockets[at.String()] = s
	return s, nil
}

func (a *partition) cut(addr string, cut bool) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.sockets[addr].cut.Store(cut)
}

func (s *partitionSocket) ReadFrom(b []byte) (int, net.Addr, error) {
	for {
		n, from, err := s.PacketConn.ReadFrom(b)
		if err != nil || !s.cut.Load() {
			return n, from, err
		}
	}
}

func (s *partitionSocket) WriteTo(b []byte, to net.Addr) (int, error) {
	if s.cut.Load() {
		return len(b), nil
	}
	return s.PacketConn.WriteTo(b, to)
}

// Promise: if the leader dies during an officer's request, the next leader takes the request. The
// officer's machine need not ask again.
func TestRequestOutlivesItsLeader(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		w := prepare(t, hotlinetest.Terms("crisis"), 3, "XA", "XB")
		p, net := w.parties["XA"], &partition{t: t, sockets: map[string]*partitionSocket{}}
		w.startStopping(p, func(o *node.Options) { o.Listen = net.listen })
		p.submit(t, 0, p.Detection(now())) // the group has a leader
		lead := p.leader(t)
		d, edge := p.Detection(now()), (lead+1)%3
		p.submit(t, edge, d) // this node has a connection to it
		net.cut(p.cfgs[lead].Listen, true)
		t.Cleanup(func() { net.cut(p.cfgs[lead].Listen, false) })
		st := p.Assessment(now(), d, []hotline.Party{"XB"})
		re, err := p.ask(t, edge, &desk.Request{Submit: &desk.SubmitRequest{Statement: st.Raw}})
		if err != nil || re.Submit == nil || re.Submit.Index == 0 {
			t.Errorf("%+v, %v; want the place of the statement", re, err)
		}
	})
}

// Promise: after a restart the log is unchanged, and a repeated delivery gets the same receipt
// bytes.
func TestRestartKeepsLogAndReceipts(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		w, s := startScriptedPeer(t, nil)
		p := w.parties["XA"]
		d := delivery(s.enter(s.Text(now(), "XA", "words"), now()))
		before := s.deliverRaw(t, d)
		if before.Code != "" {
			t.Fatalf("answered %q", before.Code)
		}
		re, err := p.ask(t, 0, &desk.Request{Status: &desk.StatusRequest{}})
		if err != nil {
			t.Fatal(err)
		}
		p.stop(t, 0)
		p.nodes = nil
		w.startAll(p)
		w.ready()
		after := s.deliverRaw(t, d)
		if !bytes.Equal(before.Receipt, after.Receipt) {
			t.Errorf("after a restart the receipt differs (%q %s)", after.Code, after.Text)
		}
		again, err := p.ask(t, 0, &desk.Request{Status: &desk.StatusRequest{}})
		if err != nil {
			t.Fatal(err)
		}
		if again.Status.Size < re.Status.Size {
			t.Errorf("the log has %d entries, before the restart %d", again.Status.Size, re.Status.Size)
		}
		s.deliverValid(t)
	})
}

// Promise: after a restart of its node, a desk does not ring for old events.
func TestRestartTellsNothingAgain(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		w := newNetwork(t, hotlinetest.Terms("crisis"), 1, "XA", "XB")
		w.ready()
		p := w.parties["XA"]
		detection := p.Detection(now())
		p.submit(t, 0, detection)
		p.submit(t, 0, p.Assessment(now(), detection, nil))
		p.stop(t, 0)
		p.nodes = nil
		w.startAll(p)
		told := p.watch(t, 0)
		fresh := p.Text(now(), "XB", "the first new thing")
		p.submit(t, 0, fresh)
		e := wait(t, told, func(e desk.Event) bool { return e.Type == desk.EventAccepted || e.Type == desk.EventStop })
		if e.Type != desk.EventAccepted || e.ID != fresh.ID {
			t.Errorf("told %s of %s again", e.Type, e.ID.Short())
		}
	})
}

// Promise: a node whose files disagree with the root of its state signs no head and stops, because
// it could not prove what it signs.
func TestNodeWhoseFilesDisagreeSignsNothing(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		w := prepare(t, hotlinetest.Terms("crisis"), 1, "XA", "XB")
		p := w.parties["XA"]
		why := w.startStopping(p, nil)
		p.submit(t, 0, p.Detection(now()))
		n := p.nodes[0]
		if err := n.Agree(func(*tlog.Hash) {}); err != nil {
			t.Fatal(err)
		}
		if err := n.Agree(func(root *tlog.Hash) { root[0] ^= 1 }); hotline.CodeOf(err) != hotline.CodeInternal {
			t.Errorf("another root: %v, want refused", err)
		}
		select {
		case s := <-why:
			t.Log(s.why)
		default:
			t.Error("the node goes on")
		}
	})
}

// Promise: a node that restarts without a quorum has its files, but not yet its state. It answers
// an officer from them, and claims no acknowledgement or receipt that it cannot see.
func TestRestartWithoutQuorumClaimsNothing(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		w := newNetwork(t, hotlinetest.Terms("crisis"), 3, "XA", "XB")
		w.ready()
		a, b := w.parties["XA"], w.parties["XB"]
		seen := b.watch(t, 0)
		theirs, ours := a.Text(now(), "XB", "words"), b.Text(now(), "XA", "words")
		a.submit(t, 0, theirs)
		wait(t, seen, received(hotline.KindText))
		for i := range a.nodes {
			a.stop(t, i)
		}
		b.submit(t, 0, ours)
		for i := range b.nodes {
			b.stop(t, i)
		}
		b.nodes[0] = w.start(b.cfgs[0])
		re, err := b.ask(t, 0, &desk.Request{Inbox: &desk.InboxRequest{Limit: 10}})
		if err != nil || len(re.Inbox.Items) < 2 {
			t.Fatalf("inbox %+v: %v", re, err)
		}
		for _, it := range re.Inbox.Items {
			if it.ID == theirs.ID && it.Ack != nil && it.Ack.Acknowledged || it.ID == ours.ID && it.Addressees[0].Stage != desk.StageTendered {
				t.Errorf("item %+v", it)
			}
		}
		for _, r := range []*desk.Request{{Show: &desk.ShowRequest{ID: theirs.ID.String()}}, {Show: &desk.ShowRequest{ID: ours.ID.String()}},
			{Status: &desk.StatusRequest{}}, {Ready: &desk.ReadyRequest{}}} {
			if _, err := b.ask(t, 0, r); err != nil {
				t.Error(err)
			}
		}
	})
}
