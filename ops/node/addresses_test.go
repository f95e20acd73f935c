package node_test

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/hotline/ready"
	"example.org/hotline/ops/node"
	"example.org/hotline/ops/party/config"
	"example.org/hotline/testnet/quick"
)

// Promise: an address and a language that are set on one node are used by every node without a
// restart, also by one that was down. A backup keeps them. They end when the officer is removed.
func TestAddressReachesEveryNode(t *testing.T) {
	quick.Omit(t, "a long story of several nodes")
	t.Parallel()
	simulate(t, func(t *testing.T) {
		pages := make(chan string, 256)
		phones := serveHTTP(t, func(w http.ResponseWriter, r *http.Request) {
			body, _ := io.ReadAll(r.Body)
			confirmTopic(w, r)
			pages <- r.URL.Path + " " + string(body)
		})
		w := prepare(t, hotlinetest.Terms("crisis"), 3, "XA", "XB")
		b := w.parties["XB"]
		for _, c := range b.cfgs {
			c.Pages = []config.Page{{Name: "app", Kind: "http", Preset: "ntfy", URL: phones.URL}}
			c.Officers = []config.Officer{{Name: "XB-L1", Addresses: map[string]string{"app": "written"}}}
		}
		w.startAll(w.parties["XA"])
		w.startAll(b)
		w.ready()
		set := func(name, language, channel, address string) ([]string, error) {
			return b.nodes[0].SetAddresses(t.Context(),
				config.Officer{Name: name, Language: language, Addresses: map[string]string{channel: address}})
		}
		paged := func(i int) string {
			officers, err := node.PagedOfficers(b.cfgs[i])
			return fmt.Sprint(officers, err)
		}
		for _, bad := range [][5]string{{"XB-L9", "", "app", "topic", "no officer"}, {"XB-L2", "de", "app", "topic", "no language"},
			{"XB-L2", "", "phone", "4711", "no page channel"}, {"XB-L2", "", "app", "a/../b", "address on app"}} {
			if _, err := set(bad[0], bad[1], bad[2], bad[3]); err == nil || !strings.Contains(err.Error(), bad[4]) {
				t.Errorf("%q: %v", bad, err)
			}
		}
		if unconfirmed, err := set("XB-L2", "fr-CH", "app", "added"); err != nil || len(unconfirmed) > 0 {
			t.Fatal(unconfirmed, err)
		}
		w.warn("XA", "XB")
		nextPage(t, pages, "/added RÉEL")

		b.stop(t, 2)
		if unconfirmed, err := set("XB-L1", "", "app", "changed"); err != nil ||
			!strings.HasPrefix(fmt.Sprint(unconfirmed), "[XB-3 does not answer") {
			t.Fatal(unconfirmed, err)
		}
		b.nodes[2] = w.start(b.cfgs[2])
		until(t, "the change on the node that was down", func() bool {
			return paged(2) == "[{XB-L1  map[app:changed]} {XB-L2 fr map[app:added]}] <nil>"
		})
		job := node.BackupJob{Config: b.cfgs[0], Folder: t.TempDir(), Keep: 1, Log: slog.New(slog.DiscardHandler),
			Ask: func(ctx context.Context, request []byte) (io.ReadCloser, error) {
				var answer bytes.Buffer
				return io.NopCloser(&answer), b.nodes[0].ServeBackup(ctx, request, &answer)
			}}
		var backup *node.BackupInfo
		until(t, "a backup", func() bool {
			backup, _ = job.Run(t.Context()) // the group may be electing
			return backup != nil
		})
		restored := *b.cfgs[0]
		restored.Data = filepath.Join(t.TempDir(), "data")
		if _, err := node.RestoreOffline(&restored, backup.Dir, testPassphrase, job.Log); err != nil {
			t.Fatal(err)
		}
		if officers, err := node.PagedOfficers(&restored); fmt.Sprint(officers, err) != paged(0) {
			t.Errorf("after a restore: %v, %v", officers, err)
		}
		until(t, "a directory without the officer", func() bool {
			_ = b.nodes[0].Import(t.Context(), b.without(2, "XB-L2"), false) // the group may be electing
			return !strings.Contains(paged(0)+paged(1)+paged(2), "XB-L2")
		})
	})
}

// Promise: a removed officer gets no page, no daily test and no report of a failing channel,
// although the configuration and the ladder still name that officer first.
func TestRemovedOfficerIsPagedForNothing(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		var removed atomic.Bool
		pages := make(chan string, 256)
		phones := serveHTTP(t, func(w http.ResponseWriter, r *http.Request) {
			body, _ := io.ReadAll(r.Body)
			confirmTopic(w, r)
			if removed.Load() && (r.URL.Path == "/left" || bytes.Contains(body, []byte("XB-L2"))) {
				t.Errorf("the removed officer is paged: %s", body)
			}
			pages <- r.URL.Path + " " + string(body)
		})
		w := prepare(t, hotlinetest.Terms("crisis"), 1, "XA", "XB")
		b := w.parties["XB"]
		cfg := b.cfgs[0]
		cfg.Pages = []config.Page{{Name: "app", Kind: "http", Preset: "ntfy", URL: phones.URL}}
		cfg.Officers = []config.Officer{{Name: "XB-L2", Addresses: map[string]string{"app": "left"}},
			{Name: "XB-L1", Addresses: map[string]string{"app": "successor"}}}
		w.startAll(w.parties["XA"])
		w.startAll(b)
		w.ready()
		nextPage(t, pages, "/left TEST")
		b.submit(t, 0, b.Ladder(now(), 1))
		b.publish(t, b.without(2, "XB-L2"))
		removed.Store(true)
		w.warn("XA", "XB")
		nextPage(t, pages, "/successor ACTUAL")

		time.Sleep(5 * time.Second) // the node saves the directory
		b.stop(t, 0)
		cfg.Pages[0].Timeout.Duration = 5 * time.Second // a changed channel is tested at once
		b.nodes[0] = w.start(cfg)
		nextPage(t, pages, "/successor TEST")
	})
}

// Promise: if a removed officer's name returns, the configured address still pages, but the party
// is not ready until a technician has confirmed it.
func TestReturningNameNeedsItsAddressConfirmed(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		pages := make(chan string, 256)
		phones := serveHTTP(t, func(w http.ResponseWriter, r *http.Request) {
			body, _ := io.ReadAll(r.Body)
			confirmTopic(w, r)
			pages <- r.URL.Path + " " + string(body)
		})
		w := prepare(t, hotlinetest.Terms("crisis"), 1, "XA", "XB")
		b := w.parties["XB"]
		officer := config.Officer{Name: "XB-L2", Addresses: map[string]string{"app": "written"}}
		b.cfgs[0].Pages = []config.Page{{Name: "app", Kind: "http", Preset: "ntfy", URL: phones.URL}}
		b.cfgs[0].Officers = []config.Officer{officer}
		w.startAll(w.parties["XA"])
		w.startAll(b)
		w.ready()
		b.publish(t, b.without(2, "XB-L2"))
		back := &desk.PublishRequest{Document: b.next(3, func(*hotline.Officer) {}), Reinstate: true}
		if _, err := b.ask(t, 0, &desk.Request{Publish: back}); err != nil {
			t.Fatal(err)
		}
		until(t, "the finding", func() bool { return finding(b.nodes[0], "address-unconfirmed") != nil })
		w.warn("XA", "XB")
		nextPage(t, pages, "/written ACTUAL")
		if _, err := b.nodes[0].SetAddresses(t.Context(), officer); err != nil {
			t.Fatal(err)
		}
		if f := finding(b.nodes[0], "address-unconfirmed"); f != nil {
			t.Errorf("after the confirmation: %v", f)
		}
	})
}

// Promise: a refused address is no finding once it is replaced and tested on one node.
func TestReplacedAddressEndsItsFinding(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		w, _, _ := preparePaged(t)
		w.startPagedGroup()
		nodes := w.parties["XB"].nodes
		for _, n := range nodes {
			n.RecordPageTest("phone", "XB-L2", false)
		}
		o := config.Officer{Name: "XB-L2", Addresses: map[string]string{"phone": "new"}}
		if _, err := nodes[0].SetAddresses(t.Context(), o); err != nil {
			t.Fatal(err)
		}
		for _, tested := range []bool{false, true} {
			time.Sleep(10 * time.Second)
			if f := finding(nodes[0], ready.ChannelFails); (f == nil) != tested {
				t.Errorf("tested: %v, but the finding is %+v", tested, f)
			}
			nodes[0].RecordPageTest("phone", "XB-L2", true)
		}
	})
}

// Promise: a node that joins a group does not test its channels with an address that the group has
// replaced. If the group has replaced none, the node still saves that it has asked.
func TestJoiningNodeTestsTheGroupsAddresses(t *testing.T) {
	t.Parallel()
	for _, address := range []string{"changed", "written"} {
		simulate(t, func(t *testing.T) {
			pages := make(chan string, 256)
			phones := serveHTTP(t, func(w http.ResponseWriter, r *http.Request) {
				confirmTopic(w, r)
				pages <- r.URL.Path
			})
			configure := func(c *config.Config, url string) {
				c.Pages = []config.Page{{Name: "app", Kind: "http", Preset: "ntfy", URL: url}}
				c.Officers = []config.Officer{{Name: "XA-L1", Addresses: map[string]string{"app": "written"}}}
			}
			w := prepare(t, hotlinetest.Terms("crisis"), 3, "XA", "XB")
			a := w.parties["XA"]
			configure(a.cfgs[0], serveHTTP(t, confirmTopic).URL)
			w.startAll(a)
			w.startAll(w.parties["XB"])
			w.ready()
			if address == "changed" {
				change := config.Officer{Name: "XA-L1", Addresses: map[string]string{"app": address}}
				if _, err := a.nodes[0].SetAddresses(t.Context(), change); err != nil {
					t.Fatal(err)
				}
			}
			a.stop(t, 2)
			joining := w.listReplacement(a, 2, a.page.Nodes[2].Addr)
			configure(joining, phones.URL)
			a.cfgs = append(a.cfgs, joining)
			a.nodes = append(a.nodes, w.start(joining))
			until(t, "a TEST", func() bool { return len(pages) > 0 })
			if got := <-pages; got != "/"+address {
				t.Errorf("the TEST went to %s, want /%s", got, address)
			}
			if _, err := os.Stat(filepath.Join(joining.Data, "addresses.json")); err != nil {
				t.Errorf("hotline node start would wait in vain: %v", err)
			}
		})
	}
}
