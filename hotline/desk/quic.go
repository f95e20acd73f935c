package desk

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"slices"
	"sync"
	"time"

	"github.com/quic-go/quic-go"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/transport"
)

const (
	// stagger is how long a dial may be pending before the next node is dialled too.
	stagger = 400 * time.Millisecond
	// attempt is the timeout of one request to one node. A node answers within
	// hotline.GroupExchange if its group is working.
	attempt = hotline.GroupExchange + 2*time.Second
	// beat is the interval between keep-alive packets to a node.
	beat = 500 * time.Millisecond
)

// quicTransport keeps one connection to any node of a group.
type quicTransport struct {
	key *handshakeKey
	via Dialer

	dialing chan struct{} // holds a value during a dial
	mu      sync.Mutex
	nodes   []Node
	socket  *socket // UDP socket of the current connection, or for the next dial
	conn    *quic.Conn
	at      Node // the node that answered last; initially the first
	closed  bool
	// unreachable is the error of the last dial that reached no node.
	unreachable error

	searching      chan struct{} // holds a value during a search for a better node
	searchedInVain vainSearch    // the latest; guarded by mu
}

func newQUICTransport(d Dialer, key keys.Signer, nodes []Node) (*quicTransport, error) {
	if len(nodes) == 0 {
		return nil, fmt.Errorf("%w: the directory names none", ErrUnreachable)
	}
	signer, err := newHandshakeKey(key)
	if err != nil {
		return nil, err
	}
	so, err := openSocket(d)
	if err != nil {
		return nil, err
	}
	return &quicTransport{nodes: nodes, at: nodes[0], key: signer, via: d, socket: so,
		dialing: make(chan struct{}, 1), searching: make(chan struct{}, 1)}, nil
}

// socket is a local UDP socket with its QUIC transport, and the dialer that falls back to TCP.
type socket struct {
	udp       net.PacketConn // nil if this machine gives us none
	transport *quic.Transport
	dialer    *transport.Dialer
}

// listenPacket opens a socket of this machine. Tests replace it.
var listenPacket = new(net.ListenConfig).ListenPacket

func openSocket(d Dialer) (*socket, error) {
	listen := listenPacket
	if d.Network != nil {
		listen = d.Network.ListenPacket
	}
	udp, err := listen(context.Background(), "udp", "")
	if err != nil && d.Network != nil {
		return nil, fmt.Errorf("%w: %w", ErrUnreachable, err)
	}
	if err != nil { // the security software of an office machine may forbid UDP and allow TCP
		dialer := transport.NewDialer(nil, d.Proxy)
		dialer.NoUDP = err
		return &socket{dialer: dialer}, nil
	}
	tr := Transport(udp)
	dialer := transport.NewDialer(tr, d.Proxy)
	dialer.UDPOnly = d.Network != nil
	return &socket{udp, tr, dialer}, nil
}

// Transport returns a QUIC transport for a socket. It turns off quic-go's warning about small
// socket buffers, which would clutter the officer's screen.
func Transport(socket net.PacketConn) *quic.Transport {
	// Setenv fails only for a malformed name
	_ = os.Setenv("QUIC_GO_DISABLE_RECEIVE_BUFFER_WARNING", "true")
	return &quic.Transport{Conn: socket}
}

func (s *socket) close() {
	s.dialer.Close()
	if s.udp == nil {
		return
	}
	_ = s.transport.Close() // an error does not matter: the socket is closed next
	_ = s.udp.Close()
}

func (c *quicTransport) nodeName() string {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.at.Name
}

func (c *quicTransport) use(nodes []Node) {
	c.mu.Lock()
	known := len(nodes) == 0 || slices.Contains(nodes, c.at)
	if len(nodes) > 0 {
		c.nodes = nodes
	}
	c.mu.Unlock()
	if !known {
		c.leave()
	}
}

func (c *quicTransport) nodesInUse() []Node {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.nodes
}

func (c *quicTransport) leave() {
	c.mu.Lock()
	conn := c.conn
	c.mu.Unlock()
	if conn != nil {
		_ = conn.CloseWithError(CloseEnd, "")
	}
}

func (c *quicTransport) close() {
	c.mu.Lock()
	c.closed = true
	so := c.socket
	c.mu.Unlock()
	c.leave()
	if so != nil {
		so.close()
	}
}

// connect returns the open connection, or dials the nodes. If the caller found a connection broken,
// it passes it as failed and gets a new one.
func (c *quicTransport) connect(ctx context.Context, failed *quic.Conn) (_ *quic.Conn, nodeName string, _ error) {
	c.mu.Lock()
	before := c.unreachable
	c.mu.Unlock()
	if err := c.awaitTurnToDial(ctx); err != nil {
		return nil, "", err
	}
	defer func() { <-c.dialing }()
	c.mu.Lock()
	conn, at, so, nodes, unreachable := c.conn, c.at, c.socket, c.nodes, c.unreachable
	c.mu.Unlock()
	if conn != nil && conn != failed && conn.Context().Err() == nil {
		return conn, at.Name, nil
	}
	if unreachable != before {
		// Requests that were sent together share one failed dial, and don't each wait for their
		// own.
		return nil, "", unreachable
	}
	first := max(0, slices.Index(nodes, at))
	if conn != nil {
		_ = conn.CloseWithError(CloseEnd, "")
		first++ // try the failed node last
		var err error
		if so, err = c.reopenSocket(); err != nil {
			return nil, "", err
		}
	}
	conn, at, err := c.dialFirstReachable(ctx, so, slices.Concat(nodes[first%len(nodes):], nodes[:first%len(nodes)]))
	c.mu.Lock()
	defer c.mu.Unlock()
	if err != nil {
		if ctx.Err() == nil {
			c.unreachable = err
		}
		return nil, "", err
	}
	c.conn, c.at = conn, at
	return conn, at.Name, nil
}

// awaitTurnToDial puts a value into c.dialing. It gives up if the dial under way has long waited
// for a touch, so that the officer learns of that while the token still blinks.
func (c *quicTransport) awaitTurnToDial(ctx context.Context) error {
	for {
		select {
		case c.dialing <- struct{}{}:
			return nil
		case <-ctx.Done():
			return fmt.Errorf("%w: %w", ErrUnreachable, ctx.Err())
		case <-time.After(beat):
			if c.key.isOverdue() {
				return errNotTouched
			}
		}
	}
}

// reopenSocket opens a new socket. The old one may have stopped working, since an officer's machine
// sleeps and changes networks.
func (c *quicTransport) reopenSocket() (*socket, error) {
	so, err := openSocket(c.via)
	if err != nil {
		return nil, err
	}
	c.mu.Lock()
	if c.closed {
		c.mu.Unlock()
		so.close()
		return nil, fmt.Errorf("%w: this client was closed", ErrUnreachable)
	}
	old := c.socket
	c.socket = so
	c.mu.Unlock()
	old.close()
	return so, nil
}

// dialTarget is one address of a node.
type dialTarget struct {
	at   Node
	addr string
}

// dialTargets returns the addresses of the nodes in order, and then their earlier ones.
func dialTargets(nodes []Node) (list []dialTarget) {
	for _, n := range nodes {
		list = append(list, dialTarget{n, n.Addr})
	}
	for i := range len(Node{}.Earlier) {
		for _, n := range nodes {
			if n.Earlier[i] != "" {
				list = append(list, dialTarget{n, n.Earlier[i]})
			}
		}
	}
	return list
}

// dialResult is the result of one dial.
type dialResult struct {
	dialTarget
	conn *quic.Conn
	err  error
}

// dialFirstReachable dials the nodes in order and returns the first connection that succeeds. Each
// dial starts after stagger, or as soon as the previous one fails. A fault of our token ends all
// dials, because the next node would need the same token.
func (c *quicTransport) dialFirstReachable(ctx context.Context, so *socket, nodes []Node) (*quic.Conn, Node, error) {
	ctx, cancel := context.WithCancel(ctx)
	limit := time.AfterFunc(hotline.DeskHandshake, cancel)
	defer limit.Stop()
	targets := dialTargets(nodes)
	results := make(chan dialResult, len(targets))
	var wg sync.WaitGroup
	started := 0
	start := func() {
		target := targets[started]
		started++
		wg.Go(func() {
			use := &keyUse{key: c.key, ctx: ctx, limit: limit}
			defer use.end()
			conn, err := dialNode(ctx, so, target, use)
			results <- dialResult{target, conn, err}
			if err == nil || isTokenFault(err) {
				cancel() // before the next dial can ask the token
			}
		})
	}
	defer func() { // on return, close the connections that were not chosen
		cancel()
		wg.Wait()
		close(results)
		for d := range results {
			if d.err == nil {
				_ = d.conn.CloseWithError(CloseEnd, "")
			}
		}
	}()
	var errs []error
	timer := time.NewTimer(stagger)
	defer timer.Stop()
	failed := 0
	for start(); failed < len(targets); {
		select {
		case d := <-results:
			if d.err == nil || isTokenFault(d.err) {
				return d.conn, d.at, d.err
			}
			failed++
			if d.addr == d.at.Addr { // an earlier address may be a stranger's by now
				errs = append(errs, fmt.Errorf("%s: %w", d.at.Name, d.err))
			}
		case <-timer.C:
		}
		if started < len(targets) {
			start()
			timer.Reset(stagger)
		}
	}
	return nil, Node{}, unreachableError(errs)
}

func dialNode(ctx context.Context, so *socket, t dialTarget, use *keyUse) (*quic.Conn, error) {
	line := QUICConfig()
	line.KeepAlivePeriod = beat
	line.HandshakeIdleTimeout = touchLimit // ctx ends sooner unless our key is signing
	conn, err := so.dialer.Dial(ctx, transport.Target{Addr: t.addr, Key: t.at.Key, Cert: use.certificate(),
		ALPN: []string{ALPN}, QUIC: line})
	if err != nil && use.fault != nil {
		return nil, use.fault
	}
	return conn, err
}

// unreachableError joins the dial errors of all nodes. It wraps ErrKeyRefused if any node rejected
// our key, and otherwise ErrUnreachable.
func unreachableError(errs []error) error {
	err := errors.Join(errs...)
	if isKeyRejected(err) {
		return fmt.Errorf("%w: %s", ErrKeyRefused, singleLineErrorText(err))
	}
	return fmt.Errorf("%w: %s", ErrUnreachable, singleLineErrorText(err))
}

// isKeyRejected reports whether the node ended the handshake or the connection because of our key.
// In TLS 1.3 the refusal may come after our own handshake is complete.
func isKeyRejected(err error) bool {
	var app *quic.ApplicationError
	return isRejectedInHandshake(err) || errors.As(err, &app) && app.Remote && app.ErrorCode == CloseDenied
}

// isRejectedInHandshake reports whether the node refused our key before it read any request.
func isRejectedInHandshake(err error) bool {
	var transport *quic.TransportError
	return errors.As(err, &transport) && transport.Remote && transport.ErrorCode.IsCryptoError()
}
