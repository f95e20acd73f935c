package cli

import "golang.org/x/sys/unix"

// protectMemory keeps other processes of the same user from reading this process's memory, and
// disables core dumps. The call fails only if the kernel lacks the feature.
func protectMemory() { _ = unix.Prctl(unix.PR_SET_DUMPABLE, 0, 0, 0, 0) }
