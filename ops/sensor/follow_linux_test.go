package sensor

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"syscall"
	"testing"
)

// Promise: a rotated file that the node's user may not read is named once and counts as a gap. The
// later lines are read.
func TestFollowPassesOverAForbiddenFile(t *testing.T) {
	s := newRotation(t)
	s.write(5)
	s.settle()
	s.stop(true)
	s.rename()
	s.write(5)
	state := filepath.Dir(s.state)
	if err := errors.Join(os.Chmod(s.path+".1", 0), os.Chmod(s.path, 0o644), os.Chmod(s.state, 0o644),
		os.Chmod(state, 0o777), os.Chmod(filepath.Dir(state), 0o755)); err != nil {
		t.Fatal(err)
	}
	if os.Geteuid() == 0 {
		runtime.LockOSThread() // file system credentials are per thread
		if err := syscall.Setfsuid(65534); err != nil {
			t.Fatal(err)
		}
		defer func() {
			if err := syscall.Setfsuid(0); err != nil {
				t.Fatal(err)
			}
			runtime.UnlockOSThread()
		}()
	}
	s.start()
	_, _, err := s.feed.Poll(s.now)
	if !errors.Is(err, fs.ErrPermission) {
		t.Errorf("the forbidden file gives %v", err)
	}
	s.settle()
	total := uint64(0)
	for _, h := range s.queue {
		total += h.Count
	}
	if gaps := s.feed.Stats().Gaps; total != 10 || gaps == 0 {
		t.Errorf("%d alerts are counted, with %d gaps", total, gaps)
	}
}
