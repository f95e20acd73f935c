package link

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"time"

	"github.com/quic-go/quic-go"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/timing"
	"example.org/hotline/hotline/transport"
)

// Peer is another party with its nodes from the directory in force.
type Peer struct {
	Party hotline.Party
	Nodes []hotline.Node
}

// Host answers the peers' questions. Its methods are called concurrently, up to the limits of the
// peers' Inboxes. Methods with a context must return soon after it ends, and the others must not
// block, because Close waits for them. A nil answer is sent as CodeInternal.
type Host interface {
	// Deliver handles a statement received from a peer's node. The statement is not yet verified.
	Deliver(ctx context.Context, from hotline.Party, node string, d *hotline.Delivery) *Answer
	// Document handles a received convention version or directory, which is not yet verified.
	Document(ctx context.Context, from hotline.Party, raw []byte) *Answer
	// Hello answers a peer's hello. The connection's key authenticates from and node, but not the
	// content of h. A code in the answer refuses the connection.
	Hello(from hotline.Party, node string, h *Hello) *Answer
	// Greeting returns this node's hello; the Line fills in Party and Node. The connection waits
	// some seconds for the hello.
	Greeting(ctx context.Context, to hotline.Party) *Hello
	// Count records an event, one of the Event constants, in the metrics.
	Count(event string, from hotline.Party)
}

// Witness answers another party's request to cosign a checkpoint, which is raw and unverified. The
// concurrency rules of Host apply.
type Witness interface {
	Checkpoint(ctx context.Context, from hotline.Party, raw []byte) *Answer
}

// Carrier handles an envelope from another party, raw and unverified, that is addressed to this
// party or is to be relayed. The concurrency rules of Host apply.
type Carrier interface {
	Carry(ctx context.Context, from hotline.Party, q *Question) *Answer
}

// Keeper serves pieces of sealed files. The concurrency rules of Host apply.
type Keeper interface {
	Piece(ctx context.Context, from hotline.Party, f *FilePart) *Answer
}

// Events for Host.Count. Unauthenticated input leaves no trace other than these counts.
const (
	// EventUnauthenticated is a connection from a node that no directory in force lists.
	EventUnauthenticated = "unauthenticated"
	EventNoHello         = "no-hello"   // a connection brought no valid hello message
	EventMalformed       = "malformed"  // a frame was not a canonically encoded request
	EventTooLarge        = "too-large"  // a frame or one of its parts exceeded its size limit
	EventVersion         = "version"    // a request had another protocol version
	EventFlooded         = "flooded"    // the peer exceeded its rate limit
	EventCrowded         = "crowded"    // peer has too many deliveries in progress
	EventUnread          = "unread"     // stream was reset or timed out before its end
	EventBadAnswer       = "bad-answer" // peer's answer is not canonically encoded
)

// Dialer opens an authenticated connection to a node: TLS 1.3, ALPN, pinned to
// the node's key, without 0-RTT. If it later closes the connection with CloseSuperseded, the Line
// dials again without a pause.
type Dialer interface {
	Dial(ctx context.Context, n hotline.Node) (*quic.Conn, error)
}

// Config holds this node's identity and the Host.
type Config struct {
	Party  hotline.Party
	Node   string
	Host   Host
	Dialer Dialer
	// Witness, if set, handles peers' checkpoints. If nil, they are refused with CodeDenied.
	Witness Witness
	// Carrier, if set, handles envelopes from peers. If nil, they are refused with CodeDenied.
	Carrier Carrier
	// Keeper, if set, serves peers' file downloads. If nil, they are refused with CodeDenied.
	Keeper Keeper
	Logger *slog.Logger // nil disables logging
	Rate   int          // streams per second and peer; 0 means hotline.LinkRate
	Burst  int          // burst size of the rate limit; 0 means hotline.LinkBurst
	// Taking, if set, reports whether this node can accept a statement now. While it cannot, peers
	// see it as silent. Taking must not block.
	Taking func() bool
	// Detours, if set, returns the other ways to a peer, the most promising first. Those that were
	// lately down are doubtful: only a question that waits anyway tries them. Hellos and pieces of
	// files take no detour. Detours must not block.
	Detours func(ctx context.Context, to hotline.Party) (open, doubtful []detour)
	// Changed, if set, is called when a path opens or closes, for Outbox.PathOpened and PathFailed.
	// It must not block.
	Changed func(to hotline.Party, path int, up bool)
	// Greeted, if set, receives each answer to this node's hello, with the round trip. The answer
	// holds the peer's clock and the newest head of our log that the peer knows. Greeted must not
	// block.
	Greeted func(to hotline.Party, node string, a *Answer, roundTrip time.Duration)
	// OlderHead, if set, returns our hello with a second head of the peer's log in place of the
	// newest, or nil. Our hellos then alternate the two. OlderHead must not block.
	OlderHead func(to hotline.Party, newest Hello) *Hello
	// AllLost, if set, is called when the last open path to any peer closes. It must not block.
	AllLost func()
	// MayLeave, if set, is called just before a question takes a connection or a detour, and keeps
	// it back with an error. A question can outlast the connection for which it was made, and the
	// hello on the next one may speak against it. MayLeave may block for a few seconds.
	MayLeave func(ctx context.Context, q *Question) error
}

// Errors of Ask after a failed exchange. The outcome at the peer is unknown.
var (
	ErrDown   = errors.New("no open connection to the peer's node")
	ErrAnswer = errors.New("peer's answer cannot be read")
	ErrClosed = errors.New("line is closed")
)

// Line keeps connections to every node of every peer open and runs exchanges on them. It is safe
// for concurrent use.
type Line struct {
	cfg  Config
	log  *slog.Logger
	ctx  context.Context // Close cancels this context
	stop context.CancelCauseFunc
	wg   sync.WaitGroup // counts the dial loops and served connections

	mu     sync.Mutex
	closed bool
	peers  map[hotline.Party]*peer
}

// New returns a Line without peers.
func New(cfg Config) *Line {
	cfg.Rate = cmp.Or(cfg.Rate, hotline.LinkRate)
	cfg.Burst = cmp.Or(cfg.Burst, hotline.LinkBurst)
	if cfg.Logger == nil {
		cfg.Logger = slog.New(slog.DiscardHandler)
	}
	l := &Line{cfg: cfg, log: cfg.Logger.With("part", "link"), peers: map[hotline.Party]*peer{}}
	l.ctx, l.stop = context.WithCancelCause(context.Background())
	return l
}

// SetPeers replaces the list of peers, at most MaxPeers, and skips our own party in it. Connections
// to removed nodes, and to nodes with a new key or address, are closed at once. New nodes are
// dialled; unchanged ones keep their connections. A path is an index into Nodes as given here, so
// if they change the caller must also call Outbox.Configure.
func (l *Line) SetPeers(list []Peer) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.closed {
		return
	}
	keep := map[hotline.Party]bool{}
	for _, p := range list[:min(len(list), MaxPeers)] {
		if p.Party == l.cfg.Party || keep[p.Party] {
			continue
		}
		keep[p.Party] = true
		if l.peers[p.Party] == nil {
			l.peers[p.Party] = newPeer(l, p.Party)
		}
		l.setNodes(l.peers[p.Party], p.Nodes)
	}
	for party, p := range l.peers {
		if !keep[party] {
			l.setNodes(p, nil)
			delete(l.peers, party)
		}
	}
}

// setNodes replaces p's paths with one for each of nodes. l.mu is held.
func (l *Line) setNodes(p *peer, nodes []hotline.Node) {
	old := p.paths
	p.paths = nil
	for _, n := range nodes[:min(len(nodes), hotline.MaxNodes)] {
		i := slices.IndexFunc(old, func(t *peerNode) bool { return t.node == n })
		if i >= 0 {
			p.paths = append(p.paths, old[i])
			old = slices.Delete(slices.Clone(old), i, i+1)
			continue
		}
		t := newPeerNode(p, n)
		p.paths = append(p.paths, t)
		l.wg.Go(t.dialLoop)
	}
	for _, t := range old {
		t.stop(&closeCause{CloseRemoved})
	}
}

// Serve runs an accepted connection from a node whose key the caller has verified, and returns at
// its end. A node outside the list of peers, or with another key than in its directory, is closed
// at once.
func (l *Line) Serve(conn *quic.Conn, from hotline.Party, node string) {
	l.mu.Lock()
	t := l.findPathByNodeName(from, node)
	known := t != nil && !l.closed && hasPeerKey(conn, t.node.Key)
	if known {
		l.wg.Add(1)
	}
	ended := l.closed
	l.mu.Unlock()
	switch {
	case known:
		defer l.wg.Done()
		err := newPeerConn(t, conn, true).run()
		l.log.Debug("accepted connection ended", "peer", from, "node", node, "err", err)
	case ended:
		closeWithCode(conn, CloseEnd)
	default:
		l.cfg.Host.Count(EventUnauthenticated, from)
		closeWithCode(conn, CloseRemoved)
	}
}

// hasPeerKey reports whether the peer of conn authenticated with key. The caller of Serve has
// checked this, but the directory may have changed since.
func hasPeerKey(conn *quic.Conn, key keys.Public) bool {
	shown, err := keys.PeerKey(conn.ConnectionState().TLS)
	return err == nil && shown == key
}

// findPathByNodeName returns the path to a node, or nil. l.mu is held.
func (l *Line) findPathByNodeName(party hotline.Party, node string) *peerNode {
	p := l.peers[party]
	if p == nil {
		return nil
	}
	for _, t := range p.paths {
		if t.node.Name == node {
			return t
		}
	}
	return nil
}

// TransferTime returns how long this many bytes take to a peer if all its connected nodes are
// behind narrow lines, and 0 otherwise. Callers add it to their own timeouts. ok is false if no
// node is connected.
func (l *Line) TransferTime(to hotline.Party, bytes int) (d time.Duration, ok bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.peers[to] == nil {
		return 0, false
	}
	for _, t := range l.peers[to].paths {
		if conns := t.readyConns(false); len(conns) > 0 {
			if needs := transport.Shaped(conns[0].conn).TransmissionTime(bytes); !ok || needs < d {
				d, ok = needs, true
			}
		}
	}
	return min(d, maxExchange), ok
}

// Down reports whether a peer is known to be unreachable: none of its nodes is connected, the
// newest dial or connection to each has failed, and there is no detour.
func (l *Line) Down(to hotline.Party) bool {
	l.mu.Lock()
	p := l.peers[to]
	down := p != nil && !slices.ContainsFunc(p.paths, func(t *peerNode) bool { return t.up || t.lastErr == nil })
	l.mu.Unlock()
	return down && len(l.detours(l.ctx, to, false)) == 0
}

// hasOpenPath reports whether any node of any peer is connected. l.mu is held.
func (l *Line) hasOpenPath() bool {
	for _, p := range l.peers {
		if slices.ContainsFunc(p.paths, func(t *peerNode) bool { return t.up }) {
			return true
		}
	}
	return false
}

// Greet repeats our hello to a peer now, and not at the end of HelloInterval.
func (l *Line) Greet(to hotline.Party) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.peers[to] == nil {
		return
	}
	for _, t := range l.peers[to].paths {
		for _, c := range t.readyConns(false) {
			timing.Wake(c.greetNow)
		}
	}
}

// Reconnect replaces the connections to all peers, which is the only way to make them say hello.
// It spares a narrow line, where a handshake takes up to a minute.
func (l *Line) Reconnect() {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, p := range l.peers {
		for _, t := range p.paths {
			for _, c := range t.readyConns(false) {
				if transport.Shaped(c.conn).TransmissionTime(longestHello) == 0 {
					c.stop(&closeCause{CloseSuperseded})
				}
			}
		}
	}
}

// pathByIndex returns the i-th path to a peer.
func (l *Line) pathByIndex(to hotline.Party, i int) (*peerNode, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	p := l.peers[to]
	switch {
	case l.closed:
		return nil, ErrClosed
	case p == nil:
		return nil, fmt.Errorf("%w: %s is no peer", ErrDown, to)
	case i < 0 || i >= len(p.paths):
		return nil, fmt.Errorf("%w: %s path %d", ErrDown, to, i)
	}
	return p.paths[i], nil
}

// Close closes every connection with CloseEnd and waits for all goroutines of the Line.
func (l *Line) Close() {
	l.mu.Lock()
	l.closed = true
	l.mu.Unlock()
	l.stop(&closeCause{CloseEnd})
	l.wg.Wait()
}

func closeWithCode(conn *quic.Conn, code quic.ApplicationErrorCode) {
	// An error means that the connection is closed already.
	_ = conn.CloseWithError(code, describeCloseCode(code))
}

// closeCause is the cause with which a connection's context ends.
type closeCause struct{ code quic.ApplicationErrorCode }

func (c *closeCause) Error() string { return describeCloseCode(c.code) }

func closeCodeFor(cause error) quic.ApplicationErrorCode {
	var c *closeCause
	if errors.As(cause, &c) {
		return c.code
	}
	return CloseEnd
}
