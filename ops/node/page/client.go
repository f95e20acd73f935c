package page

import (
	"context"
	"errors"
	"io"
	"net"
	"net/http"
	"net/http/httptrace"
	"sync/atomic"
	"time"

	"example.org/hotline/hotline/transport"
	"example.org/hotline/ops/party/config"
)

// maxLoginPause limits how long pages stay away from a proxy that has refused the login. It is
// shorter than that of the lines, because the proxy may have been repaired and somebody must wake.
const maxLoginPause = 2 * time.Minute

// httpClient returns a client without proxy, redirects and cookies: a page goes to the configured
// address and nowhere else.
func httpClient(trust *certificates) *http.Client { return newHTTPClient(trust, dialWithReadLimit) }

// OpenClient returns the client with which a node calls an outside server. It trusts the
// authorities in the file ca, or the machine's if that is empty, follows no redirect, and limits
// the answer.
func OpenClient(cfg *config.Config, ca string, useProxy bool) (*http.Client, error) {
	trust, err := loadCertificates(ca)
	if err != nil {
		return nil, err
	}
	if useProxy {
		return proxiedHTTPClient(trust, cfg.Proxy)
	}
	return httpClient(trust), nil
}

// proxiedHTTPClient is like httpClient, but reaches every server through a tunnel of the proxy,
// which also resolves the server's name.
func proxiedHTTPClient(trust *certificates, settings config.Proxy) (*http.Client, error) {
	proxy, err := settings.Open()
	if err != nil {
		return nil, err
	}
	if proxy == nil {
		return nil, errors.New("proxy: there is none to use: set url under [proxy]")
	}
	return newHTTPClient(trust, func(ctx context.Context, _, server string) (net.Conn, error) {
		// net/http lets a dial outlive its request, and a proxy may never answer.
		ctx, cancel := context.WithTimeout(ctx, config.MaxPageTimeout)
		defer cancel()
		conn, err := transport.DialTunnel(ctx, proxy, server, maxLoginPause)
		if err != nil {
			return nil, err
		}
		return &readLimitedConn{conn, maxAnswer}, nil
	}), nil
}

func newHTTPClient(trust *certificates, dial func(context.Context, string, string) (net.Conn, error)) *http.Client {
	return &http.Client{
		Transport: &http.Transport{
			DialContext: dial, TLSClientConfig: trust.tlsConfig(""), TLSHandshakeTimeout: config.MaxPageTimeout,
			// Connections are not reused: pages are rare, and a connection that died while idle
			// would fail the attempt.
			DisableKeepAlives: true, ForceAttemptHTTP2: true,
		},
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
	}
}

// sendRequest is like client.Do, but its error hides the URL, which may hold a secret. If the
// request went out and no answer came, the error says that the page may have arrived.
func sendRequest(client *http.Client, r *http.Request) (*http.Response, error) {
	var wentOut atomic.Bool
	trace := &httptrace.ClientTrace{WroteRequest: func(w httptrace.WroteRequestInfo) { wentOut.Store(w.Err == nil) }}
	answer, err := client.Do(r.WithContext(httptrace.WithClientTrace(r.Context(), trace)))
	if err != nil {
		return nil, unsureIf(wentOut.Load(), redactTransportError(err))
	}
	return answer, nil
}

// readAnswer returns at most maxAnswer bytes of an answer's body. The connection's limit is not
// enough, because a compressed body can unpack to a thousand times its size.
func readAnswer(answer *http.Response) ([]byte, error) {
	return io.ReadAll(io.LimitReader(answer.Body, maxAnswer))
}
