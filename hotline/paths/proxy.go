package paths

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/url"
	"time"

	"example.org/hotline/hotline/tunnel"
)

// maxLoginPause limits the pause after the proxy has refused our login, and so how long a line may
// stay down after the proxy is repaired.
const maxLoginPause = 15 * time.Minute

var tunnelCauses = map[tunnel.TunnelReason]Cause{
	tunnel.TunnelUnreachable: ProxyUnreachable,
	tunnel.TunnelNotProxy:    NotProxy,
	tunnel.TunnelLogin:       ProxyLogin,
	tunnel.TunnelNoBasic:     ProxyNoBasic,
	tunnel.TunnelDenied:      ProxyDenied,
	tunnel.TunnelFailed:      ProxyFailed,
}

// dialProxy returns a TCP connection to addr through an HTTP proxy.
func dialProxy(ctx context.Context, proxy *url.URL, addr string) (net.Conn, error) {
	conn, err := tunnel.DialTunnel(ctx, proxy, addr, maxLoginPause)
	e, failed := errors.AsType[*tunnel.TunnelError](err)
	if !failed {
		return conn, err
	}
	f := &Failure{Cause: tunnelCauses[e.Reason], err: e}
	if e.Status != 0 {
		f.Detail = fmt.Sprintf("HTTP %d", e.Status)
	}
	return nil, f
}
