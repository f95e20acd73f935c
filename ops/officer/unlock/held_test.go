package unlock

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"example.org/hotline/crypto/keys"
)

// Promise: a key that a command holds itself locks as one in an agent does. It then signs no
// statement, and a running watch can still reach its node again.
func TestHeldKeyLocks(t *testing.T) {
	key, err := keys.Generate(keys.Ed25519)
	if err != nil {
		t.Fatal(err)
	}
	statement := []byte("\x84statement")
	handshake := []byte(strings.Repeat(" ", 64) + "TLS 1.3, client CertificateVerify\x00hash")
	for name, lock := range map[string]func(home string, h *heldKey) error{
		"hotline lock": func(home string, _ *heldKey) error {
			_, err := StopSigning(home)
			return err
		},
		"the end of the sitting": func(_ string, h *heldKey) error {
			s := h.sitting.Load()
			s.until = s.until.Add(-2 * time.Hour)
			return nil
		},
		"a watch without a sitting": func(_ string, h *heldKey) error {
			h.Limit(0)
			return nil
		},
		"the end of a watch's sitting": func(_ string, h *heldKey) error {
			if h.Limit(time.Minute); h.IsLocked() {
				return errors.New("the key is locked before its time")
			}
			s := h.sitting.Load()
			s.since = s.since.Add(-2 * time.Minute)
			h.Limit(time.Minute)
			return nil
		},
	} {
		home := t.TempDir()
		watch, err := hold(home, key, time.Hour)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := hold(home, key, time.Hour); err != nil {
			t.Fatal(err)
		}
		if _, err := watch.Sign(statement); err != nil {
			t.Errorf("another command has locked the watch: %v", err)
		}
		if err := lock(home, watch); err != nil {
			t.Fatal(err)
		}
		if _, err := watch.Sign(statement); err == nil {
			t.Errorf("after %s, the key signs a statement", name)
		}
		if _, err := watch.Sign(handshake); err != nil {
			t.Errorf("after %s, a running watch loses its node: %v", name, err)
		}
		watch.Unlock()
		if _, err := watch.Sign(statement); err != nil {
			t.Errorf("after %s, the key does not unlock: %v", name, err)
		}
	}
}

// tokenKey stands for a key that has a session in a token.
type tokenKey struct {
	keys.Signer
	closed bool
}

func (k *tokenKey) Close() error {
	k.closed = true
	return nil
}

// Promise: a command that ends lets go of its token. A key from a file has nothing to close.
func TestHeldKeyClosesItsToken(t *testing.T) {
	fromFile, err := keys.Generate(keys.Ed25519)
	if err != nil {
		t.Fatal(err)
	}
	inToken := &tokenKey{Signer: fromFile}
	for _, key := range []keys.Signer{fromFile, inToken} {
		held, err := hold(t.TempDir(), key, 0)
		if err != nil {
			t.Fatal(err)
		}
		if err := held.Close(); err != nil {
			t.Errorf("%T: %v", key, err)
		}
	}
	if !inToken.closed {
		t.Error("the token stays open")
	}
}

// Promise: a lock with nothing to lock succeeds, and makes no file.
func TestLockWithoutAHome(t *testing.T) {
	home := filepath.Join(t.TempDir(), "missing")
	if open, err := StopSigning(home); open || err != nil {
		t.Errorf("lock: %v, %v", open, err)
	}
	if _, err := os.Stat(home); err == nil {
		t.Error("the lock has made a folder")
	}
}

// Promise: a lock fails if the agent takes no order, as when it serves too many commands.
func TestLockFailsIfTheAgentDoesNotAnswer(t *testing.T) {
	home := t.TempDir()
	path, err := prepareSocketPath(home)
	if err != nil {
		t.Fatal(err)
	}
	l, err := listen(path)
	if err != nil {
		t.Fatal(err)
	}
	var serving sync.WaitGroup
	defer serving.Wait()
	defer l.Close()
	serving.Go(func() {
		for conn, err := l.Accept(); err == nil; conn, err = l.Accept() {
			_ = conn.Close()
		}
	})
	if _, err := StopSigning(home); err == nil {
		t.Error("the lock succeeds")
	}
}
