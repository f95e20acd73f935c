package audit

import "runtime/debug"

// Limits on the memory of an auditing process, for TuneMemory. Garbage may reach gcPercent of the
// live memory before a collection, as long as the whole stays below memoryLimit.
const (
	gcPercent   = 400
	memoryLimit = 112 << 20
)

// TuneMemory tunes this process's garbage collector for an audit, which allocates much and keeps
// little. The returned function restores the old settings.
func TuneMemory() (restore func()) {
	percent, limit := debug.SetGCPercent(gcPercent), debug.SetMemoryLimit(memoryLimit)
	return func() {
		debug.SetGCPercent(percent)
		debug.SetMemoryLimit(limit)
	}
}
