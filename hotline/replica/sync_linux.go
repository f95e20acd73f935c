package replica

import (
	"os"
	"syscall"
)

// syncData makes the content of a file durable, without the time of its change.
func syncData(f *os.File) error { return syscall.Fdatasync(int(f.Fd())) }

// inMemory reports whether dir is on tmpfs, as those of tests and demonstrations often are.
func inMemory(dir string) bool {
	const tmpfsMagic = 0x01021994
	var fs syscall.Statfs_t
	return syscall.Statfs(dir, &fs) == nil && fs.Type == tmpfsMagic
}
