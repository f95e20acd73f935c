package replica

import (
	"errors"
	"fmt"
	"runtime"
	"sync"
	"time"
)

// errStalled is the cause of Stop after a disk write timed out.
var errStalled = errors.New("disk write stalled")

// breaker reports fatal failures in the storage layer below Raft.
type breaker struct {
	// trip reports the first failure; later ones are ignored. It never blocks.
	trip func(error)
}

// abort reports err and exits the calling goroutine, which runs Raft's deferred clean-up. On such
// an error (a lost vote or term, an unreadable committed entry) Raft would otherwise panic, and end
// the process before Stop could give the reason. This is also why Open starts Raft on a separate
// goroutine.
func (b *breaker) abort(err error) {
	b.trip(err)
	runtime.Goexit()
}

// runWithTimeout runs one disk write, and trips the breaker if it takes longer than bound; the
// write itself cannot be interrupted. Without this, a leader with a stalled disk would lead
// forever, since its heartbeats continue.
func (b *breaker) runWithTimeout(what string, bound time.Duration, write func() error) error {
	p := &watchdog{left: watchParts, part: bound / watchParts, over: func() {
		b.trip(fmt.Errorf("%w: %s took longer than %v, check the disk of this node", errStalled, what, bound))
	}}
	p.begin()
	defer p.end()
	return write()
}

// watchParts is the number of consecutive timers that a write's timeout is split into.
const watchParts = 8

// watchdog calls over once watchParts consecutive timers have expired. A process that was suspended
// finds only one of them expired when it resumes, so the pause is not mistaken for a stalled disk.
type watchdog struct {
	part time.Duration
	over func()

	mu    sync.Mutex
	left  int // remaining parts; 0: the time is over, or the write has ended
	timer *time.Timer
}

func (p *watchdog) begin() {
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
		p.over()
		return
	}
	p.timer.Reset(p.part)
}

func (p *watchdog) end() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.left = 0
	p.timer.Stop()
}
