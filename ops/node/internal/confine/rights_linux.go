//go:build amd64 || arm64

package confine

import (
	"errors"
	"fmt"
	"os"
	"runtime"
	"runtime/debug"
	"slices"
	"strconv"

	seccomp "github.com/elastic/go-seccomp-bpf"
	"golang.org/x/sys/unix"
)

// thisProgram names the running program even after an upgrade has replaced its file.
func thisProgram() (string, error) { return "/proc/self/exe", nil }

// allowedCalls are what Go's runtime needs to compute, and to use the descriptors that it has. None
// of them opens anything, or names another process.
var allowedCalls = []string{
	"read", "write", "close", "exit", "exit_group", "restart_syscall",
	"mmap", "munmap", "mprotect", "madvise", "brk",
	"futex", "sched_yield", "nanosleep", "clock_nanosleep", "clock_gettime",
	"epoll_create1", "epoll_ctl", "epoll_pwait", "eventfd2",
	"rt_sigaction", "rt_sigprocmask", "rt_sigreturn", "sigaltstack",
	"getpid", "getppid", "gettid", "getrandom", "set_robust_list", "rseq",
}

// giveUpRights confines all threads of the process for good. Each step is tried even if an earlier
// one has failed.
func giveUpRights() error {
	// The node asks to be killed last when memory runs out, and a child inherits that. Without
	// /proc it stays so, and its own limit still holds.
	_ = os.WriteFile("/proc/self/oom_score_adj", []byte("1000"), 0)
	_, _ = unix.FcntlInt(0, unix.F_SETPIPE_SZ, 1<<20) // only for speed
	return errors.Join(closeInherited(), limitMemory(), filterCalls())
}

// closeInherited closes descriptors that the node got from its own parent, such as one for a
// passphrase. Go marks all of its own as close-on-exec.
func closeInherited() error {
	list, err := os.ReadDir("/proc/self/fd")
	for _, entry := range list {
		fd, _ := strconv.Atoi(entry.Name())
		if flags, err := unix.FcntlInt(uintptr(fd), unix.F_GETFD, 0); fd > 2 && err == nil && flags&unix.FD_CLOEXEC == 0 {
			unix.Close(fd)
		}
	}
	return err
}

func limitMemory() error {
	if detectsRaces() {
		return nil // the race detector maps many times the limit
	}
	// Go reserves far more addresses than it uses, so the limit is on writable memory.
	return errors.Join(unix.Setrlimit(unix.RLIMIT_DATA, &unix.Rlimit{Cur: maxMemory, Max: maxMemory}),
		unix.Setrlimit(unix.RLIMIT_CORE, new(unix.Rlimit)))
}

func detectsRaces() bool {
	info, ok := debug.ReadBuildInfo()
	return ok && slices.Contains(info.Settings, debug.BuildSetting{Key: "-race", Value: "true"})
}

func filterCalls() error {
	runtime.LockOSThread() // the filter needs no_new_privs on the thread that loads it
	defer runtime.UnlockOSThread()
	only := func(name string, argument uint32, op seccomp.Operation, value uint64) seccomp.NameWithConditions {
		return seccomp.NameWithConditions{Name: name,
			Conditions: seccomp.ArgumentConditions{{Argument: argument, Operation: op, Value: value}}}
	}
	// With ENOSYS the C library falls back from clone3, whose flags no filter can read, to clone.
	const refuse = seccomp.ActionErrno | seccomp.Action(unix.ENOSYS)
	err := seccomp.LoadFilter(seccomp.Filter{NoNewPrivs: true, Flag: seccomp.FilterFlagTSync, Policy: seccomp.Policy{
		DefaultAction: seccomp.ActionErrno,
		Syscalls: []seccomp.SyscallGroup{
			{Action: seccomp.ActionAllow, Names: allowedCalls, NamesWithCondtions: []seccomp.NameWithConditions{
				only("clone", 0, seccomp.BitsSet, unix.CLONE_THREAD),
				only("tgkill", 0, seccomp.Equal, uint64(os.Getpid())),
			}},
			{Action: refuse, Names: []string{"clone3"}},
		}}})
	if err != nil {
		return fmt.Errorf("%w: allow the system call seccomp, as the packaged service does", err)
	}
	return nil
}
