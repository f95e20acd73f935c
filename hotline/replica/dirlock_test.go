package replica

import (
	"errors"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"

	"example.org/hotline/testnet/hazard"
)

// inherit duplicates this process's descriptor of a file, as a child does between fork and exec.
func inherit(t *testing.T, path string) {
	t.Helper()
	var want syscall.Stat_t
	open, err := os.ReadDir("/dev/fd")
	if err = errors.Join(err, syscall.Stat(path, &want)); err != nil {
		t.Fatal(err)
	}

	for _, e := range open {
		var got syscall.Stat_t
		fd, _ := strconv.Atoi(e.Name())
		if syscall.Fstat(fd, &got) != nil || got.Dev != want.Dev || got.Ino != want.Ino {
			continue
		}
		inherited, err := syscall.Dup(fd)
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = syscall.Close(inherited) })
		return
	}
	t.Fatalf("%s is not open", path)
}

// Promise: a second process on the same directory gets an error at once, whichever of the two is of
// release 0.13. Close frees the directory at once, even while the program is starting a child
// process.
func TestDirectoryIsExclusive(t *testing.T) {
	t.Parallel()
	ctx := within(t)
	g := startGroup(t, 1)
	n := g.leader(ctx)
	path := filepath.Join(n.cfg.Dir, "lock")
	inherit(t, path)

	if _, err := Open(n.cfg); err == nil || !strings.Contains(err.Error(), "in use") {
		t.Fatalf("second open: %v", err)
	}
	if _, locked := hazard.TryFlock(t, path); locked {
		t.Fatal("0.13 gets the directory of a running member")
	}
	n.mustPropose(t, ctx, "still alive")

	if err := n.Close(); err != nil {
		t.Fatal(err)
	}
	if _, locked := hazard.TryFlock(t, path); !locked {
		t.Fatal("Close has not freed the directory")
	}
	if _, err := Open(n.cfg); !errors.Is(err, syscall.EWOULDBLOCK) {
		t.Errorf("open while 0.13 has the directory: %v", err)
	}
	if err := Replay(n.cfg.Dir, n.cfg.Machine, n.cfg.Logger); !errors.Is(err, syscall.EWOULDBLOCK) {
		t.Errorf("replay while 0.13 has the directory: %v", err)
	}
}
