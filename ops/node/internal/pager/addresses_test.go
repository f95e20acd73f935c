package pager

import (
	"testing"

	"example.org/hotline/ops/node/internal/group"
	"example.org/hotline/ops/node/internal/nodetest"
	"example.org/hotline/ops/node/page"
	"example.org/hotline/ops/party/config"
)

// Promise: a bad change is refused, and a good one reaches the other node, which is told to test
// it. It outlasts a restart, and a renamed channel does not bring the old address back unnoticed.
func TestChangedAddressIsKeptByEveryNode(t *testing.T) {
	nodetest.Run(t, func(t *testing.T, w *nodetest.World) {
		on := func(channel, address string) config.Officer {
			return config.Officer{Name: "XA-L1", Addresses: map[string]string{channel: address}}
		}
		var books []*AddressBook
		replaced := make(chan string, 10)
		for _, n := range w.Group(2) {
			cfg := &config.Config{Data: t.TempDir(), Officers: []config.Officer{on("app", "old")},
				Pages: []config.Page{{Name: "app", Kind: "http", Preset: "ntfy", URL: "http://127.0.0.1:0"}}}
			channels, err := page.Open(&config.Config{Pages: cfg.Pages, Officers: cfg.Officers})
			nodetest.Must(t, err)
			b, err := OpenAddressBook(AddressConfig{Node: cfg, Docs: n.Docs, Group: n.Group, Channels: channels, Log: nodetest.Log,
				Replaced: func(channel, officer string) { replaced <- n.Name + " " + channel + " " + officer }})
			nodetest.Must(t, err)
			n.Answer(func(r *group.Request) *group.Reply { return b.Answer(r.Addresses) })
			books = append(books, b)
		}
		for _, bad := range []config.Officer{{Name: "XA-L9"}, {Name: "XA-L1", Language: "xx"}, on("sms", "1"), on("app", "a\nb")} {
			if _, err := books[0].Set(t.Context(), bad); err == nil {
				t.Errorf("%+v is taken", bad)
			}
		}
		unconfirmed, err := books[0].Set(t.Context(), on("app", "new"))
		if err != nil || len(unconfirmed) != 0 || len(replaced) != 1 || <-replaced != "XA-2 app XA-L1" {
			t.Fatalf("%q, %v, or not the right address is tested", unconfirmed, err)
		}
		cfg := books[1].Node
		saved, err := SavedAddresses(cfg, nil)
		if err != nil || saved[0].Addresses["app"] != "new" || StrandedAddresses(cfg) != nil || books[1].UnconfirmedAlarm() != "" {
			t.Errorf("saved: %+v, %v; warnings: %q, %q", saved, err, StrandedAddresses(cfg), books[1].UnconfirmedAlarm())
		}
		cfg.Pages[0].Name = "push"
		cfg.Officers[0] = on("push", "old")
		if warnings := StrandedAddresses(cfg); len(warnings) != 1 {
			t.Errorf("after the renaming: %q", warnings)
		}
	})
}
