package mobile

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"log"
	"maps"
	"net"
	"net/http"
	"net/netip"
	"slices"
	"sync"
	"time"

	"golang.org/x/time/rate"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/sleep"
	"example.org/hotline/ops/ceremony"
	"example.org/hotline/ops/strict"
)

// Limits for whoever reaches the port. They keep the memory, files and processor of the console
// free for the desk.
const (
	maxConnections        = 64
	maxAddressConnections = 12 // A browser opens up to six.
	maxAddresses          = 1024
	addressRate           = 5 // connections and requests a second, from one address
	addressBurst          = 40
	handshakeRate         = 20 // a second, from all addresses
	maxHeaderBytes        = 8 << 10
	maxBodyBytes          = 32 << 10
	readTimeout           = 10 * time.Second // also limits the handshake
	requestTimeout        = 30 * time.Second
)

const (
	retryPause      = 15 * time.Second // between two readings of the certificate, or tries of the port
	maxPEMBytes     = 256 << 10
	certificateLead = 21 * 24 * time.Hour // the longest warning before a certificate ends
)

// port is the listener of a site, with its certificate.
type port struct {
	config *config
	now    func() time.Time
	gate   *gate

	mu                            sync.Mutex
	certificate                   *tls.Certificate // the last one that could be read, or nil
	certificateFault, listenFault error
}

func newPort(c *config, now func() time.Time) *port {
	p := &port{config: c, now: now, gate: newGate(c.networks, now)}
	p.certificate, _ = p.loadCertificate() // reloadLoop meets the error again, and reports it
	return p
}

func (p *port) loadCertificate() (*tls.Certificate, error) {
	chain, chainErr := readPEM(p.config.certificate)
	key, keyErr := readPEM(p.config.key)
	defer clear(key)
	if err := errors.Join(chainErr, keyErr); err != nil {
		return nil, err
	}
	pair, err := tls.X509KeyPair(chain, key)
	if err != nil {
		return nil, err
	}
	if now, leaf := p.now(), pair.Leaf; now.Before(leaf.NotBefore) || now.After(leaf.NotAfter) {
		return nil, fmt.Errorf("it is valid only from %s until %s", leaf.NotBefore.Format(time.RFC3339),
			leaf.NotAfter.Format(time.RFC3339))
	}
	if err := pair.Leaf.VerifyHostname(p.config.host); err != nil {
		return nil, err
	}
	return &pair, nil
}

// readPEM also takes a file that an editor of Windows has saved, as after joining a chain by hand.
func readPEM(path string) ([]byte, error) {
	text, err := ceremony.ReadFile(path, maxPEMBytes)
	if err != nil {
		return nil, err
	}
	text, err = strict.Text(text)
	if err != nil {
		return nil, fmt.Errorf("%s is not in PEM form: %w", path, err)
	}
	return text, nil
}

// reloadLoop takes up a renewed certificate, so that nobody has to type the passphrase for it.
func (p *port) reloadLoop(ctx context.Context, report func(error)) {
	for ok := true; ok; ok = sleep.For(ctx, retryPause) {
		certificate, err := p.loadCertificate()
		if err == nil {
			p.mu.Lock()
			p.certificate = certificate
			p.mu.Unlock()
		} else {
			err = fmt.Errorf("mobile desk: certificate %s: %w", p.config.certificate, err)
		}
		p.setFault(&p.certificateFault, err, report)
	}
}

// setFault stores a fault or its end, and reports it once.
func (p *port) setFault(field *error, fault error, report func(error)) {
	p.mu.Lock()
	changed := fmt.Sprint(*field) != fmt.Sprint(fault)
	*field = fault
	p.mu.Unlock()
	if changed {
		report(fault)
	}
}

// health returns the end of the certificate if that is near, and the fault of the port. A
// short-lived certificate is near its end only after its usual time of renewal.
func (p *port) health() (ends hotline.Time, fault error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.certificate != nil {
		leaf := p.certificate.Leaf
		if leaf.NotAfter.Sub(p.now()) < min(certificateLead, leaf.NotAfter.Sub(leaf.NotBefore)/4) {
			ends = hotline.Time(leaf.NotAfter.UnixMilli())
		}
	}
	return ends, errors.Join(p.certificateFault, p.listenFault)
}

func (p *port) currentCertificate(*tls.ClientHelloInfo) (*tls.Certificate, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.certificate == nil {
		return nil, errors.New("no certificate")
	}
	return p.certificate, nil
}

// serveLoop serves until ctx ends. It keeps trying, since the address of a VPN may come up later.
func (p *port) serveLoop(ctx context.Context, h http.Handler, report func(error)) {
	for ok := true; ok; ok = sleep.For(ctx, retryPause) {
		l, err := new(net.ListenConfig).Listen(ctx, "tcp", p.config.listen)
		if err == nil {
			p.setFault(&p.listenFault, nil, report)
			err = p.serve(ctx, l, h)
		}
		if ctx.Err() == nil {
			p.setFault(&p.listenFault, fmt.Errorf("mobile desk: %w", err), report)
		}
	}
}

func (p *port) serve(ctx context.Context, l net.Listener, h http.Handler) error {
	server := &http.Server{Handler: h, MaxHeaderBytes: maxHeaderBytes, ReadTimeout: readTimeout,
		WriteTimeout: requestTimeout + readTimeout, IdleTimeout: readTimeout,
		ErrorLog:    log.New(io.Discard, "", 0), // Strangers must not write on the terminal that rings.
		BaseContext: func(net.Listener) context.Context { return ctx }}
	defer server.Close()
	defer context.AfterFunc(ctx, func() { _ = l.Close() })()
	// Without HTTP/2, the limit of connections is also one of concurrent requests.
	return server.Serve(tls.NewListener(gatedListener{l, p.gate}, &tls.Config{MinVersion: tls.VersionTLS13,
		NextProtos: []string{"http/1.1"}, GetCertificate: p.currentCertificate}))
}

// gate decides by the address alone who may connect, and how often.
type gate struct {
	networks []netip.Prefix
	now      func() time.Time

	mu         sync.Mutex
	open       int
	handshakes *rate.Limiter
	callers    map[netip.Addr]*caller
}

type caller struct {
	open int
	rate *rate.Limiter
}

func newGate(networks []netip.Prefix, now func() time.Time) *gate {
	return &gate{networks: networks, now: now, callers: map[netip.Addr]*caller{},
		handshakes: rate.NewLimiter(handshakeRate, maxConnections)}
}

// connect takes a slot for a connection, and returns the function that frees it, or nil.
func (g *gate) connect(from netip.Addr) (release func()) {
	if !slices.ContainsFunc(g.networks, func(n netip.Prefix) bool { return n.Contains(from) }) {
		return nil
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	now := g.now()
	if len(g.callers) >= maxAddresses {
		maps.DeleteFunc(g.callers, func(_ netip.Addr, c *caller) bool { return c.open == 0 })
	}
	c := g.callers[from]
	if c == nil {
		c = &caller{rate: rate.NewLimiter(addressRate, addressBurst)}
		g.callers[from] = c
	}
	// The common limit comes last, so that one address cannot use it up.
	if c.open >= maxAddressConnections || g.open >= maxConnections || !c.rate.AllowN(now, 1) ||
		!g.handshakes.AllowN(now, 1) {
		return nil
	}
	c.open++
	g.open++
	return sync.OnceFunc(func() {
		g.mu.Lock()
		defer g.mu.Unlock()
		c.open--
		g.open--
	})
}

// allowRequest reports whether a connected address is within its rate.
func (g *gate) allowRequest(from netip.Addr) bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	c := g.callers[from]
	return c != nil && c.rate.AllowN(g.now(), 1)
}

// addressOf returns the IP address of a remote end. An invalid one is in no network.
func addressOf(remote string) netip.Addr {
	at, _ := netip.ParseAddrPort(remote)
	return at.Addr().Unmap().WithZone("")
}

// gatedListener closes the connections that its gate refuses, before a byte of them is read.
type gatedListener struct {
	net.Listener
	gate *gate
}

func (l gatedListener) Accept() (net.Conn, error) {
	for {
		conn, err := l.Listener.Accept()
		if err != nil {
			return nil, err
		}
		if release := l.gate.connect(addressOf(conn.RemoteAddr().String())); release != nil {
			return &gatedConn{conn, release}, nil
		}
		_ = conn.Close()
	}
}

type gatedConn struct {
	net.Conn
	release func()
}

func (c *gatedConn) Close() error {
	c.release()
	return c.Conn.Close()
}
