package bridge

import (
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"net/textproto"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/party/config"
)

// filter is a server that refuses for good whatever holds a certain word.
type filter struct {
	word  string
	taken chan string
}

func (f *filter) takes(message []byte) bool {
	if strings.Contains(string(message), f.word) {
		return false
	}
	f.taken <- string(message)
	return true
}

func (f *filter) serveWebhook(t *testing.T) config.Page {
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if body, _ := io.ReadAll(r.Body); !f.takes(body) {
			w.WriteHeader(http.StatusForbidden)
		}
	}))
	t.Cleanup(s.Close)
	secret := filepath.Join(t.TempDir(), "secret")
	if err := os.WriteFile(secret, []byte("whsec_"+strings.Repeat("A", 32)), 0o600); err != nil {
		t.Fatal(err)
	}
	return config.Page{Kind: kindWebhook, URL: s.URL, Secret: "file:" + secret}
}

// serveMail also refuses the address gone@xb.test.
func (f *filter) serveMail(t *testing.T) config.Page {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	var wg sync.WaitGroup
	t.Cleanup(func() { l.Close(); wg.Wait() })
	wg.Go(func() {
		for conn, err := l.Accept(); err == nil; conn, err = l.Accept() {
			c := textproto.NewConn(conn)
			for answer := "220 ready"; c.PrintfLine("%s", answer) == nil; {
				line, err := c.ReadLine()
				if answer = "250 done"; err != nil || line == "QUIT" {
					break
				}
				if strings.Contains(line, "gone@") {
					answer = "550 no such mailbox"
				} else if line == "DATA" && c.PrintfLine("354 go on") == nil {
					if data, _ := c.ReadDotBytes(); !f.takes(data) {
						answer = "554 spam"
					}
				}
			}
			c.Close()
		}
	})
	return config.Page{Kind: kindMail, Server: l.Addr().String(), TLS: "none", From: "hotline@xb.test",
		To: []string{"duty@xb.test"}}
}

func targetFor(t *testing.T, channel config.Page) *target {
	x := targetOver(t, nil)
	x.Page = channel
	var err error
	if x.sink, err = newSink(x, "en"); err == nil {
		err = x.sink.initStorage()
	}
	if err != nil {
		t.Fatal(err)
	}
	return x
}

// Promise: a statement whose content a server refuses holds up no later one, and the target learns
// of it. A server that refuses everything loses nothing.
func TestRefusedContentIsReplacedByANotice(t *testing.T) {
	alert := statementItem(2, hotline.KindAlert, "XA", hotline.TLPGreen, 0, "spamword.example.com")
	for word, passes := range map[string]bool{"spamword": true, "": false} {
		f := &filter{word, make(chan string, 4)}
		for _, channel := range []config.Page{f.serveMail(t), f.serveWebhook(t)} {
			err := targetFor(t, channel).deliver(t.Context(), alert)
			if (err == nil) != passes || passes && !strings.Contains(<-f.taken, "refused") {
				t.Errorf("%s refuses %q: %v", channel.Kind, word, err)
			}
		}
	}
}

// Promise: an address that no longer exists keeps no mail from the others, and shows in the status
// until a mail reaches all. Without another address, the mail waits.
func TestRefusedAddressIsReported(t *testing.T) {
	f := &filter{"spamword", make(chan string, 4)}
	channel := f.serveMail(t)
	alert := statementItem(2, hotline.KindAlert, "XA", hotline.TLPGreen, 0, "one.example.com")
	channel.To = []string{"gone@xb.test"}
	if targetFor(t, channel).deliver(t.Context(), alert) == nil {
		t.Error("a mail that nobody got counts as delivered")
	}
	channel.To = []string{"gone@xb.test", "duty@xb.test"}
	x := targetFor(t, channel)
	if err := x.deliver(t.Context(), alert); err != nil || len(f.taken) != 1 || x.recordSuccess("1") != nil {
		t.Fatalf("%d mails: %v", len(f.taken), err)
	}
	if p, _ := x.loadProgress(); !strings.Contains(p.Refused, "gone@xb.test") {
		t.Errorf("the state is %+v", p)
	}
}
