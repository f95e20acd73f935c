package readiness

import (
	"path/filepath"
	"syscall"
	"testing"
)

// Promise: the inodes are counted where the file system counts them, and are unknown elsewhere.
func TestInodesAreCounted(t *testing.T) {
	dir := t.TempDir()
	var truth syscall.Statfs_t
	if err := syscall.Statfs(dir, &truth); err != nil {
		t.Fatal(err)
	}
	for path, known := range map[string]bool{dir: truth.Files > 0, filepath.Join(dir, "absent"): false} {
		if free, all := Inodes(path); (all > 0) != known || free > all {
			t.Errorf("%s: %d of %d are free", path, free, all)
		}
	}
}
