package endpoint

import (
	"bytes"
	"context"
	"log/slog"
	"net"
	"net/netip"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/quic-go/quic-go"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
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

// fillSlots starts handshakes from one address until the limiter refuses one. It returns their
// number and a function that abandons them.
func (l *handshakeLimiter) fillSlots(from net.IP, verified bool) (slots int, abandon func()) {
	ctx, cancel := context.WithCancel(context.Background())
	caller := &quic.ClientInfo{RemoteAddr: &net.UDPAddr{IP: from, Port: 1}, AddrVerified: verified}
	for ; ; slots++ {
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
