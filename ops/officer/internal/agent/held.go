package agent

import (
	"bytes"
	"crypto/rand"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"sync/atomic"
	"time"

	"example.org/hotline/crypto/keys"
)

// markName is a file beside the socket. It holds random text, and exists from an unlocking until
// the next lock. It is hidden, because installing an officer's folder skips hidden files.
const markName = ".unlocked"

// Held is a key that a command holds in its own process, such as one in a token. It locks as a key
// in an agent does: [StopSigning] removes the mark that it saw when it was unlocked. That keeps a
// passer-by from signing in a running watch. It does not stop a program of the same user.
type Held struct {
	key     keys.Signer
	path    string        // of the mark
	period  time.Duration // of each sitting; 0 if only a lock ends it
	sitting atomic.Pointer[sitting]
}

type sitting struct {
	mark  []byte
	until time.Time // by wallClock
}

// Hold returns key, unlocked until the next lock. A period other than 0 also limits that time.
func Hold(home string, key keys.Signer, period time.Duration) (*Held, error) {
	h := &Held{key: key, path: markPath(home), period: period}
	if err := h.Unlock(); err != nil {
		return nil, err
	}
	return h, nil
}

func markPath(home string) string { return filepath.Join(home, agentDir, markName) }

// Unlock begins a new sitting. The caller has checked the passphrase or PIN.
func (h *Held) Unlock() error {
	mark, err := readOrMakeMark(h.path)
	if err != nil {
		return fmt.Errorf("hotline lock could not reach this command: %w", err)
	}
	h.sitting.Store(&sitting{mark: mark, until: wallClock().Add(h.period)})
	return nil
}

// readOrMakeMark returns the mark that all unlocked commands share. If two make it at the same
// moment, one of them only asks for its passphrase again.
func readOrMakeMark(path string) ([]byte, error) {
	if mark, _ := os.ReadFile(path); len(mark) > 0 {
		return mark, nil
	}
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		return nil, err
	}
	mark := []byte(rand.Text())
	return mark, os.WriteFile(path, mark, 0o600)
}

// removeMark locks each [Held] of a home directory.
func removeMark(home string) error {
	if _, err := os.Lstat(markPath(home)); err != nil {
		return nil // no command can read a mark either
	}
	return os.Remove(markPath(home))
}

// IsLocked reports whether the next statement needs the passphrase or PIN.
func (h *Held) IsLocked() bool {
	s := h.sitting.Load()
	mark, _ := os.ReadFile(h.path)
	expired := h.period > 0 && wallClock().After(s.until)
	return expired || !bytes.Equal(mark, s.mark)
}

func (h *Held) Public() keys.Public { return h.key.Public() }

// Sign signs msg. A locked key signs only TLS handshakes, so that a watch keeps ringing.
func (h *Held) Sign(msg []byte) ([]byte, error) {
	if !isCertificateVerifyPayload(msg) && h.IsLocked() {
		return nil, locked("the sitting is over")
	}
	return h.key.Sign(msg)
}

// Close lets go of a key in a token.
func (h *Held) Close() error {
	if inToken, ok := h.key.(io.Closer); ok {
		return inToken.Close()
	}
	return nil
}
