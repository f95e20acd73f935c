package page

import (
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"os"
	"slices"
	"sync/atomic"
	"time"
)

// certificates holds the authorities that a channel trusts, and learns from each handshake how long
// TLS will go on working.
type certificates struct {
	roots      *x509.CertPool    // nil means the system's
	own        *x509.Certificate // the client certificate, if any
	firstToEnd atomic.Pointer[x509.Certificate]
}

// loadCertificates reads the authorities in a PEM file. An empty path means the system's.
func loadCertificates(path string) (*certificates, error) {
	if path == "" {
		return new(certificates), nil
	}
	b, err := os.ReadFile(path)
	if err != nil {
		return nil, fmt.Errorf("ca: %w", err)
	}
	pool := x509.NewCertPool()
	if !pool.AppendCertsFromPEM(b) {
		return nil, fmt.Errorf("ca: %s holds no certificate in PEM", path)
	}
	return &certificates{roots: pool}, nil
}

// tlsConfig returns the TLS settings for a connection to host. The certificate must be valid for
// that name.
func (c *certificates) tlsConfig(host string) *tls.Config {
	return &tls.Config{RootCAs: c.roots, ServerName: host, MinVersion: tls.VersionTLS12, VerifyConnection: c.observe}
}

// observe runs after the usual verification. A chain ends with its first certificate, and a server
// is trusted until its last chain ends.
func (c *certificates) observe(s tls.ConnectionState) error {
	byEnd := func(a, b *x509.Certificate) int { return a.NotAfter.Compare(b.NotAfter) }
	var ends []*x509.Certificate
	for _, chain := range s.VerifiedChains {
		ends = append(ends, slices.MinFunc(chain, byEnd))
	}
	first := slices.MaxFunc(ends, byEnd)
	if c.own != nil && byEnd(c.own, first) < 0 {
		first = c.own
	}
	c.firstToEnd.Store(first)
	return nil
}

func (c *certificates) firstEnd() time.Time {
	if first := c.firstToEnd.Load(); first != nil {
		return first.NotAfter
	}
	return time.Time{}
}
