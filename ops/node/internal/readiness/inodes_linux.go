package readiness

import "golang.org/x/sys/unix"

// Inodes returns how many more files the disk at path can hold, and how many in all. Both are 0 if
// they are unknown, or if the file system has no such limit.
func Inodes(path string) (free, total uint64) {
	var s unix.Statfs_t
	if unix.Statfs(path, &s) != nil {
		return 0, 0
	}
	return s.Ffree, s.Files
}
