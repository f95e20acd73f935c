package paths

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
	"time"
)

// maxProxyHeader limits the head of a proxy's response, in bytes.
const maxProxyHeader = 16 << 10

// dialProxy returns a TCP connection to addr through an HTTP proxy (RFC 9110, section 9.3.6). Its
// errors never quote the proxy's response, which might repeat the password.
func dialProxy(ctx context.Context, proxy *url.URL, addr string) (net.Conn, error) {
	conn, err := new(net.Dialer).DialContext(ctx, "tcp", proxy.Host)
	if err != nil {
		return nil, &Failure{Cause: ProxyUnreachable, err: err}
	}
	stop := context.AfterFunc(ctx, func() { _ = conn.SetDeadline(time.Now()) })
	err = requestTunnel(conn, proxy.User, addr)
	if !stop() {
		err = &Failure{Cause: ProxyFailed, err: ctx.Err()}
	}
	if err != nil {
		_ = conn.Close()
		return nil, err
	}
	return conn, nil
}

// requestTunnel sends CONNECT, with Basic authentication if user is not nil, and reads the answer.
func requestTunnel(conn net.Conn, user *url.Userinfo, addr string) error {
	req := &http.Request{Method: http.MethodConnect, URL: &url.URL{Opaque: addr}, Host: addr,
		Header: http.Header{"User-Agent": {""}}}
	if user != nil {
		password, _ := user.Password()
		login := base64.StdEncoding.EncodeToString([]byte(user.Username() + ":" + password))
		req.Header.Set("Proxy-Authorization", "Basic "+login)
	}
	if err := req.Write(conn); err != nil {
		return &Failure{Cause: ProxyUnreachable, err: err}
	}
	// A node never speaks first, so the buffer cannot swallow any of its packets. The body of a
	// refusal is not read.
	var head bytes.Buffer
	resp, err := http.ReadResponse(bufio.NewReader(io.TeeReader(io.LimitReader(conn, maxProxyHeader), &head)), req)
	switch {
	case err != nil && head.Len() == 0:
		return &Failure{Cause: ProxyFailed} // the proxy closed the connection without a response
	case err != nil:
		return &Failure{Cause: NotProxy}
	case resp.StatusCode/100 == 2:
		return nil
	}
	f := &Failure{Cause: ProxyDenied, Detail: fmt.Sprintf("HTTP %d", resp.StatusCode)}
	switch {
	case resp.StatusCode == http.StatusProxyAuthRequired, resp.StatusCode == http.StatusUnauthorized:
		f.Cause = ProxyLogin
	case resp.StatusCode >= http.StatusInternalServerError:
		f.Cause = ProxyFailed
	}
	return f
}
