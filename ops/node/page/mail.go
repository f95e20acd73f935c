package page

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/wneessen/go-mail"

	"example.org/hotline/ops/party/config"
)

// mailer sends a page as one mail to each officer with an address, and for the others as one mail
// to all addresses of the channel (RFC 5321). A page is delivered if the server accepts them all.
type mailer struct {
	oneShot
	server   string
	from     string
	to       []string
	options  []mail.Option
	host     string
	domain   string
	login    *mailLogin  // nil without a user; each session takes a copy
	security *tls.Config // unused if the channel has no TLS
	direct   bool        // TLS from the first byte (RFC 8314), not STARTTLS

	// forwarded maps each address to the ID of an item that it has taken while another has not.
	forwarded sync.Map
}

func newMailer(c *config.Page, trust *certificates) (Channel, error) {
	host, port, err := net.SplitHostPort(c.Server)
	if err != nil {
		return nil, err
	}
	number, err := strconv.Atoi(port)
	if err != nil {
		return nil, err
	}
	m := &mailer{server: c.Server, host: host, security: trust.tlsConfig(host), direct: c.TLS == "tls"}
	if m.from, err = config.MailAddress(c.From); err != nil {
		return nil, err
	}
	for _, a := range c.To {
		if a, err = config.MailAddress(a); err != nil {
			return nil, err
		}
		m.to = append(m.to, a)
	}
	m.domain = m.from[strings.LastIndexByte(m.from, '@')+1:]
	// Addresses and text are ASCII. Some relays accept a mail with SMTPUTF8 and later bounce it,
	// because the next server lacks SMTPUTF8.
	m.options = []mail.Option{mail.WithPort(number), mail.WithTimeout(c.AttemptTimeout()),
		mail.WithoutSMTPUTF8(), mail.WithoutNoop()}
	switch c.TLS {
	case "starttls":
		m.options = append(m.options, mail.WithTLSPolicy(mail.TLSMandatory), mail.WithTLSConfig(m.security))
	case "tls":
		m.options = append(m.options, mail.WithSSL(), mail.WithTLSConfig(m.security))
	default:
		m.options = append(m.options, mail.WithTLSPolicy(mail.NoTLS))
	}
	if c.User != "" {
		password, err := readSecret("password", c.Password)
		if err != nil {
			return nil, err
		}
		m.login = &mailLogin{user: c.User, password: password, host: host}
	}
	// Build a client now so that bad options fail at startup, not at the first page.
	_, err = mail.NewClient(host, m.options...)
	return m, err
}

func (m *mailer) Send(ctx context.Context, n *Notice) error {
	client, done, err := m.connect(ctx)
	if err != nil {
		return err
	}
	defer done()
	shared, someHaveIt := false, false
	for _, r := range n.recipients {
		if r.address == "" {
			shared = true
		} else {
			failed := m.sendToOfficer(client, n, r)
			someHaveIt = someHaveIt || failed == nil
			err = errors.Join(err, failed)
		}
	}
	if shared {
		failed := m.sendToChannelAddresses(client, n, m.to...)
		err = errors.Join(err, failed)
		if failed == nil || m.retryAddressesSeparately(client, n, failed) {
			someHaveIt = true
		}
	}
	_ = client.Close()
	return unsureIf(someHaveIt, err)
}

func (m *mailer) sendToChannelAddresses(client *mail.Client, n *Notice, to ...string) error {
	msg, err := m.buildMessage(n, to...)
	if err != nil {
		return err
	}
	return submitMail(client, msg)
}

// sendToOfficer sends the mail with a sentence in the officer's language as its subject. It encodes
// the subject and the body, so that the mail itself stays ASCII.
func (m *mailer) sendToOfficer(client *mail.Client, n *Notice, r recipient) error {
	msg, err := m.buildMessage(n, r.address)
	if err != nil {
		return err
	}
	text := n.formatSentence(r)
	msg.SetCharset(mail.CharsetUTF8)
	msg.SetEncoding(mail.EncodingB64)
	msg.Subject(text)
	msg.SetMessageIDWithValue(n.ID() + "." + r.officers[0] + "@" + m.domain)
	msg.SetBodyString(mail.TypeTextPlain, text+"\r\n\r\n"+n.formatFieldLines())
	if err = submitMail(client, msg); err == nil {
		return nil
	}
	if err = (officerMailError{err, r}); refusalAt(mail.ErrSMTPRcptTo, err) != 0 {
		return n.refusedAddress(r, err)
	}
	return err
}

// officerMailError names the officer where the server or the library quotes the address, which must
// not reach the log.
type officerMailError struct {
	error
	to recipient
}

func (e officerMailError) Unwrap() error { return e.error }

func (e officerMailError) Error() string {
	address := regexp.MustCompile("(?i)" + regexp.QuoteMeta(e.to.address))
	return address.ReplaceAllLiteralString(e.error.Error(), e.to.officers[0])
}

// refusalAt returns the code with which the server refused a mail at this step, or 0. Codes from
// 500 on are final.
func refusalAt(step mail.SendErrReason, err error) int {
	if e, ok := errors.AsType[*mail.SendError](err); ok && e.Reason == step {
		return e.ErrorCode()
	}
	return 0
}

// submitMail returns nil if the server accepts the mail, even if the connection fails afterwards.
func submitMail(client *mail.Client, msg *mail.Msg) error {
	if err := client.Send(msg); err != nil && !msg.IsDelivered() {
		return err
	}
	return nil
}

// connectAndSubmit sends one mail in a session of its own.
func (m *mailer) connectAndSubmit(ctx context.Context, msg *mail.Msg) error {
	client, done, err := m.connect(ctx)
	if err != nil {
		return err
	}
	defer done()
	if err := submitMail(client, msg); err != nil {
		return err
	}
	_ = client.Close() // the server has accepted the mail, so a close error does not matter
	return nil
}

// connect opens an SMTP session with the channel's server. The caller must call done to close it.
func (m *mailer) connect(ctx context.Context) (client *mail.Client, done func(), err error) {
	conn, done, err := dialAndCloseOnCancel(ctx, m.server)
	if err != nil {
		return nil, nil, err
	}
	dial := func(ctx context.Context, _, _ string) (net.Conn, error) { return m.handshakeIfImplicitTLS(ctx, conn) }
	options := append(slices.Clip(m.options), mail.WithHELO(heloName(conn)), mail.WithDialContextFunc(dial))
	if m.login != nil {
		options = append(options, mail.WithSMTPAuthCustom(new(*m.login)))
	}
	client, err = mail.NewClient(m.host, options...)
	if err == nil {
		err = client.DialWithContext(ctx)
	}
	if err != nil {
		done()
		return nil, nil, err
	}
	return client, done, nil
}

// heloName returns the name for SMTP's EHLO: this machine's full host name, or else its address on
// the connection (RFC 5321 §4.1.3).
func heloName(conn net.Conn) string {
	if name, err := os.Hostname(); err == nil && strings.Contains(strings.Trim(name, "."), ".") {
		return strings.Trim(name, ".")
	}
	own, err := netip.ParseAddrPort(conn.LocalAddr().String())
	switch addr := own.Addr().Unmap().WithZone(""); {
	case err != nil:
		return "localhost"
	case addr.Is6():
		return "[IPv6:" + addr.String() + "]"
	default:
		return "[" + addr.String() + "]"
	}
}

// retryAddressesSeparately retries each recipient separately after the server refused one of
// several, in which case the library sends to none. The attempt still counts as failed.
func (m *mailer) retryAddressesSeparately(client *mail.Client, n *Notice, firstSendErr error) (someHaveIt bool) {
	if len(m.to) < 2 || refusalAt(mail.ErrSMTPRcptTo, firstSendErr) == 0 {
		return false
	}
	for _, to := range m.to {
		if m.sendToChannelAddresses(client, n, to) == nil {
			someHaveIt = true
		}
	}
	return someHaveIt
}

// handshakeIfImplicitTLS performs the TLS handshake if the channel uses implicit TLS, and otherwise
// returns conn unchanged.
func (m *mailer) handshakeIfImplicitTLS(ctx context.Context, conn net.Conn) (net.Conn, error) {
	if !m.direct {
		return conn, nil
	}
	c := tls.Client(conn, m.security)
	return c, c.HandshakeContext(ctx)
}

// asciiOnly sets a mail's character set and transfer encoding to plain ASCII.
var asciiOnly = []mail.MsgOption{mail.WithCharset(mail.CharsetASCII), mail.WithEncoding(mail.EncodingUSASCII)}

// newMessage starts a mail from the channel's sender.
func (m *mailer) newMessage(subject string, to []string, options ...mail.MsgOption) (*mail.Msg, error) {
	msg := mail.NewMsg(options...)
	msg.Subject(subject)
	return msg, cmp.Or(msg.From(m.from), msg.To(to...))
}

// buildMessage returns the mail of a notice in plain ASCII, because a server may lack 8BITMIME. The
// same notice always has the same Message-ID, and all mails of one key form one thread.
func (m *mailer) buildMessage(n *Notice, to ...string) (*mail.Msg, error) {
	msg, err := m.newMessage(n.Line(), to, asciiOnly...)
	if err != nil {
		return nil, err
	}
	msg.SetDateWithValue(n.At)
	msg.SetMessageIDWithValue(n.ID() + "@" + m.domain)
	if n.ID() != n.Key {
		msg.SetGenHeader(mail.HeaderReferences, "<"+n.Key+"@"+m.domain+">")
	}
	// Auto-Submitted prevents automatic replies (RFC 3834). Importance marks the mail as urgent in
	// mail programs (RFC 2076).
	msg.SetGenHeader("Auto-Submitted", "auto-generated")
	if n.Event == Due || n.Event == SensorHit || n.Event == Telephone {
		msg.SetGenHeader("Importance", "high")
	}
	msg.SetBodyString(mail.TypeTextPlain, n.formatFieldLines(), mail.WithPartEncoding(mail.NoEncoding))
	return msg, nil
}

func (n *Notice) formatFieldLines() string {
	var b strings.Builder
	for _, f := range n.displayFields() {
		fmt.Fprintf(&b, "%s: %s\r\n", f.name, f.value)
	}
	return b.String()
}
