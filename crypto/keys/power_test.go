package keys

import (
	"errors"
	"os"
	"path/filepath"
	"testing"

	"example.org/hotline/testnet/hazard"
)

// Promise: a power cut leaves the old file or the whole new one, and the new one once Create or
// Replace has returned. A sync that fails is reported.
func TestWrittenFileSurvivesAPowerCut(t *testing.T) {
	t.Parallel()
	disk := hazard.WatchDisk(t)
	path := filepath.Join(disk.Dir, "key")
	for _, c := range []struct {
		before hazard.Image
		write  func() error
	}{
		{nil, func() error { return Write(path, []byte("new")) }},
		{hazard.Image{"key": []byte("old")}, func() error { return Replace(path, []byte("new"), 0o600) }},
	} {
		disk.Restart(c.before)
		for _, image := range disk.During(func() {
			if err := c.write(); err != nil {
				t.Fatal(err)
			}
		}) {
			if got, exists := image["key"]; exists && string(got) != "new" && string(got) != "old" {
				t.Errorf("a power cut leaves %q", got)
			}
		}
		if got := disk.Cut(hazard.Luck{})["key"]; string(got) != "new" {
			t.Errorf("a power cut after the write leaves %q", got)
		}
		disk.Restart(c.before)
		disk.FailEachSync(func() func() error { return c.write })
	}
}

// Promise: a power cut does not lose a file together with the new folders that hold it.
func TestNewFoldersSurviveAPowerCut(t *testing.T) {
	t.Parallel()
	disk := hazard.WatchDisk(t)
	dir := filepath.Join(disk.Dir, "party", "group")
	write := func() error {
		return errors.Join(MkdirAll(dir, 0o700), Write(filepath.Join(dir, "key"), []byte("new")))
	}
	if err := write(); err != nil {
		t.Fatal(err)
	}
	if left := disk.Cut(hazard.Luck{}); string(left["party/group/key"]) != "new" {
		t.Errorf("a power cut leaves %q", left)
	}
	if MkdirAll(filepath.Join(dir, "key"), 0o700) == nil {
		t.Error("a file passes for a folder")
	}
	disk.Restart(nil)
	disk.FailEachSync(func() func() error { return write })
}

// Promise: on a medium without hard links the copy is synced, or else removed.
func TestCopyInPlaceOfALinkIsSynced(t *testing.T) {
	t.Parallel()
	disk := hazard.WatchDisk(t)
	path := filepath.Join(disk.Dir, "key")
	disk.FailEachSync(func() func() error {
		return func() error {
			err := linkOrCopyExclusive(path+".cannot be linked", path, []byte("new"), 0o600)
			if _, missing := os.Stat(path); err != nil && missing == nil {
				t.Error("a copy that could not be synced was left")
			}
			return err
		}
	})
	if got := disk.Cut(hazard.Luck{Name: hazard.Kill.Name})["key"]; string(got) != "new" {
		t.Errorf("a power cut leaves %q", got)
	}
}
