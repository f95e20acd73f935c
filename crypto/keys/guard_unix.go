//go:build !windows

package keys

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
)

// restrictToOwner does nothing on Unix, where the file mode restricts access.
func restrictToOwner(string) error { return nil }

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
