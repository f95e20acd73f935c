package page

import (
	"bytes"
	"context"
	"io"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"example.org/hotline/ops/config"
)

// scriptedConn is a server that says fixed bytes, whatever it hears, and then hangs up.
type scriptedConn struct {
	io.Reader
	heard bytes.Buffer
}

func (c *scriptedConn) Write(p []byte) (int, error)    { return c.heard.Write(p) }
func (*scriptedConn) Close() error                     { return nil }
func (*scriptedConn) LocalAddr() net.Addr              { return &net.TCPAddr{IP: net.IPv6loopback} }
func (*scriptedConn) RemoteAddr() net.Addr             { return &net.TCPAddr{IP: net.IPv6loopback} }
func (*scriptedConn) SetDeadline(time.Time) error      { return nil }
func (*scriptedConn) SetReadDeadline(time.Time) error  { return nil }
func (*scriptedConn) SetWriteDeadline(time.Time) error { return nil }

// Promise: whatever a mail server answers, the attempt ends without a panic. It counts as taken
// only if the whole mail has left, and the password never leaves without TLS.
func FuzzMailAnswers(f *testing.F) {
	const (
		password = "correct horse"
		hello    = "220 mail.test\r\n250-mail.test\r\n250-8BITMIME\r\n250-ENHANCEDSTATUSCODES\r\n"
		accepted = "250 ok\r\n250 ok\r\n250 ok\r\n354 go on\r\n250 taken\r\n250 ok\r\n221 bye\r\n"
	)
	f.Add(hello+"250 HELP\r\n"+accepted, false)
	f.Add(hello+"250 HELP\r\n250 ok\r\n550 5.1.1 no such mailbox\r\n250 ok\r\n250 ok\r\n"+accepted, false)
	f.Add(hello+"250 AUTH SCRAM-SHA-256 PLAIN\r\n334 \r\n334 cj1hLHM9YWJjZCxpPTQwOTY=\r\n235 ok\r\n"+accepted, true)
	f.Add(hello+"250 AUTH LOGIN\r\n334 VXNlcm5hbWU6\r\n334 UGFzc3dvcmQ6\r\n235 ok\r\n"+accepted, true)
	f.Add("421 try later\r\n", false)

	secret := filepath.Join(f.TempDir(), "password")
	if err := os.WriteFile(secret, []byte(password), 0o600); err != nil {
		f.Fatal(err)
	}
	f.Fuzz(func(t *testing.T, answers string, login bool) {
		c := config.Page{Kind: "smtp", Server: "mail.test:25", TLS: "none", From: "hotline@xb.test",
			To: []string{"duty@xb.test", "desk@xb.test"}}
		if login {
			c.User, c.Password = "hotline", "file:"+secret
		}
		// The channel is called directly, because a Pager would turn a panic into a failed attempt.
		m, err := newMailer(&c, new(certificates))
		if err != nil {
			t.Fatal(err)
		}
		server := &scriptedConn{Reader: strings.NewReader(answers)}
		var dial dialFunc = func(context.Context, string, string) (net.Conn, error) { return server, nil }
		n := alarm()
		n.recipients = []recipient{{}}
		err = m.Send(context.WithValue(t.Context(), dialKey{}, dial), &n)
		heard := server.heard.String()
		if err == nil && !(strings.Contains(heard, "\r\n.\r\n") && strings.Contains(answers, "354")) {
			t.Errorf("the page counts as taken, but the server has only heard %q", heard)
		}
		if strings.Contains(heard, "AUTH PLAIN") || strings.Contains(heard, "AUTH LOGIN") {
			t.Errorf("the password is offered without TLS: %q", heard)
		}
	})
}
