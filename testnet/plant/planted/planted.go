// Package planted switches one planted fault on. The tool plant copies this file into the overlay,
// where every package can import it, and wraps the place of each fault in one of its functions.
package planted

import (
	"cmp"
	"os"
	"strconv"
	"sync/atomic"
)

// The environment variables by which the tool steers a test program.
const (
	// FaultVariable holds the number of the fault to switch on. Numbers begin at 1.
	FaultVariable = "HOTLINE_PLANTED_FAULT"
	// TraceVariable names a file. It receives the number of each fault that would have changed the
	// run.
	TraceVariable = "HOTLINE_PLANTED_TRACE"
)

// MaxFaults limits the numbers of faults.
const MaxFaults = 1 << 16

var (
	active, _ = strconv.Atoi(os.Getenv(FaultVariable))
	trace, _  = os.OpenFile(os.Getenv(TraceVariable), os.O_WRONLY|os.O_APPEND, 0)
	traced    [MaxFaults]atomic.Bool
)

// On reports whether the fault is switched on. Call it only where the fault makes a difference.
func On(fault int) bool {
	if trace != nil && !traced[fault].Load() {
		traced[fault].Store(true)
		_, _ = trace.WriteString(strconv.Itoa(fault) + "\n") // a lost line can only make a fault survive
	}
	return fault == active
}

// Negate returns the condition, or with the fault its opposite.
func Negate(fault int, condition bool) bool { return condition != On(fault) }

// Check returns whether a check has failed. With the fault it never fails.
func Check(fault int, failed bool) bool { return failed && !On(fault) }

// Call calls f. With the fault it only reports success.
func Call(fault int, f func() error) error {
	if On(fault) {
		return nil
	}
	return f()
}

// Less is a < b, and with the fault a <= b.
func Less[T cmp.Ordered](fault int, a, b T) bool { return a < b || a == b && On(fault) }

// AtMost is a <= b, and with the fault a < b.
func AtMost[T cmp.Ordered](fault int, a, b T) bool { return a < b || a == b && !On(fault) }

// Greater is a > b, and with the fault a >= b.
func Greater[T cmp.Ordered](fault int, a, b T) bool { return Less(fault, b, a) }

// AtLeast is a >= b, and with the fault a > b.
func AtLeast[T cmp.Ordered](fault int, a, b T) bool { return AtMost(fault, b, a) }
