package page

import (
	"fmt"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/party/config"
)

// Promise: a channel that asks for the proxy sends its pages through a real one, and no other
// channel does. Pages do not repeat a refused login, and never go around the proxy.
func TestPagesGoThroughARealProxy(t *testing.T) {
	addr, log := freeAddr(t), filepath.Join(t.TempDir(), "log")
	host, port, _ := net.SplitHostPort(addr)
	serve(t, need(t, "tinyproxy"), "-d", "-c", write(t, "tinyproxy.conf", fmt.Appendf(nil,
		"Listen %s\nPort %s\nTimeout 60\nBasicAuth xb right\nLogLevel Connect\nLogFile %q\n", host, port, log)))
	await(t, func() bool { _, err := get("http://" + addr); return err == nil })
	expectTunnels := func(want int) {
		t.Helper()
		if text, err := os.ReadFile(log); err != nil || strings.Count(string(text), ": CONNECT ") != want {
			t.Fatalf("want %d requests for a tunnel: %v\n%s", want, err, text)
		}
	}
	id := newIdentity(t)
	url, got := receiver(t, id, http.StatusOK)
	open := func(c config.Page, password string) *Pager {
		c.Name, c.URL, c.CA = "one", url, id.cert
		p, err := Open(&config.Config{Pages: []config.Page{c},
			Proxy: config.Proxy{URL: addr, User: "xb", Password: "file:" + write(t, "word", []byte(password))}})
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(p.Close)
		return p
	}
	channels := []config.Page{{Kind: "alertmanager"}, {Kind: "http", Headers: map[string]string{"X-Text": "{text}"}},
		{Kind: "webhook", Secret: "file:" + write(t, "secret", []byte("whsec_"+strings.Repeat("A", 32)))}}
	for i, c := range channels {
		for _, c.Proxy = range []bool{false, true} {
			try(t, open(c, "right"), alarm(), hotline.PageTaken)
			<-got
		}
		expectTunnels(i + 1)
	}
	for _, c := range channels {
		c.Proxy = true
		if err := try(t, open(c, "wrong"), alarm(), hotline.PageRefused).Err; !strings.Contains(err.Error(),
			"the proxy wants another user or password") {
			t.Error(err)
		}
	}
	expectTunnels(len(channels) + 1)
}
