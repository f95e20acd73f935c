package desk

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"net/url"
	"os"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/quic-go/quic-go"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/internal/paths"
)

// ErrUnreachable means that no node of the group got the request.
var ErrUnreachable = errors.New("no node of the group can be reached")

// ErrNoAnswer means that a node got a read-only request and did not answer it fully in time. It
// also matches ErrUnreachable.
var ErrNoAnswer error = noAnswer{}

type noAnswer struct{}

func (noAnswer) Error() string { return "a node of the group was reached, but no full answer came" }

func (noAnswer) Is(target error) bool { return target == ErrUnreachable }

// ErrAnswer means that a node's answer cannot be decoded.
var ErrAnswer = errors.New("the node's answer is not a proper reply")

const (
	// stagger is how long a dial may be pending before the next node is dialled too.
	stagger = 400 * time.Millisecond
	// attempt is the timeout of one request to one node. A node answers within
	// hotline.GroupExchange if its group is working.
	attempt = hotline.GroupExchange + 2*time.Second
	// beat is the interval between keep-alive packets to a node.
	beat = 500 * time.Millisecond
)

// Node is one node of the officer's own group, from a verified directory.
type Node struct {
	Name string
	Addr string      // the node's address, as IP:port
	Key  keys.Public // public key of the node's TLS certificate
}

// Client sends requests to any node of a group. It keeps one connection. When the connection ends,
// it dials the nodes again, beginning with the one that answered last. Client is safe for
// concurrent use.
type Client struct {
	local *localTransport // if set, requests are answered in this process instead of by a node
	cert  tls.Certificate
	via   Dialer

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
	searchedInVain time.Time     // when a search last found no current node; guarded by mu
	leaderSeen     atomic.Pointer[leaderSeen]
}

// socket is a local UDP socket with its QUIC transport, and the dialer that falls back to TCP.
type socket struct {
	udp       net.PacketConn // nil if this machine gives us none
	transport *quic.Transport
	dialer    *paths.Dialer
}

// listenPacket opens a socket of this machine. Tests replace it.
var listenPacket = new(net.ListenConfig).ListenPacket

func (d Dialer) openSocket() (*socket, error) {
	listen := listenPacket
	if d.Network != nil {
		listen = d.Network.ListenPacket
	}
	udp, err := listen(context.Background(), "udp", "")
	if err != nil && d.Network != nil {
		return nil, fmt.Errorf("%w: %w", ErrUnreachable, err)
	}
	if err != nil { // the security software of an office machine may forbid UDP and allow TCP
		dialer := paths.NewDialer(nil, d.Proxy)
		dialer.NoUDP = err
		return &socket{dialer: dialer}, nil
	}
	transport := Transport(udp)
	dialer := paths.NewDialer(transport, d.Proxy)
	dialer.UDPOnly = d.Network != nil
	return &socket{udp, transport, dialer}, nil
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

// Dial calls Connect.
//
// Deprecated: use Connect, which also accepts a key held outside this process.
func Dial(ctx context.Context, key *keys.Private, nodes []Node) (*Client, error) {
	return Connect(ctx, key, nodes)
}

// Connect connects to the first of nodes that answers and accepts this key. The error wraps
// ErrUnreachable, or is a Refusal of CodeDenied if a node knows no officer with this key. The
// caller must close the Client.
func Connect(ctx context.Context, key keys.Signer, nodes []Node) (*Client, error) {
	return Dialer{}.Connect(ctx, key, nodes)
}

// NewClient returns a client that connects at its first request. The caller must close the Client.
func NewClient(key keys.Signer, nodes []Node) (*Client, error) { return Dialer{}.NewClient(key, nodes) }

// Dialer holds the options of a Client. Every Client tries UDP first, and TCP shortly after.
type Dialer struct {
	// Proxy, if set, is an HTTP proxy that is tried last. The URL must have a port, and may have a
	// user and a password.
	Proxy *url.URL
	// Network, if set, opens the Client's UDP sockets, as on a simulated network. The Client then
	// dials nothing over TCP.
	Network interface {
		ListenPacket(ctx context.Context, network, address string) (net.PacketConn, error)
	}
}

// Connect is like the function [Connect], with the options of d.
func (d Dialer) Connect(ctx context.Context, key keys.Signer, nodes []Node) (*Client, error) {
	c, err := d.NewClient(key, nodes)
	if err != nil {
		return nil, err
	}
	if _, _, err := c.connect(ctx, nil); err != nil {
		c.Close()
		return nil, err
	}
	return c, nil
}

// NewClient is like the function [NewClient], with the options of d.
func (d Dialer) NewClient(key keys.Signer, nodes []Node) (*Client, error) {
	if len(nodes) == 0 {
		return nil, fmt.Errorf("%w: the directory names none", ErrUnreachable)
	}
	cert, err := keys.Certificate(key)
	if err != nil {
		return nil, err
	}
	so, err := d.openSocket()
	if err != nil {
		return nil, err
	}
	return &Client{nodes: nodes, at: nodes[0], cert: cert, via: d, socket: so,
		dialing: make(chan struct{}, 1), searching: make(chan struct{}, 1)}, nil
}

// Node returns the name of the node that answered last.
func (c *Client) Node() string {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.at.Name
}

// Use replaces the list of nodes, for example from a newer directory. If the connected node is not
// in the list, the connection is closed and its requests fail.
func (c *Client) Use(nodes []Node) {
	c.mu.Lock()
	known := len(nodes) == 0 || slices.Contains(nodes, c.at)
	if len(nodes) > 0 {
		c.nodes = nodes
	}
	c.mu.Unlock()
	if !known {
		c.Leave()
	}
}

// nodeCount returns the number of nodes.
func (c *Client) nodeCount() int {
	c.mu.Lock()
	defer c.mu.Unlock()
	return len(c.nodes)
}

// Leave closes the connection to the current node and fails its pending requests. The next request
// goes to another node, if there is one.
func (c *Client) Leave() {
	c.mu.Lock()
	conn := c.conn
	c.mu.Unlock()
	if conn != nil {
		_ = conn.CloseWithError(CloseEnd, "")
	}
}

// Close closes the connection and fails its pending requests.
func (c *Client) Close() {
	c.mu.Lock()
	c.closed = true
	so := c.socket
	c.mu.Unlock()
	c.Leave()
	if so != nil {
		so.close()
	}
}

// connect returns the open connection, or dials the nodes. If the caller found a connection broken,
// it passes it as failed and gets a new one.
func (c *Client) connect(ctx context.Context, failed *quic.Conn) (_ *quic.Conn, nodeName string, _ error) {
	c.mu.Lock()
	before := c.unreachable
	c.mu.Unlock()
	select {
	case c.dialing <- struct{}{}:
		defer func() { <-c.dialing }()
	case <-ctx.Done():
		return nil, "", fmt.Errorf("%w: %w", ErrUnreachable, ctx.Err())
	}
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

// reopenSocket opens a new socket. The old one may have stopped working, since an officer's machine
// sleeps and changes networks.
func (c *Client) reopenSocket() (*socket, error) {
	so, err := c.via.openSocket()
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

// dialResult is the result of one dial.
type dialResult struct {
	conn *quic.Conn
	at   Node
	err  error
}

// dialFirstReachable dials the nodes in order and returns the first connection that succeeds. Each
// dial starts after stagger, or as soon as the previous one fails.
func (c *Client) dialFirstReachable(ctx context.Context, so *socket, nodes []Node) (*quic.Conn, Node, error) {
	ctx, cancel := context.WithTimeout(ctx, hotline.DeskHandshake)
	results := make(chan dialResult, len(nodes))
	var wg sync.WaitGroup
	started := 0
	start := func() {
		at := nodes[started]
		started++
		wg.Go(func() {
			conn, err := c.dialNode(ctx, so, at)
			results <- dialResult{conn, at, err}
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
	for start(); len(errs) < len(nodes); {
		select {
		case d := <-results:
			if d.err == nil {
				return d.conn, d.at, nil
			}
			errs = append(errs, fmt.Errorf("%s: %w", d.at.Name, d.err))
		case <-timer.C:
		}
		if started < len(nodes) {
			start()
			timer.Reset(stagger)
		}
	}
	return nil, Node{}, unreachableError(errs)
}

func (c *Client) dialNode(ctx context.Context, so *socket, n Node) (*quic.Conn, error) {
	line := QUICConfig()
	line.KeepAlivePeriod = beat
	return so.dialer.Dial(ctx, paths.Target{Addr: n.Addr, Key: n.Key, Cert: c.cert, ALPN: []string{ALPN2, ALPN},
		QUIC: line})
}

// ErrKeyRefused means that a node rejected the officer's key, and so accepts no request from it. It
// has CodeDenied.
var ErrKeyRefused error = hotline.Refuse(hotline.CodeDenied, "the node knows no officer in force with this key")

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
	var transport *quic.TransportError
	var app *quic.ApplicationError
	return errors.As(err, &transport) && transport.Remote && transport.ErrorCode.IsCryptoError() ||
		errors.As(err, &app) && app.Remote && app.ErrorCode == CloseDenied
}
