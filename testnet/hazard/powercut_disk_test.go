package hazard

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"testing"
)

// Promise: a cut leaves the content of a file only after its sync, and its name only after the sync
// of its folder. A sync that has failed saves nothing.
func TestOnlyWhatWasSyncedIsLeft(t *testing.T) {
	disk := WatchDisk(t)
	at := func(name string) string { return filepath.Join(disk.Dir, name) }
	sync := func(name string) error {
		f, err := os.Open(at(name))
		return errors.Join(err, f.Sync(), f.Close())
	}
	leaves := func(err error, want string) {
		t.Helper()
		if got := fmt.Sprintf("%s", disk.Cut(Luck{})); err != nil || got != want {
			t.Fatalf("a cut leaves %s, want %s: %v", got, want, err)
		}
	}
	leaves(errors.Join(os.Mkdir(at("d"), 0o700), os.WriteFile(at("d/a"), []byte("1"), 0o600), sync("d")), "map[]")
	leaves(sync("."), "map[d/: d/a:]")
	leaves(sync("d/a"), "map[d/: d/a:1]")
	leaves(errors.Join(os.Rename(at("d/a"), at("d/b")), os.WriteFile(at("d/b"), []byte("2"), 0o600)), "map[d/: d/a:1]")
	if got := fmt.Sprintf("%s", disk.Cuts()); got != "[map[d/: d/a:1] map[d/:] map[d/: d/a:1 d/b:1] map[d/: d/b:1]]" {
		t.Errorf("with luck a cut leaves %s", got)
	}
	disk.BeforeSync(func(string) error { return os.ErrInvalid })
	if sync("d") == nil {
		t.Error("the sync has not failed")
	}
	disk.BeforeSync(nil)
	leaves(nil, "map[d/: d/a:1]")
	leaves(sync("d"), "map[d/: d/b:1]")
}
