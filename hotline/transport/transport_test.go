package transport

import (
	"bufio"
	"bytes"
	"context"
	"crypto/tls"
	"errors"
	"io"
	"log/slog"
	"net"
	"net/http"
	"net/netip"
	"net/url"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/iotest"
	"time"

	"github.com/quic-go/quic-go"
	"github.com/quic-go/quic-go/qlogwriter"
	"go.uber.org/goleak"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/testnet/long"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

const (
	testALPN  = "paths-test"
	codeMoved = 4
)

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

// firewall is a UDP socket that drops all incoming packets while blocked is set.
type firewall struct {
	net.PacketConn
	blocked *atomic.Bool
}

func (firewall) SetReadBuffer(int) error  { return nil }
func (firewall) SetWriteBuffer(int) error { return nil }

func (f firewall) ReadFrom(b []byte) (int, net.Addr, error) {
	for {
		if n, from, err := f.PacketConn.ReadFrom(b); err != nil || !f.blocked.Load() {
			return n, from, err
		}
	}
}

// node accepts connections on one port of loopback, over UDP and TCP, and echoes their streams.
type node struct {
	Target
	blockUDP atomic.Bool
	full     atomic.Bool  // whether TCP callers are refused
	slots    atomic.Int32 // admitted TCP callers whose slot is not released
	callers  atomic.Int32 // TCP connections so far
	accepted atomic.Int32
}

func startNode(t *testing.T) *node {
	key := hotlinetest.NewParty("XA", "paths").Officer("O1")
	cert := must(key.Certificate())
	tcp, udp := listenOnBoth()
	n := &node{Target: Target{Addr: tcp.Addr().String(), Key: key.Public(), Cert: cert, ALPN: []string{testALPN},
		QUIC: &quic.Config{HandshakeIdleTimeout: time.Minute, KeepAlivePeriod: 50 * time.Millisecond}}}
	tlsConf := keys.ServerTLS(cert, n.ALPN, func(tls.ConnectionState, keys.Public) error { return nil })
	transport := &quic.Transport{Conn: firewall{udp, &n.blockUDP}}
	overUDP, overTCP := must(transport.Listen(tlsConf, nil)), must(Listen(tcp, n.admit, nil, tlsConf, nil))
	var wg sync.WaitGroup
	for _, accept := range []func(context.Context) (*quic.Conn, error){overUDP.Accept, overTCP.Accept} {
		wg.Go(func() {
			for conn, err := accept(t.Context()); err == nil; conn, err = accept(t.Context()) {
				n.accepted.Add(1)
				wg.Go(func() { echo(conn) })
			}
		})
	}
	t.Cleanup(func() {
		overTCP.Close()
		_, _ = transport.Close(), udp.Close()
		wg.Wait()
	})
	return n
}

func listenOnBoth() (net.Listener, net.PacketConn) {
	for {
		tcp := must(net.Listen("tcp", "127.0.0.1:0"))
		if udp, err := net.ListenPacket("udp", tcp.Addr().String()); err == nil {
			return tcp, udp
		}
		_ = tcp.Close()
	}
}

func (n *node) admit(netip.Addr) (func(), bool) {
	n.callers.Add(1)
	if n.full.Load() {
		return nil, false
	}
	n.slots.Add(1)
	return sync.OnceFunc(func() { n.slots.Add(-1) }), true
}

// echo returns the first stream's bytes, and closes the connection with code 7 at a second stream.
func echo(conn *quic.Conn) {
	if s, err := conn.AcceptStream(conn.Context()); err == nil {
		_, _ = io.Copy(s, s)
		_ = s.Close()
	}
	_, _ = conn.AcceptStream(conn.Context())
	_ = conn.CloseWithError(7, "")
}

func newDialer(t *testing.T, proxy *url.URL) *Dialer {
	udp := must(net.ListenPacket("udp", "127.0.0.1:0"))
	transport := &quic.Transport{Conn: udp}
	d := NewDialer(transport, proxy)
	t.Cleanup(func() {
		d.Close()
		_, _ = transport.Close(), udp.Close()
	})
	return d
}

// serveTCP calls serve for each connection to the returned address.
func serveTCP(t *testing.T, serve func(net.Conn)) string {
	l := must(net.Listen("tcp", "127.0.0.1:0"))
	var wg sync.WaitGroup
	wg.Go(func() {
		for conn, err := l.Accept(); err == nil; conn, err = l.Accept() {
			serve(conn)
			_ = conn.Close()
		}
	})
	t.Cleanup(func() {
		_ = l.Close()
		wg.Wait()
	})
	return l.Addr().String()
}

func await(t *testing.T, what string, done func() bool) {
	t.Helper()
	for limit := time.Now().Add(time.Minute); !done(); <-time.After(5 * time.Millisecond) {
		if time.Now().After(limit) {
			t.Fatalf("waited in vain until %s", what)
		}
	}
}

// Promise: without UDP a connection carries its data over TCP, more than the queue holds, and the
// node's reason for closing arrives.
func TestBlockedUDPFallsBackToTCP(t *testing.T) {
	t.Parallel()
	n := startNode(t)
	n.blockUDP.Store(true)
	conn := must(newDialer(t, nil).Dial(t.Context(), n.Target))
	s, sent := must(conn.OpenStream()), bytes.Repeat([]byte("0123456789"), maxQueued)
	go func() {
		_, _ = s.Write(sent) // an error shows in the comparison
		_ = s.Close()
	}()
	if got := must(io.ReadAll(s)); !bytes.Equal(got, sent) || !OverTCP(conn) || n.slots.Load() != 0 {
		t.Errorf("%d of %d bytes, over TCP: %v, slots held: %d", len(got), len(sent), OverTCP(conn), n.slots.Load())
	}
	_ = must(conn.OpenStream()).Close()
	<-conn.Context().Done()
	if err := context.Cause(conn.Context()); !errors.Is(err, &quic.ApplicationError{Remote: true, ErrorCode: 7}) {
		t.Errorf("the connection ends with %v", err)
	}
}

// Promise: a test of a path needs the right key, and opens no connection that could replace the one
// in use.
func TestUnusedPathIsTestedWithoutConnecting(t *testing.T) {
	t.Parallel()
	n := startNode(t)
	d := newDialer(t, nil)
	r := d.NewRoute(RouteConfig{Target: n.Target, Kinds: d.Kinds(), Log: slog.New(slog.DiscardHandler)})
	must(r.Dial(t.Context(), n.QUIC))
	r.RequestPathTest()
	await(t, "both paths are tested", func() bool {
		s := r.Status()
		return n.accepted.Load() > 0 && !s[1].Tested.IsZero() && s[1].Failure == nil && s[0].Failure == nil
	})
	await(t, "the test's slot is free", func() bool { return n.slots.Load() == 0 })
	if n.accepted.Load() != 1 {
		t.Errorf("the node has accepted %d connections", n.accepted.Load())
	}
	impostor := n.Target
	impostor.Key = hotlinetest.NewParty("XB", "paths").Officer("O1").Public()
	const want = "udp: it shows another key than the directory's; tcp: it shows another key than the directory's"
	if _, err := d.Dial(t.Context(), impostor); err == nil || err.Error() != want {
		t.Errorf("another key: %v", err)
	}
}

// Promise: a connection whose UDP is cut gives way to one over TCP, and says why.
func TestStalledPathIsLeft(t *testing.T) {
	t.Parallel()
	n := startNode(t)
	r := newDialer(t, nil).NewRoute(RouteConfig{Target: n.Target, Kinds: []Kind{UDP, TCP}, Moved: codeMoved,
		Log: slog.New(slog.DiscardHandler)})
	n.full.Store(true) // so that UDP wins on a stalled machine too
	conn := must(r.Dial(t.Context(), n.QUIC))
	n.full.Store(false)
	n.blockUDP.Store(true)
	_ = must(conn.OpenStream()).Close()
	<-conn.Context().Done()
	if err := context.Cause(conn.Context()); !errors.Is(err, &quic.ApplicationError{ErrorCode: codeMoved}) {
		t.Fatalf("the connection ends with %v", err)
	}
	must(r.Dial(t.Context(), n.QUIC))
	if s := r.Status(); s[0].Failure == nil || s[0].Failure.Cause != NoAnswer || !s[1].InUse {
		t.Errorf("status %+v", s)
	}
}

// Promise: while a dial waits for UDP, a failure of TCP is shown at once, and TCP is tried again.
func TestFailedPathIsRetriedDuringALongDial(t *testing.T) {
	long.Test(t, "waits for a retry")
	t.Parallel()
	n := startNode(t)
	n.blockUDP.Store(true)
	n.full.Store(true)
	r := newDialer(t, nil).NewRoute(RouteConfig{Target: n.Target, Kinds: []Kind{UDP, TCP}, Log: slog.New(slog.DiscardHandler)})
	dialled := make(chan error, 1)
	go func() {
		_, err := r.Dial(t.Context(), n.QUIC)
		dialled <- err
	}()
	await(t, "TCP has failed", func() bool { return r.Status()[1].Failure != nil })
	n.full.Store(false)
	if err := <-dialled; err != nil || !r.Status()[1].InUse {
		t.Errorf("%v, status %+v", err, r.Status())
	}
}

// Promise: a handshake over TCP does not compete with one over UDP that makes progress, and takes
// over when that stops.
func TestTCPWaitsWhileUDPAnswers(t *testing.T) {
	t.Parallel()
	n := startNode(t)
	n.blockUDP.Store(true)
	// UDP answers while the first TCP connection opens, which must then be closed unused.
	var asked atomic.Int32
	answers := func() bool { return asked.Add(1) == 2 }
	r := newDialer(t, nil).NewRoute(RouteConfig{Target: n.Target, Kinds: []Kind{UDP, TCP}, Answers: answers,
		Log: slog.New(slog.DiscardHandler)})
	if conn := must(r.Dial(t.Context(), n.QUIC)); !OverTCP(conn) || n.callers.Load() < 2 {
		t.Errorf("over TCP: %v, after %d TCP connections", OverTCP(conn), n.callers.Load())
	}
}

// Promise: when a line returns during a dial, however early, TCP does not win merely because QUIC
// is between two attempts.
func TestFirstConnectRestartsTheRace(t *testing.T) {
	t.Parallel()
	n := startNode(t)
	for age, udpOpen := range map[time.Duration]bool{0: true, time.Minute: false} {
		ctx, restart := context.WithCancelCause(t.Context())
		defer restart(nil)
		r := &dialRace{dialer: newDialer(t, nil), target: n.Target, restart: restart, begun: time.Now().Add(-age)}
		r.udpOpen.Store(udpOpen)
		_, err := r.dialPath(ctx, TCP, func() bool { return true })
		if err == nil || !errors.Is(context.Cause(ctx), errLineReturned) {
			t.Errorf("after %v the dial ends with %v, and the race with %v", age, err, context.Cause(ctx))
		}
	}
}

// Promise: a connection returns to UDP only while it has no exchange, even if one begins during the
// handshake, and its owner then waits for no second handshake.
func TestReturnToUDPSparesExchanges(t *testing.T) {
	t.Parallel()
	n := startNode(t)
	n.blockUDP.Store(true)
	r := newDialer(t, nil).NewRoute(RouteConfig{Target: n.Target, Kinds: []Kind{UDP, TCP}, Moved: codeMoved,
		Log: slog.New(slog.DiscardHandler)})
	r.hold = time.Hour // the test takes the place of the route's own watcher
	conn := must(r.Dial(t.Context(), new(Shaper).Trace(n.QUIC, new(net.UDPAddr))))
	n.blockUDP.Store(false)
	traffic := Shaped(conn)
	atHandshake := func(f func()) *quic.Config {
		conf := n.QUIC.Clone()
		conf.Tracer = func(context.Context, bool, quic.ConnectionID) qlogwriter.Trace {
			f()
			return nil
		}
		return conf
	}
	w := &pathWatcher{route: r, target: n.Target, conn: conn, kind: TCP}

	w.target.QUIC = atHandshake(traffic.BeginExchange)
	w.returnToPath(conn.Context(), UDP)
	w.target.QUIC = atHandshake(func() { t.Error("a handshake begins during an exchange") })
	w.returnToPath(conn.Context(), UDP)
	if err := context.Cause(conn.Context()); err != nil {
		t.Fatalf("the connection ends during an exchange: %v", err)
	}

	traffic.EndExchange(true)
	var owner sync.WaitGroup
	owner.Go(func() {
		<-conn.Context().Done()
		next, err := r.Dial(t.Context(), atHandshake(func() { t.Error("the move needs a second handshake") }))
		if err != nil || OverTCP(next) || !r.Status()[0].InUse {
			t.Errorf("%v, status %+v", err, r.Status())
		}
	})
	w.target.QUIC = n.QUIC
	await(t, "the connection has moved", func() bool { return w.returnToPath(conn.Context(), UDP) })
	owner.Wait()
}

// Promise: the proxy is blamed for its own faults, but not for a node that takes no TCP.
func TestProxyIsBlamedOnlyForItsFaults(t *testing.T) {
	refused := &Failure{Cause: Refused}
	for _, c := range []struct {
		direct *Failure
		proxy  Cause
		want   bool
	}{{refused, ProxyLogin, true}, {refused, ProxyFailed, false}, {nil, ProxyFailed, true},
		{refused, ProxyCut, true}, {&Failure{Cause: Cut}, ProxyCut, false}} {
		r := new(Dialer).NewRoute(RouteConfig{})
		r.recordAttempts(attempt{TCP, c.direct}, attempt{Proxy, &Failure{Cause: c.proxy}})
		if got := r.ProxyFault() != nil; got != c.want {
			t.Errorf("%s while TCP has the failure %v: blamed is %v", c.proxy, c.direct, got)
		}
	}
}

// Promise: a routine test of the unused paths waits for a pause on a narrow line, but not forever.
func TestRoutineTestWaitsForAPause(t *testing.T) {
	for _, c := range []struct {
		late       time.Duration
		busy, want bool
	}{{-time.Second, false, false}, {time.Second, false, true}, {time.Minute, true, false}, {time.Hour, true, true}} {
		if got := isPathTestDue(c.late, c.busy); got != c.want {
			t.Errorf("%v after its time, busy %v: due is %v", c.late, c.busy, got)
		}
	}
}

// Promise: an idle or slow connection does not count as stalled.
func TestStallNeedsUnansweredPackets(t *testing.T) {
	for _, c := range []struct {
		name       string
		unanswered uint64
		roundTrip  time.Duration
		want       bool
	}{{"cut", 3, 0, true}, {"idle after an acknowledgement", 1, 0, false}, {"slow", 3, 2 * time.Second, false}} {
		var d stallDetector
		now, s := time.Now(), quic.ConnectionStats{PacketsReceived: 9, PacketsSent: 9, SmoothedRTT: c.roundTrip}
		d.detectStall(s, now)
		s.PacketsSent += c.unanswered
		d.detectStall(s, now.Add(time.Second))
		if got := d.detectStall(s, now.Add(5*time.Second)); got != c.want {
			t.Errorf("%s: stalled is %v", c.name, got)
		}
	}
}

// Promise: the listener hangs up on a caller that is not admitted or sends no packets, and keeps no
// slot for it.
func TestListenerHangsUpOnStrangers(t *testing.T) {
	t.Parallel()
	n := startNode(t)
	for _, sent := range []string{"GET / HTTP/1.1\r\n\r\n", "\x16\x03\x01\x02\x00", "\x00\x00", ""} {
		n.full.Store(sent == "")
		conn := must(net.Dial("tcp", n.Addr))
		must(io.WriteString(conn, sent))
		if got, _ := io.ReadAll(conn); len(got) != 0 {
			t.Errorf("%q is answered with %q", sent, got)
		}
		_ = conn.Close()
	}
	await(t, "all slots are free", func() bool { return n.slots.Load() == 0 })
}

// Promise: packets are found again however TCP splits them.
func TestPacketsSurviveSplitting(t *testing.T) {
	var got []string
	err := readPackets(iotest.OneByteReader(strings.NewReader("\x00\x02ab\x00\x01c\x00\x05de")),
		func(p []byte) { got = append(got, string(p)) })
	if strings.Join(got, " ") != "ab c" || !errors.Is(err, io.ErrUnexpectedEOF) {
		t.Errorf("%q, %v", got, err)
	}
}

// Promise: each refusal of a proxy has its own cause and names the proxy. No error repeats the
// password, even if the proxy does.
func TestProxyFailuresNameTheirCause(t *testing.T) {
	t.Parallel()
	const password = "p@ss:word"
	for response, want := range map[string]Cause{
		"HTTP/1.0 407 " + password + "\r\n\r\n": ProxyLogin,
		"HTTP/1.1 403 No\r\n\r\n" + password:    ProxyDenied,
		"HTTP/1.1 503 Unavailable\r\n\r\n":      ProxyFailed,
		"":                                      ProxyFailed,
		password + "\r\n":                       NotProxy,
		"HTTP/1.1 200 " + strings.Repeat("x", 17<<10): NotProxy,
	} {
		addr := serveTCP(t, func(conn net.Conn) {
			req := must(http.ReadRequest(bufio.NewReader(conn)))
			if req.Method != http.MethodConnect || req.RequestURI != "[::1]:4870" ||
				req.Header.Get("Proxy-Authorization") != "Basic eGE6cEBzczp3b3Jk" {
				t.Errorf("request %+v", req)
			}
			_, _ = io.WriteString(conn, response)
		})
		r := &dialRace{dialer: newDialer(t, &url.URL{Host: addr, User: url.UserPassword("xa", password)}),
			target: Target{Addr: "[::1]:4870"}}
		_, attempts := r.run(t.Context(), []Kind{Proxy})
		if err := dialError(attempts); classifyFailure(err).Cause != want || !strings.Contains(err.Error(), addr) ||
			strings.Contains(err.Error(), password) {
			t.Errorf("%.30q: %v, want %s", response, err, want)
		}
	}
}

// Promise: packets through a proxy are addressed to the node, so that the shaper finds their line.
func TestProxiedConnectionHasTheNodesAddress(t *testing.T) {
	t.Parallel()
	n := startNode(t)
	proxy := serveTCP(t, func(client net.Conn) {
		server := must(net.Dial("tcp", must(http.ReadRequest(bufio.NewReader(client))).Host))
		defer server.Close()
		must(io.WriteString(client, "HTTP/1.1 200 OK\r\n\r\n"))
		go func() { _, _ = io.Copy(client, server) }()
		_, _ = io.Copy(server, client)
	})
	r := &dialRace{dialer: newDialer(t, &url.URL{Host: proxy}), target: n.Target, connect: true}
	conn, attempts := r.run(t.Context(), []Kind{Proxy})
	if conn == nil {
		t.Fatal(dialError(attempts))
	}
	if got := conn.RemoteAddr().String(); got != n.Addr {
		t.Errorf("the remote address is %s, want %s", got, n.Addr)
	}
}

// Promise: a web server on the node's port, such as the metrics of an older node, is named as such.
func TestAnotherProgramOnThePort(t *testing.T) {
	t.Parallel()
	target := startNode(t).Target
	target.Addr = serveTCP(t, func(conn net.Conn) {
		_, _ = io.WriteString(conn, "HTTP/1.1 400 Bad Request\r\n\r\n")
		_, _ = io.Copy(io.Discard, conn)
	})
	r := &dialRace{dialer: newDialer(t, nil), target: target}
	if _, got := r.run(t.Context(), []Kind{TCP}); got[0].failure.Cause != NotNode {
		t.Errorf("failure: %v", got[0].failure)
	}
}
