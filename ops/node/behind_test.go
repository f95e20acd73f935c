package node_test

import (
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/hotline/ready"
	"example.org/hotline/ops/node"
	"example.org/hotline/testnet/long"
)

// copyOfFolder returns a new folder with the files of dir.
func copyOfFolder(t *testing.T, dir string) string {
	t.Helper()
	copied := t.TempDir()
	if err := os.CopyFS(copied, os.DirFS(dir)); err != nil {
		t.Fatal(err)
	}
	return copied
}

// copyOfDisk returns a copy of a node's data directory, for which it restarts the node.
func (w *network) copyOfDisk(p *party, i int) string {
	w.t.Helper()
	p.stop(w.t, i)
	copied := copyOfFolder(w.t, p.cfgs[i].Data)
	p.nodes[i] = w.start(p.cfgs[i])
	return copied
}

// growToThree adds two nodes to a party of one, and returns the new directory. The first node
// keeps the documents that it was installed with, as after an import at a desk.
func (w *network) growToThree(p *party) (directory []byte) {
	w.t.Helper()
	page := p.Page(2)
	page.Issued = now()
	page.Nodes[0].Addr = p.page.Nodes[0].Addr
	page.Nodes[1].Addr, page.Nodes[2].Addr = freeAddr(w.t), freeAddr(w.t)
	p.page, directory = page, p.SignDirectory(page)
	w.docs = copyOfFolder(w.t, w.docs)
	w.write("directory-XA-2.cbor", directory)
	for _, added := range page.Nodes[1:] {
		c := w.configure(p, added)
		c.Group.Join = true
		p.cfgs, p.nodes = append(p.cfgs, c), append(p.nodes, w.start(c))
	}
	p.publish(w.t, directory)
	until(w.t, "three voters", func() bool { return len(p.status(w.t).Voters) == 3 })
	return directory
}

// prepareGrowth starts XA and XB with one node each.
func prepareGrowth(t *testing.T) (w *network, a, b *party) {
	w = prepare(t, hotlinetest.Terms("crisis"), 1, "XA", "XB")
	a, b = w.parties["XA"], w.parties["XB"]
	electWithin(a.cfgs[0], 3)
	w.startAll(a)
	w.startAll(b)
	w.ready()
	w.settled("XA", "XB")
	return w, a, b
}

func waitsForAcknowledgement(s *desk.StatusView, id hotline.ID) bool {
	return slices.ContainsFunc(s.Duties, func(d desk.DutyView) bool {
		return d.Subject == id && d.Class == hotline.DutyAcknowledge
	})
}

// Promise: whichever node of three starts with an empty or an old disk, a desk that dials it first
// shows the waiting FLASH and can acknowledge it, once a peer has greeted that node.
func TestNoDiskCapturesTheDesks(t *testing.T) {
	long.Test(t, "runs seven networks")
	t.Parallel()
	for i, disks := range [][]string{{"empty", "old", "from before the growth"}, {"empty", "old"}, {"empty", "old"}} {
		for _, disk := range disks {
			t.Run(fmt.Sprintf("XA-%d %s", i+1, disk), func(t *testing.T) {
				simulate(t, func(t *testing.T) { playWrongDisk(t, i, disk) })
			})
		}
	}
}

func playWrongDisk(t *testing.T, i int, disk string) {
	w, a, b := prepareGrowth(t)
	disks := map[string]string{"empty": t.TempDir(), "from before the growth": w.copyOfDisk(a, 0)}
	a.untilBehind(t, false)
	w.growToThree(a)
	disks["old"] = w.copyOfDisk(a, i)
	seen := b.watch(t, 0)
	warning := b.Text(now(), "XA", "urgent", flash)
	b.submit(t, 0, warning)
	wait(t, seen, func(e desk.Event) bool { return e.Type == desk.EventSettled && e.ID == warning.ID })

	a.stop(t, i)
	a.cfgs[i].Data = disks[disk]
	removeHasRunMark(t, a.cfgs[i]) // with it, the first node would not even start empty
	// A node that had joined stops by itself when its leader finds it empty.
	var mustStop atomic.Bool
	a.nodes[i] = w.open(a.cfgs[i], node.Options{Passphrase: testPassphrase, Logger: slog.New(slog.DiscardHandler),
		Fatal: func(error) { mustStop.Store(true) }})
	until(t, "the node is greeted, stops, or has its group's log again", func() bool {
		r, err := a.ask(t, i, &desk.Request{Status: &desk.StatusRequest{}})
		caughtUp := err == nil && waitsForAcknowledgement(r.Status, warning.ID)
		return caughtUp || mustStop.Load() || finding(a.nodes[i], ready.CannotSign) != nil
	})
	if mustStop.Load() {
		a.stop(t, i)
	}
	sound := (i + 1) % 3
	until(t, "the other nodes have a leader", func() bool {
		r, err := a.ask(t, sound, &desk.Request{Status: &desk.StatusRequest{}})
		return err == nil && r.Stale == nil
	})

	// Reading and signing each get a new desk, so that each has to find its own way.
	a.page.Nodes = slices.Concat(a.page.Nodes[i:], a.page.Nodes[:i])
	atNewDesk := func(r *desk.Request) *desk.Reply {
		t.Helper()
		c, err := a.connectDesk(t, "L1")
		if err != nil || !mustStop.Load() && c.Node() != a.cfgs[i].Node {
			t.Fatalf("the desk does not begin at %s: %v", a.cfgs[i].Node, err)
		}
		reply, err := c.Do(t.Context(), r)
		if err != nil {
			t.Fatal(err)
		}
		return reply
	}
	r := atNewDesk(&desk.Request{Status: &desk.StatusRequest{}})
	if r.Stale != nil || !waitsForAcknowledgement(r.Status, warning.ID) {
		t.Errorf("%s answers without the FLASH, or with the mark %v", r.Status.Node, r.Stale)
	}
	ack := a.Acknowledgement(now(), warning)
	atNewDesk(&desk.Request{Submit: &desk.SubmitRequest{Statement: ack.Raw}})
	wait(t, seen, func(e desk.Event) bool { return e.Type == desk.EventReceived && e.ID == ack.ID })
}

// Promise: a node that learns from a peer that it lacks entries ends its watches, and no answer of
// its passes for current or says that something does not exist. It signs no backup of that log.
func TestNodeThatIsBehindVouchesForNothing(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		w, a, b := prepareGrowth(t)
		old := w.copyOfDisk(a, 0)
		lost := b.Text(now(), "XA", "urgent", flash)
		b.submit(t, 0, lost)
		w.settled("XB", "XA")
		w.settled("XA", "XB")
		a.stop(t, 0)
		b.stop(t, 0)
		a.cfgs[0].Data = old
		a.nodes[0] = w.start(a.cfgs[0])
		until(t, "a leader", func() bool { return a.nodes[0].Healthy() == nil })

		c, err := a.connectDesk(t, "L1")
		if err != nil {
			t.Fatal(err)
		}
		begun, ended := make(chan struct{}), make(chan error, 1)
		go func() {
			ended <- c.Stream(t.Context(), &desk.Request{Watch: &desk.WatchRequest{}}, func(r *desk.Reply) error {
				if r.Event.Type == desk.EventBegin {
					close(begun)
				}
				return nil
			})
		}()
		<-begun
		b.nodes[0] = w.start(b.cfgs[0])
		until(t, "the end of the watch", func() bool { return len(ended) > 0 })
		if err := <-ended; hotline.CodeOf(err) != hotline.CodeNotLeader {
			t.Errorf("the watch ends with %v", err)
		}

		if r, err := a.ask(t, 0, &desk.Request{Status: &desk.StatusRequest{}}); err != nil || r.Stale == nil || r.Stale.AsOf != 0 {
			t.Errorf("the status lacks the oldest mark: %v", err)
		}
		if r, err := a.ask(t, 0, &desk.Request{Backup: &desk.BackupRequest{}}); err != nil || r.Stale == nil || r.Stale.AsOf != 0 {
			t.Errorf("the backup lacks the oldest mark: %v", err)
		}
		for name, x := range map[string]struct {
			request desk.Request
			want    hotline.Code
		}{
			"show":     {desk.Request{Show: &desk.ShowRequest{ID: lost.ID.String()}}, hotline.CodeNotLeader},
			"events":   {desk.Request{Events: &desk.EventsRequest{}}, hotline.CodeNotLeader},
			"withdraw": {desk.Request{Withdraw: &desk.WithdrawRequest{ID: lost.ID}}, hotline.CodeBehind},
			"export":   {desk.Request{Export: &desk.ExportRequest{}}, hotline.CodeBehind},
		} {
			if _, err := a.ask(t, 0, &x.request); hotline.CodeOf(err) != x.want {
				t.Errorf("%s: %v", name, err)
			}
		}
	})
}

// Promise: a node with an old disk does not lock out an officer whose key is newer than that disk.
func TestOldDiskRefusesNoNewKeyForItsGroup(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		w, a, _ := prepareGrowth(t)
		w.growToThree(a)
		key := a.Key(keys.Ed25519, "new")
		a.changeOfficer(t, 3, "L2", func(o *hotline.Officer) { o.Key = key.Public() })
		a.stop(t, 0)
		a.cfgs[0].Data = t.TempDir()
		removeHasRunMark(t, a.cfgs[0])
		a.nodes[0] = w.start(a.cfgs[0])
		until(t, "the other nodes have a leader", func() bool {
			r, err := a.ask(t, 1, &desk.Request{Status: &desk.StatusRequest{}})
			return err == nil && r.Stale == nil
		})
		var nodes []desk.Node
		for _, n := range a.page.Nodes {
			nodes = append(nodes, desk.Node{Name: n.Name, Addr: n.Addr, Key: n.Key})
		}
		for officer, want := range map[*keys.Private]error{key: nil, a.Key(keys.Ed25519, "unknown"): desk.ErrKeyRefused} {
			c, err := deskDialer(t).NewClient(officer, nodes)
			if err != nil {
				t.Fatal(err)
			}
			if _, err := c.Do(t.Context(), &desk.Request{Status: &desk.StatusRequest{}}); !errors.Is(err, want) {
				t.Errorf("got %v, want %v", err, want)
			}
			c.Close()
		}
	})
}

// Promise: a restored node that only waits for a silent peer still serves the desks. Otherwise any
// party could blind us by saying nothing.
func TestWaitingForPeersIsNotBehind(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		w, a, b := prepareGrowth(t)
		dir := w.backUp(a)
		b.stop(t, 0)
		a.lose(t)
		a.restore(t, dir)
		w.startAll(a)
		a.untilBehind(t, true)
		if r, err := a.ask(t, 0, &desk.Request{Status: &desk.StatusRequest{}}); err != nil || r.Stale != nil {
			t.Errorf("the status is refused or marked: %v", err)
		}
	})
}

// Promise: after an import on its machine, the first node of a grown group starts neither empty nor
// with data from the time when it was alone. Either way it would lead a group of its own.
func TestFirstNodeOfAGrownGroupDoesNotStartAlone(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		w, a, _ := prepareGrowth(t)
		alone := w.copyOfDisk(a, 0)
		a.untilBehind(t, false)
		saved := filepath.Join(a.cfgs[0].Documents, "directory-XA-2.accepted.cbor")
		if err := os.WriteFile(saved, w.growToThree(a), 0o600); err != nil {
			t.Fatal(err)
		}
		a.stop(t, 0)
		for _, data := range []string{t.TempDir(), alone} {
			wrong := *a.cfgs[0]
			wrong.Data = data
			opt := node.Options{Passphrase: testPassphrase, Logger: slog.New(slog.DiscardHandler)}
			wire(t, &opt)
			n, err := node.Open(&wrong, opt)
			if err == nil {
				_ = n.Close()
			}
			if err == nil || !strings.Contains(err.Error(), "mounted") {
				t.Errorf("the start with %s: %v", data, err)
			}
		}
		a.nodes[0] = w.start(a.cfgs[0])
		a.untilBehind(t, false)
	})
}
