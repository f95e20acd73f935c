package replica

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"runtime"
	"sync"
	"time"

	"example.org/hotline/hotline/timing"
)

// errStalled is the error with which a member stops after a disk write has timed out.
var errStalled = errors.New("disk write stalled")

// memberStopper lets the storage code, which Raft calls, stop the member after a fatal failure.
type memberStopper struct {
	// trip stops the member with the given error. Only the first call counts, and no call blocks.
	trip func(error)
	// dispensable is Config.Dispensable. log must be set with it.
	dispensable func(context.Context) bool
	log         *slog.Logger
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
	writing, ended := context.WithCancel(context.Background())
	var stalled sync.WaitGroup
	defer stalled.Wait()
	defer ended()

	p := &watchdog{left: watchParts, part: timeout / watchParts, onStall: func() {
		stall := fmt.Errorf("%w: %s took longer than %v, check the disk of this node", errStalled, operation, timeout)
		if s.dispensable == nil {
			s.trip(stall)
			return
		}
		stalled.Go(func() { s.stopWhenDispensable(writing, stall) })
	}}
	p.startTimer()
	defer p.stopTimer()
	return write()
}

// stopWhenDispensable stops the member as soon as the others can go on without it, unless the write
// ends first. Until then a stop would only turn a pause into an outage.
func (s *memberStopper) stopWhenDispensable(writing context.Context, stall error) {
	for told := false; ; told = true {
		dispensable := s.dispensable(writing)
		switch {
		case writing.Err() != nil && told:
			s.log.Info("the slow write has ended")
			return
		case writing.Err() != nil:
			return
		case dispensable:
			s.trip(stall)
			return
		case !told:
			s.log.Warn("this node waits for its disk, because no other node could take over", "why", stall)
		}
		timing.SleepToSecond(writing)
	}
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
