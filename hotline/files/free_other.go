//go:build !linux

package files

// Space returns zeros, because disk space is unknown on this system.
func Space(string) (free, size uint64) { return 0, 0 }
