//go:build !windows && !js

package tlog

import (
	"errors"
	"os"
	"syscall"
)

// lockDir opens a directory and keeps other processes from doing the same until unlockDir.
func lockDir(dir string) (*os.File, error) {
	f, err := os.Open(dir)
	if err != nil {
		return nil, err
	}
	if err := syscall.Flock(int(f.Fd()), syscall.LOCK_EX|syscall.LOCK_NB); err != nil {
		_ = f.Close()
		return nil, errLocked
	}
	return f, nil
}

// unlockDir ends the lock, and closes its file. Closing alone is not enough: a child process shares
// the lock between fork and exec, and would keep us from opening the directory again.
func unlockDir(f *os.File) error {
	return errors.Join(syscall.Flock(int(f.Fd()), syscall.LOCK_UN), f.Close())
}
