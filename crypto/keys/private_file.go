package keys

import (
	"crypto/rand"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"time"
)

// CreatePrivate creates and opens a new file that only this user can read. Unlike a file mode, that
// also holds on Windows.
func CreatePrivate(path string) (*os.File, error) { return createPrivate(path) }

// MkdirPrivateTemp makes a directory in dir, named prefix and some random letters, and returns its
// path. Only this user can read the files that are made in it, also on Windows.
func MkdirPrivateTemp(dir, prefix string) (string, error) {
	if dir == "" {
		dir = os.TempDir()
	}
	path := tempName(dir, prefix)
	return path, mkdirPrivate(path)
}

func tempName(dir, prefix string) string { return filepath.Join(dir, prefix+rand.Text()[:12]) }

// createWithMode creates and opens a new file. Windows knows only whether the mode is private.
func createWithMode(path string, mode fs.FileMode) (*os.File, error) {
	if mode&0o077 == 0 {
		return createPrivate(path)
	}
	return os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, mode)
}

// Rename is like os.Rename. Windows renames nothing that a program has open, and virus scanners
// open each new file for a moment, so there it tries for two seconds.
func Rename(from, to string) error {
	const tries, pause = 40, 50 * time.Millisecond
	for try := 1; ; try++ {
		err := os.Rename(from, to)
		if !isHeldOpen(err) {
			return err
		}
		if try == tries {
			return fmt.Errorf("%w (if a program has it open, close that program)", err)
		}
		time.Sleep(pause)
	}
}
