package node

import (
	"os"
	"runtime"
	"runtime/debug"
	runtimemetrics "runtime/metrics"
	"time"
)

// memoryLimit is the least soft memory limit of the Go runtime; the limit grows to twice the live
// heap. A node with hundreds of open lines reaches the limit, and then collects garbage more often.
// The runtime does not count the program's own pages, which are up to 40 MiB of a node's 128.
const memoryLimit = 84 << 20

// A node uses one CPU while its load is below lowLoad, and all of them above highLoad. With
// several, Go wakes another CPU for each goroutine that becomes runnable. A delivery is a chain of
// short steps, and each wake-up takes longer than the step.
const (
	lowLoad  = 0.5
	highLoad = 0.75
)

// Tune makes the process adjust its memory limit and GOMAXPROCS after each garbage collection. Call
// it once the node is open: it first releases the 64 MiB that decrypting a key file takes. The
// environment variables GOMEMLIMIT and GOMAXPROCS take precedence.
func Tune() {
	debug.FreeOSMemory()
	// The pointer is unreachable, so the cleanup runs after the next collection.
	runtime.AddCleanup(new(*int), tuneRuntime, sampleCPU())
}

// cpuSample is the CPU time that the process had used at some point.
type cpuSample struct {
	at   time.Time
	busy float64 // CPU time used so far, in seconds
}

func sampleCPU() cpuSample {
	sample := []runtimemetrics.Sample{{Name: "/cpu/classes/total:cpu-seconds"}, {Name: "/cpu/classes/idle:cpu-seconds"}}
	runtimemetrics.Read(sample)
	return cpuSample{time.Now(), sample[0].Value.Float64() - sample[1].Value.Float64()}
}

// tuneRuntime adjusts the runtime to the live heap and to the CPU load since the last collection,
// and schedules itself for the next one.
func tuneRuntime(last cpuSample) {
	now := sampleCPU()
	if os.Getenv("GOMEMLIMIT") == "" {
		live := []runtimemetrics.Sample{{Name: "/gc/heap/live:bytes"}}
		runtimemetrics.Read(live)
		debug.SetMemoryLimit(max(memoryLimit, 2*int64(live[0].Value.Uint64())))
	}
	if os.Getenv("GOMAXPROCS") == "" {
		adjustMaxProcs((now.busy - last.busy) / now.at.Sub(last.at).Seconds())
	}
	runtime.AddCleanup(new(*int), tuneRuntime, now)
}

// adjustMaxProcs sets GOMAXPROCS for a load, given in CPUs. Between the two thresholds it changes
// nothing.
func adjustMaxProcs(load float64) {
	switch {
	case load < lowLoad:
		runtime.GOMAXPROCS(1)
	case load > highLoad:
		runtime.SetDefaultGOMAXPROCS()
	}
}
