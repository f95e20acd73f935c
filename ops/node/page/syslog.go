package page

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/party/config"
)

// syslog writes a page as one RFC 5424 message over TCP with octet counting (RFC 6587 §3.4.1) or
// over TLS (RFC 5425). Syslog has no answer. A page counts as delivered when the receiver has read
// the stream to its end and closed its own half: an orderly receiver does so, a dead one does not.
type syslog struct {
	oneShot
	server   string
	facility int
	security *tls.Config // TLS settings; nil means no TLS
}

func newSyslog(c *config.Page, trust *certificates) (Channel, error) {
	s := &syslog{server: c.Server, facility: cmp.Or(c.Facility, config.DefaultFacility)}
	if c.TLS == "tls" {
		var err error
		if s.security, err = clientTLSConfig(c, trust); err != nil {
			return nil, err
		}
	}
	return s, nil
}

func (s *syslog) Send(ctx context.Context, n *Notice) error {
	conn, done, err := dialAndCloseOnCancel(ctx, s.server)
	if err != nil {
		return err
	}
	defer done()
	var stream interface {
		io.ReadWriter
		CloseWrite() error
	} = conn.(*readLimitedConn)
	if s.security != nil {
		c := tls.Client(conn, s.security)
		if err := c.HandshakeContext(ctx); err != nil {
			return err
		}
		stream = c
	}
	msg := s.formatMessage(n)
	if _, err := fmt.Fprintf(stream, "%d %s", len(msg), msg); err != nil {
		return err
	}
	if err := stream.CloseWrite(); err != nil {
		return err
	}
	switch _, err := io.ReadFull(stream, make([]byte, 1)); {
	case err == io.EOF:
		return nil
	case err == nil:
		return errors.New("the server answers, so it is no syslog receiver: check the port in server, and tls")
	case ctx.Err() != nil:
		return ctx.Err()
	default:
		return errors.Join(errors.New("the receiver did not close the stream as one that has read it"), err)
	}
}

// Severities of RFC 5424 §6.2.1.
const (
	syslogAlert   = 1
	syslogError   = 3
	syslogWarning = 4
	syslogNotice  = 5
	syslogInfo    = 6
)

func syslogSeverity(n *Notice) int {
	switch {
	case n.Event == Test:
		return syslogInfo
	case n.Event == Over:
		return syslogNotice
	case n.Event == Fault || n.Event == NotReady:
		return syslogError
	case n.Status != hotline.Actual:
		return syslogWarning
	}
	return syslogAlert
}

// formatMessage returns the message without its length. The free text holds the facts as
// name="value": structured data would need a private enterprise number. Values are printable ASCII
// with escaped quotation marks and backslashes.
func (s *syslog) formatMessage(n *Notice) string {
	var b strings.Builder
	fmt.Fprintf(&b, "<%d>1 %s %s hotlined - %s -", s.facility*8+syslogSeverity(n), formatUTC(n.At),
		toPrintableASCII(n.Node), n.Event)
	for _, f := range n.displayFields() {
		fmt.Fprintf(&b, " %s=%q", f.name, f.value)
	}
	return b.String()
}
