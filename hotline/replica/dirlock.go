package replica

import (
	"fmt"
	"os"
	"path/filepath"
	"syscall"

	"github.com/gofrs/flock"
)

// lockDir locks the directory for this process. Without the lock, a second process on the same
// directory would hang silently in the metadata store. If another process has the lock, the error
// wraps syscall.EWOULDBLOCK, by which a recovery tells a running node from a damaged one.
func lockDir(dir string) (*flock.Flock, error) {
	lock := flock.New(filepath.Join(dir, "lock"), flock.SetFlag(os.O_CREATE|os.O_RDWR))
	locked, err := lock.TryLock()
	if err != nil {
		return nil, fmt.Errorf("directory %s cannot be locked: %w", dir, err)
	}
	if !locked {
		return nil, fmt.Errorf("directory %s is in use by another process, stop that one first: %w",
			dir, syscall.EWOULDBLOCK)
	}
	return lock, nil
}
