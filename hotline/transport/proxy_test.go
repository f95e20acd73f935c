package transport

import (
	"bufio"
	"io"
	"log/slog"
	"net"
	"net/http"
	"net/url"
	"strings"
	"sync/atomic"
	"testing"
)

// proxyFaultAfterDial dials a node through a proxy, and returns the fault of the proxy.
func proxyFaultAfterDial(t *testing.T, proxy *url.URL) *Failure {
	r := newDialer(t, proxy).NewRoute(RouteConfig{Target: Target{Addr: "127.0.0.1:1"}, Kinds: []Kind{Proxy},
		Log: slog.New(slog.DiscardHandler)})
	if _, err := r.Dial(t.Context(), startNode(t).QUIC); err == nil {
		t.Fatal("the dial has succeeded")
	}
	return r.ProxyFault()
}

// Promise: a refused login is not repeated at once, not even by the new Dialer of a desk that
// connects again. Failed logins lock an account.
func TestRefusedLoginIsNotRepeated(t *testing.T) {
	t.Parallel()
	var logins atomic.Int32
	proxy := &url.URL{User: url.UserPassword("xa", "wrong"), Host: serveTCP(t, func(conn net.Conn) {
		must(http.ReadRequest(bufio.NewReader(conn)))
		logins.Add(1)
		must(io.WriteString(conn, "HTTP/1.1 407 No\r\nProxy-Authenticate: Basic realm=\"x\"\r\n\r\n"))
	})}
	for range 3 {
		if f := proxyFaultAfterDial(t, proxy); f == nil || f.Cause != ProxyLogin {
			t.Errorf("the fault is %v", f)
		}
	}
	if logins.Load() != 1 {
		t.Errorf("%d failed logins", logins.Load())
	}
}

// Promise: a proxy that wants NTLM, or allows only TLS in a tunnel, is blamed with that reason.
func TestProxyThatCannotCarryTheLineIsBlamed(t *testing.T) {
	t.Parallel()
	const open = "HTTP/1.1 200 Connection established\r\n\r\n"
	for _, c := range []struct{ response, afterPacket, want string }{
		{"HTTP/1.1 407 No\r\nProxy-Authenticate: NTLM\r\n\r\n", "", "no Basic login"},
		{open, "", "only TLS"},
		{open, "HTTP/1.1 400 Bad Request\r\n\r\n", "only TLS"},
	} {
		f := proxyFaultAfterDial(t, &url.URL{Host: serveTCP(t, func(conn net.Conn) {
			must(http.ReadRequest(bufio.NewReader(conn)))
			must(io.WriteString(conn, c.response))
			_, _ = conn.Read(make([]byte, 1))
			_, _ = io.WriteString(conn, c.afterPacket)
		})})
		if f == nil || !strings.Contains(f.Error(), c.want) {
			t.Errorf("%q, then %q: the fault is %v", c.response, c.afterPacket, f)
		}
	}
}
