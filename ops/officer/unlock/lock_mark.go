package unlock

import (
	"bytes"
	"crypto/rand"
	"fmt"
	"os"
	"path/filepath"
	"sync/atomic"
)

// markName is a file beside the socket. It holds random text, and exists from an unlocking until
// the next lock. It is hidden, because installing an officer's folder skips hidden files.
const markName = ".unlocked"

// LockMark tells a process that holds a key itself whether [StopSigning] has run since the key was
// unlocked. That keeps a passer-by from signing. It does not stop a program of the same user.
type LockMark struct {
	path string
	seen atomic.Pointer[[]byte]
}

// NewLockMark returns the mark of a home directory. It counts as removed until [LockMark.Renew].
func NewLockMark(home string) *LockMark {
	return &LockMark{path: filepath.Join(home, agentDir, markName)}
}

// Renew notes that the key is unlocked now. After an error, no lock reaches this process.
func (m *LockMark) Renew() error {
	text, err := m.readOrMake()
	m.seen.Store(&text)
	if err != nil {
		return fmt.Errorf("hotline lock cannot reach running commands: %w", err)
	}
	return nil
}

// readOrMake returns the text that all unlocked processes share. If two make it at the same moment,
// one of them only asks for its passphrase again.
func (m *LockMark) readOrMake() ([]byte, error) {
	if text, _ := os.ReadFile(m.path); len(text) > 0 {
		return text, nil
	}
	if err := os.MkdirAll(filepath.Dir(m.path), 0o700); err != nil {
		return nil, err
	}
	text := []byte(rand.Text())
	if err := os.WriteFile(m.path, text, 0o600); err != nil {
		return nil, err
	}
	return text, nil
}

// IsRemoved reports whether a lock has come since the last [LockMark.Renew].
func (m *LockMark) IsRemoved() bool {
	text, _ := os.ReadFile(m.path)
	seen := m.seen.Load()
	return seen == nil || !bytes.Equal(text, *seen)
}

// remove locks each process that has this mark. It fails where no mark can be made, since such a
// process would have none to lose.
func (m *LockMark) remove() error {
	if err := m.Renew(); err != nil {
		return err
	}
	if err := os.Remove(m.path); !os.IsNotExist(err) {
		return err
	}
	return nil // another lock was quicker
}
