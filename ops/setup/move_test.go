package setup

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"example.org/hotline/crypto/keys"
)

// Promise: one node or all get new addresses and keep their keys, also in a party of one node. The
// steps import the directory only if a majority stays. The job can be left and repeated, and later
// jobs keep the addresses.
func TestNodesMove(t *testing.T) {
	a, b := setUp(t, false)
	left := Ceremony{Dir: b, People: &fakePeople{t: t, leave: 1}, Now: time.Now, Cost: keys.TestnetCost()}
	if _, err := left.ReplaceNode(Replacement{Moves: "XB-2=192.0.2.99"}); err == nil {
		t.Fatal("signed without a yes")
	}
	for _, c := range []struct {
		dir, moves string
		number     uint64
		changes    int
		imports    bool
	}{
		{b, "xb-1=192.0.2.9", 2, 1, true},
		{b, "XB-1=192.0.2.9:4870", 2, 1, true},
		{b, "XB-3=192.0.2.8", 3, 1, true},
		{b, "XB-1=192.0.2.8 XB-2=[2001:db8::2]:4870 XB-3=192.0.2.9", 4, 3, false},
		{a, "XA-1=192.0.2.7", 2, 1, false},
	} {
		r := doJob(t, c.dir, time.Now(), func(x *Ceremony) (*Changed, error) { return x.ReplaceNode(Replacement{Moves: c.moves}) })
		imports := strings.Contains(fmt.Sprint(r.Next), "sudo hotlined import")
		if r.Number != c.number || len(r.Changes) != c.changes || imports != c.imports {
			t.Errorf("%s: %+v", c.moves, r)
		}
	}
	for moves, want := range map[string]string{"XB-1": "NODE=IP:PORT", "XB-1=node.example.org:4870": "no DNS name",
		"XB-7=192.0.2.1": "has no node XB-7", "XB-1=192.0.2.9": "would both have", "XB-1=192.0.2.1 XB-1=192.0.2.2": "twice"} {
		c := Ceremony{Dir: b, People: &fakePeople{t: t}, Now: time.Now, Cost: keys.TestnetCost()}
		if _, err := c.ReplaceNode(Replacement{Moves: moves}); !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%s: %v, want %q", moves, err, want)
		}
	}
}

// Promise: a node that is recovered from the kit listens at its new address, also after later jobs.
// The settings of a node that runs in the party's folder are left to its technician.
func TestKitFollowsAMove(t *testing.T) {
	_, b := setUp(t, false)
	const away, running = "XB-2", "XB-3"
	if err := errors.Join(os.RemoveAll(filepath.Join(b, away)),
		os.Mkdir(filepath.Join(b, running, folderData), 0o700)); err != nil {
		t.Fatal(err)
	}
	listensAtNewPort := func(folder, node string) bool {
		cfg, _, err := readNodeConfig(filepath.Join(b, folder, node, ConfigFile))
		if err != nil {
			t.Fatal(err)
		}
		return cfg.Listen == "0.0.0.0:5000" && cfg.ListenTCP == cfg.Listen
	}
	checkKit := func(nodes ...string) {
		t.Helper()
		for _, node := range nodes {
			if !listensAtNewPort(kitDir, node) {
				t.Errorf("the kit has the old address of %s", node)
			}
		}
	}
	doJob(t, b, time.Now(), func(c *Ceremony) (*Changed, error) {
		return c.ReplaceNode(Replacement{Moves: "XB-1=192.0.2.7:5000 XB-2=192.0.2.8:5000 XB-3=192.0.2.9:5000"})
	})
	checkKit("XB-1", away, running)
	if listensAtNewPort(".", running) {
		t.Error("the settings of a running node were changed")
	}
	doJob(t, b, time.Now(), (*Ceremony).RotateKeys)
	checkKit("XB-1", away)
}

// Promise: people are asked before a node moves to an address that others cannot reach.
func TestUnlikelyMovesAreQuestioned(t *testing.T) {
	w, all := newWorld(t, 2)
	b := all[1]
	b.run(all[0].run(w.mailKeys(all[0], b)))
	b.declines = "address right"
	for _, to := range []string{"127.0.0.1", "10.0.0.1", "224.0.0.1", "[fe80::1]:4870", "192.0.2.9"} {
		c := Ceremony{Dir: b.dir, People: b, Now: func() time.Time { return w.clock }, Cost: keys.TestnetCost()}
		if _, err := c.ReplaceNode(Replacement{Moves: "XB-1=" + to}); (err == nil) != (to == "192.0.2.9") {
			t.Errorf("%s: %v", to, err)
		}
	}
}
