package setup

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/ops/ceremony"
)

// Promise: the kit holds no key of a person. Its copy of a node follows a rotation after the node's
// folder has left, and a destroyed key does not survive in it.
func TestKitFollowsTheKeys(t *testing.T) {
	a, _ := setUp(t, false)
	kit := filepath.Join(a, kitDir)
	err := filepath.WalkDir(kit, func(path string, e fs.DirEntry, err error) error {
		if err == nil && (e.Name() == ceremony.RootKeyFile || strings.HasPrefix(e.Name(), "XA-O1")) {
			t.Errorf("the kit holds %s", path)
		}
		return err
	})
	_, unmarked := os.Stat(filepath.Join(a, "XA-1", kitMark))
	if err := errors.Join(err, unmarked, os.RemoveAll(filepath.Join(a, "XA-1"))); err != nil {
		t.Fatal(err)
	}
	holds := func(want ...keys.ID) {
		t.Helper()
		for _, dir := range []string{ceremony.GroupDir, "XA-1/keys"} {
			got := ceremony.OpenKeyring(filepath.Join(kit, dir), nil).IDs(keys.PurposeSealing, true)
			if slices.ContainsFunc(got, func(id keys.ID) bool { return !slices.Contains(want, id) }) ||
				slices.ContainsFunc(want, func(id keys.ID) bool { return !slices.Contains(got, id) }) {
				t.Errorf("%s holds the sealing keys %v, want %v", dir, got, want)
			}
		}
	}
	doJob(t, a, time.Now(), (*Ceremony).RotateKeys)
	docs, err := ceremony.LoadDocuments(filepath.Join(kit, "XA-1", documentsDir), [32]byte{})
	if err != nil || len(docs.Of("XA")) != 2 {
		t.Fatalf("the node's documents in the kit: %v", err)
	}
	old, current := docs.Of("XA")[0].Sealing.ID(), docs.Directory("XA").Sealing.ID()
	holds(old, current)
	doJob(t, a, time.Now(), func(c *Ceremony) (*Changed, error) { return c.OrderSealingKeyDestroyed(1) })
	doJob(t, a, time.Now(), func(c *Ceremony) (*Changed, error) { return c.DeleteSealingKeyCopies(1) })
	holds(current)
}
