package node_test

import (
	"fmt"
	"net"
	"net/textproto"
	"slices"
	"strings"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/ops/party/config"
)

// mailServer runs an SMTP server on loopback until the test ends. It rejects recipients whose
// address contains refused, and passes on the subject of each mail to XE.
func mailServer(t *testing.T, refused string, subjects chan<- string) (addr string) {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	over := make(chan struct{})
	go func() {
		defer close(over)
		for conn, err := l.Accept(); err == nil; conn, err = l.Accept() {
			takeMails(textproto.NewConn(conn), refused, subjects)
		}
	}()
	t.Cleanup(func() {
		_ = l.Close()
		<-over
	})
	return l.Addr().String()
}

func takeMails(c *textproto.Conn, refused string, subjects chan<- string) {
	defer func() { _ = c.Close() }()
	for err := c.PrintfLine("220 mail.test"); err == nil; {
		line, failed := c.ReadLine()
		switch {
		case failed != nil:
			return
		case strings.HasPrefix(line, "RCPT") && strings.Contains(line, refused):
			err = c.PrintfLine("550 no such mailbox")
		case line == "DATA":
			_ = c.PrintfLine("354 go on") // a write error surfaces in the next reply
			header, _ := c.ReadMIMEHeader()
			_, _ = c.ReadDotBytes()
			if strings.Contains(header.Get("To"), "@xe.") {
				subjects <- header.Get("Subject")
			}
			fallthrough
		default:
			err = c.PrintfLine("250 ok")
		}
	}
}

// Promise: one party's envelopes are mailed even if the mail server rejects another party's address
// and the directory "out" is full. The subject says what waits.
func TestOneRefusedAddressKeepsNoMailBack(t *testing.T) {
	t.Parallel()
	w, list := newParties(t, []hotline.Party{"XA", "XD", "XE"})
	list[1].OfficersOnly, list[2].OfficersOnly = true, true
	w.agree(hotlinetest.Terms("crisis"), 1, func(c *hotline.Convention) { c.Suite = hotline.Suite2 }, list)
	a, dir, subjects := w.parties["XA"], t.TempDir(), make(chan string, 8)
	a.cfgs[0].Pages = []config.Page{{Name: "mail", Kind: "smtp", Server: mailServer(t, "@xd.", subjects),
		TLS: "none", From: "hotline@xa.test", To: []string{"duty@xa.test"}}}
	w.startAll(a)
	w.ready()
	look, err := a.nodes[0].OpenGateway(config.Envelopes{Dir: dir, Mail: "mail", Again: config.Duration{Duration: time.Hour}})
	if err != nil {
		t.Fatal(err)
	}
	s := &gatewaySide{t, dir, look}
	for i := range 1024 {
		s.put("out", fmt.Sprintf("%04d.envelope", i), nil)
	}
	for _, to := range []hotline.Party{"XD", "XE"} {
		a.submit(t, 0, a.Text(now(), to, "by mail"))
	}
	alarms := strings.Join(s.look(t.Context()), "\n")
	if !strings.Contains(alarms, "hotline@xd.example") || !strings.Contains(alarms, "no such mailbox") ||
		strings.Contains(alarms, "xe.example") {
		t.Errorf("alarms %q", alarms)
	}
	const want = "ACTUAL IMMEDIATE hotline XA: text for XE, acknowledge within 30 min"
	if got := nextPage(t, subjects, "XE"); got != want {
		t.Errorf("subject %q, want %q", got, want)
	}
	for to, handed := range map[hotline.Party]uint64{"XD": 1, "XE": 0} {
		status, err := a.ask(t, 0, &desk.Request{Status: &desk.StatusRequest{}})
		i := slices.IndexFunc(status.Status.Peers, func(p desk.PeerView) bool { return p.Party == to })
		if err != nil || status.Status.Peers[i].Outbox != handed {
			t.Errorf("%s: %+v, %v", to, status.Status.Peers[i], err)
		}
	}
}
