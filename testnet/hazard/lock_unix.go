//go:build unix

package hazard

import (
	"errors"
	"os"
	"syscall"
	"testing"
)

// TryFlock locks a file or a folder with flock(2) and no library, as release 0.13 does. It reports
// false if somebody else has the lock.
func TryFlock(t testing.TB, path string) (unlock func(), locked bool) {
	t.Helper()
	f, err := os.Open(path)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = f.Close() })

	err = syscall.Flock(int(f.Fd()), syscall.LOCK_EX|syscall.LOCK_NB)
	if err != nil && !errors.Is(err, syscall.EWOULDBLOCK) {
		t.Fatal(err)
	}
	return func() {
		if err := syscall.Flock(int(f.Fd()), syscall.LOCK_UN); err != nil {
			t.Error(err)
		}
	}, err == nil
}
