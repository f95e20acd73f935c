package node_test

import (
	"os"
	"path/filepath"
	"sync/atomic"
	"testing"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/link"
	"example.org/hotline/ops/node"
	"example.org/hotline/ops/party/recovery"
	"example.org/hotline/testnet/quick"
)

const retiredKeyUsed = "retired-key-used"

// Promise: what a party signed before a rotation still arrives by relay and envelope, after a
// statement under the new key has overtaken it. The retired key signs nothing beyond that
// statement.
func TestStatementsInFlightOutliveTheirKey(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		w := prepare(t, hotlinetest.Terms("crisis"), 1, "XA", "XB")
		w.startBehindTunnels(new(atomic.Int64))
		w.ready()
		a, b := w.parties["XA"], w.parties["XB"]
		c := copyDisk(t, a, a.cfgs[0])
		relayed, _ := a.pending(t, b)
		carried, _ := a.pending(t, b)
		toA, beforeRotation := b.pending(t, a)
		taken, err := a.take(t, toA)
		if err != nil {
			t.Fatal(err)
		}
		a.rotate(t, 2)
		if underNewKey, _ := a.pending(t, b); !b.changesLog(t, underNewKey) {
			t.Fatal("the statement under the new key is refused")
		}
		_, afterRotation := b.pending(t, a)

		for name, content := range map[string]*hotline.EnvelopeContent{
			"a later index in a gap of the sequences": {Delivery: c.delivery(farAhead, 1)},
			"a later sequence at an early index":      {Delivery: c.delivery(0, 5)},
			"a sender's entry that cannot be read": {Delivery: &hotline.Delivery{Statement: c.delivery(0, 5).Statement,
				Sender: []byte{1}, Tender: c.delivery(0, 5).Tender}},
			"a receipt at a later index":      {Receipts: [][]byte{c.receipt(farAhead, beforeRotation)}},
			"a receipt for a later statement": {Receipts: [][]byte{c.receipt(0, afterRotation)}},
		} {
			if b.changesLog(t, c.envelope(content)) {
				t.Errorf("XB takes %s", name)
			}
		}
		if answer := b.nodes[0].Carry(t.Context(), "XC", &link.Question{Envelope: relayed}); answer.Code != "" {
			t.Errorf("the relayed statement: %s, %s", answer.Code, answer.Text)
		}
		if !b.changesLog(t, carried) || !b.changesLog(t, a.receiptsTo(t, b, [][]byte{taken.Receipt})[0].Raw) {
			t.Error("a statement or receipt from before the rotation is refused")
		}
	})
}

// Promise: a head under a key that our log has retired raises an alarm, stops no node, and hides no
// head under the key in force.
func TestHeadUnderARetiredKeyStopsNobody(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		w := newNetwork(t, hotlinetest.Terms("crisis"), 1, "XA", "XB")
		w.ready()
		a := w.parties["XA"]
		c := copyDisk(t, a, a.cfgs[0])
		a.rotate(t, 2)
		for _, size := range []uint64{2, farAhead} { // another root, and a longer log
			c.showHead(a, size)
			a.send(t, "XB")
			if finding(a.nodes[0], retiredKeyUsed) == nil {
				t.Errorf("a head of %d entries raises no alarm", size)
			}
			a.stop(t, 0)
			a.nodes[0] = w.start(a.cfgs[0])
		}
		c.showHead(a, farAhead)
		c.Log = a.Key(keys.Ed25519, "next "+keys.PurposeLog)
		c.showHead(a, farAhead-1)
		a.untilBehind(t, true)
	})
}

// Promise: a log from before a rotation signs nothing beside the new directory, although the peer
// holds only heads under the old key. That holds even if the node has put the directory into its
// log before the peer has answered.
func TestFolderRetiresNoKey(t *testing.T) {
	t.Parallel()
	for _, how := range []string{"restored", "confirmed", "empty"} {
		t.Run(how, func(t *testing.T) {
			t.Parallel()
			simulate(t, func(t *testing.T) {
				w := newNetwork(t, hotlinetest.Terms("crisis"), 1, "XA", "XB")
				w.ready()
				a, b := w.parties["XA"], w.parties["XB"]
				backup := w.backUp(a)
				for range 3 {
					w.settled("XA", "XB")
				}
				b.stop(t, 0)
				rotation := a.SignDirectory(a.rotate(t, 2))
				a.lose(t)
				w.write("directory-XA-2.cbor", rotation)
				if how == "empty" {
					removeHasRunMark(t, a.cfgs[0])
				} else {
					a.restore(t, backup)
				}
				if how == "confirmed" {
					if err := node.ConfirmWithoutPeers(a.cfgs[0]); err != nil {
						t.Fatal(err)
					}
				}
				w.startAll(a)
				if how != "restored" {
					a.untilStatus(t, 0, func(s *desk.StatusView) bool { return s.Directory == 2 })
					a.stop(t, 0)
					a.nodes[0] = w.start(a.cfgs[0])
				}
				b.nodes[0] = w.start(b.cfgs[0])
				a.untilAlarmed(t, "XB holds a signed head")
				a.untilBehind(t, true)
			})
		})
	}
}

// Promise: a peer that has logged a forgery, as an older one does, gives a restored node no answer.
// A recovery closes the log beyond the forgery, and statements arrive again.
func TestRecoveryEndsAForgeryThatAPeerHasLogged(t *testing.T) {
	quick.Omit(t, "a long story on real time")
	t.Parallel()
	w := newNetwork(t, hotlinetest.Terms("crisis"), 1, "XA", "XB")
	w.ready()
	a, b := w.parties["XA"], w.parties["XB"]
	c := copyDisk(t, a, a.cfgs[0])
	page := a.rotate(t, 2)
	w.write("directory-XA-2.cbor", a.SignDirectory(page))
	d := c.delivery(farAhead, a.send(t, "XB")+1)
	a.Log = a.Key(keys.Ed25519, "next "+keys.PurposeLog)
	backup := w.backUp(a)
	a.lose(t)
	forgery := &ledger.Command{Type: ledger.Receive, Statement: d.Statement, Sender: d.Sender, Tender: d.Tender}
	if r, err := b.nodes[0].ProposeUnverified(t.Context(), forgery); err != nil || r.Code != "" {
		t.Fatal(r, err)
	}

	a.restore(t, backup)
	w.startAll(a)
	until(t, "the alarm", func() bool { return finding(a.nodes[0], retiredKeyUsed) != nil })
	a.untilBehind(t, true)
	a.lose(t)

	order := recovery.Order{Sources: []string{backup}}
	last := a.recover(t, order, recovery.NeedsRoot).LargestHead()
	page.Number, page.Generation = 3, 2
	page.Closed = &hotline.ClosedLog{Size: last.Size, Root: hotline.ID(last.Root)}
	w.write("directory-XA-3.cbor", a.SignDirectory(page))
	a.recover(t, order, recovery.Opened)
	w.startAll(a)
	a.untilBehind(t, false)
	a.send(t, "XB", flash)
	c.showHead(a, 2*farAhead)
	a.send(t, "XB")
	if f := finding(a.nodes[0], retiredKeyUsed); f != nil {
		t.Errorf("the alarm outlives its generation: %v", f)
	}
}

// Promise: the only node of a party takes a new TLS key at its next start, and says so until then.
// The peer then answers the old key no more.
func TestOnlyNodeChangesItsTLSKey(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		w := newNetwork(t, hotlinetest.Terms("crisis"), 1, "XA", "XB")
		w.ready()
		a, b := w.parties["XA"], w.parties["XB"]
		a.send(t, "XB")
		c, key := copyDisk(t, a, a.cfgs[0]), a.Key(keys.Ed25519, "next node key")
		file, err := key.Encrypt(keys.PurposeTLS, testPassphrase, keys.TestnetCost())
		if err == nil {
			err = os.WriteFile(filepath.Join(a.cfgs[0].Keys.Dir, "next-tls.key"), file, 0o600)
		}
		if err != nil {
			t.Fatal(err)
		}
		a.page.Nodes[0].Key = key.Public()
		a.rotate(t, 2)
		b.untilStatus(t, 0, func(s *desk.StatusView) bool { return s.Peers[0].Directory == 2 })
		if finding(a.nodes[0], "node-key-replaced") == nil {
			t.Error("the node does not ask for its restart")
		}
		a.stop(t, 0)
		a.nodes[0] = w.start(a.cfgs[0])
		a.send(t, "XB", flash)
		b.send(t, "XA", flash)
		if c.asksPeer(c.socket(freeAddr(t)), b.page.Nodes[0], &link.Question{File: &link.FilePart{}}) {
			t.Error("XB answers the old key")
		}
	})
}
