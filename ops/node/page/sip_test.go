package page

import (
	"bytes"
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"net/netip"
	"os"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/party/config"
)

// exchange is a real SIPp that plays testdata/exchange.xml, which says what each number does.
type exchange struct {
	channel config.Page
	log     string
	audio   net.PacketConn // where an answered call's tone goes
}

const flashCall = `ACTUAL FLASH Hotline" <sip:4870@`

func startExchange(t *testing.T, transport string) *exchange {
	t.Helper()
	sipp := need(t, "sipp")
	scenario, err := os.ReadFile("testdata/exchange.xml")
	if err != nil {
		t.Fatal(err)
	}
	addr := netip.MustParseAddrPort(freeAddr(t))
	if transport == "udp" {
		addr = netip.MustParseAddrPort(freeUDPAddr(t))
	}
	x := &exchange{log: write(t, "log", nil), channel: config.Page{Kind: "sip", Server: addr.String(),
		Transport: transport, From: "4870", User: "hotline", Password: "file:" + write(t, "password", []byte("p ss\n")),
		Timeout: config.Duration{Duration: time.Minute}, Ring: config.Duration{Duration: time.Minute}}}
	if x.audio, err = net.ListenPacket("udp", "127.0.0.1:0"); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = x.audio.Close() })
	const headers = "[last_Via:]\n[last_From:]\n[last_To:]\n[last_Call-ID:]\n[last_CSeq:]\nContent-Length: 0\n"
	text := strings.NewReplacer("HEADERS", headers, "AUDIO_PORT", fmt.Sprint(x.audio.LocalAddr().(*net.UDPAddr).Port),
		"CHALLENGE", `<![CDATA[SIP/2.0 401 Unauthorized
			WWW-Authenticate: Digest realm="xb", nonce="n[call_number]", qop="auth"
			`+headers+"]]>",
	).Replace(string(scenario))
	serve(t, "sh", "-c", `exec "$@" >/dev/null`, "sh", sipp, "-sf", write(t, "exchange.xml", []byte(text)),
		"-t", transport[:1]+"1", "-i", "127.0.0.1", "-ci", "127.0.0.1", "-mi", "127.0.0.1", "-p", fmt.Sprint(addr.Port()),
		"-nostdin", "-trace_logs", "-log_file", x.log)
	await(t, func() bool {
		sockets, _ := os.ReadFile("/proc/net/" + transport)
		return bytes.Contains(sockets, fmt.Appendf(nil, ":%04X 00000000:0000", addr.Port()))
	})
	return x
}

// saw waits until the exchange has logged as many lines as want has, and compares them.
func (x *exchange) saw(t *testing.T, want ...string) {
	t.Helper()
	var got []string
	await(t, func() bool {
		text, _ := os.ReadFile(x.log)
		got = strings.Split(string(text), "\n")
		got = got[:len(got)-1]
		return len(got) >= len(want)
	})
	if !slices.Equal(got, want) {
		t.Fatalf("the exchange saw %q, want %q", got, want)
	}
}

func failsWith(t *testing.T, p *Pager, n Notice, want hotline.PageResult, cause string) Attempt {
	t.Helper()
	a := try(t, p, n, want)
	if !strings.Contains(a.Err.Error(), cause) {
		t.Errorf("the cause is %q, want %q", a.Err, cause)
	}
	return a
}

// ringInBackground starts an attempt, and returns the function that cancels it and gives its
// result.
func ringInBackground(t *testing.T, p *Pager, n Notice) (cancel func() Attempt) {
	ctx, stop := context.WithCancel(t.Context())
	result := make(chan Attempt, 1)
	go func() { result <- p.Try(ctx, n, "one") }()
	return func() Attempt { stop(); return <-result }
}

// Promise: the right officer's telephone rings, with status and precedence on its display. Whoever
// answers hears a tone, and the call is hung up.
func TestAnsweredCallDeliversThePage(t *testing.T) {
	for _, transport := range []string{"udp", "tcp"} {
		t.Run(transport, func(t *testing.T) {
			t.Parallel()
			x := startExchange(t, transport)
			try(t, openForOfficers(t, x.channel, "486", "200 (12) 3-4"), alarmFor("XB-L2"), hotline.PageTaken)
			x.saw(t, "call 2001234 "+flashCall, "bye 2001234")
			packet := make([]byte, 1500)
			_ = x.audio.SetReadDeadline(time.Now().Add(patience))
			n, _, err := x.audio.ReadFrom(packet)
			if err != nil || n != 172 || string(packet[:2]) != "\x80\x00" || packet[12]^packet[16] != 0x80 {
				t.Errorf("the first packet is no tone in PCMU: %x, %v", packet[:n], err)
			}
		})
	}
}

// Promise: a call that nobody takes is a failed attempt with its cause, and an urgent page calls
// twice. The channel does not count as failing, or a peer could stop the heartbeat by sending a
// FLASH to a sleeper.
func TestMissedCallIsAFailedAttempt(t *testing.T) {
	for number, c := range map[string]struct {
		result hotline.PageResult
		cause  string
		log    []string
	}{
		"486":  {hotline.PageRefused, "busy", []string{"call 486 " + flashCall}},
		"603":  {hotline.PageRefused, "declined", []string{"call 603 " + flashCall}},
		"4081": {hotline.PageRefused, "nobody answered", []string{"call 4081 " + flashCall}},
		"180":  {hotline.PageTimedOut, "nobody answered within 1s", []string{"call 180 " + flashCall, "cancel 180"}},
	} {
		t.Run(number, func(t *testing.T) {
			t.Parallel()
			x := startExchange(t, "udp")
			x.channel.Ring.Duration = time.Second
			p := openForOfficers(t, x.channel, number)
			a := failsWith(t, p, alarmFor("XB-L1"), c.result, c.cause)
			if missed, ok := errors.AsType[notReachedError](a.Err); !ok || !missed.Rang() {
				t.Errorf("other nodes would call too after: %v", a.Err)
			}
			x.saw(t, slices.Repeat(c.log, 2)...)
			if last := p.Last(); len(last) > 0 {
				t.Errorf("the channel counts as failing: %v", last)
			}
		})
	}
}

// Promise: a page that is not urgent does not force its way through do-not-disturb. A number that
// the exchange does not know is a fault of the channel.
func TestOnlyUrgentMissedCallsAreRepeatedAtOnce(t *testing.T) {
	x := startExchange(t, "udp")
	p := openForOfficers(t, x.channel, "486", "404")
	n := alarmFor("XB-L1")
	n.Precedence, n.Overdue, n.Due = hotline.Routine, false, time.Time{}
	failsWith(t, p, n, hotline.PageRefused, "busy")
	failsWith(t, p, alarmFor("XB-L2"), hotline.PageRefused, "correct the officer's address")
	x.saw(t, `call 486 ACTUAL ROUTINE Hotline" <sip:4870@`, "call 404 "+flashCall)
	if len(p.Last()) == 0 {
		t.Error("the channel does not count as failing")
	}
}

// Promise: a call that times out before any telephone has rung, as on a dead outside line, is a
// fault of the channel and not of the officer.
func TestTimeoutWithoutRingingIsAFault(t *testing.T) {
	x := startExchange(t, "udp")
	p := openForOfficers(t, x.channel, "408")
	failsWith(t, p, alarmFor("XB-L1"), hotline.PageRefused, "no telephone rang")
	if len(p.Last()) == 0 {
		t.Error("the channel does not count as failing")
	}
}

// Promise: a wrong password costs the exchange one failed login, however many pages and tests
// follow. A barred number does not keep other officers from being called.
func TestRefusedLoginIsNotRepeated(t *testing.T) {
	t.Parallel()
	x := startExchange(t, "udp")
	wrong := x.channel
	wrong.Password = "file:" + write(t, "password", []byte("wrong"))
	p := openForOfficers(t, wrong, "200", "2001")
	for _, n := range []Notice{alarmFor("XB-L1"), alarmFor("XB-L2"), {Event: Test}} {
		failsWith(t, p, n, hotline.PageRefused, "correct user and password")
	}
	p = openForOfficers(t, x.channel, "403", "404")
	failsWith(t, p, alarmFor("XB-L1"), hotline.PageRefused, "403 Forbidden")
	failsWith(t, p, alarmFor("XB-L1"), hotline.PageRefused, "not tried again before")
	failsWith(t, p, alarmFor("XB-L2"), hotline.PageRefused, "404")
	x.saw(t, "wrong password", "call 403 "+flashCall, "call 404 "+flashCall)
}

// Promise: the daily test rings nobody, but finds a wrong password and a dead exchange. A test that
// names an officer rings.
func TestDailyTestRingsNobody(t *testing.T) {
	x := startExchange(t, "udp")
	p := openForOfficers(t, x.channel, "404")
	daily := Notice{Event: Test, Status: hotline.Test}
	try(t, p, daily, hotline.PageTaken)
	failsWith(t, p, Notice{Event: Fault}, hotline.PageRefused, "nobody is called")
	try(t, p, Notice{Event: Test, Status: hotline.Test, Targets: []string{"XB-L1"}}, hotline.PageRefused)
	x.channel.Password = "file:" + write(t, "password", []byte("wrong"))
	failsWith(t, openForOfficers(t, x.channel, "404"), daily, hotline.PageRefused, "correct user and password")
	x.saw(t, "login", `call 404 TEST Hotline" <sip:4870@`, "wrong password")

	x.channel.Server = freeAddr(t)
	failsWith(t, openForOfficers(t, x.channel, "404"), daily, hotline.PageRefused, "connection refused")
	x.channel.Server, x.channel.Timeout.Duration = x.audio.LocalAddr().String(), time.Second
	failsWith(t, openForOfficers(t, x.channel, "404"), daily, hotline.PageTimedOut, "does not answer")
}

// Promise: a call ends with its page, even if the officer picks up at that moment.
func TestCancelledPageHangsUp(t *testing.T) {
	x := startExchange(t, "tcp")
	p := openForOfficers(t, x.channel, "180", "181")
	cancel := ringInBackground(t, p, alarmFor("XB-L1"))
	x.saw(t, "call 180 "+flashCall)
	if a := cancel(); a.Result != hotline.PageCancelled {
		t.Errorf("the attempt is %s", a.Result)
	}
	log := []string{"call 180 " + flashCall, "cancel 180"}
	x.saw(t, log...)
	cancel = ringInBackground(t, p, alarmFor("XB-L2"))
	x.saw(t, append(log, "call 181 "+flashCall)...)
	cancel()
	x.saw(t, append(log, "call 181 "+flashCall, "cancel 181", "bye 181")...)
}

// Promise: an officer gets one call at a time, that of the most urgent page, and the pages that
// wait for it do not delay another officer's.
func TestOfficerGetsOneCallAtATime(t *testing.T) {
	t.Parallel()
	x := startExchange(t, "udp")
	p := openForOfficers(t, x.channel, "180", "404")
	exercise := alarmFor("XB-L1")
	exercise.Status = hotline.Exercise
	defer ringInBackground(t, p, exercise)()
	log := []string{`call 180 EXERCISE FLASH Hotline" <sip:4870@`}
	x.saw(t, log...)
	const flood = 20
	for range flood {
		defer ringInBackground(t, p, alarmFor("XB-L1"))()
	}
	log = append(log, "cancel 180", "call 180 "+flashCall)
	x.saw(t, log...)
	await(t, func() bool { return len(p.channels[0].slots)+len(p.channels[0].flash) == flood+1 })
	failsWith(t, p, alarmFor("XB-L2"), hotline.PageRefused, "404")
	x.saw(t, append(log, "call 404 "+flashCall)...)
}

// Promise: the retry of a page for two officers does not call the one who has answered.
func TestRetryCallsOnlyThoseWhoHaveNotAnswered(t *testing.T) {
	t.Parallel()
	x := startExchange(t, "udp")
	p := openForOfficers(t, x.channel, "200", "404")
	try(t, p, alarmFor("XB-L1", "XB-L2"), hotline.PageRefused)
	try(t, p, alarmFor("XB-L1", "XB-L2"), hotline.PageRefused)
	text, _ := os.ReadFile(x.log)
	if strings.Count(string(text), "call 200") != 1 || strings.Count(string(text), "call 404") != 2 {
		t.Errorf("the exchange saw %q", text)
	}
}

// Promise: over TLS only an exchange with a trusted certificate is called, and it can demand ours.
// Debian's SIPp has no TLS, so a relay adds it.
func TestCallOverTLS(t *testing.T) {
	x, id := startExchange(t, "tcp"), newIdentity(t)
	cert, err := tls.LoadX509KeyPair(id.cert, id.key)
	if err != nil {
		t.Fatal(err)
	}
	relay := func(conn net.Conn) {
		outer := tls.Server(conn, &tls.Config{Certificates: []tls.Certificate{cert}, ClientAuth: tls.RequireAnyClientCert})
		inner, err := net.Dial("tcp", x.channel.Server)
		if cmp.Or(err, outer.Handshake()) != nil {
			return
		}
		var wg sync.WaitGroup
		wg.Go(func() { _, _ = io.Copy(outer, inner) })
		_, _ = io.Copy(inner, outer)
		_ = inner.Close()
		wg.Wait()
	}
	var relays sync.WaitGroup // a call opens a second connection to ask for the account's realm
	t.Cleanup(relays.Wait)
	c := x.channel
	c.Transport, c.Server = "tls", listening(t, func(conn net.Conn) { relays.Go(func() { relay(conn) }) })
	failsWith(t, openForOfficers(t, c, "404"), alarmFor("XB-L1"), hotline.PageRefused, "certificate")
	certPEM, _ := os.ReadFile(id.cert)
	keyPEM, _ := os.ReadFile(id.key)
	c.CA, c.Secret = id.cert, "file:"+write(t, "client.pem", append(certPEM, keyPEM...))
	failsWith(t, openForOfficers(t, c, "404"), alarmFor("XB-L1"), hotline.PageRefused, "404")
	x.saw(t, "call 404 "+flashCall)
}

// Promise: a server that is no exchange, or that sends without end, fails the attempt at once.
func TestServerThatIsNoExchange(t *testing.T) {
	for answer, cause := range map[string]string{"HTTP/1.1 400 Bad Request\r\n\r\n": "not SIP",
		strings.Repeat("SIP/2.0 100 Trying\r\nContent-Length: 0\r\n\r\n", 10_000): "more than"} {
		server := listening(t, func(c net.Conn) { _, _ = io.WriteString(c, answer) })
		p := openForOfficers(t, config.Page{Kind: "sip", Server: server, Transport: "tcp"}, "200")
		failsWith(t, p, alarmFor("XB-L1"), hotline.PageRefused, cause)
	}
}

// Promise: the default timeout of an attempt does not cut its two calls short.
func TestCallsOutlastTheTimeout(t *testing.T) {
	p := openForOfficers(t, config.Page{Kind: "sip", Server: "127.0.0.1:5060", Transport: "udp"}, "200")
	if limit := p.channels[0].timeout; limit < 2*(config.DefaultPageTimeout+config.DefaultRing) {
		t.Errorf("an attempt ends after %v", limit)
	}
}
