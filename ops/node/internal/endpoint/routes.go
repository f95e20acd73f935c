package endpoint

import (
	"fmt"
	"maps"
	"math"
	"net"
	"slices"
	"strings"
	"time"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/link"
	"example.org/hotline/hotline/replica"
	"example.org/hotline/hotline/transport"
)

// routeTo returns the route to a node, which it creates at the first dial.
func (e *Endpoint) routeTo(n hotline.Node, alpn []string) *transport.Route {
	e.mu.Lock()
	defer e.mu.Unlock()
	if r := e.routes[n]; r != nil {
		return r
	}
	cfg := transport.RouteConfig{Target: transport.Target{Addr: n.Addr, Key: n.Key, Cert: e.cert, ALPN: alpn},
		Kinds: e.dialer.Kinds(), Moved: link.CloseSuperseded, Log: e.cfg.Log.With("to", n.Name)}
	switch {
	case e.cfg.OpenSocket != nil:
		cfg.Kinds = []transport.Kind{transport.UDP}
	case slices.Contains(alpn, replica.ALPN):
		// Our group's nodes are on our side of the proxy, so they are dialled without it.
		cfg.Kinds = []transport.Kind{transport.UDP, transport.TCP}
	default:
		cfg.Bypassed = func() bool { return e.inboundPathKind(n.Key, "") == transport.TCP }
		cfg.InboundIdleFor = func() time.Duration { return e.inboundIdleFor(n.Key) }
		cfg.Answers = func() bool {
			addr, err := net.ResolveUDPAddr("udp", n.Addr)
			return err == nil && e.shaper.RecentlyAckedPacket(addr)
		}
	}
	e.routes[n] = e.dialer.NewRoute(cfg)
	return e.routes[n]
}

// forgetUnlistedNodes forgets the routes to nodes that are no longer on the roster.
func (e *Endpoint) forgetUnlistedNodes() {
	listed := map[hotline.Node]bool{}
	e.cfg.Roster.HasNode(func(n hotline.Node) bool {
		listed[n] = true
		return false
	})
	e.mu.Lock()
	defer e.mu.Unlock()
	maps.DeleteFunc(e.routes, func(n hotline.Node, _ *transport.Route) bool { return !listed[n] })
}

func (e *Endpoint) cachedRouteTo(n hotline.Node) *transport.Route {
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.routes[n]
}

// inboundPathKind returns the path on which a peer's node has dialled us, or "" if it has not. A
// connection through the peer's proxy arrives as TCP. One over UDP from silentAddr does not count.
func (e *Endpoint) inboundPathKind(key keys.Public, silentAddr string) (kind transport.Kind) {
	e.mu.Lock()
	defer e.mu.Unlock()
	for conn, who := range e.open {
		if who.key != key {
			continue
		}
		if transport.OverTCP(conn) {
			return transport.TCP
		}
		if conn.RemoteAddr().String() != silentAddr {
			kind = transport.UDP
		}
	}
	return kind
}

// inboundIdleFor returns how long the connections that a peer's node has dialled have been idle.
func (e *Endpoint) inboundIdleFor(key keys.Public) time.Duration {
	e.mu.Lock()
	defer e.mu.Unlock()
	idle := time.Duration(math.MaxInt64)
	for conn, who := range e.open {
		if who.key == key {
			idle = min(idle, transport.Shaped(conn).IdleFor())
		}
	}
	return idle
}

// RequestPathTest asks for the unused paths to a node to be tested soon.
func (e *Endpoint) RequestPathTest(n hotline.Node) {
	if r := e.cachedRouteTo(n); r != nil {
		r.RequestPathTest()
	}
}

// Paths returns the state of each path to a peer's node.
func (e *Endpoint) Paths(n hotline.Node) *desk.PathsView {
	v := &desk.PathsView{Node: n.Name, Addr: n.Addr, Accepted: string(e.inboundPathKind(n.Key, ""))}
	r := e.cachedRouteTo(n)
	if r == nil {
		return v
	}
	for _, s := range r.Status() {
		path := desk.PathView{Path: string(s.Kind), State: desk.PathWorks, Tested: hotline.TimeOf(s.Tested)}
		switch {
		case s.InUse:
			path.State = desk.PathInUse
		case s.Tested.IsZero():
			path.State, path.Tested = desk.PathUntested, 0
		case s.Failure != nil:
			path.State, path.Cause, path.Detail = desk.PathFails, string(s.Failure.Cause),
				link.Sanitize(s.Failure.Detail)
			if s.Kind == transport.UDP {
				// A connection from that address is dead too, but stays open until it times out.
				v.Accepted = string(e.inboundPathKind(n.Key, n.Addr))
			}
		}
		v.Paths = append(v.Paths, path)
	}
	return v
}

// ProxyFaults returns a sentence for each reason why the proxy does not lead to peers' nodes, with
// a party on whose line a repair can be tested.
func (e *Endpoint) ProxyFaults() map[string]hotline.Party {
	if e.cfg.Proxy == nil {
		return nil
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	nodesByFault := map[string][]string{}
	partyOf := map[string]hotline.Party{}
	for n, r := range e.routes {
		if fault := r.ProxyFault(); fault != nil {
			nodesByFault[fault.Error()] = append(nodesByFault[fault.Error()], n.Name)
			who, _ := e.cfg.Roster.CallerByKey(link.ALPN, n.Key) // only peers are dialled by proxy
			partyOf[n.Name] = who.Party
		}
	}
	partyByText := map[string]hotline.Party{}
	for fault, nodes := range nodesByFault {
		slices.Sort(nodes)
		text := fmt.Sprintf("%s, on the way to %s", fault, strings.Join(nodes, ", "))
		partyByText[text] = partyOf[nodes[0]]
	}
	return partyByText
}
