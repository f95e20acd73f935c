//go:build unix

package sensor

import (
	"io/fs"
	"syscall"
)

// deviceAndInode returns the numbers that name a file on this machine, under any file name.
func deviceAndInode(info fs.FileInfo) (device, inode uint64) {
	if stat, ok := info.Sys().(*syscall.Stat_t); ok {
		return uint64(stat.Dev), stat.Ino
	}
	return 0, 0
}
