package endpoint

import (
	"bytes"
	"context"
	"crypto/tls"
	"log/slog"
	"net"
	"net/netip"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/quic-go/quic-go"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/hotlinetest"
)

// Promise: small socket buffers produce one structured log line that names the kernel settings to
// change.
func TestSmallSocketBuffersAreOneLogLine(t *testing.T) {
	socket, err := net.ListenUDP("udp", &net.UDPAddr{IP: net.IPv4(127, 0, 0, 1)})
	if err != nil {
		t.Fatal(err)
	}
	defer socket.Close()
	if err := socket.SetReadBuffer(64 << 10); err != nil {
		t.Fatal(err)
	}
	var b bytes.Buffer
	warnOfSmallBuffers(slog.New(slog.NewTextHandler(&b, nil)), socket)
	for _, want := range []string{"level=WARN", "net.core.rmem_max", "net.core.wmem_max", " receive=", " wanted=7340032"} {
		if !strings.Contains(b.String(), want) {
			t.Errorf("the line lacks %s: %s", want, b.String())
		}
	}
	if strings.Count(b.String(), "\n") != 1 {
		t.Errorf("not one line: %s", b.String())
	}
}

// oneNode is a roster with a single node, which may use every protocol.
type oneNode struct{ hotline.Node }

func (r oneNode) CallerByKey(_ string, key keys.Public) (Caller, bool) {
	return Caller{Name: r.Name}, key == r.Key
}
func (r oneNode) GroupNodeByName(name string) (hotline.Node, bool) { return r.Node, name == r.Name }
func (r oneNode) HasNode(match func(hotline.Node) bool) bool       { return match(r.Node) }

// fillSlots starts handshakes from the addresses of a /24 in turn, until the limiter refuses one.
// It returns their number and a function that abandons them.
func (l *handshakeLimiter) fillSlots(from net.IP, verified bool) (slots int, abandon func()) {
	ctx, cancel := context.WithCancel(context.Background())
	for ; ; slots++ {
		ip := slices.Clone(from.To4())
		ip[3] += byte(slots)
		caller := &quic.ClientInfo{RemoteAddr: &net.UDPAddr{IP: ip, Port: 1}, AddrVerified: verified}
		if _, err := l.admitUDP(ctx, caller); err != nil {
			return slots, cancel
		}
	}
}

// Promise: strangers that start as many handshakes as they can do not lock out callers at known
// addresses. A known address that is not verified gets no reserved slot.
func TestStrangersLeaveSlotsForKnownCallers(t *testing.T) {
	key := hotlinetest.NewParty("XA", "endpoint").Officer("O1")
	node := hotline.Node{Name: "XA-1", Addr: "127.0.0.1:0", Key: key.Public()}
	e, err := Open(Config{Addr: node.Addr, Key: key, Roster: oneNode{node}, Log: slog.New(slog.DiscardHandler),
		Count: func(string) {}, Fatal: func(err error) { t.Error(err) }})
	if err != nil {
		t.Fatal(err)
	}
	defer e.Close()
	served := make(chan Caller, 1)
	if err := e.Start(func(_ string, _ *quic.Conn, who Caller) { served <- who }); err != nil {
		t.Fatal(err)
	}
	stranger := net.IPv4(192, 0, 2, 1) // only shown to the limiter; no packet goes there
	strangers, leave := e.handshakes.fillSlots(stranger, true)
	defer leave()
	unverified, abandon := e.handshakes.fillSlots(net.IPv4(127, 0, 0, 1), false)
	defer abandon()
	if strangers == 0 || unverified != 0 {
		t.Errorf("%d strangers, and then %d callers whose known address is not verified", strangers, unverified)
	}
	if _, ok := e.handshakes.admitTCP(netip.MustParseAddr("192.0.2.1")); ok {
		t.Error("a stranger gets one more slot over TCP")
	}
	if release, ok := e.handshakes.admitTCP(netip.MustParseAddr("127.0.0.1")); ok {
		release()
	} else {
		t.Error("a known caller is locked out over TCP")
	}
	node.Addr = e.socket.LocalAddr().String()
	if _, err := e.Dial(t.Context(), node); err != nil {
		t.Fatalf("a known caller is locked out: %v", err)
	}
	if who := <-served; who.Name != node.Name {
		t.Errorf("the caller is %q", who.Name)
	}
	leave()
	for limit := time.Now().Add(time.Minute); ; <-time.After(10 * time.Millisecond) {
		// All slots are released, including that of the accepted caller.
		again, abandon := e.handshakes.fillSlots(stranger, true)
		abandon()
		if again == strangers {
			break
		}
		if time.Now().After(limit) {
			t.Fatalf("%d of %d slots were released", again, strangers)
		}
	}
}

// mutedSocket drops what it should send while muted is set.
type mutedSocket struct {
	net.PacketConn
	muted atomic.Bool
}

func (s *mutedSocket) WriteTo(p []byte, to net.Addr) (int, error) {
	if s.muted.Load() {
		return len(p), nil
	}
	return s.PacketConn.WriteTo(p, to)
}

// Promise: a node is not shown as connected over UDP from an address that no longer answers.
func TestDeadInboundConnectionIsNotShown(t *testing.T) {
	udp, err := net.ListenUDP("udp", &net.UDPAddr{IP: net.IPv4(127, 0, 0, 1)})
	if err != nil {
		t.Fatal(err)
	}
	socket, key := &mutedSocket{PacketConn: udp}, hotlinetest.NewParty("XA", "endpoint").Officer("O1")
	node := hotline.Node{Name: "XA-1", Addr: udp.LocalAddr().String(), Key: key.Public()}
	e, err := Open(Config{Addr: node.Addr, Key: key, Roster: oneNode{node}, Log: slog.New(slog.DiscardHandler),
		OpenSocket: func(*net.UDPAddr) (net.PacketConn, error) { return socket, nil },
		Count:      func(string) {}, Fatal: func(err error) { t.Error(err) }})
	if err != nil {
		t.Fatal(err)
	}
	defer e.Close()
	served := make(chan Caller, 1)
	if err := e.Start(func(_ string, _ *quic.Conn, who Caller) { served <- who }); err != nil {
		t.Fatal(err)
	}
	if _, err := e.Dial(t.Context(), node); err != nil { // the endpoint is its own peer
		t.Fatal(err)
	}
	<-served
	before := e.Paths(node).Accepted
	socket.muted.Store(true)
	ctx, cancel := context.WithTimeout(t.Context(), 50*time.Millisecond)
	defer cancel()
	if _, err := e.Dial(ctx, node); err == nil || before != "udp" || e.Paths(node).Accepted != "" {
		t.Errorf("accepted over %q, then %+v, %v", before, e.Paths(node), err)
	}
}

// Promise: a desk that connects without the hybrid key exchange is served, and named.
func TestClassicalCallerIsNamed(t *testing.T) {
	udp, err := net.ListenUDP("udp", &net.UDPAddr{IP: net.IPv4(127, 0, 0, 1)})
	if err != nil {
		t.Fatal(err)
	}
	key := hotlinetest.NewParty("XA", "endpoint").Officer("O1")
	caller := hotline.Node{Name: "XA-O1", Addr: udp.LocalAddr().String(), Key: key.Public()}
	e, err := Open(Config{Addr: caller.Addr, Key: key, Roster: oneNode{caller}, Log: slog.New(slog.DiscardHandler),
		OpenSocket: func(*net.UDPAddr) (net.PacketConn, error) { return udp, nil },
		Count:      func(string) {}, Fatal: func(err error) { t.Error(err) }})
	if err != nil {
		t.Fatal(err)
	}
	defer e.Close()
	served := make(chan Caller, 1)
	if err := e.Start(func(_ string, _ *quic.Conn, who Caller) { served <- who }); err != nil {
		t.Fatal(err)
	}
	for want, curve := range []tls.CurveID{tls.X25519MLKEM768, tls.X25519} {
		settings := keys.ClientTLS(e.cert, desk.ALPN, func(keys.Public) error { return nil })
		settings.CurvePreferences = []tls.CurveID{curve}
		if _, err := e.transport.Dial(t.Context(), udp.LocalAddr(), settings, nil); err != nil {
			t.Fatal(err)
		}
		<-served
		if got := e.ClassicalCallers(); len(got) != want {
			t.Errorf("after %v, the endpoint names %v", curve, got)
		}
	}
}

// Promise: one address that holds hundreds of idle TCP connections locks out no other caller, even
// at a node that has just started and knows no address.
func TestIdleTCPConnectionsLockNobodyOut(t *testing.T) {
	key := hotlinetest.NewParty("XA", "endpoint").Officer("O1")
	node := hotline.Node{Name: "XA-1", Addr: "127.0.0.9:1", Key: key.Public()} // so 127.0.0.1 is a stranger
	e, err := Open(Config{Addr: "127.0.0.1:0", TCPAddr: "127.0.0.1:0", Key: key, Roster: oneNode{node},
		Log: slog.New(slog.DiscardHandler), Count: func(string) {}, Fatal: func(err error) { t.Error(err) }})
	if err != nil {
		t.Fatal(err)
	}
	defer e.Close()
	if err := e.Start(func(string, *quic.Conn, Caller) {}); err != nil {
		t.Fatal(err)
	}
	var last net.Conn
	for range 600 {
		if last, err = net.Dial("tcp", e.tcpSocket.Addr().String()); err != nil {
			t.Fatal(err)
		}
		defer last.Close()
	}
	_, _ = last.Read(make([]byte, 1)) // returns when the node has refused it, and so has seen them all
	if _, ok := e.handshakes.admitTCP(netip.MustParseAddr("127.0.0.2")); !ok {
		t.Error("another address is locked out over TCP")
	}
	node.Addr = e.socket.LocalAddr().String()
	if _, err := e.Dial(t.Context(), node); err != nil {
		t.Errorf("a caller is locked out over UDP: %v", err)
	}
}

// Promise: neither one address, nor one IPv6 /64, nor TCP as a whole leaves a stranger without a
// slot. The addresses are only shown to the limiter; no packet goes there.
func TestNoSourceTakesAllSlots(t *testing.T) {
	listed := netip.MustParseAddr("192.0.2.1")
	for name, c := range map[string]struct {
		address       func(i int) netip.Addr
		known, anyUDP bool
	}{
		"one address":             {func(int) netip.Addr { return netip.MustParseAddr("192.0.2.2") }, false, true},
		"one listed address":      {func(int) netip.Addr { return listed }, false, true},
		"one /64":                 {func(i int) netip.Addr { return numberedIPv6(0, i) }, false, true},
		"TCP from anywhere":       {func(i int) netip.Addr { return numberedIPv6(i, 0) }, false, false},
		"TCP from known networks": {func(i int) netip.Addr { return numberedIPv6(i, 0) }, true, false},
	} {
		l := &handshakeLimiter{roster: oneNode{hotline.Node{Addr: "192.0.2.1:1"}}, count: func(string) {}}
		udp := func(from netip.Addr, verified bool) error {
			_, err := l.admitUDP(t.Context(), &quic.ClientInfo{AddrVerified: verified,
				RemoteAddr: net.UDPAddrFromAddrPort(netip.AddrPortFrom(from, 1))})
			return err
		}
		for i := range 2 * maxHandshakes {
			from := c.address(i)
			if c.known {
				l.rememberAddress(net.UDPAddrFromAddrPort(netip.AddrPortFrom(from, 1)))
			}
			if c.anyUDP {
				_ = udp(from, i >= retryThreshold) // most are refused
			}
			if i >= retryThreshold {
				l.admitTCP(from)
			}
		}
		stranger := netip.MustParseAddr("198.51.100.1")
		if err := udp(stranger, true); err != nil {
			t.Errorf("%s locks a stranger out over UDP", name)
		}
		if _, ok := l.admitTCP(stranger); !ok && c.anyUDP {
			t.Errorf("%s locks a stranger out over TCP", name)
		}
		if _, ok := l.admitTCP(listed); !ok && !c.anyUDP && !c.known {
			t.Errorf("%s locks a listed address out over TCP", name)
		}
	}
}

// numberedIPv6 returns an address in 2001:db8::/32.
func numberedIPv6(network, host int) netip.Addr {
	return netip.AddrFrom16([16]byte{0x20, 0x01, 0x0d, 0xb8, 6: byte(network >> 8), 7: byte(network),
		14: byte(host >> 8), 15: byte(host)})
}
