// Package quick makes a test program trade memory for time. Tests import it for its effects: their
// temporary files lie in memory if the machine has room, and garbage is collected less often. The
// environment variables TMPDIR and GOGC take precedence, and benchmarks run without either effect.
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
