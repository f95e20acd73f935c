package link

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"github.com/quic-go/quic-go"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/timing"
	"example.org/hotline/hotline/transport"
)

// peer is one other party with its connections and limits. No peer can use up another peer's slots.
type peer struct {
	line    *Line
	party   hotline.Party
	reading chan struct{} // semaphore for the peer's streams being answered, across all connections
	paths   []*peerNode   // guarded by line.mu

	mu    sync.Mutex
	inbox *Inbox
}

func newPeer(l *Line, party hotline.Party) *peer {
	return &peer{
		line: l, party: party,
		reading: make(chan struct{}, hotline.LinkStreams),
		inbox:   NewInbox(l.cfg.Rate, l.cfg.Burst),
	}
}

func (p *peer) countIncomingQuestion() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.inbox.Arrive()
}

func (p *peer) takeRateLimitToken(flash bool) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.inbox.Charge(flash, wallClock())
}

func (p *peer) acquireDeliverySlot(flash bool) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.inbox.Enter(flash)
}

func (p *peer) releaseDeliverySlot(flash bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.inbox.Leave(flash)
}

// awaitRateLimitToken delays reading the peer's next stream while its token bucket is empty.
func (p *peer) awaitRateLimitToken(ctx context.Context) {
	p.mu.Lock()
	wait := p.inbox.Pause(wallClock())
	p.mu.Unlock()
	if wait > 0 {
		timing.Sleep(ctx, time.Duration(wait)*time.Millisecond)
	}
}

// peerNode is one node of a peer, and so one path to that peer, with at most one dialled and one
// accepted connection. Each connection carries questions in both directions, so one side that can
// dial is enough.
type peerNode struct {
	peer *peer
	node hotline.Node
	ctx  context.Context // ends when the node is no longer in the directory, or with the Line
	stop context.CancelCauseFunc

	// Semaphores for our questions in flight. They are per node, so that a silent node cannot block
	// the others.
	ordinary chan struct{}
	flash    chan struct{}

	// Guarded by peer.line.mu.
	dialled  *peerConn
	accepted *peerConn
	// overtook is the connection that has last answered a question which the other had got first.
	overtook *peerConn
	opened   chan struct{} // closed and replaced when a connection becomes ready
	up       bool
	lost     bool // a connection that was ready has ended
	since    time.Time
	lastErr  error // error of the last dial, or of the dialled connection
}

func newPeerNode(p *peer, n hotline.Node) *peerNode {
	t := &peerNode{peer: p, node: n, since: time.Now(), opened: make(chan struct{}),
		ordinary: make(chan struct{}, hotline.LinkInFlight), flash: make(chan struct{}, hotline.FlashInFlight)}
	t.ctx, t.stop = context.WithCancelCause(p.line.ctx)
	return t
}

// acquireQuestionSlot waits for a slot among the questions in flight to the node.
func (t *peerNode) acquireQuestionSlot(ctx context.Context, flash bool) (leave func(), err error) {
	places := t.ordinary
	if flash {
		places = t.flash
	}
	select {
	case places <- struct{}{}:
		return func() { <-places }, nil
	case <-ctx.Done():
		return nil, fmt.Errorf("wait for one of %d slots to %s: %w", cap(places), t.node.Name, context.Cause(ctx))
	}
}

// readyConns returns the connections on which both hellos were accepted, the one to try first in
// front. If needEnvelopes is set, they must be ALPN2 connections. line.mu is held.
func (t *peerNode) readyConns(needEnvelopes bool) []*peerConn {
	conns := []*peerConn{t.dialled, t.accepted}
	if t.accepted == t.overtook {
		slices.Reverse(conns)
	}
	return slices.DeleteFunc(conns, func(c *peerConn) bool {
		return c == nil || !c.ready || c.conn.Context().Err() != nil || needEnvelopes && !c.supportsEnvelopes()
	})
}

// dialLoop keeps a connection to the node open until the path ends. The backoff doubles up to
// hotline.LinkRedialMax, with jitter, and resets to redialFirst after a connection that lasted
// longer than HelloInterval. The time of a failed dial counts towards the backoff.
func (t *peerNode) dialLoop() {
	defer t.stop(nil)
	wait := redialFirst
	for t.ctx.Err() == nil {
		begun := time.Now()
		conn, err := t.dial()
		if err == nil {
			err = t.serveDialledConn(conn)
			if time.Since(begun) > HelloInterval {
				wait = redialFirst
			}
			begun = time.Now()
		}
		if t.ctx.Err() != nil {
			return
		}
		if errors.Is(err, errMoved) {
			continue
		}
		t.recordError(err)
		timing.Sleep(t.ctx, wait/2+rand.N(wait/2)-time.Since(begun))
		wait = min(2*wait, hotline.LinkRedialMax)
	}
}

// dial opens a connection. That may take a minute on a narrow line, so a node that is merely
// unreachable is reported before the dial gives up.
func (t *peerNode) dial() (*quic.Conn, error) {
	ctx, cancel := context.WithTimeout(t.ctx, dialTimeout)
	defer cancel()
	defer time.AfterFunc(dialReport, t.reportSlowDial).Stop()
	conn, err := t.peer.line.cfg.Dialer.Dial(ctx, t.node)
	if err != nil {
		return nil, fmt.Errorf("dial %s at %s: %w", t.node.Name, t.node.Addr, errorFromCloseCode(err))
	}
	if !hasPeerKey(conn, t.node.Key) {
		closeWithCode(conn, CloseRemoved)
		return nil, fmt.Errorf("dial %s at %s: it shows another key than its directory says", t.node.Name, t.node.Addr)
	}
	return conn, nil
}

// reportSlowDial records that the node has not answered yet, unless it is up or an error is already
// recorded.
func (t *peerNode) reportSlowDial() {
	t.peer.line.mu.Lock()
	defer t.peer.line.mu.Unlock()
	if t.lastErr == nil && !t.up {
		t.lastErr = fmt.Errorf("dial %s at %s: no answer within %v", t.node.Name, t.node.Addr, dialReport)
	}
}

// serveDialledConn serves a dialled connection, and returns why it ended.
func (t *peerNode) serveDialledConn(conn *quic.Conn) error {
	err := newPeerConn(t, conn, false).run()
	if errors.Is(context.Cause(conn.Context()), &quic.ApplicationError{ErrorCode: CloseSuperseded}) {
		return errMoved
	}
	return err
}

// errMoved means that we closed a connection because our Dialer has a better way to the node,
// because the node has restarted, or for Line.Reconnect.
var errMoved = errors.New("the connection is to be dialled again at once")

// recordError records why the path is down.
func (t *peerNode) recordError(err error) {
	l := t.peer.line
	l.mu.Lock()
	t.lastErr = err
	l.mu.Unlock()
	l.log.Debug("connection ended", "peer", t.peer.party, "node", t.node.Name, "err", err)
}

// attachConn makes c the path's dialled or accepted connection. It closes the previous one,
// which is left over from a restart or a second dial.
func (t *peerNode) attachConn(c *peerConn) {
	l := t.peer.line
	l.mu.Lock()
	place := t.connFieldFor(c)
	old := *place
	*place = c
	l.mu.Unlock()
	if old != nil {
		old.stop(&closeCause{CloseSuperseded})
	}
}

func (t *peerNode) connFieldFor(c *peerConn) **peerConn {
	if c.inbound {
		return &t.accepted
	}
	return &t.dialled
}

// setConnReady records that c became ready or ended, and calls Changed if that brought the path
// up or down.
func (t *peerNode) setConnReady(c *peerConn, ready bool) {
	l := t.peer.line
	l.mu.Lock()
	if ready && !c.ready {
		close(t.opened)
		t.opened = make(chan struct{})
	}
	t.lost = t.lost || c.ready && !ready
	c.ready = ready
	if ready && !c.inbound {
		t.overtook = nil // the dialled connection has answered a hello
	}
	if !ready && *t.connFieldFor(c) == c {
		*t.connFieldFor(c) = nil
	}
	up := len(t.readyConns(false)) > 0
	changed := up != t.up
	if changed {
		t.up, t.since = up, time.Now()
	}
	if up {
		t.lastErr = nil
	}
	index := slices.Index(t.peer.paths, t)
	wasLast := changed && !up && !l.hasOpenPath()
	l.mu.Unlock()
	if !changed {
		return
	}
	if wasLast && l.cfg.AllLost != nil {
		l.cfg.AllLost()
	}
	l.log.Info("path changed", "peer", t.peer.party, "node", t.node.Name, "up", up)
	if group := c.conn.ConnectionState().TLS.CurveID; up && group != tls.X25519MLKEM768 {
		l.log.Warn("the key exchange is not post-quantum: ask the peer to offer X25519MLKEM768",
			"peer", t.peer.party, "node", t.node.Name, "group", group.String())
	}
	if l.cfg.Changed != nil && index >= 0 {
		l.cfg.Changed(t.peer.party, index, up)
	}
}

func (t *peerNode) hasBeenLost() bool {
	t.peer.line.mu.Lock()
	defer t.peer.line.mu.Unlock()
	return t.lost
}

// State is the condition of a path to a node. A silent node differs from an unreachable one.
type State string

const (
	StateDown State = "down" // there is no connection to the peer's node
	// StateSilent means that the node is connected, but leaves hellos unanswered or accepts no
	// statements.
	StateSilent State = "silent"
	StateUp     State = "up" // the peer's node is connected and answers hello messages
)

// NodeStatus is the state of the path to one node.
type NodeStatus struct {
	Node      string
	Addr      string
	State     State
	Since     time.Time     // when the connection last opened or closed
	RTT       time.Duration // smoothed round-trip time; 0 while the path is down
	LastError string        // reason for the state down, cleaned by Sanitize; empty while up
	Answered  time.Time     // last answer to a hello of this node; zero: none on this connection
	Heard     time.Time     // last valid hello from the peer; zero: none on this connection
	// KeyExchange is the TLS group of the connections, the weaker one if they differ; 0 while down.
	KeyExchange tls.CurveID
}

// PeerStatus is the state of the paths to one peer, in their order.
type PeerStatus struct {
	Party hotline.Party
	Nodes []NodeStatus
}

// Status returns the state of all peers, sorted by party.
func (l *Line) Status() []PeerStatus {
	l.mu.Lock()
	defer l.mu.Unlock()
	now := time.Now()
	out := make([]PeerStatus, 0, len(l.peers))
	for _, p := range l.peers {
		s := PeerStatus{Party: p.party, Nodes: make([]NodeStatus, 0, len(p.paths))}
		for _, t := range p.paths {
			s.Nodes = append(s.Nodes, t.status(now))
		}
		out = append(out, s)
	}
	slices.SortFunc(out, func(a, b PeerStatus) int { return cmp.Compare(a.Party, b.Party) })
	return out
}

// status returns the state of the path. line.mu is held.
func (t *peerNode) status(now time.Time) NodeStatus {
	s := NodeStatus{Node: t.node.Name, Addr: t.node.Addr, State: StateDown, Since: t.since}
	declined := false
	for _, c := range []*peerConn{t.dialled, t.accepted} {
		if c == nil || c.conn.Context().Err() != nil {
			continue
		}
		if s.State == StateDown {
			s.State = StateSilent
			s.RTT = c.conn.ConnectionStats().SmoothedRTT
		}
		if s.KeyExchange == 0 || s.KeyExchange == tls.X25519MLKEM768 {
			s.KeyExchange = c.conn.ConnectionState().TLS.CurveID
		}
		declined = declined || c.declined
		if c.ready && now.Sub(c.answered) <= c.helloInterval(HelloInterval)+exchangeTimeout(c.conn, transport.HelloClass) {
			s.State = StateUp
		}
		if c.answered.After(s.Answered) {
			s.Answered = c.answered
		}
		if c.heard.After(s.Heard) {
			s.Heard = c.heard
		}
	}
	if s.State != StateUp && t.lastErr != nil {
		s.LastError = Sanitize(t.lastErr.Error())
	}
	if declined {
		s.State, s.LastError = StateSilent, errDeclined.Error()
	}
	return s
}

// wallClock returns the time for Inbox and Outbox, which have no clock of their own.
func wallClock() hotline.Time { return hotline.TimeOf(time.Now()) }
