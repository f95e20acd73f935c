package setup

import (
	"errors"
	"os"
	"path/filepath"

	"github.com/gofrs/flock"
	"golang.org/x/sys/windows"
)

// newFolderLock returns a lock on a file in dir, because Windows locks no directories. The system
// deletes the file when it is closed or the process dies.
func newFolderLock(dir string) *flock.Flock {
	const flags = os.O_CREATE | os.O_RDWR | windows.O_FILE_FLAG_DELETE_ON_CLOSE
	return flock.New(filepath.Join(dir, ".lock"), flock.SetFlag(flags))
}

// isHeldOpen reports whether the lock's file could not be opened because another command has it.
func isHeldOpen(err error) bool { return errors.Is(err, windows.ERROR_SHARING_VIOLATION) }
