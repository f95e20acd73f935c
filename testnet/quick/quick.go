// Package quick makes a test program quick and repeatable. Tests import it for its effects: their
// temporary files lie in memory if the machine has room, garbage is collected less often, property
// tests have a fixed seed, and the race detector gets one processor. The environment variables
// TMPDIR, GOGC, RAPID_SEED and GOMAXPROCS take precedence. Benchmarks keep the disk and the usual
// garbage collection.
//
// Tests that measure the peak memory of a process must not import it.
package quick

import (
	"os"
	"runtime/debug"
	"slices"
	"strings"
)

// benchmarking reads the arguments itself, because flags are parsed only after initialisation.
var benchmarking = slices.ContainsFunc(os.Args, func(arg string) bool { return strings.HasPrefix(arg, "-test.bench") })

func init() {
	if !benchmarking && os.Getenv("GOGC") == "" {
		debug.SetGCPercent(400)
	}
}
