//go:build !windows

package setup

import (
	"errors"
	"os"
	"syscall"
)

// tryLock locks a directory, or fails at once. It leaves no file that a copy could take along.
func tryLock(dir string) (unlock func(), err error) {
	f, err := os.Open(dir)
	if err != nil {
		return nil, err
	}
	if err = syscall.Flock(int(f.Fd()), syscall.LOCK_EX|syscall.LOCK_NB); err != nil {
		if _ = f.Close(); errors.Is(err, syscall.EWOULDBLOCK) {
			err = errLocked
		}
		return nil, err
	}
	return func() {
		// A child between fork and exec shares the lock, so closing alone might not end it.
		_ = syscall.Flock(int(f.Fd()), syscall.LOCK_UN)
		_ = f.Close()
	}, nil
}
