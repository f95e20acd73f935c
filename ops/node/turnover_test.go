package node_test

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/hotline/ready"
	"example.org/hotline/ops/node"
	"example.org/hotline/ops/party/config"
	"example.org/hotline/testnet/quick"
)

// replace imports directory 2, in which XA-4 at addr replaces node old, and starts XA-4. Only XA-4
// has that directory in its documents folder.
func (w *network) replace(p *party, old int, addr string) {
	w.t.Helper()
	c := w.listReplacement(p, old, addr)
	p.cfgs, p.nodes = append(p.cfgs, c), append(p.nodes, w.start(c))
}

// listReplacement is replace without the start.
func (w *network) listReplacement(p *party, old int, addr string) *config.Config {
	w.t.Helper()
	p.Nodes["XA-4"] = p.Key(keys.Ed25519, "node XA-4")
	added := hotline.Node{Name: "XA-4", Addr: addr, Key: p.Nodes["XA-4"].Public()}
	page := p.Page(2)
	page.Issued = now()
	page.Nodes = append(slices.Delete(slices.Clone(p.page.Nodes), old, old+1), added)
	page.Possession = p.Possession(page)
	raw := p.SignDirectory(page)
	c := w.configure(p, added)
	c.Group.Join, c.Documents = true, w.t.TempDir()
	if err := os.CopyFS(c.Documents, os.DirFS(w.docs)); err != nil {
		w.t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(c.Documents, "directory-XA-2.cbor"), raw, 0o600); err != nil {
		w.t.Fatal(err)
	}
	until(w.t, "directory 2", func() bool { // the answer may be lost with the leader
		_, _ = p.ask(w.t, 1, &desk.Request{Publish: &desk.PublishRequest{Document: raw}})
		re, err := p.ask(w.t, 1, &desk.Request{Status: &desk.StatusRequest{}})
		return err == nil && re.Status.Directory == 2
	})
	return c
}

// lead transfers leadership until node i has it.
func (p *party) lead(t *testing.T, i int, others ...int) {
	t.Helper()
	until(t, "the lead of "+p.cfgs[i].Node, func() bool {
		for _, other := range others {
			_ = p.nodes[other].HandOver(t.Context()) // refused by a follower
		}
		re, err := p.ask(t, i, &desk.Request{Status: &desk.StatusRequest{}})
		return err == nil && re.Status.Leader == p.cfgs[i].Node
	})
}

func hasVoters(want string) func(*desk.StatusView) bool {
	return func(s *desk.StatusView) bool { return s.Leader != "" && fmt.Sprint(s.Voters) == want }
}

// Promise: a new node joins at the address of a lost one. An old node that restarts elects a leader
// with it, even if no file of its documents names the new node.
func TestNewNodeAtTheSameAddress(t *testing.T) {
	quick.Omit(t, "a long story of several nodes")
	t.Parallel()
	simulate(t, func(t *testing.T) {
		w := newNetwork(t, hotlinetest.Terms("crisis"), 3, "XA", "XB")
		w.ready()
		p := w.parties["XA"]
		p.stop(t, 2)
		w.replace(p, 2, p.page.Nodes[2].Addr)
		p.untilStatus(t, 3, hasVoters("[XA-1 XA-2 XA-4]"))
		until(t, "a snapshot", func() bool {
			found, _ := filepath.Glob(filepath.Join(p.cfgs[1].Data, "raft", "snapshots", "*[0-9]"))
			return len(found) > 0
		})
		p.stop(t, 0)
		p.stop(t, 1)
		if err := os.RemoveAll(filepath.Join(p.cfgs[1].Data, "accepted")); err != nil {
			t.Fatal(err)
		}
		p.nodes[1] = w.start(p.cfgs[1])
		p.untilStatus(t, 1, hasVoters("[XA-1 XA-2 XA-4]"))
	})
}

// Promise: the leader can be replaced while another node and a peer are down. When they return,
// both accept the new node as leader.
func TestLeaderIsReplacedWhileOthersAreDown(t *testing.T) {
	quick.Omit(t, "a long story of several nodes")
	t.Parallel()
	simulate(t, func(t *testing.T) {
		w := prepare(t, hotlinetest.Terms("crisis"), 3, "XA", "XB")
		p, peer := w.parties["XA"], w.parties["XB"]
		w.startAll(p)
		p.untilStatus(t, 2, func(s *desk.StatusView) bool { return s.Directory == 1 })
		p.stop(t, 2)
		p.lead(t, 0, 1)
		w.replace(p, 0, freeAddr(t))
		p.untilStatus(t, 3, hasVoters("[XA-2 XA-3 XA-4]"))
		p.stop(t, 0)
		p.lead(t, 3, 1)
		p.nodes[2] = w.start(p.cfgs[2])
		w.startAll(peer)
		p.untilStatus(t, 2, hasVoters("[XA-2 XA-3 XA-4]"))
		peer.untilStatus(t, 0, func(s *desk.StatusView) bool { return len(s.Peers) == 1 && s.Peers[0].Directory == 2 })
	})
}

// Promise: if one of two voters returns with an empty disk, the other does not count it towards a
// majority, and does not take that node's lag for its own.
func TestReadyBesideAVoterWithAnEmptyDisk(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		w := newNetwork(t, hotlinetest.Terms("crisis"), 2, "XA", "XB")
		w.ready()
		p := w.parties["XA"]
		p.stop(t, 1)
		time.Sleep(10 * time.Second)
		p.cfgs[1].Data, p.cfgs[1].Group.Join = t.TempDir(), true
		p.nodes[1] = w.start(p.cfgs[1])
		time.Sleep(time.Minute)
		r := p.nodes[0].Ready()
		lagsHere := func(f ready.Finding) bool { return f.Code == ready.NodeLags && slices.Contains(f.About, "XA-1") }
		if r.Ready || !strings.Contains(r.Findings[0].Fix, "RECOVERY") || slices.ContainsFunc(r.Findings, lagsHere) {
			t.Error(r)
		}
	})
}

// Promise: a voter that has left the directory starts again while the group needs its vote, so
// stopping it too early forces no recovery. With an empty disk it has no vote, and does not start.
func TestLeavingVoterStartsAgain(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		w := newNetwork(t, hotlinetest.Terms("crisis"), 3, "XA", "XB")
		w.ready()
		p := w.parties["XA"]
		p.stop(t, 1)
		p.lead(t, 0, 2)
		next := p.Page(2)
		next.Nodes = p.page.Nodes[:2]
		raw := p.SignDirectory(next)
		p.commit(t, 0, 0, &desk.Request{Publish: &desk.PublishRequest{Document: raw}})
		p.stop(t, 2)
		if err := os.WriteFile(filepath.Join(w.docs, "directory-XA-2.cbor"), raw, 0o600); err != nil {
			t.Fatal(err)
		}
		p.untilStatus(t, 0, func(s *desk.StatusView) bool { return s.Leader == "" })

		empty := *p.cfgs[2]
		empty.Data, empty.Group.Join = t.TempDir(), true
		if _, err := node.Open(&empty, node.Options{Passphrase: testPassphrase}); !errors.Is(err, node.ErrLeftDirectory) {
			t.Fatalf("the start with an empty disk: %v", err)
		}
		p.nodes[2] = w.start(p.cfgs[2])
		p.untilStatus(t, 0, hasVoters("[XA-1 XA-2 XA-3]"))
		p.nodes[1] = w.start(p.cfgs[1])
		p.untilStatus(t, 0, hasVoters("[XA-1 XA-2]"))
	})
}

// Promise: if one of two voters has left the directory and is stopped before the group has dropped
// it, starting it again completes the change.
func TestOneOfTwoVotersIsStoppedTooEarly(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		w := newNetwork(t, hotlinetest.Terms("crisis"), 2, "XA", "XB")
		w.ready()
		p := w.parties["XA"]
		p.stop(t, 0)
		next := p.Page(2)
		next.Nodes = p.page.Nodes[1:]
		if err := os.WriteFile(filepath.Join(w.docs, "directory-XA-2.cbor"), p.SignDirectory(next), 0o600); err != nil {
			t.Fatal(err)
		}
		p.stop(t, 1)
		p.nodes[1] = w.start(p.cfgs[1])
		p.nodes[0] = w.start(p.cfgs[0])
		p.untilStatus(t, 1, hasVoters("[XA-2]"))
		p.stop(t, 0)
		p.submit(t, 1, p.Text(now(), "XB", "words"))
	})
}
