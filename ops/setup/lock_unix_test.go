//go:build unix

package setup

import (
	"os"
	"path/filepath"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/testnet/hazard"
)

// Promise: a command of release 0.13 and one of this release exclude each other from a folder. The
// lock makes no file, also not in place of a missing folder.
func TestFolderLockHoldsAcrossReleases(t *testing.T) {
	dir := t.TempDir()
	unlock, err := lockFolder(dir, t.Errorf)
	if err != nil {
		t.Fatal(err)
	}
	if _, locked := hazard.TryFlock(t, dir); locked {
		t.Fatal("0.13 gets a folder that is locked")
	}

	unlock()
	if _, locked := hazard.TryFlock(t, dir); !locked {
		t.Fatal("the folder stays locked")
	}
	_, err = lockFolder(dir, t.Errorf)
	if err == nil || fault.Explain(err).Code != string(hotline.CodeBusy) {
		t.Errorf("while 0.13 has the folder: %v", err)
	}

	if _, err := lockFolder(filepath.Join(dir, "missing"), t.Errorf); err != nil {
		t.Errorf("a missing folder: %v", err)
	}
	if left, err := os.ReadDir(dir); err != nil || len(left) > 0 {
		t.Errorf("the lock leaves %v, %v", left, err)
	}
}
