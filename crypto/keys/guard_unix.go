//go:build !windows

package keys

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
)

func createPrivate(path string) (*os.File, error) {
	return os.OpenFile(path, os.O_RDWR|os.O_CREATE|os.O_EXCL, 0o600)
}

func mkdirPrivate(path string) error { return os.Mkdir(path, 0o700) }

// isHeldOpen returns false, because on Unix an open file hinders no rename.
func isHeldOpen(error) bool { return false }

// checkOwnerOnlyAccess returns an error if other users may read a file.
func checkOwnerOnlyAccess(path string, info fs.FileInfo) error {
	if info.Mode().Perm()&0o077 != 0 {
		return fmt.Errorf("%s is open to others (mode %04o), run chmod 600 on it", path, info.Mode().Perm())
	}
	return nil
}

// SyncPath flushes a file or a directory to disk.
func SyncPath(path string) error {
	f, err := os.Open(path)
	if err != nil {
		return err
	}
	return errors.Join(f.Sync(), f.Close())
}
