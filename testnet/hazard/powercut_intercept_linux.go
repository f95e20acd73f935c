package hazard

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"runtime"
	"sync"
	"syscall"
	"testing"
	"unsafe"

	"golang.org/x/sys/unix"
)

func inodeNumber(info fs.FileInfo) uint64 { return info.Sys().(*syscall.Stat_t).Ino }

// request and response are seccomp_notif and seccomp_notif_resp of seccomp_unotify(2).
type request struct {
	id   uint64
	_    [24]byte // process, flags, number of the call, architecture, instruction pointer
	args [6]uint64
}

type response struct {
	id    uint64
	_     int64
	errno int32
	_     uint32
}

// interceptSyncs makes handle answer each fsync and fdatasync of the calling goroutine, in place of
// the kernel. It binds the goroutine to its thread for good, so the filter ends with the test, and
// other tests are not affected.
func interceptSyncs(t testing.TB, handle func(path string) error) {
	t.Helper()
	runtime.LockOSThread()
	listener, err := installFilter()
	if err != nil {
		skipUnlessRequired(t, "the kernel does not report syncs, which needs Linux 5.19: "+err.Error())
	}
	stopped, stop, err := os.Pipe()
	if err != nil {
		t.Fatal(errors.Join(err, unix.Close(listener)))
	}
	var server sync.WaitGroup
	server.Go(func() {
		// Once the listener is closed, syncs fail and no longer wait.
		if err := errors.Join(serve(listener, stopped, handle), unix.Close(listener), stopped.Close()); err != nil {
			t.Errorf("powercut: %v", err)
		}
	})
	t.Cleanup(func() {
		_ = stop.Close() // nothing was written
		server.Wait()
	})
}

func installFilter() (listener int, _ error) {
	filter := []unix.SockFilter{
		{Code: unix.BPF_LD | unix.BPF_W | unix.BPF_ABS}, // the number of the system call
		{Code: unix.BPF_JMP | unix.BPF_JEQ | unix.BPF_K, K: unix.SYS_FSYNC, Jt: 2},
		{Code: unix.BPF_JMP | unix.BPF_JEQ | unix.BPF_K, K: unix.SYS_FDATASYNC, Jt: 1},
		{Code: unix.BPF_RET | unix.BPF_K, K: unix.SECCOMP_RET_ALLOW},
		{Code: unix.BPF_RET | unix.BPF_K, K: unix.SECCOMP_RET_USER_NOTIF},
	}
	if err := unix.Prctl(unix.PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0); err != nil {
		return 0, err
	}
	// Without the second flag, a signal of Go's scheduler would make one sync arrive twice.
	const flags = unix.SECCOMP_FILTER_FLAG_NEW_LISTENER | unix.SECCOMP_FILTER_FLAG_WAIT_KILLABLE_RECV
	program := unix.SockFprog{Len: uint16(len(filter)), Filter: &filter[0]}
	fd, _, errno := unix.Syscall(unix.SYS_SECCOMP, unix.SECCOMP_SET_MODE_FILTER, flags, uintptr(unsafe.Pointer(&program)))
	if errno != 0 {
		return 0, errno
	}
	return int(fd), nil
}

// serve answers syncs until the other end of the pipe stopped is closed.
func serve(listener int, stopped *os.File, handle func(path string) error) error {
	for {
		ready := []unix.PollFd{{Fd: int32(listener), Events: unix.POLLIN}, {Fd: int32(stopped.Fd())}}
		_, err := unix.Poll(ready, -1)
		if ready[1].Revents != 0 {
			return nil
		}
		if err == nil {
			err = answer(listener, handle)
		}
		// ENOENT means that a signal has interrupted the sync. It will come again.
		if err != nil && err != unix.EINTR && err != unix.ENOENT {
			return err
		}
	}
}

func answer(listener int, handle func(path string) error) error {
	var in request
	if err := ioctl(listener, unix.SECCOMP_IOCTL_NOTIF_RECV, unsafe.Pointer(&in)); err != nil {
		return err
	}
	out := response{id: in.id}
	path, err := os.Readlink(fmt.Sprint("/proc/self/fd/", in.args[0]))
	if err != nil || handle(path) != nil {
		out.errno = -int32(unix.EIO)
	}
	for {
		if err := ioctl(listener, unix.SECCOMP_IOCTL_NOTIF_SEND, unsafe.Pointer(&out)); err != unix.EINTR {
			return err
		}
	}
}

func ioctl(fd int, operation uintptr, argument unsafe.Pointer) error {
	if _, _, errno := unix.Syscall(unix.SYS_IOCTL, uintptr(fd), operation, uintptr(argument)); errno != 0 {
		return errno
	}
	return nil
}
