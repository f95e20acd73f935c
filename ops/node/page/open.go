package page

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net"
	"slices"
	"strings"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/ops/input/strict"
	"example.org/hotline/ops/party/config"
)

// Open returns a pager with the channels, officers and proxy of a configuration, and reads
// the secrets. It makes no connection. An error names the channel, and the node must not start.
func Open(cfg *config.Config) (*Pager, error) {
	channels := cfg.Pages
	var lanes []*channelState
	var all []error
	for i := range channels {
		l, err := openChannelWithAddresses(&channels[i], cfg.Officers, cfg.Proxy)
		if err != nil {
			all = append(all, fmt.Errorf("page channel %s: %w", channels[i].Name, err))
			continue
		}
		l.shareMailbox(lanes)
		lanes = append(lanes, l)
	}
	if err := errors.Join(all...); err != nil {
		return nil, err
	}
	return &Pager{channels: lanes, instrument: cfg.Instrument}, nil
}

// Unseen returns a warning, with a hint, for each channel that depends on settings outside this
// configuration.
func Unseen(channels []config.Page) (externalSettingWarnings []string) {
	var all []string
	for i := range channels {
		if channels[i].Kind == "sip" {
			all = append(all, fmt.Sprintf("page channel %s: voicemail counts as an answer: switch it off for these calls, "+
				"and try them with hotlined test-page", channels[i].Name))
			if channels[i].Transport != "tls" {
				all = append(all, fmt.Sprintf("page channel %s: without TLS, others on the way to the exchange see who is "+
					"called, and can fake an answer: use a network that you trust", channels[i].Name))
			}
		}
		if lacksClientAuth(&channels[i]) {
			all = append(all, fmt.Sprintf("page channel %s: its client certificate lacks the use clientAuth, so the server "+
				"may refuse it: get one with that use from a private authority", channels[i].Name))
		}
		if channels[i].Kind == "alertmanager" {
			all = append(all, fmt.Sprintf("page channel %s: the routes of Alertmanager cannot be seen from here; by its defaults a page waits up to 5 minutes, "+
				"and rings again after 4 hours: set the route of the manual (PAGING.md, Alertmanager), and try it with an EXERCISE",
				channels[i].Name))
		}
	}
	if len(channels) > 0 && !slices.ContainsFunc(channels, func(c config.Page) bool { return !onlyInforms(&c) }) {
		all = append(all, "warning: pages go only to syslog or chats, so no phone rings reliably: "+
			"add a channel that wakes people (PAGING.md, Wake people)")
	}
	return all
}

func openChannelWithAddresses(c *config.Page, officers []config.Officer, proxy config.Proxy) (*channelState, error) {
	trust, err := loadCertificates(c.CA)
	if err != nil {
		return nil, err
	}
	channel, err := openChannel(c, trust, proxy)
	if err != nil {
		return nil, err
	}
	l := newChannelState(c.Name, channel, c.AttemptTimeout())
	l.informs, l.trust = onlyInforms(c), trust
	switch channel := channel.(type) {
	case *telephone:
		l.calls = true
		channel.widenLimits(l)
	case *mailer:
		l.useMailbox(c)
	}
	return l, l.setOfficers(c, officers)
}

func openChannel(c *config.Page, trust *certificates, proxy config.Proxy) (_ Channel, err error) {
	client := httpClient(trust)
	if c.Proxy {
		if client, err = proxiedHTTPClient(trust, proxy); err != nil {
			return nil, err
		}
	}
	switch c.Kind {
	case "smtp":
		return newMailer(c, trust)
	case "http":
		return newHTTPChannel(c, client)
	case "webhook":
		return newWebhook(c, client)
	case "alertmanager":
		return newAlertmanager(c, client)
	case "syslog":
		return newSyslog(c, trust)
	case "sip":
		return newTelephone(c, trust)
	case "command":
		return &commandChannel{argv: c.Argv}, nil
	}
	return nil, fmt.Errorf("kind %q is not known", c.Kind)
}

// readSecret returns a secret from file:PATH or credential:NAME, without the byte order mark and
// line ends that editors add. The error begins with key, the name of the setting.
func readSecret(key, source string) (string, error) {
	b, err := keys.ReadSecret(source)
	if err != nil {
		return "", fmt.Errorf("%s: %w", key, err)
	}
	if text, err := strict.Text(b); err == nil {
		// A secret that is not valid text is used byte for byte.
		b = text
	}
	return strings.Trim(string(b), "\n"), nil
}

// clientTLSConfig returns the TLS settings for a channel's server. The channel's secret, if it has
// one, holds a client certificate, its chain and its key.
func clientTLSConfig(c *config.Page, trust *certificates) (*tls.Config, error) {
	host, _, err := net.SplitHostPort(c.Server)
	settings := trust.tlsConfig(host)
	if err != nil || c.Secret == "" {
		return settings, err
	}
	text, err := readSecret("secret", c.Secret)
	if err != nil {
		return nil, err
	}
	cert, err := strict.KeyPair([]byte(text), []byte(text))
	if err != nil {
		return nil, fmt.Errorf("secret: %w: put the client certificate and its unencrypted key into this file, in PEM", err)
	}
	trust.own = cert.Leaf
	// With Certificates, crypto/tls would silently send none to a server that names other
	// authorities.
	settings.GetClientCertificate = func(*tls.CertificateRequestInfo) (*tls.Certificate, error) { return cert, nil }
	return settings, nil
}

// lacksClientAuth reports whether a channel has a client certificate that was issued only for other
// uses. That is no error, because not every server checks the use.
func lacksClientAuth(c *config.Page) bool {
	var loaded certificates
	if _, err := clientTLSConfig(c, &loaded); err != nil || loaded.own == nil {
		return false
	}
	uses := loaded.own.ExtKeyUsage
	return len(uses)+len(loaded.own.UnknownExtKeyUsage) > 0 &&
		!slices.Contains(uses, x509.ExtKeyUsageClientAuth) && !slices.Contains(uses, x509.ExtKeyUsageAny)
}

// maxAnswer limits the bytes that one attempt reads from the other side, so a server that sends
// without end cannot fill the memory.
const maxAnswer = 256 << 10

// errFlood ends a connection after maxAnswer bytes.
var errFlood = fmt.Errorf("the other side says more than %d bytes", maxAnswer)

// readLimitedConn is a connection with a limit on the bytes to read.
type readLimitedConn struct {
	net.Conn // not *net.TCPConn, whose other read methods would bypass the limit
	left     int
}

// CloseWrite ends the outgoing half of the stream.
func (t *readLimitedConn) CloseWrite() error {
	return t.Conn.(interface{ CloseWrite() error }).CloseWrite()
}

func (t *readLimitedConn) Read(b []byte) (int, error) {
	if t.left == 0 && len(b) > 0 {
		return 0, errFlood
	}
	n, err := t.Conn.Read(b[:min(len(b), t.left)])
	t.left -= n
	return n, err
}

// dialWithReadLimit opens a connection with a read limit. Its signature is that of
// http.Transport.DialContext.
func dialWithReadLimit(ctx context.Context, network, server string) (net.Conn, error) {
	conn, err := dialerOf(ctx)(ctx, network, server)
	if err != nil {
		return nil, err
	}
	return &readLimitedConn{conn, maxAnswer}, nil
}

// dialAndCloseOnCancel opens a connection with a read limit that closes when ctx ends, even during
// a read or write. The caller must call done.
func dialAndCloseOnCancel(ctx context.Context, server string) (conn net.Conn, done func(), err error) {
	if conn, err = dialWithReadLimit(ctx, "tcp", server); err != nil {
		return nil, nil, err
	}
	stop := context.AfterFunc(ctx, func() { _ = conn.Close() })
	return conn, func() { stop(); _ = conn.Close() }, nil
}
