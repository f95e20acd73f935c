package setup

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/crypto/tlog"
	"example.org/hotline/hotline"
	"example.org/hotline/ops/party/ceremony"
)

// Promise: a node's folder holds every sealing key that its party has had, also if it is made after
// the rotations, except one that was destroyed. The party's folder keeps that one until the people
// say that the group has accepted the order.
func TestFoldersHoldRetiredKeysUntilDestroyed(t *testing.T) {
	a, _ := setUp(t, false)
	for range 2 {
		doJob(t, a, time.Now(), (*Ceremony).RotateKeys)
	}
	c := opened(t, a)
	own := c.docs.Of("XA")
	holds := func(dir string, want ...*hotline.SignedDirectory) {
		t.Helper()
		ids := ceremony.OpenKeyring(filepath.Join(a, dir), nil).IDs(keys.PurposeSealing, false)
		lacks := func(d *hotline.SignedDirectory) bool { return !slices.Contains(ids, d.Sealing.ID()) }
		if len(ids) != len(want) || slices.ContainsFunc(want, lacks) {
			t.Errorf("%s holds %d sealing keys, want those of %d directories", dir, len(ids), len(want))
		}
	}
	if len(own) != 3 {
		t.Fatalf("%d directories after two rotations", len(own))
	}
	holds("XA-1/keys", own...)
	if _, err := staying(t, a, Answers{}).OrderSealingKeyDestroyed(3); err == nil {
		t.Error("the key in force is ordered destroyed")
	}
	if _, err := staying(t, a, Answers{}).DeleteSealingKeyCopies(1); err == nil {
		t.Error("a key is removed without an order")
	}
	for range 2 {
		if r := doJob(t, a, time.Now(), func(c *Ceremony) (*Changed, error) { return c.OrderSealingKeyDestroyed(1) }); r.Number != 4 ||
			len(r.Changes) != 1 {
			t.Errorf("directory %d with changes %q", r.Number, r.Changes)
		}
	}
	unsure, people := heard(t, a, Answers{})
	if _, err := unsure.DeleteSealingKeyCopies(1); err == nil ||
		!strings.Contains(strings.Join(people.told, " "), "takes for granted that the import of directory 4") {
		t.Errorf("after %q and a no: %v", people.told, err)
	}
	holds("group", own...)
	doJob(t, a, time.Now(), func(c *Ceremony) (*Changed, error) { return c.DeleteSealingKeyCopies(1) })
	holds("group", own[1:]...)
	holds("XA-1/keys", own[1:]...)

	doJob(t, a, time.Now(), func(c *Ceremony) (*Changed, error) {
		e := newEditor(c)
		return e.runDirectoryChange(job{name: "test", edit: func() error {
			e.directoryFile.Nodes = []string{e.pathInFolder(nodePublicKeyPath("XA-2"))}
			return e.maker.makeNode(e.pathInFolder("XA-2"), "XA-2", "192.0.2.9")
		}})
	})
	holds("XA-2/keys", own[1:]...)
	if _, err := os.Stat(filepath.Join(a, "XA-2", ConfigFile)); err != nil {
		t.Error(err)
	}
}

// Promise: a party of one node gets a new TLS key with its rotation, whether the node's folder is
// here or not, and no later job brings the old key back. A party of several nodes is refused.
func TestRotationReplacesTheOnlyNodesKey(t *testing.T) {
	rotate := func(c *Ceremony) (*Changed, error) {
		c.Given.NodeKey = true
		return c.RotateKeys()
	}
	for _, away := range []bool{false, true} {
		a, b := setUp(t, false)
		homes := []string{filepath.Join("group", "2"), filepath.Join(kitDir, "XA-1", "keys"), filepath.Join("XA-1", "keys")}
		if away {
			if err := os.RemoveAll(filepath.Join(a, "XA-1")); err != nil {
				t.Fatal(err)
			}
			homes = homes[:2]
		}
		doJob(t, a, time.Now(), rotate)
		doJob(t, a, time.Now(), (*Ceremony).RotateKeys)
		c := opened(t, a)
		own := c.docs.Of("XA")
		key := own[1].Nodes[0].Key
		if len(own) != 3 || key == own[0].Nodes[0].Key || key != own[2].Nodes[0].Key {
			t.Fatalf("away %v: %d directories, with the node's keys %v, %v", away, len(own), own[0].Nodes[0].Key, key)
		}
		for _, dir := range homes {
			if !slices.Contains(ceremony.OpenKeyring(filepath.Join(a, dir), nil).IDs(keys.PurposeTLS, false), key.ID()) {
				t.Errorf("away %v: %s lacks the new key", away, dir)
			}
		}
		several, _ := heard(t, b, Answers{})
		if _, err := rotate(several); err == nil || !strings.Contains(err.Error(), "several nodes") {
			t.Errorf("with three nodes: %v", err)
		}
	}
}

// Promise: a rotation that follows another says so before it asks, and says how to finish the
// first.
func TestSecondRotationWarns(t *testing.T) {
	a, _ := setUp(t, false)
	doJob(t, a, time.Now(), (*Ceremony).RotateKeys)
	again, asked := heard(t, a, Answers{})
	if _, err := again.RotateKeys(); err == nil ||
		!strings.Contains(strings.Join(asked.told, " "), "rotated already, by directory 2") {
		t.Errorf("one more rotation says %q: %v", asked.told, err)
	}
}

// Promise: the steps of a rotation give the new log key for outside witnesses, before the import
// that would stop them.
func TestRotationNamesTheKeyForWitnesses(t *testing.T) {
	a, _ := setUp(t, false)
	r := doJob(t, a, time.Now(), (*Ceremony).RotateKeys)
	key := tlog.VerifierKey("hotline/XA/1", opened(t, a).docs.Of("XA")[1].Log)
	named := slices.IndexFunc(r.Next, func(s Step) bool { return strings.Contains(s.Text, key) })
	imported := slices.IndexFunc(r.Next, func(s Step) bool { return strings.Contains(s.Command, " import ") })
	if named < 0 || named > imported {
		t.Errorf("the steps: %v", r.Next)
	}
}
