package replica

import (
	"errors"
	"fmt"
	"runtime"
	"sync"
	"time"
)

// errStalled is the error with which a member stops after a disk write has timed out.
var errStalled = errors.New("disk write stalled")

// memberStopper lets the storage code, which Raft calls, stop the member after a fatal failure.
type memberStopper struct {
	// trip stops the member with the given error. Only the first call counts, and no call blocks.
	trip func(error)
}

// abort reports err and exits the calling goroutine, which runs Raft's deferred clean-up. On such
// an error (a lost vote or term, an unreadable committed entry) Raft would otherwise panic, and end
// the process before Stop could give the reason. This is also why Open starts Raft on a separate
// goroutine.
func (s *memberStopper) abort(err error) {
	s.trip(err)
	runtime.Goexit()
}

// stopIfWriteStalls runs one disk write, and stops the member if the write exceeds the timeout; the
// write itself cannot be interrupted. Otherwise a leader with a stalled disk would lead forever,
// since its heartbeats continue.
func (s *memberStopper) stopIfWriteStalls(operation string, timeout time.Duration, write func() error) error {
	p := &watchdog{left: watchParts, part: timeout / watchParts, onStall: func() {
		s.trip(fmt.Errorf("%w: %s took longer than %v, check the disk of this node", errStalled, operation, timeout))
	}}
	p.startTimer()
	defer p.stopTimer()
	return write()
}

// watchParts is the number of consecutive timers that a write's timeout is split into.
const watchParts = 8

// watchdog times one disk write with a series of short timers, and reports a stall when all have
// expired. A process that was suspended finds only one of them expired when it resumes, so the
// pause is not mistaken for a stalled disk.
type watchdog struct {
	part    time.Duration
	onStall func()

	mu    sync.Mutex
	left  int // timers yet to expire; 0 after a stall or the end of the write
	timer *time.Timer
}

func (p *watchdog) startTimer() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.timer = time.AfterFunc(p.part, p.onTimer)
}

func (p *watchdog) onTimer() {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.left == 0 {
		return
	}
	if p.left--; p.left == 0 {
		p.onStall()
		return
	}
	p.timer.Reset(p.part)
}

func (p *watchdog) stopTimer() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.left = 0
	p.timer.Stop()
}
