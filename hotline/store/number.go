package store

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync/atomic"

	"example.org/hotline/crypto/keys"
)

// Number is a progress counter for a background check, kept in memory and in a small file. A power
// cut may lose the latest saves, in which case the check repeats some work.
type Number struct {
	atomic.Uint64
	path string
}

// OpenNumber reads a number from its file. A file that is absent or cannot be read counts as 0.
func OpenNumber(progressFile string) *Number {
	n, _, _ := openProgressCounter(progressFile)
	return n
}

// openProgressCounter is like OpenNumber, but also reports whether the file exists, and any error
// in reading it.
func openProgressCounter(path string) (n *Number, exists bool, err error) {
	n = &Number{path: path}
	b, err := os.ReadFile(path)
	if err != nil {
		return n, false, ignoreNotExist(err)
	}
	if v, err := strconv.ParseUint(strings.TrimSuffix(string(b), "\n"), 10, 64); err == nil {
		n.Store(v)
	}
	return n, true, nil
}

// Save writes the number to its file. It must not be called concurrently. An error means that the
// disk is failing, and the process must stop.
func (n *Number) Save() error { return n.writeFile(false) }

func (n *Number) writeFile(durable bool) error {
	return Replace(n.path, fmt.Appendf(nil, "%d\n", n.Load()), durable)
}

// Replace atomically replaces a file, by writing a temporary one and renaming it. If durable is
// set, it also syncs, so that the new file survives a power cut.
func Replace(path string, data []byte, durable bool) error {
	tmp := path + ".tmp"
	f, err := os.OpenFile(tmp, os.O_WRONLY|os.O_CREATE|os.O_TRUNC, 0o600)
	if err == nil {
		_, err = f.Write(data)
		if durable {
			err = errors.Join(err, f.Sync())
		}
		err = errors.Join(err, f.Close())
	}
	if err == nil {
		err = os.Rename(tmp, path)
	}
	if err != nil {
		return fmt.Errorf("%s cannot be written: %w", filepath.Base(path),
			errors.Join(err, ignoreNotExist(os.Remove(tmp))))
	}
	if durable {
		return keys.SyncDir(filepath.Dir(path))
	}
	return nil
}

// ignoreNotExist returns nil if err says that a file does not exist, and otherwise err.
func ignoreNotExist(err error) error {
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	return err
}
