package group

import (
	"context"
	"sync"
	"time"

	"example.org/hotline/hotline/timing"
)

const (
	// A write that lasts slowTicks has taken more than three seconds. A command may wait for two or
	// three writes, so it then comes close to its timeout.
	slowTicks = 4
	// quickTicks is the most that a quick write lasts. It is well below slowTicks, so that nodes on
	// the same slow storage do not seem quicker than each other.
	quickTicks = 1
	// retestPause is the time between two tests of a disk that is not quick.
	retestPause = 10 * time.Second
)

// DiskPulse times the synced writes of Raft's log, in the ticks of its PulseMonitor. It is safe for
// concurrent use, but only one write may be under way.
type DiskPulse struct {
	mu      sync.Mutex
	now     int // ticks so far
	writing bool
	began   int // the tick at which the write under way began
	last    int // ticks that the last write or test took
}

// BeginWrite implements replica.Config.BeginWrite.
func (d *DiskPulse) BeginWrite() (end func()) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.writing = true
	d.began = d.now
	return func() {
		d.mu.Lock()
		defer d.mu.Unlock()
		d.writing = false
		d.last = d.now - d.began
	}
}

// tick counts a tick, and reports whether a slow write is under way.
func (d *DiskPulse) tick() (inSlowWrite bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.now++
	return d.isInSlowWrite()
}

func (d *DiskPulse) isInSlowWrite() bool { return d.writing && d.now-d.began >= slowTicks }

func (d *DiskPulse) ticksPerWrite() int {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.writing {
		return max(d.last, d.now-d.began)
	}
	return d.last
}

// Slow reports whether the last write, or the one under way, has taken more than three seconds.
func (d *DiskPulse) Slow() bool { return d.ticksPerWrite() >= slowTicks }

// Stalled reports whether the write under way has taken more than three seconds.
func (d *DiskPulse) Stalled() bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.isInSlowWrite()
}

// Quick reports whether neither the last write nor the one under way has come near to being slow.
func (d *DiskPulse) Quick() bool { return d.ticksPerWrite() <= quickTicks }

// Retest times testWrite whenever the disk is not quick, until ctx ends. A quiet group may write
// nothing for a long time, and would not notice that the disk has recovered.
func (d *DiskPulse) Retest(ctx context.Context, testWrite func() error) {
	for timing.Sleep(ctx, retestPause) {
		if d.Quick() {
			continue
		}
		d.mu.Lock()
		began := d.now
		d.mu.Unlock()
		if testWrite() == nil {
			d.mu.Lock()
			d.last = min(d.last, d.now-began)
			d.mu.Unlock()
		}
	}
}
