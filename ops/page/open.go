package page

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net"
	"os"
	"strings"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/ops/config"
	"example.org/hotline/ops/strict"
)

// Open returns a pager with the channels of a configuration, and reads their secrets. Open makes no
// connection. An error names the channel, and the node must not start.
func Open(list []config.Page) (*Pager, error) {
	var lanes []*lane
	var all []error
	for i := range list {
		c, err := open(&list[i])
		if err != nil {
			all = append(all, fmt.Errorf("page channel %s: %w", list[i].Name, err))
			continue
		}
		lanes = append(lanes, newLane(list[i].Name, c, list[i].AttemptTimeout()))
	}
	if err := errors.Join(all...); err != nil {
		return nil, err
	}
	return newPager(lanes), nil
}

// Unseen returns, for each channel with settings outside this configuration, a warning with the
// next step.
func Unseen(list []config.Page) []string {
	var all []string
	for i := range list {
		if list[i].Kind == "alertmanager" {
			all = append(all, fmt.Sprintf("page channel %s: the routes of Alertmanager cannot be seen from here; by its defaults a page waits up to 5 minutes, "+
				"and rings again after 4 hours: set the route of the runbook (Wake people), and try it with an EXERCISE",
				list[i].Name))
		}
	}
	return all
}

func open(c *config.Page) (Channel, error) {
	trust, err := authorities(c.CA)
	if err != nil {
		return nil, err
	}
	switch c.Kind {
	case "smtp":
		return newMail(c, trust)
	case "webhook":
		return newWebhook(c, trust)
	case "alertmanager":
		return newAlertmanager(c, trust)
	case "syslog":
		return newSyslog(c, trust)
	case "command":
		return &command{argv: c.Argv}, nil
	}
	return nil, fmt.Errorf("kind %q is not known", c.Kind)
}

// secret returns a secret from file:PATH or credential:NAME, without the byte order mark and line
// ends that editors add.
func secret(source string) (string, error) {
	b, err := keys.Passphrase(source, nil)
	if err != nil {
		return "", err
	}
	if text, err := strict.Text(b); err == nil { // a password may have any bytes
		b = text
	}
	return strings.Trim(string(b), "\n"), nil
}

// authorities returns the certificate authorities in a PEM file. No path gives nil, and nil means
// the authorities of the machine.
func authorities(path string) (*x509.CertPool, error) {
	if path == "" {
		return nil, nil
	}
	b, err := os.ReadFile(path)
	if err != nil {
		return nil, fmt.Errorf("ca: %w", err)
	}
	pool := x509.NewCertPool()
	if !pool.AppendCertsFromPEM(b) {
		return nil, fmt.Errorf("ca: %s holds no certificate in PEM", path)
	}
	return pool, nil
}

// tlsConfig returns the TLS settings for a connection to host. The certificate must be valid for
// that name.
func tlsConfig(trust *x509.CertPool, host string) *tls.Config {
	return &tls.Config{RootCAs: trust, ServerName: host, MinVersion: tls.VersionTLS12}
}

// maxAnswer bounds the bytes that one attempt reads from the other side, so a server that sends
// without end cannot fill the memory.
const maxAnswer = 256 << 10

// errFlood ends a connection after maxAnswer bytes.
var errFlood = fmt.Errorf("the other side says more than %d bytes", maxAnswer)

// terse is a connection with a bound on the bytes to read.
type terse struct {
	net.Conn // not *net.TCPConn: its further read methods would pass the bound
	left     int
}

// CloseWrite ends the outgoing half of the stream.
func (t *terse) CloseWrite() error { return t.Conn.(*net.TCPConn).CloseWrite() }

func (t *terse) Read(b []byte) (int, error) {
	if t.left == 0 && len(b) > 0 {
		return 0, errFlood
	}
	n, err := t.Conn.Read(b[:min(len(b), t.left)])
	t.left -= n
	return n, err
}

// connect opens a bounded connection. Package http needs this signature.
func connect(ctx context.Context, network, server string) (net.Conn, error) {
	var d net.Dialer
	conn, err := d.DialContext(ctx, network, server)
	if err != nil {
		return nil, err
	}
	return &terse{conn, maxAnswer}, nil
}

// dial opens a bounded connection that closes when ctx ends, even in the middle of a read or write.
// The caller must call done.
func dial(ctx context.Context, server string) (conn net.Conn, done func(), err error) {
	if conn, err = connect(ctx, "tcp", server); err != nil {
		return nil, nil, err
	}
	stop := context.AfterFunc(ctx, func() { _ = conn.Close() })
	return conn, func() { stop(); _ = conn.Close() }, nil
}
