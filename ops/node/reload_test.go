package node_test

import (
	"encoding/pem"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/hotline/ready"
	"example.org/hotline/ops/node"
	"example.org/hotline/ops/party/config"
)

func reloadPages(t *testing.T, n *node.Node, channels ...config.Page) {
	t.Helper()
	if err := n.ReloadPages(&config.Config{Pages: channels}); err != nil {
		t.Fatal(err)
	}
}

// Promise: a page that waits at a dead channel goes out when a reload brings one that works, under
// whatever name. It does not wait for its repetition, and its end reaches the new channel.
func TestReloadLosesNoPage(t *testing.T) {
	t.Parallel()
	for change, names := range map[string][]string{"repaired": {"hook"}, "renamed": {"new"}, "added": {"hook", "new"}} {
		t.Run(change, func(t *testing.T) {
			t.Parallel()
			simulate(t, func(t *testing.T) {
				dead, good := newWebhook(t, func(receivedPage) int { return http.StatusBadGateway }), newWebhook(t, nil)
				w := startWithChannels(t, 1, dead.channel(t, "hook"))
				b := w.parties["XB"]
				alert := w.warn("XA", "XB")
				waiting := dead.next(t, "page")
				channels := []config.Page{good.channel(t, names[len(names)-1])}
				if len(names) > 1 {
					channels = slices.Insert(channels, 0, dead.channel(t, "hook"))
				}
				reloadPages(t, b.nodes[0], channels...)
				if got := good.next(t, "page"); got.ID != waiting.ID {
					t.Errorf("the page %s waited, and %s came", waiting.ID, got.ID)
				}
				b.submit(t, 0, b.Acknowledgement(now(), alert))
				for good.next(t, "over").Key != waiting.Key {
				}
			})
		})
	}
}

// Promise: a reload neither repeats a page that has arrived, nor loses the addresses that were set
// while the node ran. A refused one changes nothing.
func TestReloadKeepsWhatWorks(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		hook := newWebhook(t, nil)
		w := startWithChannels(t, 1, hook.channel(t, "hook"))
		b := w.parties["XB"]
		broken := hook.channel(t, "other")
		broken.CA = filepath.Join(t.TempDir(), "lost.pem")
		if err := b.nodes[0].ReloadPages(&config.Config{Pages: []config.Page{broken}}); err == nil {
			t.Error("a channel without its certificates is taken")
		}
		alert := w.warn("XA", "XB")
		first := hook.next(t, "page")
		untilPages(t, b, 0, 2)
		reloadPages(t, b.nodes[0], hook.channel(t, "hook"))
		for time.Sleep(30 * time.Second); len(hook.got) > 0; {
			if again := <-hook.got; again.ID == first.ID {
				t.Errorf("the page %s came twice", first.ID)
			}
		}
		b.submit(t, 0, b.Acknowledgement(now(), alert))

		pages := make(chan string, 256)
		phones := serveHTTP(t, func(w http.ResponseWriter, r *http.Request) { confirmTopic(w, r); pages <- r.URL.Path })
		app := config.Page{Name: "app", Kind: "http", Preset: "ntfy", URL: phones.URL, To: []string{"desk"}}
		reloadPages(t, b.nodes[0], app)
		if _, err := b.nodes[0].SetAddresses(t.Context(),
			config.Officer{Name: "XB-L1", Addresses: map[string]string{"app": "own"}}); err != nil {
			t.Fatal(err)
		}
		reloadPages(t, b.nodes[0], app)
		w.parties["XA"].submit(t, 0, w.parties["XA"].Text(now(), "XB", "words", hotlinetest.Precedence(hotline.Flash)))
		nextPage(t, pages, "/own")
	})
}

// Promise: a reload reads a channel's authorities again, and tests it at once.
func TestReloadReadsCertificates(t *testing.T) {
	t.Parallel()
	server := httptest.NewTLSServer(http.HandlerFunc(confirmTopic))
	defer server.Close()
	trusted := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw})
	// The same certificate with another key is no authority for the server.
	other := slices.Clone(server.Certificate().Raw)
	other[strings.Index(string(other), string(server.Certificate().RawSubjectPublicKeyInfo))+100]++
	app := config.Page{Name: "app", Kind: "http", Preset: "ntfy", URL: server.URL, To: []string{"desk"},
		CA: filepath.Join(t.TempDir(), "ca.pem")}
	trust := func(authority []byte) {
		if err := os.WriteFile(app.CA, authority, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	trust(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: other}))
	w := prepare(t, hotlinetest.Terms("crisis"), 1, "XA", "XB")
	cfg := w.parties["XB"].cfgs[0]
	cfg.Pages = []config.Page{app}
	n := w.start(cfg)
	until(t, "the channel fails", func() bool { return len(findingsOf(n, ready.ChannelFails)) > 0 })
	trust(trusted)
	reloadPages(t, n, app)
	until(t, "the channel works", func() bool { return len(findingsOf(n, ready.ChannelFails)) == 0 })
}

// Promise: ready names the node that a change of channels has left out.
func TestNodesCompareChannels(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		old, next := newWebhook(t, nil), newWebhook(t, nil)
		b := startWithChannels(t, 3, old.channel(t, "hook")).parties["XB"]
		advice := func() string { return strings.Join(b.nodes[0].Ready().Advice, "\n") }
		for _, n := range b.nodes[:2] {
			reloadPages(t, n, next.channel(t, "hook"), next.channel(t, "spare"))
		}
		until(t, "XB-3 differs", func() bool {
			return strings.Contains(advice(), "hook has different settings (one on XB-1, XB-2; another on XB-3)") &&
				strings.Contains(advice(), "spare is missing on XB-3,")
		})
		reloadPages(t, b.nodes[2], next.channel(t, "hook"), next.channel(t, "spare")) // each has its own secret file
		until(t, "all are alike", func() bool { return !strings.Contains(advice(), "page channel") })
	})
}
