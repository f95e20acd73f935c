package replica

import (
	"errors"
	"fmt"
	"runtime"
	"sync"
	"time"
)

// errStalled is the cause of Stop after a write without an answer from the disk.
var errStalled = errors.New("disk write stalled")

// breaker reports failures in the code below Raft after which the process must stop.
type breaker struct {
	// trip reports the first failure; later ones are ignored. It never blocks.
	trip func(error)
}

// abort reports err and ends the calling goroutine. After such an error (a lost vote or term, an
// unreadable committed entry) Raft would panic and end the process before Stop could give the
// reason. The end of the goroutine runs Raft's deferred clean-up. Open runs Raft's start on a
// goroutine of its own for the same reason.
func (b *breaker) abort(err error) {
	b.trip(err)
	runtime.Goexit()
}

// watch runs one write to disk, and trips the breaker if the write takes longer than bound; the
// write itself cannot be interrupted. Without watch a leader with a stalled disk would lead for
// ever, since its heartbeats continue.
func (b *breaker) watch(what string, bound time.Duration, write func() error) error {
	p := &watchdog{left: watchParts, part: bound / watchParts, over: func() {
		b.trip(fmt.Errorf("%w: %s took longer than %v, check the disk of this node", errStalled, what, bound))
	}}
	p.begin()
	defer p.end()
	return write()
}

// watchParts is the number of parts into which the time of a write is divided.
const watchParts = 8

// watchdog calls over after watchParts parts of the time, counted one after the other. A suspended
// process finds only one part over when it continues: its disk had no time to answer.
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
	p.timer = time.AfterFunc(p.part, p.passed)
}

func (p *watchdog) passed() {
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
