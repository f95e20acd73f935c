package transport

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/url"
	"time"
)

// maxLoginPause limits the pause after the proxy has refused our login, and so how long a line may
// stay down after the proxy is repaired.
const maxLoginPause = 15 * time.Minute

var tunnelCauses = map[TunnelReason]Cause{
	TunnelUnreachable: ProxyUnreachable,
	TunnelNotProxy:    NotProxy,
	TunnelLogin:       ProxyLogin,
	TunnelNoBasic:     ProxyNoBasic,
	TunnelDenied:      ProxyDenied,
	TunnelFailed:      ProxyFailed,
}

// dialProxy returns a TCP connection to addr through an HTTP proxy.
func dialProxy(ctx context.Context, proxy *url.URL, addr string) (net.Conn, error) {
	conn, err := DialTunnel(ctx, proxy, addr, maxLoginPause)
	e, failed := errors.AsType[*TunnelError](err)
	if !failed {
		return conn, err
	}
	f := &Failure{Cause: tunnelCauses[e.Reason], err: e}
	if e.Status != 0 {
		f.Detail = fmt.Sprintf("HTTP %d", e.Status)
	}
	return nil, f
}
