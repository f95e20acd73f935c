package node_test

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"example.org/hotline/crypto/tlog"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/hotline/link"
	"example.org/hotline/hotline/ready"
	"example.org/hotline/testnet/long"
	"example.org/hotline/testnet/quick"
)

// untilBehind waits until the party's node refuses a submission with CodeBehind or, if want is
// false, until it accepts one.
func (p *party) untilBehind(t *testing.T, want bool) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), deadline)
	defer cancel()
	var err error
	for ctx.Err() == nil {
		st := p.Text(now(), "XB", "words")
		_, err = p.ask(t, 0, &desk.Request{Submit: &desk.SubmitRequest{Statement: st.Raw}})
		if want && hotline.CodeOf(err) == hotline.CodeBehind || !want && err == nil {
			return
		}
		select {
		case <-time.After(20 * time.Millisecond):
			// still waiting for the peers' hellos or for a leader
		case <-ctx.Done():
		}
	}
	t.Fatalf("the node answers %v", err)
}

// untilAlarmed waits until the status shows an alarm with these words.
func (p *party) untilAlarmed(t *testing.T, words string) {
	t.Helper()
	limit := time.NewTimer(deadline)
	defer limit.Stop()
	for !p.alarmed(t, words) {
		select {
		case <-time.After(20 * time.Millisecond): // the peer's hello is still to come
		case <-limit.C:
			t.Fatalf("no alarm says %q", words)
		}
	}
}

func (p *party) alarmed(t *testing.T, word string) bool {
	t.Helper()
	re, err := p.ask(t, 0, &desk.Request{Status: &desk.StatusRequest{}})
	if err != nil {
		t.Fatal(err)
	}
	return strings.Contains(strings.Join(re.Status.Alarms, "\n"), word)
}

// Promise: a node whose disk was rolled back learns this from its peer, signs and writes nothing,
// and raises an alarm. With the newer disk it works again.
func TestNodeBehindItsPeersHeadRefusesToSign(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		w := newNetwork(t, hotlinetest.Terms("crisis"), 1, "XA", "XB")
		w.ready()
		a := w.parties["XA"]
		data, old := a.cfgs[0].Data, t.TempDir()
		restart := func(from, keep string) {
			t.Helper()
			a.stop(t, 0)
			if keep != "" {
				if err := os.Rename(data, keep); err != nil {
					t.Fatal(err)
				}
				if err := os.CopyFS(data, os.DirFS(from)); err != nil {
					t.Fatal(err)
				}
			}
			a.nodes = nil
			w.startAll(a)
		}
		a.stop(t, 0)
		if err := os.CopyFS(old, os.DirFS(data)); err != nil {
			t.Fatal(err)
		}
		a.nodes = nil
		w.startAll(a)
		w.ready()
		seen := a.watch(t, 0)
		for range 2 { // the second round makes sure that XB holds a newer head
			st := w.warn("XA", "XB")
			wait(t, seen, func(e desk.Event) bool { return e.Type == desk.EventSettled && e.ID == st.ID })
		}
		newer := data + "-newer"
		restart(old, newer)
		a.untilBehind(t, true)
		if !a.alarmed(t, "nothing is signed here") {
			t.Error("the status shows no alarm")
		}
		if state := a.line(t, 0).Link; state == desk.LinkUp {
			t.Error("the line of a node that takes no statements is up")
		}
		size := w.size(t)
		a.untilBehind(t, true)
		if after := w.size(t); after != size {
			t.Errorf("a node that is behind wrote: its log grew from %d to %d entries", size, after)
		}
		if _, err := a.ask(t, 0, &desk.Request{Export: &desk.ExportRequest{}}); hotline.CodeOf(err) != hotline.CodeBehind {
			t.Errorf("a node that is behind signs a checkpoint: %v", err)
		}
		restart(newer, data+"-older")
		a.untilBehind(t, false)
		if a.alarmed(t, "nothing is signed here") {
			t.Error("the alarm stays")
		}
	})
}

// Promise: a head without a proof stops no node.
func TestUnprovenHeadStopsNobody(t *testing.T) {
	t.Parallel()
	for name, greet := range map[string]func(*link.Hello){
		"no proof": func(h *link.Hello) {
			h.Head = &hotline.PeerHead{Origin: tlog.Origin("XA", 1), Size: 1 << 40}
		},
		"garbage": func(h *link.Hello) {
			h.Head = &hotline.PeerHead{Origin: tlog.Origin("XA", 1), Size: 1 << 40}
			h.Proof = &link.HeadProof{Receipt: []byte{1, 2, 3}}
		},
		"a proof of another log": func(h *link.Hello) {
			q := hotlinetest.NewParty("XA", "another network")
			hotlinetest.Convention(hotlinetest.Terms("crisis"), q, hotlinetest.NewParty("XB", "another network"))
			d := hotlinetest.NewJournal(q, 1000).Send(q.Text(1000, "XB", "words"), 1000)
			rc, _ := hotline.ParseReceipt(d.Tender)
			h.Head = &hotline.PeerHead{Origin: tlog.Origin("XA", 1), Size: rc.Index + 1}
			h.Proof = &link.HeadProof{Receipt: d.Tender}
		},
		"a checkpoint that another log signed": func(h *link.Hello) {
			c := tlog.Checkpoint{Origin: tlog.Origin("XA", 1), Size: 1 << 40}
			note, err := tlog.SignCheckpoint(c, hotlinetest.NewParty("XA", "another network").Log)
			if err != nil {
				panic(err)
			}
			h.Head, h.Checkpoint = &hotline.PeerHead{Origin: c.Origin, Size: c.Size}, note
		},
	} {
		t.Run(name, func(t *testing.T) {
			simulate(t, func(t *testing.T) {
				greeted := make(chan struct{}, 64)
				w, s := startScriptedPeerWith(t, func(h *link.Hello) {
					greet(h)
					select {
					case greeted <- struct{}{}:
					default:
					}
				})
				<-greeted
				s.deliverValid(t)
				a := w.parties["XA"]
				a.submit(t, 0, a.Text(now(), "XB", "words"))
				if a.alarmed(t, "nothing is signed here") {
					t.Error("an unproven head raises the alarm")
				}
			})
		})
	}
}

// startScriptedPeerWith is startScriptedPeer with a scripted peer that sends false hellos.
func startScriptedPeerWith(t *testing.T, greet func(*link.Hello)) (*network, *scriptedPeer) {
	t.Helper()
	w, s := startScriptedPeer(t, nil)
	s.mu.Lock()
	s.greet = greet
	s.mu.Unlock()
	s.line.SetPeers(nil) // reconnect, so that the next hello is sent at once
	s.line.SetPeers([]link.Peer{{Party: "XA", Nodes: w.parties["XA"].page.Nodes}})
	return w, s
}

// Promise: a node that may lack entries of its group does not claim to be complete: a restored peer
// would believe an old head.
func TestNodeWithoutItsGroupVouchesForNothing(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		w := prepare(t, hotlinetest.Terms("crisis"), 3, "XA", "XB")
		a := w.parties["XA"]
		w.startAll(a)
		w.startAll(w.parties["XB"])
		w.ready()
		w.settled("XA", "XB")
		sure := func() bool { return !a.nodes[0].Greeting(t.Context(), "XB").Unsure }
		until := func(want bool) {
			t.Helper()
			for limit := time.Now().Add(deadline); sure() != want; pause(t) {
				if time.Now().After(limit) {
					t.Fatalf("the node vouches for its log: %t", !want)
				}
			}
		}
		until(true)
		a.stop(t, 1)
		a.stop(t, 2)
		until(false) // a former leader steps down when its lease expires
		a.nodes[1] = w.start(a.cfgs[1])
		until(true)
	})
}

// Promise: a node that holds a head of a peer's log but cannot prove it says that it is unsure. If
// it claimed to hold none, a rolled-back peer would fork its log.
func TestNodeThatCannotProveAHeadVouchesForNothing(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		w := prepare(t, hotlinetest.Terms("crisis"), 1, "XA", "XB")
		a := w.parties["XA"]
		w.startStopping(a, nil) // its disk fails
		w.startAll(w.parties["XB"])
		w.ready()
		w.settled("XA", "XB")
		verified(t, a.nodes[0], w.size(t)) // no other goroutine reads the files now
		if h := a.nodes[0].Greeting(t.Context(), "XB"); h.Unsure || h.Head == nil {
			t.Fatalf("a sound node says of XB's log %v, unsure: %t", h.Head, h.Unsure)
		}
		edge := filepath.Join(a.cfgs[0].Data, "ledger", "edge", "0")
		whole, err := os.ReadFile(edge)
		if err != nil {
			t.Fatal(err)
		}
		put := func(b []byte) {
			t.Helper()
			f, err := os.OpenFile(edge, os.O_WRONLY, 0)
			if err == nil {
				_, err = f.Write(b)
				err = errors.Join(err, f.Close())
			}
			if err != nil {
				t.Fatal(err)
			}
		}
		put(make([]byte, len(whole)))
		if h := a.nodes[0].Greeting(t.Context(), "XB"); !h.Unsure || h.Head != nil {
			t.Errorf("a node that cannot read its log says of XB's log %v, unsure: %t", h.Head, h.Unsure)
		}
		put(whole)
	})
}

// pause waits between two polls.
func pause(t *testing.T) {
	select {
	case <-time.After(20 * time.Millisecond):
	case <-t.Context().Done():
	}
}

// Promise: a peer that is replaying its log after a restart does not vouch for the head it has
// reached so far. A node restored from a backup would otherwise continue from that head and fork
// its log.
func TestReplayingPeerDoesNotEndTheWaiting(t *testing.T) {
	t.Parallel()
	long.Test(t, "thousands of statements are replayed")
	w := prepare(t, hotlinetest.Terms("crisis"), 1, "XA", "XB")
	a, b := w.parties["XA"], w.parties["XB"]
	b.cfgs[0].Group.SnapshotEvery = 1_000_000 // no snapshot, so the whole log is replayed
	w.startAll(a)
	w.startAll(b)
	w.ready()
	w.settled("XA", "XB")
	dir := w.backUp(a)
	a.stop(t, 0)
	var wg sync.WaitGroup
	for range replayers {
		wg.Go(func() {
			for range replayed / replayers {
				b.submit(t, 0, b.Text(now(), "XA", "words"))
			}
		})
	}
	wg.Wait()
	a.nodes = nil
	w.startAll(a)
	a.untilBehind(t, false)
	w.settled("XA", "XB") // entries that the backup lacks
	w.settled("XA", "XB")
	b.stop(t, 0)
	a.lose(t)
	a.restore(t, dir)
	w.startAll(a)
	a.untilBehind(t, true)
	b.nodes = nil
	w.startAll(b)
	for limit := time.Now().Add(deadline); !a.alarmed(t, "XB holds a signed head"); {
		if _, err := a.ask(t, 0,
			&desk.Request{Submit: &desk.SubmitRequest{Statement: a.Text(now(), "XB", "a second history").Raw}}); err == nil {
			t.Fatal("the restored node writes a second history")
		}
		if time.Now().After(limit) {
			t.Fatal("the peer never says which head it holds")
		}
	}
}

// replayed is the number of replayed statements, and replayers the number of concurrent senders.
const replayed, replayers = 3000, 40

// Promise: a peer is not told why we write nothing at present, because that would reveal which head
// a third party holds.
func TestPeersDoNotHearOfASetBackLog(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		w := newNetwork(t, hotlinetest.Terms("crisis"), 1, "XA", "XB")
		w.ready()
		a, b := w.parties["XA"], w.parties["XB"]
		w.settled("XA", "XB")
		dir := w.backUp(a)
		w.settled("XA", "XB")
		w.settled("XA", "XB")
		a.lose(t)
		a.restore(t, dir)
		w.startAll(a)
		a.untilAlarmed(t, "XB holds a signed head")
		page := b.Page(2)
		page.Nodes, page.Issued = b.page.Nodes, now()
		d := hotlinetest.NewJournal(b.Party, now()).Send(b.Text(now(), "XA", "words"), now())
		for name, answer := range map[string]*link.Answer{
			"document": a.nodes[0].Document(t.Context(), "XB", b.SignDirectory(page)),
			"statement": a.nodes[0].Deliver(t.Context(), "XB", "XB-1",
				&hotline.Delivery{Statement: d.Statement.Raw, Sender: d.Sender, Tender: d.Tender}),
		} {
			if answer.Code != hotline.CodeBusy || strings.Contains(answer.Text, "XB") {
				t.Errorf("%s: a peer is answered %q, %q", name, answer.Code, answer.Text)
			}
		}
	})
}

// Promise: a node whose disk was rolled back still pages for the FLASH that it holds.
func TestNodeBehindItsPeersHeadPages(t *testing.T) {
	quick.Omit(t, "runs nodes for a long virtual time")
	t.Parallel()
	simulate(t, func(t *testing.T) {
		w := prepare(t, hotlinetest.Terms("crisis"), 1, "XA", "XB")
		a, b := w.parties["XA"], w.parties["XB"]
		w.startAll(a)
		bell := w.startPaged(b)
		w.ready()
		older := t.TempDir()
		for _, move := range [][2]string{{b.cfgs[0].Data, older}, {older, b.cfgs[0].Data}} {
			st := a.Text(now(), "XB", "urgent", flash)
			a.submit(t, 0, st)
			until(t, "the FLASH at XB", func() bool { return b.hasDuty(t, st.ID) })
			bell.during(5*time.Second, "")
			b.stop(t, 0)
			if err := errors.Join(os.RemoveAll(move[1]), os.CopyFS(move[1], os.DirFS(move[0]))); err != nil {
				t.Fatal(err)
			}
			b.nodes[0] = w.start(b.cfgs[0])
		}
		if len(bell.during(2*time.Minute, "may be out of date: telephone XA")) == 0 {
			t.Error("nobody is paged")
		}
	})
}

// revertDisks stops a party's nodes and starts them again, those in from with a copy of that data.
// It returns copies of the data that each node had.
func (w *network) revertDisks(p *party, from map[int]string) (had map[int]string) {
	t := w.t
	had = map[int]string{}
	for i := range p.nodes {
		p.stop(t, i)
	}
	for i, cfg := range p.cfgs {
		had[i] = t.TempDir()
		err := os.CopyFS(had[i], os.DirFS(cfg.Data))
		if from[i] != "" {
			err = errors.Join(err, os.RemoveAll(cfg.Data), os.CopyFS(cfg.Data, os.DirFS(from[i])))
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	p.nodes = nil
	w.startAll(p)
	return had
}

// Promise: a group that was shown entries which it lacks signs nothing after a restart either,
// while no peer can remind it, and pages for that. It signs with the right disks, and so does one
// reverted node that its group has brought up to date.
func TestRestartDoesNotLetARevertedGroupSign(t *testing.T) {
	quick.Omit(t, "runs nodes for a long virtual time")
	t.Parallel()
	for _, size := range []int{1, 3} {
		simulate(t, func(t *testing.T) {
			w := prepare(t, hotlinetest.Terms("crisis"), size, "XA", "XB")
			a, b := w.parties["XA"], w.parties["XB"]
			bell := w.startPaged(a)
			w.startAll(b)
			w.ready()
			snapshots := w.revertDisks(a, nil)
			w.ready()
			st := a.Text(now(), "XB", "urgent", flash)
			a.submit(t, 0, st)
			until(t, "the FLASH at XB", func() bool { return b.hasDuty(t, st.ID) })
			allSay := func(text string) {
				for _, n := range a.nodes {
					awaitFindingText(t, n, ready.CannotSign, text)
				}
			}
			right := w.revertDisks(a, snapshots)
			allSay("holds a signed head")
			bell.during(5*time.Second, "")
			for i := range b.nodes {
				b.stop(t, i)
			}

			withProof := w.revertDisks(a, nil)
			allSay("holds a signed head")
			a.untilBehind(t, true)
			bell.until(t, "the technicians, after the restart", func(x receivedPage) bool {
				return x.Event == "not-ready" && strings.Contains(x.Duty, "cannot-sign")
			})

			if size > 1 { // The first node alone stays reverted, and has the proof.
				const file = "unmatched-heads.json"
				right[0] = snapshots[0]
				if err := os.Rename(filepath.Join(withProof[0], file), filepath.Join(right[0], file)); err != nil {
					t.Fatal(err)
				}
			}
			w.revertDisks(a, right)
			a.untilBehind(t, false)
			allSay("")
		})
	}
}

// Promise: a node that knows of its fork shows the second history to no witness that returns. So
// the right disk still ends the fault. The sleeps are in virtual time: they give things the chance
// to happen that must not.
func TestForkedNodeAsksNoWitness(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		w := newNetwork(t, hotlinetest.Terms("crisis"), 1, "XA", "XB", "XC")
		w.ready()
		a, b, c := w.parties["XA"], w.parties["XB"], w.parties["XC"]
		c.stop(t, 0)
		snapshot := w.revertDisks(a, nil)
		a.untilBehind(t, false)
		w.settled("XA", "XB")
		b.stop(t, 0)
		right := w.revertDisks(a, snapshot)
		a.untilBehind(t, false)     // signs the second history
		time.Sleep(5 * time.Second) // for its checkpoint

		b.nodes[0] = w.start(b.cfgs[0])
		awaitFindingText(t, a.nodes[0], ready.CannotSign, "XB holds a signed head")
		c.nodes[0] = w.start(c.cfgs[0])
		time.Sleep(5 * time.Minute) // for several retries

		w.revertDisks(a, right)
		time.Sleep(time.Minute) // for each party's hello
		if f := finding(a.nodes[0], ready.CannotSign); f != nil {
			t.Fatalf("with the right disk: %s", f.Text)
		}
		w.settled("XA", "XC")
	})
}
