package quick

import (
	"os"
	"syscall"
)

// Tests sync thousands of times, which costs nothing in memory. The conditions are those of
// .ci/run: some tests write large files, and some write programs.
func init() {
	const dir, room = "/dev/shm", 8 << 30
	var fs syscall.Statfs_t
	if benchmarking || os.Getenv("TMPDIR") != "" || syscall.Statfs(dir, &fs) != nil {
		return
	}
	if fs.Bavail*uint64(fs.Bsize) >= room && fs.Flags&(syscall.MS_NOEXEC|syscall.MS_RDONLY) == 0 {
		_ = os.Setenv("TMPDIR", dir) // on failure the tests use the disk
	}
}
