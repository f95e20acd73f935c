package node

import (
	"context"
	"crypto/sha256"
	"crypto/tls"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"sync"
	"time"

	"github.com/quic-go/quic-go"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/link"
	"example.org/hotline/hotline/replica"
)

// closeUnknown is the application error for a key that may not hold a conversation here.
const closeUnknown quic.ApplicationErrorCode = 0x10

// acceptQueue bounds the connections from the own group that wait for the replica.
const acceptQueue = 16

// endpoint owns the node's one UDP socket. ALPN chooses the conversation, the roster lists the keys
// that may hold it, and the TLS key proves the caller. Names, certificate chains and tickets of TLS
// do not count (SPEC §9.3).
type endpoint struct {
	socket    net.PacketConn
	transport *quic.Transport
	listener  *quic.Listener
	cert      tls.Certificate
	roster    *rosterBox
	door      door
	log       *slog.Logger
	count     func(event string)
	fail      func(error) // stops the process

	group chan inbound // accepted connections from the own group
	serve func(alpn string, conn *quic.Conn, who caller)

	ctx    context.Context
	cancel context.CancelFunc
	wg     sync.WaitGroup

	mu   sync.Mutex
	open map[*quic.Conn]peerKey // accepted connections, and all connections within the group
}

// peerKey is the proven key at the far end of a connection, with its owner at that time.
type peerKey struct {
	alpn string
	key  keys.Public
	who  caller
}

type inbound struct {
	conn *quic.Conn
	name string
}

// listenUDP opens a socket of the operating system.
func listenUDP(addr *net.UDPAddr) (net.PacketConn, error) { return net.ListenUDP("udp", addr) }

func listen(addr string, open func(*net.UDPAddr) (net.PacketConn, error), tlsKey *keys.Private,
	r *rosterBox, log *slog.Logger,
	count func(string), fail func(error),
) (*endpoint, error) {
	cert, err := tlsKey.Certificate()
	if err != nil {
		return nil, fmt.Errorf("tls certificate: %w", err)
	}
	udp, err := net.ResolveUDPAddr("udp", addr)
	if err != nil {
		return nil, fmt.Errorf("listen address: %w", err)
	}
	socket, err := open(udp)
	if err != nil {
		return nil, fmt.Errorf("cannot listen on udp %s: %w; is another daemon running", addr, err)
	}
	seed, err := tlsKey.Sign([]byte("hotline stateless reset key"))
	if err != nil {
		return nil, errors.Join(err, socket.Close())
	}
	// The reset key is derived from the long-term key: after a restart at the same address, peers
	// learn at once that their old connection is dead.
	reset := quic.StatelessResetKey(sha256.Sum256(seed))
	e := &endpoint{socket: socket, cert: cert, roster: r, log: log, count: count, fail: fail,
		group: make(chan inbound, acceptQueue),
		open:  map[*quic.Conn]peerKey{}, door: door{roster: r, count: count}}
	e.transport = desk.Transport(socket)
	e.transport.StatelessResetKey = &reset
	e.door.guard(e.transport)
	e.ctx, e.cancel = context.WithCancel(context.Background())
	return e, nil
}

// start begins to accept connections. serve is called on a goroutine of its own for each connection
// of a peer or an officer.
func (e *endpoint) start(serve func(alpn string, conn *quic.Conn, who caller)) error {
	e.serve = serve
	allow := func(cs tls.ConnectionState, peer keys.Public) error {
		if _, ok := e.roster.get().allows(cs.NegotiatedProtocol, peer); !ok {
			e.count("unauthenticated")
			return fmt.Errorf("this key may not hold the conversation %q", cs.NegotiatedProtocol)
		}
		return nil
	}
	ln, err := e.transport.Listen(keys.ServerTLS(e.cert,
		[]string{link.ALPN2, link.ALPN, replica.ALPN, desk.ALPN}, allow),
		serverQUIC())
	if err != nil {
		return err
	}
	e.listener = ln
	tellBuffers(e.log, e.socket)
	e.wg.Go(e.accept)
	return nil
}

// serverQUIC returns one configuration for three conversations: the largest number of streams, and
// the longest idle time. The side that dials has the idle time of its conversation, and keeps the
// connection alive.
func serverQUIC() *quic.Config {
	c := replica.QUICConfig()
	l := link.QUICConfig()
	c.MaxIncomingStreams = max(c.MaxIncomingStreams, l.MaxIncomingStreams)
	c.MaxIdleTimeout, c.KeepAlivePeriod = l.MaxIdleTimeout, 0
	c.Allow0RTT = false
	return c
}

func (e *endpoint) accept() {
	for {
		conn, err := e.listener.Accept(e.ctx)
		if e.ctx.Err() != nil {
			return // after close
		}
		if err != nil {
			// The process must stop. QUIC gives up a socket at the first read error: this node
			// would be deaf while its deadlines run on.
			e.fail(fmt.Errorf("the udp socket on %s has failed: %w", e.socket.LocalAddr(), err))
			return
		}
		e.door.opened(conn)
		cs := conn.ConnectionState().TLS
		key, err := keys.PeerKey(cs)
		if err != nil {
			_ = conn.CloseWithError(closeUnknown, "no key")
			continue
		}
		who, _ := e.roster.get().allows(cs.NegotiatedProtocol, key)
		e.keep(conn, peerKey{cs.NegotiatedProtocol, key, who})
		// The second look comes after keep: from now on, follow ends the connection when a new
		// roster no longer allows its key.
		now, ok := e.roster.get().allows(cs.NegotiatedProtocol, key)
		if !ok || who.takes(now) {
			_ = conn.CloseWithError(closeUnknown, "unknown key")
			continue
		}
		e.door.remember(conn.RemoteAddr())
		e.take(cs.NegotiatedProtocol, conn, who)
	}
}

// keep lists a connection until its end.
func (e *endpoint) keep(conn *quic.Conn, who peerKey) {
	e.mu.Lock()
	e.open[conn] = who
	e.mu.Unlock()
	context.AfterFunc(conn.Context(), func() {
		e.mu.Lock()
		defer e.mu.Unlock()
		delete(e.open, conn)
	})
}

// follow ends the connection of each key that the new roster no longer allows, because a stolen key
// must not keep an old session. It also ends the connections of officers that have lost a right:
// they connect again.
func (e *endpoint) follow(r *roster) {
	e.mu.Lock()
	defer e.mu.Unlock()
	for conn, who := range e.open {
		now, ok := r.allows(who.alpn, who.key)
		if ok && !who.who.takes(now) {
			continue
		}
		code := closeUnknown
		switch {
		case ok:
			code = desk.CloseEnd
		case who.alpn == desk.ALPN:
			code = desk.CloseDenied
		}
		// follow runs under Apply and must not wait here. Close ends the goroutine at the latest.
		go func() { _ = conn.CloseWithError(code, "this key is not in force any more") }()
	}
}

func (e *endpoint) take(alpn string, conn *quic.Conn, who caller) {
	if alpn == replica.ALPN {
		select {
		case e.group <- inbound{conn, who.name}:
		default:
			_ = conn.CloseWithError(closeUnknown, "busy")
		}
		return
	}
	e.wg.Go(func() { e.serve(alpn, conn, who) })
}

func (e *endpoint) dial(ctx context.Context, alpn []string, addr string, key keys.Public,
	cfg *quic.Config) (*quic.Conn, error) {
	udp, err := net.ResolveUDPAddr("udp", addr)
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, dialWait)
	defer cancel()
	pin := func(peer keys.Public) error {
		if peer != key {
			return errors.New("the key at this address is not the one in the directory")
		}
		return nil
	}
	return e.transport.Dial(ctx, udp, keys.ClientTLSFor(e.cert, alpn, pin), cfg)
}

const dialWait = 3 * time.Second

// Dial opens a connection to a peer's node. It implements link.Dialer.
func (e *endpoint) Dial(ctx context.Context, n hotline.Node) (*quic.Conn, error) {
	return e.dial(ctx, []string{link.ALPN2, link.ALPN}, n.Addr, n.Key, link.QUICConfig())
}

// groupNetwork implements the replica's network on the endpoint.
type groupNetwork struct{ e *endpoint }

// Dial opens a connection to a node of the own group, at its address in the directory. The address
// in Raft's configuration may be older.
func (g groupNetwork) Dial(ctx context.Context, member, _ string) (*quic.Conn, error) {
	n, ok := g.e.roster.get().nodes[member]
	if !ok {
		return nil, fmt.Errorf("node %s is not in the directory in force", member)
	}
	conn, err := g.e.dial(ctx, []string{replica.ALPN}, n.Addr, n.Key, replica.QUICConfig())
	if err != nil {
		return nil, err
	}
	g.e.keep(conn, peerKey{alpn: replica.ALPN, key: n.Key})
	if now := g.e.roster.get().nodes[member]; now.Key != n.Key {
		_ = conn.CloseWithError(closeUnknown, "this key is not in force any more")
		return nil, fmt.Errorf("the key of node %s has just changed", member)
	}
	return conn, nil
}

// Accept returns the next connection from a node of the own group.
func (g groupNetwork) Accept(ctx context.Context) (*quic.Conn, string, error) {
	select {
	case in := <-g.e.group:
		return in.conn, in.name, nil
	case <-ctx.Done():
		return nil, "", ctx.Err()
	case <-g.e.ctx.Done():
		return nil, "", net.ErrClosed
	}
}

func (e *endpoint) close() {
	e.cancel()
	if e.listener != nil {
		_ = e.listener.Close()
	}
	_ = e.transport.Close()
	_ = e.socket.Close()
	e.wg.Wait()
}
