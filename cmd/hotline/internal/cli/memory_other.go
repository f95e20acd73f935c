//go:build !linux

package cli

// protectMemory does nothing: it is implemented only for Linux, where a process can hide its memory
// from others of the same user.
func protectMemory() {}
