// Package endpoint owns a node's sockets and authenticates the QUIC connections on them. Peers,
// officers and the other nodes of our group share the sockets: ALPN selects the protocol, and the
// caller's TLS key must be on the roster for that protocol. TLS names, certificate chains and
// session tickets are ignored (CORE §9.1). Start with [Open].
//
// The [Roster] lists the keys that may connect: those of the nodes of our group, of the nodes of
// our peers, and of our officers. A [RosterTracker] derives it from the directories and suspensions
// in force. When a key leaves it, that key's connections are closed.
//
// Strangers must not be able to keep others out. So there is a fixed number of slots for unfinished
// handshakes, and half of them are reserved for known addresses. A node that has just started knows
// no officer's address, so officers need the other half too. One address or IPv6 /64 therefore gets
// only a few slots.
//
// With listen_tcp the same packets also arrive over TCP. It costs an attacker nothing to hold a
// slot with an idle TCP connection, so TCP may take only a part of the slots. Package transport
// chooses the path of each connection that a node or a desk dials.
package endpoint

import (
	"context"
	"crypto/sha256"
	"crypto/tls"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/url"
	"slices"
	"sync"
	"time"

	"github.com/quic-go/quic-go"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/link"
	"example.org/hotline/hotline/replica"
	"example.org/hotline/hotline/transport"
)

// closeUnknown is the QUIC application error for a key that may not use the chosen protocol.
const closeUnknown quic.ApplicationErrorCode = 0x10

// acceptQueueSize limits the connections from our group that Raft has yet to accept.
const acceptQueueSize = 16

// Caller is the owner of a TLS key.
type Caller struct {
	Party   hotline.Party
	Name    string
	Officer *hotline.Officer // nil unless the key belongs to an officer
}

// hasLostRightsIn reports whether an officer has lost a role in a newer roster, or has a key that
// expires sooner there.
func (c Caller) hasLostRightsIn(now Caller) bool {
	if c.Officer == nil || now.Officer == nil {
		return false
	}
	gone := func(r hotline.Role) bool { return !slices.Contains(now.Officer.Roles, r) }
	return now.Officer.Until < c.Officer.Until || slices.ContainsFunc(c.Officer.Roles, gone)
}

// admitter says who may connect. Its answers change with the directories; call
// [Endpoint.Reauthorize] after each change.
type admitter interface {
	// CallerByKey returns the owner of a key, and whether the key may use the protocol.
	CallerByKey(alpn string, key keys.Public) (Caller, bool)
	// GroupNodeByName returns a node of our group by name.
	GroupNodeByName(name string) (hotline.Node, bool)
	// HasNode reports whether match returns true for any node of our group or of a peer.
	HasNode(match func(hotline.Node) bool) bool
}

// Config holds what an Endpoint needs.
type Config struct {
	Addr    string
	TCPAddr string   // where to accept packets over TCP; empty for nowhere
	Proxy   *url.URL // HTTP proxy through which peers may be dialled; nil for none
	// OpenSocket, if set, opens the UDP socket in place of net.ListenUDP. The socket may belong to
	// a simulated network, so TCP is then never dialled.
	OpenSocket func(*net.UDPAddr) (net.PacketConn, error)
	Key        *keys.Private
	Roster     admitter
	Log        *slog.Logger
	Count      func(event string) // counts a refused connection in the metrics
	Fatal      func(error)        // stops the process
}

// Endpoint accepts and dials authenticated connections.
type Endpoint struct {
	cfg        Config
	socket     net.PacketConn
	transport  *quic.Transport
	listener   *quic.Listener
	tcpSocket  net.Listener        // nil without Config.TCPAddr
	tcp        *transport.Listener // serves tcpSocket after Start
	dialer     *transport.Dialer
	cert       tls.Certificate
	handshakes handshakeLimiter
	shaper     transport.Shaper

	group chan inbound // accepted connections from our group
	serve func(alpn string, conn *quic.Conn, who Caller)

	ctx    context.Context
	cancel context.CancelFunc
	wg     sync.WaitGroup

	mu sync.Mutex
	// open holds the connections that we accepted, and all connections within our group.
	open   map[*quic.Conn]peerKey
	routes map[hotline.Node]*transport.Route // by the node dialled
	// classical holds when each caller last connected without the hybrid key exchange.
	classical map[string]time.Time
	refusals  map[string]time.Time // when each node of our group last refused our key
}

// peerKey is the authenticated key at the remote end of a connection, and who owned it when the
// connection was accepted.
type peerKey struct {
	alpn string
	key  keys.Public
	who  Caller
}

type inbound struct {
	conn *quic.Conn
	name string
}

// Open binds the sockets. No connection is accepted before [Endpoint.Start].
func Open(c Config) (*Endpoint, error) {
	openSocket := c.OpenSocket
	if openSocket == nil {
		openSocket = func(a *net.UDPAddr) (net.PacketConn, error) { return net.ListenUDP("udp", a) }
	}
	cert, err := c.Key.Certificate()
	if err != nil {
		return nil, fmt.Errorf("tls certificate: %w", err)
	}
	udp, err := net.ResolveUDPAddr("udp", c.Addr)
	if err != nil {
		return nil, fmt.Errorf("listen address: %w", err)
	}
	socket, err := openSocket(udp)
	if err != nil {
		return nil, fmt.Errorf("cannot listen on udp %s: %w; is another daemon running", c.Addr, err)
	}
	seed, err := c.Key.Sign([]byte("hotline stateless reset key"))
	if err != nil {
		return nil, errors.Join(err, socket.Close())
	}
	// The reset key is derived from the long-term key: after a restart at the same address, peers
	// learn at once that their old connection is dead.
	reset := quic.StatelessResetKey(sha256.Sum256(seed))
	e := &Endpoint{cfg: c, socket: socket, cert: cert, group: make(chan inbound, acceptQueueSize),
		open: map[*quic.Conn]peerKey{}, classical: map[string]time.Time{}, refusals: map[string]time.Time{},
		handshakes: handshakeLimiter{roster: c.Roster, count: c.Count}}
	e.transport = desk.Transport(e.shaper.Wrap(socket))
	e.transport.StatelessResetKey = &reset
	e.handshakes.attachToTransport(e.transport)
	e.dialer, e.routes = transport.NewDialer(e.transport, c.Proxy), map[hotline.Node]*transport.Route{}
	e.dialer.Wrap = e.shaper.Wrap
	e.ctx, e.cancel = context.WithCancel(context.Background())
	if c.TCPAddr != "" {
		if e.tcpSocket, err = net.Listen("tcp", c.TCPAddr); err != nil {
			e.Close()
			return nil, fmt.Errorf("cannot listen on tcp %s: %w; stop the program on that port, or change listen_tcp",
				c.TCPAddr, err)
		}
	}
	return e, nil
}

// Start begins to accept connections. It calls serve in a new goroutine for each connection from a
// peer or an officer.
func (e *Endpoint) Start(serve func(alpn string, conn *quic.Conn, who Caller)) error {
	e.serve = serve
	allow := func(cs tls.ConnectionState, peer keys.Public) error {
		if _, ok := e.cfg.Roster.CallerByKey(cs.NegotiatedProtocol, peer); !ok {
			e.cfg.Count("unauthenticated")
			return fmt.Errorf("this key may not use the protocol %q", cs.NegotiatedProtocol)
		}
		return nil
	}
	tlsConf := keys.ServerTLS(e.cert, []string{link.ALPN2, link.ALPN, replica.ALPN, desk.ALPN}, allow)
	// quic-go derives the lifetime of a Retry token from the listener's timeout, and not from the
	// caller's. A peer on a narrow line needs that long to return the token.
	conf := &quic.Config{GetConfigForClient: e.configForCaller, HandshakeIdleTimeout: link.QUICConfig().HandshakeIdleTimeout}
	ln, err := e.transport.Listen(tlsConf, conf)
	if err != nil {
		return err
	}
	e.listener = ln
	warnOfSmallBuffers(e.cfg.Log, e.socket)
	e.wg.Go(func() { e.acceptLoop(ln.Accept, e.socket.LocalAddr()) })
	if e.tcpSocket == nil {
		return nil
	}
	if e.tcp, err = transport.Listen(e.tcpSocket, e.handshakes.admitTCP, e.shaper.Wrap, tlsConf, conf); err != nil {
		return err
	}
	e.wg.Go(func() { e.acceptLoop(e.tcp.Accept, e.tcpSocket.Addr()) })
	return nil
}

// serverConfig returns one QUIC configuration for all three protocols, with the highest stream
// limit and the longest idle timeout among them. The dialing side applies its protocol's own
// timeout and sends the keep-alives.
func serverConfig() *quic.Config {
	c := replica.QUICConfig()
	l := link.QUICConfig()
	c.MaxIncomingStreams = max(c.MaxIncomingStreams, l.MaxIncomingStreams)
	c.MaxIdleTimeout, c.KeepAlivePeriod = l.MaxIdleTimeout, 0
	c.Allow0RTT = false
	return c
}

// configForCaller returns the configuration for a caller. Any caller outside our group may be a
// peer behind a narrow line.
func (e *Endpoint) configForCaller(caller *quic.ClientInfo) (*quic.Config, error) {
	c, addr := serverConfig(), caller.RemoteAddr.String()
	inGroup := e.cfg.Roster.HasNode(func(n hotline.Node) bool {
		if n.Addr != addr {
			return false
		}
		_, ok := e.cfg.Roster.CallerByKey(replica.ALPN, n.Key)
		return ok
	})
	if inGroup {
		return c, nil
	}
	if e.handshakes.canAllowSlowHandshake(caller.RemoteAddr) {
		c.HandshakeIdleTimeout = link.QUICConfig().HandshakeIdleTimeout
	}
	return e.shaper.Trace(c, caller.RemoteAddr), nil
}

func (e *Endpoint) acceptLoop(accept func(context.Context) (*quic.Conn, error), local net.Addr) {
	for {
		conn, err := accept(e.ctx)
		if e.ctx.Err() != nil {
			return // the endpoint was closed
		}
		if err != nil {
			// quic-go abandons a socket at its first read error. The process must stop, or this
			// node would be unreachable while its deadlines keep running.
			e.cfg.Fatal(fmt.Errorf("the %s socket on %s has failed: %w", local.Network(), local, err))
			return
		}
		e.handshakes.releaseSlot(conn)
		cs := conn.ConnectionState().TLS
		key, err := keys.PeerKey(cs)
		if err != nil {
			_ = conn.CloseWithError(closeUnknown, "no key")
			continue
		}
		who, _ := e.cfg.Roster.CallerByKey(cs.NegotiatedProtocol, key)
		e.trackConn(conn, peerKey{cs.NegotiatedProtocol, key, who})
		// Check the roster again now that the connection is tracked: Reauthorize would have missed
		// it if the roster changed in between.
		now, ok := e.cfg.Roster.CallerByKey(cs.NegotiatedProtocol, key)
		if !ok || who.hasLostRightsIn(now) {
			_ = conn.CloseWithError(closeUnknown, "unknown key")
			continue
		}
		e.noteKeyExchange(cs, who)
		e.handshakes.rememberAddress(conn.RemoteAddr())
		e.dispatchConn(cs.NegotiatedProtocol, conn, who)
	}
}

// trackConn adds a connection to e.open until it closes.
func (e *Endpoint) trackConn(conn *quic.Conn, who peerKey) {
	e.mu.Lock()
	e.open[conn] = who
	e.mu.Unlock()
	context.AfterFunc(conn.Context(), func() {
		e.mu.Lock()
		defer e.mu.Unlock()
		delete(e.open, conn)
	})
}

// Reauthorize closes the connections whose keys are no longer on the roster, so that a stolen key
// cannot keep an old session. It also disconnects officers who have lost a right; they reconnect
// with their new rights.
func (e *Endpoint) Reauthorize() {
	e.forgetUnlistedNodes()
	e.mu.Lock()
	defer e.mu.Unlock()
	for conn, who := range e.open {
		now, ok := e.cfg.Roster.CallerByKey(who.alpn, who.key)
		if ok && !who.who.hasLostRightsIn(now) {
			continue
		}
		code := closeUnknown
		switch {
		case ok:
			code = desk.CloseEnd
		case who.alpn == desk.ALPN:
			code = desk.CloseDenied
		}
		// Reauthorize may be called while a log entry is applied, so it must not block. The
		// goroutine ends when the endpoint closes, at the latest.
		go func() { _ = conn.CloseWithError(code, "this key is not in force any more") }()
	}
}

func (e *Endpoint) dispatchConn(alpn string, conn *quic.Conn, who Caller) {
	if alpn == replica.ALPN {
		select {
		case e.group <- inbound{conn, who.Name}:
		default:
			_ = conn.CloseWithError(closeUnknown, "busy")
		}
		return
	}
	e.wg.Go(func() { e.serve(alpn, conn, who) })
}

// dialTimeout limits a dial within our group.
const dialTimeout = 3 * time.Second

// Dial opens a connection to a peer's node. It implements link.Dialer.
func (e *Endpoint) Dial(ctx context.Context, n hotline.Node) (*quic.Conn, error) {
	addr, err := net.ResolveUDPAddr("udp", n.Addr)
	if err != nil {
		return nil, err
	}
	return e.routeTo(n, []string{link.ALPN2, link.ALPN}).Dial(ctx, e.shaper.Trace(link.QUICConfig(), addr))
}

// GroupNetwork is Raft's transport on top of an Endpoint.
type GroupNetwork struct{ e *Endpoint }

// RaftNetwork returns the network over which Raft reaches the other nodes of our group.
func (e *Endpoint) RaftNetwork() GroupNetwork { return GroupNetwork{e} }

// Dial connects to a node of our group. It uses the address in the directory, because the one in
// Raft's configuration may be stale.
func (g GroupNetwork) Dial(ctx context.Context, member, _ string) (*quic.Conn, error) {
	conn, key, err := g.connect(ctx, member)
	if err != nil {
		return nil, err
	}
	g.e.watchForRefusal(conn, member)
	if now, _ := g.e.cfg.Roster.GroupNodeByName(member); now.Key != key {
		_ = conn.CloseWithError(closeUnknown, "this key is not in force any more")
		return nil, fmt.Errorf("the key of node %s has just changed", member)
	}
	return conn, nil
}

// connect returns a new connection to a node of our group, and the key that the node has proven.
func (g GroupNetwork) connect(ctx context.Context, member string) (*quic.Conn, keys.Public, error) {
	n, ok := g.e.cfg.Roster.GroupNodeByName(member)
	if !ok {
		return nil, n.Key, fmt.Errorf("node %s is not in the directory in force", member)
	}
	ctx, cancel := context.WithTimeout(ctx, dialTimeout)
	defer cancel()
	conn, err := g.e.routeTo(n, []string{replica.ALPN}).Dial(ctx, replica.QUICConfig())
	if err == nil {
		g.e.trackConn(conn, peerKey{alpn: replica.ALPN, key: n.Key})
	}
	return conn, n.Key, err
}

// Probe dials a node of our group, and closes the connection.
func (g GroupNetwork) Probe(ctx context.Context, member string) error {
	conn, err := g.Dial(ctx, member, "")
	if err != nil {
		return err
	}
	return conn.CloseWithError(0, "") // a normal close
}

// Accept returns the next connection from a node of our group, and that node's name.
func (g GroupNetwork) Accept(ctx context.Context) (conn *quic.Conn, nodeName string, err error) {
	select {
	case in := <-g.e.group:
		return in.conn, in.name, nil
	case <-ctx.Done():
		return nil, "", ctx.Err()
	case <-g.e.ctx.Done():
		return nil, "", net.ErrClosed
	}
}

// Close ends all connections, closes the sockets and waits for the handlers.
func (e *Endpoint) Close() {
	e.cancel()
	if e.listener != nil {
		_ = e.listener.Close()
	}
	if e.tcp != nil {
		e.tcp.Close()
	} else if e.tcpSocket != nil {
		_ = e.tcpSocket.Close()
	}
	e.dialer.Close()
	_ = e.transport.Close()
	_ = e.socket.Close()
	e.wg.Wait()
}
