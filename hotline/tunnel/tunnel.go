// Package tunnel opens TCP connections through an HTTP proxy (RFC 9110, section 9.3.6), for the
// lines between nodes, for desks and for page channels.
package tunnel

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

// Reason says why there is no tunnel.
type Reason string

// The reasons, each as a sentence for a technician.
const (
	Unreachable Reason = "the proxy cannot be reached"
	NotProxy    Reason = "the program at the proxy's address is not an HTTP proxy"
	Login       Reason = "the proxy wants another user or password"
	NoBasic     Reason = "the proxy takes no Basic login: have it allow that, or this machine without a login"
	Denied      Reason = "the proxy forbids this address or port"
	Failed      Reason = "the proxy cannot reach the server"
)

// Error is the type of all errors of [Dial]. It never quotes the proxy's response, which might
// repeat the password.
type Error struct {
	Reason Reason
	Status int // of the proxy's response; 0 if there was none
	err    error
}

func (e *Error) Error() string {
	if e.Status == 0 {
		return string(e.Reason)
	}
	return fmt.Sprintf("%s (HTTP %d)", e.Reason, e.Status)
}

func (e *Error) Unwrap() error { return e.err }

// maxHeader limits the head of a proxy's response, in bytes.
const maxHeader = 16 << 10

// Dial returns a connection to addr through the proxy, whose URL has a port and any login. The
// server at addr must not speak first.
//
// After the proxy has refused a login, Dial returns that refusal for some minutes without asking
// again, since failed logins lock an account. The pause grows with each refusal, up to maxPause.
func Dial(ctx context.Context, proxy *url.URL, addr string, maxPause time.Duration) (net.Conn, error) {
	connect := func() (net.Conn, *Error) { return dial(ctx, proxy, addr) }
	var conn net.Conn
	var err *Error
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

func dial(ctx context.Context, proxy *url.URL, addr string) (net.Conn, *Error) {
	conn, err := new(net.Dialer).DialContext(ctx, "tcp", proxy.Host)
	if err != nil {
		return nil, &Error{Reason: Unreachable, err: err}
	}
	stop := context.AfterFunc(ctx, func() { _ = conn.SetDeadline(time.Now()) })
	failure := request(conn, proxy.User, addr)
	if !stop() && (failure == nil || failure.Status == 0) {
		failure = &Error{Reason: Failed, err: ctx.Err()}
	}
	if failure != nil {
		_ = conn.Close()
		return nil, failure
	}
	return conn, nil
}

// request sends CONNECT, with Basic authentication if user is not nil, and reads the answer.
func request(conn io.ReadWriter, user *url.Userinfo, addr string) *Error {
	req := &http.Request{Method: http.MethodConnect, URL: &url.URL{Opaque: addr}, Host: addr,
		Header: http.Header{"User-Agent": {""}}}
	if user != nil {
		password, _ := user.Password()
		login := base64.StdEncoding.EncodeToString([]byte(user.Username() + ":" + password))
		req.Header.Set("Proxy-Authorization", "Basic "+login)
	}
	if err := req.Write(conn); err != nil {
		return &Error{Reason: Unreachable, err: err}
	}
	// The server never speaks first, so the buffer cannot swallow any of its bytes. The body of a
	// refusal is not read.
	var head bytes.Buffer
	resp, err := http.ReadResponse(bufio.NewReader(io.TeeReader(io.LimitReader(conn, maxHeader), &head)), req)
	switch {
	case err != nil && head.Len() == 0:
		return &Error{Reason: Failed} // the proxy closed the connection without a response
	case err != nil:
		return &Error{Reason: NotProxy}
	case resp.StatusCode/100 == 2:
		return nil
	}
	e := &Error{Reason: Denied, Status: resp.StatusCode}
	switch {
	case e.Status == http.StatusProxyAuthRequired, e.Status == http.StatusUnauthorized:
		e.Reason = Login
		if offers := resp.Header.Values("Proxy-Authenticate"); len(offers) > 0 &&
			!slices.ContainsFunc(offers, basicChallenge.MatchString) {
			e.Reason = NoBasic
		}
	case e.Status >= http.StatusInternalServerError:
		e.Reason = Failed
	}
	return e
}

// basicChallenge finds the scheme Basic in a list of challenges (RFC 9110, section 11.7.1).
var basicChallenge = regexp.MustCompile(`(?i)(^|,)\s*basic(\s|,|$)`)
