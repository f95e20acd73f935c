package transport

import (
	"bufio"
	"bytes"
	"context"
	"encoding/base64"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"time"
)

// This file opens TCP connections through an HTTP proxy (RFC 9110, section 9.3.6), for the lines
// between nodes, for desks and for page channels.

// TunnelReason says why there is no tunnel.
type TunnelReason string

// The reasons, each as a sentence for a technician.
const (
	TunnelUnreachable TunnelReason = "the proxy cannot be reached"
	TunnelNotProxy    TunnelReason = "the program at the proxy's address is not an HTTP proxy"
	TunnelLogin       TunnelReason = "the proxy wants another user or password"
	TunnelNoBasic     TunnelReason = "the proxy takes no Basic login: have it allow that, or this machine without a login"
	TunnelDenied      TunnelReason = "the proxy forbids this address or port"
	TunnelFailed      TunnelReason = "the proxy cannot reach the server"
)

// TunnelError is the type of all errors of [DialTunnel]. It never quotes the proxy's response,
// which might repeat the password.
type TunnelError struct {
	Reason TunnelReason
	Status int // of the proxy's response; 0 if there was none
	err    error
}

func (e *TunnelError) Error() string {
	if e.Status == 0 {
		return string(e.Reason)
	}
	return fmt.Sprintf("%s (HTTP %d)", e.Reason, e.Status)
}

func (e *TunnelError) Unwrap() error { return e.err }

// maxHeader limits the head of a proxy's response, in bytes.
const maxHeader = 16 << 10

// DialTunnel returns a connection to addr through the proxy, whose URL has a port and any login.
// The server at addr must not speak first.
//
// After the proxy has refused a login, DialTunnel returns that refusal for some minutes without
// asking again, since failed logins lock an account. The pause grows with each refusal, up to
// maxPause.
func DialTunnel(ctx context.Context, proxy *url.URL, addr string, maxPause time.Duration) (net.Conn, error) {
	connect := func() (net.Conn, *TunnelError) { return openTunnel(ctx, proxy, addr) }
	var conn net.Conn
	var err *TunnelError
	if proxy.User == nil {
		conn, err = connect()
	} else {
		conn, err = accountOf(proxy).logIn(ctx, maxPause, connect)
	}
	if err != nil {
		return nil, err
	}
	return conn, nil
}

func openTunnel(ctx context.Context, proxy *url.URL, addr string) (net.Conn, *TunnelError) {
	conn, err := new(net.Dialer).DialContext(ctx, "tcp", proxy.Host)
	if err != nil {
		return nil, &TunnelError{Reason: TunnelUnreachable, err: err}
	}
	stop := context.AfterFunc(ctx, func() { _ = conn.SetDeadline(time.Now()) })
	failure := requestTunnel(conn, proxy.User, addr)
	if !stop() && (failure == nil || failure.Status == 0) {
		failure = &TunnelError{Reason: TunnelFailed, err: ctx.Err()}
	}
	if failure != nil {
		_ = conn.Close()
		return nil, failure
	}
	return conn, nil
}

// requestTunnel sends CONNECT, with Basic authentication if user is not nil, and reads the answer.
func requestTunnel(conn io.ReadWriter, user *url.Userinfo, addr string) *TunnelError {
	req := &http.Request{Method: http.MethodConnect, URL: &url.URL{Opaque: addr}, Host: addr,
		Header: http.Header{"User-Agent": {""}}}
	if user != nil {
		password, _ := user.Password()
		login := base64.StdEncoding.EncodeToString([]byte(user.Username() + ":" + password))
		req.Header.Set("Proxy-Authorization", "Basic "+login)
	}
	if err := req.Write(conn); err != nil {
		return &TunnelError{Reason: TunnelUnreachable, err: err}
	}
	// The server never speaks first, so the buffer cannot swallow any of its bytes. The body of a
	// refusal is not read.
	var head bytes.Buffer
	resp, err := http.ReadResponse(bufio.NewReader(io.TeeReader(io.LimitReader(conn, maxHeader), &head)), req)
	switch {
	case err != nil && head.Len() == 0:
		return &TunnelError{Reason: TunnelFailed} // the proxy closed the connection without a response
	case err != nil:
		return &TunnelError{Reason: TunnelNotProxy}
	case resp.StatusCode/100 == 2:
		return nil
	}
	e := &TunnelError{Reason: TunnelDenied, Status: resp.StatusCode}
	switch {
	case e.Status == http.StatusProxyAuthRequired, e.Status == http.StatusUnauthorized:
		e.Reason = TunnelLogin
		if offers := resp.Header.Values("Proxy-Authenticate"); len(offers) > 0 &&
			!slices.ContainsFunc(offers, basicChallenge.MatchString) {
			e.Reason = TunnelNoBasic
		}
	case e.Status >= http.StatusInternalServerError:
		e.Reason = TunnelFailed
	}
	return e
}

// basicChallenge finds the scheme Basic in a list of challenges (RFC 9110, section 11.7.1).
var basicChallenge = regexp.MustCompile(`(?i)(^|,)\s*basic(\s|,|$)`)
