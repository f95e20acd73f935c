package setup

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/ops/ceremony"
)

// Promise: a node's folder holds every sealing key that its party has had, also if it is made after
// the rotations, except one that was destroyed. The party's folder keeps that one until the people
// say that the group has accepted the order.
func TestFoldersHoldRetiredKeysUntilDestroyed(t *testing.T) {
	a, _ := setUp(t, false)
	for range 2 {
		doJob(t, a, time.Now(), (*Ceremony).RotateKeys)
	}
	c := &Ceremony{Dir: a, People: &fakePeople{t: t}, Now: time.Now, Cost: keys.TestnetCost()}
	if err := c.openPartyFolder(); err != nil {
		t.Fatal(err)
	}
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
	if _, err := c.OrderSealingKeyDestroyed(3); err == nil {
		t.Error("the key in force is ordered destroyed")
	}
	if _, err := c.DeleteSealingKeyCopies(1); err == nil {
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
		return c.runDirectoryChange(job{name: "test", edit: func() error {
			c.directoryFile.Nodes = []string{c.pathInFolder(nodePublicKeyPath("XA-2"))}
			return c.makeNode("XA-2", "192.0.2.9")
		}})
	})
	holds("XA-2/keys", own[1:]...)
	if _, err := os.Stat(filepath.Join(a, "XA-2", ConfigFile)); err != nil {
		t.Error(err)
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
