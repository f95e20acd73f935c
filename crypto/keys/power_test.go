package keys

import (
	"errors"
	"io"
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

// Promise: a stream that breaks off, or any sync that fails, leaves no temporary file. The error is
// ErrFolderNotSynced exactly if the new file is in its place.
func TestFailedReplaceSaysWhichFileStands(t *testing.T) {
	t.Parallel()
	disk := hazard.WatchDisk(t)
	path := filepath.Join(disk.Dir, "file")
	replace := func(end error) error {
		err := ReplaceStream(path, 0o600, func(w io.Writer) error {
			_, err := io.WriteString(w, "new")
			return errors.Join(err, end)
		})
		want := "old"
		if err == nil || errors.Is(err, ErrFolderNotSynced) {
			want = "new"
		}
		if left := disk.Cut(hazard.Kill); len(left) != 1 || string(left["file"]) != want {
			t.Errorf("the error %v leaves %q", err, left)
		}
		return err
	}

	disk.Restart(hazard.Image{"file": []byte("old")})
	if err := replace(io.ErrUnexpectedEOF); !errors.Is(err, io.ErrUnexpectedEOF) {
		t.Errorf("a stream that breaks off: %v", err)
	}
	disk.FailEachSync(func() func() error { return func() error { return replace(nil) } })
}

// Promise: RemoveUnfinished removes what a kill during a write has left, and nothing else.
func TestUnfinishedFilesAreRemoved(t *testing.T) {
	t.Parallel()
	disk := hazard.WatchDisk(t)
	disk.Restart(hazard.Image{"file": []byte("old")})
	var killed hazard.Image
	err := ReplaceStream(filepath.Join(disk.Dir, "file"), 0o600, func(io.Writer) error {
		killed = disk.Cut(hazard.Kill)
		return nil
	})
	if err != nil || len(killed) != 2 {
		t.Fatalf("a kill leaves %q, %v", killed, err)
	}

	disk.Restart(killed)
	err = RemoveUnfinished(disk.Dir)
	if left := disk.Cut(hazard.Kill); err != nil || len(left) != 1 || string(left["file"]) != "old" {
		t.Errorf("afterwards there is %q, %v", left, err)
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
