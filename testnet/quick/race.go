//go:build race

package quick

import (
	"os"
	"runtime"
)

// In Go 1.26 all timers of a testing/synctest bubble share one context of the race detector, which
// crashes if two processors fire timers at once. The detector judges by synchronisation and not by
// timing, so it also finds races on one processor.
func init() {
	if os.Getenv("GOMAXPROCS") == "" {
		runtime.GOMAXPROCS(1)
	}
}
