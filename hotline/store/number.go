package store

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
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
func (n *Number) Save() error { return keys.ReplaceUnsynced(n.path, n.encode(), 0o600) }

// saveDurably is like Save, but the number survives a power cut.
func (n *Number) saveDurably() error { return keys.Replace(n.path, n.encode(), 0o600) }

func (n *Number) encode() []byte { return fmt.Appendf(nil, "%d\n", n.Load()) }

// ignoreNotExist returns nil if err says that a file does not exist, and otherwise err.
func ignoreNotExist(err error) error {
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	return err
}
