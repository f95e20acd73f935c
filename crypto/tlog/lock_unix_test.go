//go:build !windows && !js

package tlog

import (
	"errors"
	"syscall"
	"testing"
)

// Promise: a log has one writer, and opens again as soon as that one has closed it, even while the
// program is starting a child process.
func TestCloseUnlocksAtOnce(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	s := openStore(t, dir)
	inherited, err := syscall.Dup(int(s.lock.Fd())) // what a child holds between fork and exec
	if err != nil {
		t.Fatal(err)
	}
	defer syscall.Close(inherited)
	if _, err := Open(dir); !errors.Is(err, errLocked) {
		t.Fatalf("a second writer got %v", err)
	}
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
	openStore(t, dir)
}
