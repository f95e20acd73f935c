//go:build !unix

package sensor

import "io/fs"

// deviceAndInode returns zeros on this system, where files are recognised by content alone.
func deviceAndInode(fs.FileInfo) (device, inode uint64) { return 0, 0 }
