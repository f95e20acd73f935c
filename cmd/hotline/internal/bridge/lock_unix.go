//go:build !windows

package bridge

import (
	"os"
	"syscall"
)

// tryLock locks a file until unlock, or fails at once.
func tryLock(f *os.File) error { return syscall.Flock(int(f.Fd()), syscall.LOCK_EX|syscall.LOCK_NB) }

// unlock ends the lock. Closing the file might not, because a child process shares the lock between
// fork and exec.
func unlock(f *os.File) error { return syscall.Flock(int(f.Fd()), syscall.LOCK_UN) }
