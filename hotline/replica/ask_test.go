package replica

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"sync/atomic"
	"testing"

	"github.com/quic-go/quic-go"
)

// Promise: Ask reaches the leader from every member, the leader included, and AskMember reaches
// each member from every other.
func TestAskReachesLeaderAndMembers(t *testing.T) {
	t.Parallel()
	ctx := within(t)
	g := startGroup(t, 3)
	l := g.leader(ctx)
	for _, n := range g.nodes {
		want := fmt.Sprintf("%s to %s: hello", n.cfg.ID, l.cfg.ID)
		if got, err := n.Ask(ctx, []byte("hello")); err != nil || string(got) != want {
			t.Fatalf("%q, %v, want %q", got, err, want)
		}
		for _, to := range g.nodes {
			want := fmt.Sprintf("%s to %s: hello", n.cfg.ID, to.cfg.ID)
			if got, err := n.AskMember(ctx, to.cfg.ID, []byte("hello")); err != nil || string(got) != want {
				t.Fatalf("%q, %v, want %q", got, err, want)
			}
		}
		if _, err := n.AskMember(ctx, "XB-N1", nil); !errors.Is(err, ErrNotMember) {
			t.Fatalf("asked a stranger: %v", err)
		}
	}
}

// Promise: Here runs the function on the leader, in a slot for the leader's own requests. On
// another member, or without a free slot, nothing runs.
func TestHereRunsOnTheLeaderAlone(t *testing.T) {
	t.Parallel()
	ctx := within(t)
	g := startGroup(t, 3)
	l := g.leader(ctx)
	ran := false
	if err := l.Here(ctx, func(context.Context) { ran = true }); err != nil || !ran {
		t.Fatalf("on the leader: %v, ran: %t", err, ran)
	}
	never := func(context.Context) { t.Error("ran") }
	if err := without(g.nodes, l)[0].Here(ctx, never); !errors.Is(err, ErrNotLeader) {
		t.Errorf("on a follower: %v", err)
	}
	l.serveGates.mu.Lock()
	l.serveGates.byMember = map[string]*concurrencyLimiter{l.cfg.ID: newConcurrencyLimiter(0, 0)}
	l.serveGates.mu.Unlock()
	if err := l.Here(ctx, never); !errors.Is(err, ErrBusy) {
		t.Errorf("without a place: %v", err)
	}
	if err := l.Close(); err != nil {
		t.Fatal(err)
	}
	if err := l.Here(ctx, never); !errors.Is(err, ErrStopped) {
		t.Errorf("on a closed member: %v", err)
	}
}

// Promise: requests and answers up to the limit pass, and larger requests are refused before
// delivery.
func TestRequestSizes(t *testing.T) {
	t.Parallel()
	ctx := within(t)
	var served, size atomic.Int64
	size.Store(MaxResponse)
	g := startGroup(t, 3, func(n *node) {
		n.cfg.Serve = func(_ context.Context, _ string, request []byte) []byte {
			served.Add(1)
			return make([]byte, size.Load())
		}
	})
	l := g.leader(ctx)
	f := without(g.nodes, l)[0]
	if got, err := f.Ask(ctx, make([]byte, MaxRequest)); err != nil || len(got) != MaxResponse {
		t.Fatalf("%d bytes, %v", len(got), err)
	}
	if _, err := f.Ask(ctx, make([]byte, MaxRequest+1)); !errors.Is(err, ErrTooLarge) || errors.Is(err, ErrUnknown) {
		t.Fatalf("request over the bound: %v", err)
	}
	if _, err := l.Propose(ctx, make([]byte, MaxCommand+1)); !errors.Is(err, ErrTooLarge) {
		t.Fatalf("command over the bound: %v", err)
	}
	if n := served.Load(); n != 1 {
		t.Fatalf("%d requests were served, want 1", n)
	}
	if _, err := l.Propose(ctx, make([]byte, MaxCommand)); err != nil {
		t.Fatal(err)
	}
	size.Store(MaxResponse + 1)
	if _, err := f.Ask(ctx, nil); !errors.Is(err, ErrTooLarge) || !errors.Is(err, ErrUnknown) {
		t.Fatalf("answer over the bound: %v", err)
	}
}

// Promise: Ask waits for a leader until its context ends, and then reports that nothing was
// delivered.
func TestAskWaitsForLeader(t *testing.T) {
	t.Parallel()
	ctx := within(t)
	g := newGroup(t)
	var servers []Server
	for i := range 3 {
		n := g.prepare(fmt.Sprintf("XA-N%d", i+1))
		servers = append(servers, Server{n.cfg.ID, n.cfg.Address, true})
	}
	for _, n := range g.nodes {
		n.cfg.Bootstrap = servers
	}
	g.open(g.nodes[0])
	given, cancel := context.WithCancel(ctx)
	answers := make(chan error, 2)
	go func() { _, err := g.nodes[0].Ask(given, nil); answers <- err }()
	cancel()
	if err := <-answers; !errors.Is(err, ErrNoLeader) || errors.Is(err, ErrUnknown) {
		t.Fatalf("asked a group without a leader: %v", err)
	}
	go func() { _, err := g.nodes[0].Ask(ctx, nil); answers <- err }()
	g.open(g.nodes[1])
	g.open(g.nodes[2])
	g.hurry()
	if err := <-answers; err != nil {
		t.Fatal(err)
	}
}

// Promise: a request that may have been served is not repeated, and its outcome is unknown.
func TestDeliveredRequestIsNotRepeated(t *testing.T) {
	t.Parallel()
	ctx := within(t)
	var served atomic.Int64
	inside := make(chan struct{}, 3)
	g := startGroup(t, 3, func(n *node) {
		n.cfg.Serve = func(ctx context.Context, _ string, _ []byte) []byte {
			served.Add(1)
			inside <- struct{}{}
			<-ctx.Done()
			return nil
		}
	})
	l := g.leader(ctx)
	answers := make(chan error, 1)
	go func() {
		_, err := without(g.nodes, l)[0].Ask(ctx, []byte("once"))
		answers <- err
	}()
	<-inside
	l.net.close() // ends the connection after the request was read
	if err := <-answers; !errors.Is(err, ErrUnknown) {
		t.Fatalf("request in service when the leader went: %v", err)
	}
	if n := served.Load(); n != 1 {
		t.Fatalf("served %d times", n)
	}
}

// Promise: a request to a replaced leader that does not answer ends soon with an unknown outcome,
// and asking again finds the new leader.
func TestAskGivesUpOnReplacedLeader(t *testing.T) {
	t.Parallel()
	ctx := within(t)
	inside, over := make(chan struct{}, 1), make(chan struct{})
	defer close(over)
	g := startGroup(t, 3, func(n *node) {
		n.cfg.Serve = func(_ context.Context, _ string, _ []byte) []byte {
			inside <- struct{}{}
			<-over // like a dead member
			return nil
		}
	})
	old := g.leader(ctx)
	rest := without(g.nodes, old)
	answers := make(chan error, 1)
	go func() { _, err := rest[0].Ask(context.Background(), nil); answers <- err }()
	<-inside
	if err := old.TransferLeadership(ctx); err != nil {
		t.Fatal(err)
	}
	select {
	case err := <-answers:
		if !errors.Is(err, ErrUnknown) {
			t.Fatalf("the outcome is %v, want unknown", err)
		}
	case <-ctx.Done():
		t.Fatal("waits for the replaced leader")
	}
}

// Promise: a member with a full queue refuses a request at once, and does not serve it.
func TestBusyMemberRefuses(t *testing.T) {
	t.Parallel()
	ctx := within(t)
	inside, release := make(chan struct{}, 1), make(chan struct{})
	g := startGroup(t, 3, func(n *node) {
		n.cfg.Serve = func(context.Context, string, []byte) []byte {
			inside <- struct{}{}
			<-release
			return []byte("served")
		}
	})
	l := g.leader(ctx)
	f := without(g.nodes, l)[0]
	l.serveGates.mu.Lock()
	l.serveGates.byMember = map[string]*concurrencyLimiter{f.cfg.ID: newConcurrencyLimiter(1, 0)}
	l.serveGates.mu.Unlock()
	answers := make(chan error, 1)
	go func() { _, err := f.Ask(ctx, nil); answers <- err }()
	<-inside
	if _, err := f.Ask(ctx, nil); !errors.Is(err, ErrBusy) {
		t.Fatalf("asked a busy member: %v", err)
	}
	close(release)
	if err := <-answers; err != nil {
		t.Fatal(err)
	}
}

// Promise: every stream is freed, for every kind of answer: one connection carries many more
// requests than it has streams.
func TestStreamsDoNotRunOut(t *testing.T) {
	t.Parallel()
	ctx := within(t)
	g := startGroup(t, 3)
	l := g.leader(ctx)
	f := without(g.nodes, l)[0]
	other := without(without(g.nodes, l), f)[0]
	rounds := int(QUICConfig().MaxIncomingStreams) + 50
	conn := func() connection {
		l, err := f.links.getOrDial(ctx, l.cfg.ID, l.cfg.Address)
		if err != nil {
			t.Fatal(err)
		}
		return l.conn
	}
	before := conn()
	for range rounds {
		if _, err := f.AskMember(ctx, l.cfg.ID, []byte("hello")); err != nil {
			t.Fatal(err)
		}
		if _, err := f.askMemberOnce(ctx, other.cfg.ID, kindLeader, make([]byte, 4096)); !errors.Is(err, ErrNotLeader) {
			t.Fatalf("asked a follower as leader: %v", err)
		}
		// A request with a body (here empty) that the other member does not read.
		if _, err := f.roundTrip(ctx, l.cfg.ID, l.cfg.Address, kindStatus, nil); err != nil {
			t.Fatal(err)
		}
	}
	setGate := func(g *concurrencyLimiter) {
		l.serveGates.mu.Lock()
		defer l.serveGates.mu.Unlock()
		l.serveGates.byMember[f.cfg.ID] = g
	}
	setGate(newConcurrencyLimiter(1, -1)) // refuses every request without reading it
	for range rounds {
		if _, err := f.AskMember(ctx, l.cfg.ID, make([]byte, 4096)); !errors.Is(err, ErrBusy) {
			t.Fatalf("asked a full member: %v", err)
		}
	}
	setGate(newConcurrencyLimiter(1, 0))
	if _, err := f.AskMember(ctx, l.cfg.ID, nil); err != nil {
		t.Fatal(err)
	}
	if conn() != before {
		t.Fatal("more than one connection was used")
	}
}

// Promise: Raft's streams return io.EOF for every kind of end, and Close ends both directions.
func TestStreamEndsAreEOF(t *testing.T) {
	t.Parallel()
	ctx := within(t)
	keys := &testKeys{pins: map[string]string{}}
	a, b := newTestNetwork(t, keys, "XA-N1", "127.0.0.1:0"), newTestNetwork(t, keys, "XA-N2", "127.0.0.1:0")
	for name, end := range map[string]func(*streamConn){
		"close":      func(s *streamConn) { _ = s.Close() },
		"reset":      func(s *streamConn) { s.CancelWrite(3) },
		"connection": func(s *streamConn) { _ = s.conn.CloseWithError(closedByUs, "") },
	} {
		out, err := a.Dial(ctx, "XA-N2", b.addr())
		if err != nil {
			t.Fatal(err)
		}
		in, _, err := b.Accept(ctx)
		if err != nil {
			t.Fatal(err)
		}
		s, err := out.OpenStreamSync(ctx)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := s.Write([]byte{1}); err != nil {
			t.Fatal(err)
		}
		far, err := in.AcceptStream(ctx)
		if err != nil {
			t.Fatal(err)
		}
		conn := &streamConn{stream: far, conn: quicConnection{in}}
		if _, err := io.ReadFull(conn, make([]byte, 1)); err != nil {
			t.Fatal(err)
		}
		end(&streamConn{stream: s, conn: quicConnection{out}})
		if _, err := conn.Read(make([]byte, 1)); err != io.EOF {
			t.Fatalf("%s: %v, want EOF", name, err)
		}
		if name == "close" { // the other side must notice the end
			select {
			case <-far.Context().Done():
			case <-ctx.Done():
				t.Fatal("Close left the other direction open")
			}
		}
	}
}

// Promise: a call that finds a dead connection dials again.
func TestDeadConnectionIsDialledAgain(t *testing.T) {
	t.Parallel()
	ctx := within(t)
	g := startGroup(t, 3)
	l := g.leader(ctx)
	f := without(g.nodes, l)[0]
	// The caller gets a pool that Raft does not share. Raft would dial again at once, and the closed
	// member's socket could still complete that handshake. Such a connection dies unnoticed at the
	// restart, and the outcome of a request on it is rightly unknown.
	caller := &Member{links: newConnPool(l.ctx, l.links.network)}
	defer caller.links.close()
	if _, err := caller.roundTrip(ctx, f.cfg.ID, f.cfg.Address, kindRequest, nil); err != nil {
		t.Fatal(err)
	}
	old, err := caller.links.getOrDial(ctx, f.cfg.ID, f.cfg.Address)
	if err != nil {
		t.Fatal(err)
	}
	if err := f.Close(); err != nil {
		t.Fatal(err)
	}
	select {
	case <-old.conn.Context().Done():
	case <-ctx.Done():
		t.Fatal("a closed member keeps its connections")
	}
	g.restart(f)
	want := fmt.Sprintf("%s to %s: again", l.cfg.ID, f.cfg.ID)
	got, err := caller.roundTrip(ctx, f.cfg.ID, f.cfg.Address, kindRequest, []byte("again"))
	if err != nil || string(got) != want {
		t.Fatalf("%q, %v", got, err)
	}
}

// Promise: invalid streams from a member (unknown kind, no bytes, too many bytes, half a request)
// are refused without harm.
func TestOddStreamsAreRefused(t *testing.T) {
	t.Parallel()
	ctx := within(t)
	var served atomic.Int64
	g := startGroup(t, 1, func(n *node) {
		n.cfg.Serve = func(context.Context, string, []byte) []byte { served.Add(1); return nil }
	})
	n := g.leader(ctx)
	odd := newTestNetwork(t, g.keys, "XA-N9", "127.0.0.1:0")
	conn, err := odd.Dial(ctx, "XA-N1", n.cfg.Address)
	if err != nil {
		t.Fatal(err)
	}
	send := func(b []byte, end func(*quic.Stream)) ([]byte, error) {
		s, err := conn.OpenStreamSync(ctx)
		if err != nil {
			t.Fatal(err)
		}
		_, _ = s.Write(b) // the other side may refuse the rest
		end(s)
		return io.ReadAll(s)
	}
	finish := func(s *quic.Stream) { _ = s.Close() }
	cut := func(s *quic.Stream) { s.CancelWrite(7) }
	if got, err := send([]byte{99}, finish); err == nil {
		t.Fatalf("unknown kind was answered with %v", got)
	}
	if got, err := send(nil, finish); err == nil {
		t.Fatalf("nothing was answered with %v", got)
	}
	if got, _ := send(append([]byte{kindRequest}, make([]byte, MaxRequest+1)...), finish); !bytes.Equal(got, []byte{answerTooLarge}) {
		t.Fatalf("too much was answered with %v", got)
	}
	if got, _ := send([]byte{kindRequest, 1, 2, 3}, cut); len(got) > 0 && got[0] == answerOK {
		t.Fatal("half a request was served")
	}
	if got, err := send([]byte{kindRaft, 200, 1, 2, 3}, finish); err != nil || len(got) != 0 {
		t.Fatalf("raft nonsense was answered with %v, %v", got, err)
	}
	if served.Load() != 0 {
		t.Fatal("something odd was served")
	}
	if got, err := send([]byte{kindRequest}, finish); err != nil || !bytes.Equal(got, []byte{answerOK}) {
		t.Fatalf("a proper request was answered with %v, %v", got, err)
	}
	n.mustPropose(t, ctx, "still alive")
}

// Promise: if a member opens more connections than maxInbound, the oldest one is closed.
func TestInboundConnectionsAreBounded(t *testing.T) {
	t.Parallel()
	ctx := within(t)
	g := startGroup(t, 1)
	n := g.leader(ctx)
	odd := newTestNetwork(t, g.keys, "XA-N9", "127.0.0.1:0")
	var conns []*quic.Conn
	for range maxInbound + 1 {
		conn, err := odd.Dial(ctx, "XA-N1", n.cfg.Address)
		if err != nil {
			t.Fatal(err)
		}
		conns = append(conns, conn)
	}
	// The connection that was accepted first must close. The scheduler decides which of the
	// simultaneous dials that is.
	closed := make(chan int, len(conns))
	for i, c := range conns {
		stop := context.AfterFunc(c.Context(), func() { closed <- i })
		defer stop()
	}
	select {
	case <-closed:
	case <-ctx.Done():
		t.Fatal("one connection too many stays")
	}
}

// Promise: a gate admits callers in their order, and limits their number.
func TestGate(t *testing.T) {
	t.Parallel()
	ctx := within(t)
	g := newConcurrencyLimiter(1, 1)
	if err := g.acquireSlot(ctx); err != nil {
		t.Fatal(err)
	}
	given, cancel := context.WithCancel(ctx)
	cancel()
	if err := g.acquireSlot(given); !errors.Is(err, context.Canceled) {
		t.Fatalf("waited behind the end: %v", err)
	}
	g.present.Add(1) // simulates a waiting caller
	if err := g.acquireSlot(ctx); !errors.Is(err, ErrBusy) {
		t.Fatalf("entered beyond the bound: %v", err)
	}
	g.present.Add(-1)
	g.releaseSlot()
	if err := g.acquireSlot(ctx); err != nil {
		t.Fatal(err)
	}
	g.releaseSlot()
}

// Promise: proposals beyond the limits on number and bytes are refused and not proposed, and every
// slot becomes free again.
func TestProposalBounds(t *testing.T) {
	t.Parallel()
	ctx := within(t)
	log := newFaultyLog()
	g := startGroup(t, 1, log.into)
	l := g.leader(ctx)
	release := make(chan struct{})
	log.set(func() { log.stall = release })
	outcomes := make(chan error, MaxProposals)
	propose := func() { _, err := l.Propose(ctx, []byte("x")); outcomes <- err }
	go propose()
	<-log.stalled
	var places []func()
	for range MaxProposals - 1 {
		place, err := l.reserveProposalSlot(1)
		if err != nil {
			t.Fatal(err)
		}
		places = append(places, place)
	}
	if _, err := l.Propose(ctx, []byte("x")); !errors.Is(err, ErrBusy) {
		t.Fatalf("too many proposals: %v", err)
	}
	for _, free := range places {
		free()
	}
	free, err := l.reserveProposalSlot(MaxProposalBytes - 1)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := l.Propose(ctx, []byte("x")); !errors.Is(err, ErrBusy) {
		t.Fatalf("too many bytes: %v", err)
	}
	free()
	log.set(func() { log.stall = nil })
	close(release)
	if err := <-outcomes; err != nil {
		t.Fatal(err)
	}
}
