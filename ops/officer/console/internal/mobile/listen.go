package mobile

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"net/netip"
	"slices"
	"sync"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/timing"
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
	retryPause      = 15 * time.Second    // between two readings of the certificate, or tries of the port
	certificateLead = 21 * 24 * time.Hour // the longest warning before a certificate ends
)

// port is the listener of a site, with its certificate.
type port struct {
	config *config
	now    func() time.Time
	gate   *gate

	mu                            sync.Mutex
	certificate                   *tls.Certificate // the last one that could be read, or nil
	doubts                        []codebook.Key   // about that certificate
	proven                        bool             // a telephone has got in with it
	certificateFault, listenFault error
}

func newPort(c *config, now func() time.Time, rejected *rejections) *port {
	p := &port{config: c, now: now, gate: newGate(c.networks, now, rejected)}
	p.certificate, _ = p.loadCertificate() // reloadLoop meets the error again, and reports it
	return p
}

// reloadLoop takes up a renewed certificate, so that nobody has to type the passphrase for it.
func (p *port) reloadLoop(ctx context.Context, report func(error)) {
	about := func(err error) error {
		return fmt.Errorf("mobile desk: certificate %s: %w", p.config.certificate, err)
	}
	for ok := true; ok; ok = timing.Sleep(ctx, retryPause) {
		certificate, err := p.loadCertificate()
		if err != nil {
			p.setFault(&p.certificateFault, about(err), report)
			continue
		}
		doubts := doubtsAbout(certificate, p.now())
		p.mu.Lock()
		before := p.doubts
		p.proven = p.proven && p.certificate.Leaf.Equal(certificate.Leaf) && slices.Equal(before, doubts)
		p.certificate = certificate
		p.doubts = doubts
		p.mu.Unlock()
		p.setFault(&p.certificateFault, nil, report)
		for _, doubt := range doubts {
			if !slices.Contains(before, doubt) {
				report(about(errors.New(codebook.Open(codebook.English).Text(doubt))))
			}
		}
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

// Health is the state of a site's port and certificate.
type Health struct {
	Fault  error          // why no telephone can work now, or nil
	Doubts []codebook.Key // why some may not work
	Proven bool           // a telephone has got in since the certificate was loaded
	// CertificateEnds is set once the end of the certificate is near.
	CertificateEnds hotline.Time
}

// health returns the state of the port. A short-lived certificate is near its end only after its
// usual time of renewal.
func (p *port) health() Health {
	p.mu.Lock()
	defer p.mu.Unlock()
	h := Health{Fault: errors.Join(p.certificateFault, p.listenFault), Doubts: slices.Clone(p.doubts), Proven: p.proven}
	if p.certificate != nil {
		leaf := p.certificate.Leaf
		if leaf.NotAfter.Sub(p.now()) < min(certificateLead, leaf.NotAfter.Sub(leaf.NotBefore)/4) {
			h.CertificateEnds = hotline.TimeOf(leaf.NotAfter)
		}
	}
	return h
}

// noteEntry records that a passkey has got in from an address.
func (p *port) noteEntry(from netip.Addr) {
	p.gate.rejected.forget(from)
	p.mu.Lock()
	defer p.mu.Unlock()
	p.proven = true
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
	for ok := true; ok; ok = timing.Sleep(ctx, retryPause) {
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
		ConnState:   p.gate.noteFailedHandshake,
		BaseContext: func(net.Listener) context.Context { return ctx }}
	defer server.Close()
	defer context.AfterFunc(ctx, func() { _ = l.Close() })()
	// Without HTTP/2, the limit of connections is also one of concurrent requests.
	return server.Serve(tls.NewListener(gatedListener{l, p.gate}, &tls.Config{MinVersion: tls.VersionTLS13,
		NextProtos: []string{"http/1.1"}, GetCertificate: p.currentCertificate, GetConfigForClient: noteHello}))
}
