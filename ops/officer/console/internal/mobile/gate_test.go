package mobile

import (
	"bytes"
	"context"
	"crypto/tls"
	"errors"
	"net"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"slices"
	"strings"
	"testing"
	"time"

	"example.org/hotline/hotline/codebook"
)

// rejectedFor checks the causes that the desk lists, the newest first.
func (b *bed) rejectedFor(want ...codebook.Key) {
	b.Helper()
	var got []codebook.Key
	for _, r := range b.site.Status().Rejections {
		got = append(got, r.Cause)
	}
	if !slices.Equal(got, want) {
		b.Errorf("the desk lists %q, want %q", got, want)
	}
}

// scriptedConn is a caller that sends some bytes, and then hangs up.
type scriptedConn struct {
	net.Conn
	from       netip.Addr
	sends, got bytes.Buffer
	closed     bool
}

func (c *scriptedConn) Read(p []byte) (int, error)  { return c.sends.Read(p) }
func (c *scriptedConn) Write(p []byte) (int, error) { return c.got.Write(p) }
func (c *scriptedConn) RemoteAddr() net.Addr        { return &net.TCPAddr{IP: c.from.AsSlice()} }

func (c *scriptedConn) Close() error {
	c.closed = true
	return nil
}

type scriptedListener struct {
	net.Listener
	waiting []net.Conn
}

func (l *scriptedListener) Accept() (net.Conn, error) {
	if len(l.waiting) == 0 {
		return nil, net.ErrClosed
	}
	next := l.waiting[0]
	l.waiting = l.waiting[1:]
	return next, nil
}

// Promise: the server never sees a caller from another network. One that leaves frees its slot.
func TestListenerAdmitsOnlyItsNetworks(t *testing.T) {
	b := newBed(t, "L1")
	stranger, phone := &scriptedConn{from: netip.MustParseAddr("203.0.113.1")}, &scriptedConn{from: phoneAddress}
	l := gatedListener{&scriptedListener{waiting: []net.Conn{stranger, phone}}, b.site.port.gate}
	conn, err := l.Accept()
	b.must(err)
	if !stranger.closed || phone.closed {
		t.Errorf("closed: the stranger %v, the telephone %v", stranger.closed, phone.closed)
	}
	b.rejectedFor(outsideNetworks)
	b.must(conn.Close())
	if !phone.closed || l.gate.open != 0 {
		t.Errorf("after Close, %d slots are taken; closed: %v", l.gate.open, phone.closed)
	}
	if _, err := l.Accept(); !errors.Is(err, net.ErrClosed) {
		t.Errorf("a closed listener returns %v", err)
	}
}

// Promise: the desk says why a handshake has failed. A browser's spare connection is no failure.
func TestCauseOfAFailedHandshake(t *testing.T) {
	hello := func(version uint16) string {
		server := new(scriptedConn)
		_ = tls.Client(server, &tls.Config{ServerName: "desk.example", MaxVersion: version}).Handshake() // nobody answers
		return server.got.String()
	}
	for sent, want := range map[string][]codebook.Key{
		"":                       nil,
		"GET / HTTP/1.1\r\n\r\n": {withoutTLS},
		hello(tls.VersionTLS12):  {oldTLS},
		hello(tls.VersionTLS13):  {distrustedSite},
	} {
		b := newBed(t, "L1")
		phone := &scriptedConn{from: phoneAddress}
		phone.sends.WriteString(sent)
		conn := tls.Server(&gatedConn{Conn: phone}, &tls.Config{MinVersion: tls.VersionTLS13, GetConfigForClient: noteHello})
		b.site.port.gate.noteFailedHandshake(conn, http.StateNew)
		b.rejectedFor()
		b.site.port.gate.noteFailedHandshake(conn, http.StateClosed)
		b.rejectedFor(want...)
	}
}

// Promise: the desk lists each refused request by its cause, until a passkey gets in from there.
func TestRefusedRequestsAreListed(t *testing.T) {
	b := newBed(t, "L1")
	site := b.site.handler()
	post := func(h http.Handler, url string, want int) {
		t.Helper()
		w, r := httptest.NewRecorder(), httptest.NewRequest(http.MethodPost, url, strings.NewReader("{}"))
		r.RemoteAddr = netip.AddrPortFrom(phoneAddress, 1).String()
		h.ServeHTTP(w, r)
		if w.Code != want {
			t.Errorf("%s: status %d, want %d", url, w.Code, want)
		}
	}
	b.site.port.gate.connect(phoneAddress)
	post(site, "https://other.example/challenge", http.StatusMisdirectedRequest)
	post(site, "https://desk.example/open", http.StatusForbidden)
	post(site, "https://desk.example/view", http.StatusUnauthorized)
	for range addressBurst - 4 { // the connection counts too
		post(site, "https://desk.example/challenge", http.StatusOK)
	}
	post(site, "https://desk.example/challenge", http.StatusTooManyRequests)
	post(site, "https://desk.example/challenge", http.StatusTooManyRequests)
	b.rejectedFor(overLimit, unknownPasskey, otherName)
	post(b.site.answer(func(context.Context, *call) (*reply, error) { return &reply{Token: "visit"}, nil }), "/", http.StatusOK)
	b.rejectedFor()
}

// Promise: the list of rejections says "more" only if it has dropped a row, and strangers cannot
// redraw the desk without pause.
func TestRejectionsHaveLimits(t *testing.T) {
	now := time.UnixMilli(int64(bedTime))
	redrawn := 0
	r := newRejections(func() time.Time { return now }, func() { redrawn++ })
	for n := range byte(maxRejections) {
		r.add(outsideNetworks, netip.AddrFrom4([4]byte{203, 0, 113, n}))
	}
	for range 2 {
		if rows, more := r.recent(); len(rows) != maxRejections || more || redrawn == 0 || redrawn > maxRejections/2 {
			t.Errorf("%d rows, more: %v; redrawn %d times", len(rows), more, redrawn)
		}
		now = now.Add(rejectionLifetime)
	}
}

// Promise: an open page can do nothing once its telephone is removed, or the group refuses the key.
func TestVisitEndsWithItsPermission(t *testing.T) {
	for name, c := range map[string]struct {
		meanwhile func(*bed)
		want      error
	}{
		"no change":   {func(*bed) {}, nil},
		"removed":     {func(b *bed) { b.must(b.site.Remove(phoneID)) }, errNoVisit},
		"key refused": {func(b *bed) { b.desk.state.Refused = true }, errNoVisit},
	} {
		b := newBed(t, "L1")
		waiting := b.call()
		waiting.token = b.site.access.beginVisit(phoneID, new(screen)).token
		c.meanwhile(b)
		if _, err := b.site.inVisit(b.site.view)(t.Context(), waiting); !errors.Is(err, c.want) {
			t.Errorf("%s: %v, want %v", name, err, c.want)
		}
	}
}

// Promise: a pairing code does not outlast the locking of the desk.
func TestLockingEndsThePairingCode(t *testing.T) {
	b := newBed(t, "L1")
	b.must(b.site.BeginPairing("second", nil))
	before := b.site.Status().Pairing
	b.desk.lockings++
	if after := b.site.Status().Pairing; before == nil || after != nil {
		t.Errorf("the code before: %v, and after: %v", before, after)
	}
}

// Promise: the gate at no time remembers more addresses than its limit.
func TestGateForgetsIdleAddresses(t *testing.T) {
	g := newBed(t, "L1").site.port.gate
	g.networks = []netip.Prefix{netip.MustParsePrefix("2001:db8::/32")}
	from := g.networks[0].Addr()
	for range maxAddresses + 1 {
		g.connect(from)
		from = from.Next()
	}
	if len(g.callers) > maxAddresses {
		t.Errorf("%d addresses are in memory", len(g.callers))
	}
}

// Promise: a telephone that begins to pair just before the code ends still has the whole time to
// make its passkey, but only once.
func TestPairingHasTimeForThePasskey(t *testing.T) {
	b := newBed(t, "L1")
	now := time.Now()
	b.site.access.now = func() time.Time { return now }
	b.must(b.site.BeginPairing("new", nil))
	c := b.call()
	c.Code = b.site.access.pendingCode().code
	for _, passes := range []time.Duration{codeLifetime - time.Second, 300 * time.Second} {
		now = now.Add(passes)
		_, err := b.site.offerPairing(t.Context(), c)
		b.must(err)
	}
	now = now.Add(time.Minute)
	if b.site.access.pendingCode() != nil {
		t.Error("the code was prolonged twice")
	}
}
