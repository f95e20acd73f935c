package console

import (
	"sync"
	"time"
)

// lock makes the console ask for the passphrase again after a time without a signature. The key
// stays in memory, because the connection needs it: the lock protects an unattended desk, not the
// machine's memory.
//
// Each convention has its own key, so a passphrase or PIN opens the lock for that convention only.
type lock struct {
	after time.Duration
	now   func() time.Time

	mu   sync.Mutex
	used time.Time
	open map[string]bool // whether the key is unlocked, by convention name
}

func newLock(after time.Duration, now func() time.Time) *lock {
	return &lock{after: after, now: now, used: now(), open: map[string]bool{}}
}

// isClosed reports whether every signature needs a passphrase.
func (l *lock) isClosed() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.expire()
	return len(l.open) == 0
}

// isClosedFor reports whether a signature for an instrument needs its passphrase.
func (l *lock) isClosedFor(instrument string) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.expire()
	return !l.open[instrument]
}

// use opens the lock for an instrument, and restarts the idle time.
func (l *lock) use(instrument string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.expire()
	l.used, l.open[instrument] = l.now(), true
}

func (l *lock) close() {
	l.mu.Lock()
	defer l.mu.Unlock()
	clear(l.open)
}

// expire closes a lock that has been idle for too long. The caller holds mu.
func (l *lock) expire() {
	if l.now().Sub(l.used) >= l.after {
		clear(l.open)
	}
}
