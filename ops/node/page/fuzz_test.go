package page

import (
	"bufio"
	"bytes"
	"context"
	"io"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"example.org/hotline/ops/party/config"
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

// scriptedService is an HTTP server that gives these bytes as its answer to every request.
type scriptedService string

func (s scriptedService) RoundTrip(r *http.Request) (*http.Response, error) {
	return http.ReadResponse(bufio.NewReader(strings.NewReader(string(s))), r)
}

// Promise: whatever the service of a preset answers, the attempt ends without a panic. The page
// counts as taken only after a status of 2xx, and no error repeats the secret.
func FuzzServiceAnswers(f *testing.F) {
	const secret = "correct-horse"
	presets := config.Presets()
	for i := range presets {
		for _, body := range []string{"ok", "0: Accepted for delivery", `{"status":1,"request":"r"}`,
			`{"status":"success","topic":"duty","event_id":"$1","requestId":"r","dedup_key":"k"}`} {
			f.Add(uint(i), "HTTP/1.1 200 OK\r\n\r\n"+body)
		}
	}
	f.Add(uint(0), "HTTP/1.1 401 "+secret+"\r\nLocation: /"+secret+"\r\n\r\n"+secret)
	f.Add(uint(0), "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n2\r\nok\r\n0\r\n"+secret+"\r\n\r\n")
	f.Fuzz(func(t *testing.T, preset uint, answer string) {
		client := httpClient(new(certificates))
		client.Transport = scriptedService(answer)
		c := config.Page{Kind: "http", Preset: presets[preset%uint(len(presets))], URL: "http://service.test"}
		h, err := newHTTPChannel(&c, client)
		if err != nil {
			t.Fatal(err)
		}
		h.secret = secret
		n := alarm()
		n.recipients = []recipient{{address: "duty", language: "en"}}
		err = h.Send(t.Context(), &n)
		if err == nil && !strings.HasPrefix(strings.Fields(answer)[1], "2") {
			t.Error("the page counts as taken")
		}
		if err != nil && strings.Contains(err.Error(), secret) {
			t.Errorf("the error repeats the secret: %v", err)
		}
	})
}
