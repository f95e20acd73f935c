package page

import (
	"bytes"
	"encoding/json"
	"errors"
	"io"
	"net/mail"
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/emersion/go-message"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/ops/input/enclosed"
	"example.org/hotline/ops/party/config"
)

// taken is one mail as the server prints it.
type taken struct {
	From, User, Data string
	To               []string
	TLS              bool
}

func mailServer(t *testing.T, mode string, id identity, user, password string) (s *server, addr string) {
	t.Helper()
	python := need(t, "/usr/bin/python3")
	if exec.Command(python, "-c", "import aiosmtpd").Run() != nil {
		missing(t, "python3-aiosmtpd")
	}
	s = serve(t, python, "testdata/mailserver.py", mode, id.cert, id.key, user, password)
	return s, "127.0.0.1:" + s.line(t)
}

// Promise: a real mail server gets the page over TLS, from an authenticated sender, for every
// address, as plain text with every fact and nothing else. The same page sent again is the same
// mail.
func TestMailReachesARealServer(t *testing.T) {
	id := newIdentity(t)
	for _, mode := range []string{"none", "starttls", "tls"} {
		t.Run(mode, func(t *testing.T) {
			user, password := "hotline", "a long word"
			if mode == "none" {
				user, password = "", ""
			}
			s, addr := mailServer(t, mode, id, user, password)
			c := config.Page{Kind: "smtp", Server: addr, TLS: mode, From: "hotline@xb.test", To: []string{"duty@xb.test", "second@xb.test"}}
			if mode != "none" {
				c.CA, c.User, c.Password = id.cert, user, "file:"+write(t, "password", []byte(password))
			}
			p := openOne(t, c)
			n := alarm()
			try(t, p, n, hotline.PageTaken)
			var got taken
			if err := json.Unmarshal([]byte(s.line(t)), &got); err != nil {
				t.Fatal(err)
			}
			if got.From != c.From || strings.Join(got.To, " ") != strings.Join(c.To, " ") ||
				got.TLS != (mode != "none") || got.User != user {
				t.Errorf("the server took %+v", got)
			}
			checkMail(t, got.Data, &n)
			checkPost(t, s, &c)
		})
	}
}

// checkPost sends a file through the same server, and takes it out of the mail that the server got.
func checkPost(t *testing.T, s *server, c *config.Page) {
	t.Helper()
	post, err := openOne(t, *c).NewPost(c)
	if err != nil {
		t.Fatal(err)
	}
	sealed := make([]byte, keys.SealOverhead+16<<10)
	for i := range sealed {
		sealed[i] = byte(i * 7)
	}
	file := hotline.MustMarshal([]any{"hotline-envelope/1", []any{"XB", "XD", hotline.ID{1}, hotline.Flash}, sealed})
	if err := post.Send(t.Context(), "hotline@xd.test", "FLASH hotline XB: envelope for XD", "words\r\n", "a.envelope", file); err != nil {
		t.Fatal(err)
	}
	var got taken
	if err := json.Unmarshal([]byte(s.line(t)), &got); err != nil {
		t.Fatal(err)
	}
	content := enclosed.Read(write(t, "mail", []byte(got.Data)))
	list, err := content.Envelopes, errors.Join(content.Faults...)
	if err != nil || len(list) != 1 || !bytes.Equal(list[0], file) || strings.Join(got.To, " ") != "hotline@xd.test" {
		t.Errorf("%d envelopes to %v, %v", len(list), got.To, err)
	}
}

func checkMail(t *testing.T, data string, n *Notice) {
	t.Helper()
	msg, err := mail.ReadMessage(strings.NewReader(data))
	if err != nil {
		t.Fatal(err)
	}
	want := map[string]string{"Subject": "ACTUAL [!] FLASH hotline XB: acknowledge, peer XA, OVERDUE [director] (id abcd)",
		"Message-ID": "<" + n.Key + "@xb.test>", "Auto-Submitted": "auto-generated", "Importance": "high"}
	for key, value := range want {
		if got := msg.Header.Get(key); got != value {
			t.Errorf("%s is %q, want %q", key, got, value)
		}
	}
	if at, err := msg.Header.Date(); err != nil || time.Since(at) > patience {
		t.Errorf("date %v, %v", at, err)
	}
	_, body, _ := strings.Cut(data, "\r\n\r\n")
	for _, line := range []string{"status: ACTUAL", "precedence: FLASH", "duty: acknowledge", "peer: XA",
		"overdue: yes", "office: director",
		"targets: XB-A1 XB-A2", "case: XA/1234", "statement: abcd", "key: " + n.Key, "due: " + formatUTC(n.Due)} {
		if !strings.Contains(body, line+"\r\n") {
			t.Errorf("the mail does not say %q:\n%s", line, body)
		}
	}
}

// Promise: a page counts as delivered only if the server accepts the sender and every address, and
// if both sides trust the connection.
func TestMailThatIsNotTakenHasFailed(t *testing.T) {
	id, other := newIdentity(t), newIdentity(t)
	s, addr := mailServer(t, "starttls", id, "hotline", "right")
	_, bare := mailServer(t, "none", id, "", "")
	good := config.Page{Kind: "smtp", Server: addr, TLS: "starttls", CA: id.cert, From: "hotline@xb.test", To: []string{"duty@xb.test"},
		User: "hotline", Password: "file:" + write(t, "password", []byte("right"))}
	cases := map[string]func(c *config.Page){
		"wrong password":         func(c *config.Page) { c.Password = "file:" + write(t, "password", []byte("wrong")) },
		"unknown authority":      func(c *config.Page) { c.CA = other.cert },
		"one address refused":    func(c *config.Page) { c.To = append(c.To, "nobody@xb.test") },
		"server without TLS":     func(c *config.Page) { c.Server, c.User, c.Password = bare, "", "" },
		"nobody listens":         func(c *config.Page) { c.Server = freeAddr(t) },
		"TLS from the beginning": func(c *config.Page) { c.TLS = "tls" },
	}
	for name, spoil := range cases {
		t.Run(name, func(t *testing.T) {
			c := good
			c.To = append([]string(nil), good.To...)
			spoil(&c)
			try(t, openOne(t, c), alarm(), hotline.PageRefused)
		})
	}
	try(t, openOne(t, good), alarm(), hotline.PageTaken)
	var got taken
	if err := json.Unmarshal([]byte(s.line(t)), &got); err != nil || strings.Join(got.To, " ") != "duty@xb.test" {
		t.Errorf("the first mail that was taken is %+v, %v", got, err)
	}
}

// Promise: a mail server that never answers costs the time of one attempt.
func TestMailServerThatHangsTimesOut(t *testing.T) {
	t.Parallel()
	addr := hanging(t)
	for _, mode := range []string{"none", "tls"} {
		c := config.Page{Kind: "smtp", Server: addr, TLS: mode, From: "hotline@xb.test", To: []string{"duty@xb.test"},
			Timeout: config.Duration{Duration: time.Second}}
		try(t, openOne(t, c), alarm(), hotline.PageTimedOut)
	}
}

// Promise: an officer with an address gets a separate mail, whose subject is the page in the
// officer's language. The mail itself is ASCII, which every server takes.
func TestMailReachesEachOfficer(t *testing.T) {
	s, addr := mailServer(t, "none", identity{}, "", "")
	p := openForOfficers(t, config.Page{Kind: "smtp", Server: addr, TLS: "none", From: "hotline@xb.test"},
		"l1@xb.test", "Second Liaison <l2@xb.test>")
	try(t, p, alarmFor("XB-L1", "XB-L2"), hotline.PageTaken)
	for _, want := range [][2]string{{"l1@xb.test", inFrench}, {"l2@xb.test", inRussian}} {
		var got taken
		if err := json.Unmarshal([]byte(s.line(t)), &got); err != nil {
			t.Fatal(err)
		}
		msg, err := message.Read(strings.NewReader(got.Data))
		if err != nil {
			t.Fatal(err)
		}
		subject, _ := msg.Header.Text("Subject")
		body, _ := io.ReadAll(msg.Body)
		if strings.Join(got.To, " ") != want[0] || subject != want[1] || !strings.HasPrefix(string(body), want[1]) ||
			strings.ContainsFunc(got.Data, func(r rune) bool { return r > '~' }) {
			t.Errorf("to %v, subject %q:\n%s", got.To, subject, got.Data)
		}
	}
}
