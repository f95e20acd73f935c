package node

import (
	"os"
	"runtime"
	"runtime/debug"
	runtimemetrics "runtime/metrics"
	"time"
)

// mostMemory bounds the memory that Go holds, as long as the live data is less than half of it. A
// node with hundreds of open lines reaches this bound, and then collects its garbage earlier.
const mostMemory = 92 << 20

// A node uses one processor while its work fills less than calmShare of one, and all from
// crowdedShare on. With several, Go wakes a second processor for each goroutine that becomes ready.
// A delivery is a row of short steps, and each such wake-up takes longer than its step.
const (
	calmShare    = 0.5
	crowdedShare = 0.75
)

// Tune sets the bound of the memory and the number of processors for the process of an open node,
// anew after each garbage collection. It first gives back the memory of the start: each key file
// takes 64 MiB. The environment variables GOMEMLIMIT and GOMAXPROCS have priority.
func Tune() {
	debug.FreeOSMemory()
	// the next collection finds the new pointer without a user
	runtime.AddCleanup(new(*int), tune, thisMoment())
}

// TuneMemory is Tune.
//
// Deprecated: call Tune.
func TuneMemory() { Tune() }

// moment is a time in the life of the process, with the processor time used by then.
type moment struct {
	at   time.Time
	busy float64 // seconds
}

func thisMoment() moment {
	sample := []runtimemetrics.Sample{{Name: "/cpu/classes/total:cpu-seconds"}, {Name: "/cpu/classes/idle:cpu-seconds"}}
	runtimemetrics.Read(sample)
	return moment{time.Now(), sample[0].Value.Float64() - sample[1].Value.Float64()}
}

// tune chooses by the work since the last collection and by the live data, and runs again after the
// next one.
func tune(last moment) {
	now := thisMoment()
	if os.Getenv("GOMEMLIMIT") == "" {
		live := []runtimemetrics.Sample{{Name: "/gc/heap/live:bytes"}}
		runtimemetrics.Read(live)
		debug.SetMemoryLimit(max(mostMemory, 2*int64(live[0].Value.Uint64())))
	}
	if os.Getenv("GOMAXPROCS") == "" {
		setProcessors((now.busy - last.busy) / now.at.Sub(last.at).Seconds())
	}
	runtime.AddCleanup(new(*int), tune, now)
}

// setProcessors sets the number of processors for a load, in parts of one processor. Between the
// two bounds the number stays.
func setProcessors(load float64) {
	switch {
	case load < calmShare:
		runtime.GOMAXPROCS(1)
	case load > crowdedShare:
		runtime.SetDefaultGOMAXPROCS()
	}
}
