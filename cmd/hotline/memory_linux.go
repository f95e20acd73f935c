package main

import "golang.org/x/sys/unix"

// protectMemory keeps other processes of the same user from reading this process's memory, and its
// memory out of core files.
// fails only on a kernel without it
func protectMemory() { _ = unix.Prctl(unix.PR_SET_DUMPABLE, 0, 0, 0, 0) }
