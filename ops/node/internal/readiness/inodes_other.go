//go:build !linux

package readiness

// Inodes returns zeros, because a disk's limit of files is unknown on this system.
func Inodes(string) (free, total uint64) { return 0, 0 }
