//go:build !windows

package setup

import (
	"os"

	"github.com/gofrs/flock"
)

// newFolderLock returns a lock on dir itself, which leaves no file that a copy could take along.
func newFolderLock(dir string) *flock.Flock { return flock.New(dir, flock.SetFlag(os.O_RDONLY)) }

// isHeldOpen returns false, because on Unix a lock keeps nobody from opening a directory.
func isHeldOpen(error) bool { return false }
