package group

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"example.org/hotline/hotline/timing"
)

// maxMissed is the number of ticks, one a second, after which a loop stands still. A loop's
// requests to its group time out well before that.
const maxMissed = 30

// PulseHook is called at each turn of a loop. A test blocks in it to freeze that loop.
type PulseHook func(loop string)

// PulseMonitor notices that a loop of the node stands still, whatever the cause. Each loop that a
// guarantee needs shows that it turns. One that does not for 30 ticks makes the node stuck.
//
// The monitor counts its own ticks, and reads no clock. So a machine that was suspended, or whose
// clock has jumped, has missed one tick and is not stuck.
//
// Nor does the wait for a slow write to Raft's log count. A restart would not help, and that write
// has its own timeout, disk_wait.
//
// The zero value is ready for concurrent use.
type PulseMonitor struct {
	Hook PulseHook
	Disk DiskPulse

	mu    sync.Mutex
	loops map[*Loop]bool
}

// Loop is the sign of life of one loop.
type Loop struct {
	monitor *PulseMonitor
	name    string
	missed  atomic.Int32 // ticks since the last turn, or waiting
}

const waiting = -1

// Watch begins to watch a loop. Technicians read the name. Call End when the loop returns.
func (m *PulseMonitor) Watch(name string) *Loop {
	l := &Loop{monitor: m, name: name}
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.loops == nil {
		m.loops = map[*Loop]bool{}
	}
	m.loops[l] = true
	return l
}

// End stops watching the loop.
func (l *Loop) End() {
	l.monitor.mu.Lock()
	defer l.monitor.mu.Unlock()
	delete(l.monitor.loops, l)
}

// Turn shows that the loop begins another round.
func (l *Loop) Turn() {
	l.missed.Store(0)
	if l.monitor.Hook != nil {
		l.monitor.Hook(l.name)
	}
}

// Wait excuses the loop until its next turn. Call it before a wait that may rightly be long.
func (l *Loop) Wait() { l.missed.Store(waiting) }

// Run counts ticks until ctx ends.
func (m *PulseMonitor) Run(ctx context.Context) {
	for timing.SleepToSecond(ctx) {
		if m.Disk.tick() {
			continue
		}
		m.mu.Lock()
		for l := range m.loops {
			if n := l.missed.Load(); n != waiting && n < maxMissed {
				l.missed.CompareAndSwap(n, n+1)
			}
		}
		m.mu.Unlock()
	}
}

// Stuck returns an error that names the loops which stand still, or nil if all turn.
func (m *PulseMonitor) Stuck() error {
	m.mu.Lock()
	defer m.mu.Unlock()
	var names []string
	for l := range m.loops {
		if l.missed.Load() == maxMissed {
			names = append(names, l.name)
		}
	}
	if len(names) == 0 {
		return nil
	}
	slices.Sort(names)
	return fmt.Errorf("this work stands still: %s", strings.Join(slices.Compact(names), "; "))
}
