package console

import (
	"sync"
	"time"
)

// idleLock makes the console ask for the passphrase again after a time without a signature. The key
// stays in memory, because the connection needs it: the lock protects an unattended desk, not the
// machine's memory.
//
// Each convention has its own key, so a passphrase or PIN opens the lock for that convention only.
type idleLock struct {
	after time.Duration
	now   func() time.Time

	mu   sync.Mutex
	used time.Time
	open map[string]bool // whether the key is unlocked, by convention name
}

func newIdleLock(after time.Duration, now func() time.Time) *idleLock {
	return &idleLock{after: after, now: now, used: now(), open: map[string]bool{}}
}

// isLocked reports whether every signature needs a passphrase.
func (l *idleLock) isLocked() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.lockIfIdle()
	return len(l.open) == 0
}

// isLockedForConvention reports whether signing under a convention needs the passphrase.
func (l *idleLock) isLockedForConvention(conventionName string) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.lockIfIdle()
	return !l.open[conventionName]
}

// unlockForConvention allows signing under a convention without the passphrase, and restarts the
// idle time.
func (l *idleLock) unlockForConvention(conventionName string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.lockIfIdle()
	l.used, l.open[conventionName] = l.now(), true
}

func (l *idleLock) lockAllConventions() {
	l.mu.Lock()
	defer l.mu.Unlock()
	clear(l.open)
}

// lockIfIdle closes a lock that has been idle for too long. The caller holds mu.
func (l *idleLock) lockIfIdle() {
	if l.now().Sub(l.used) >= l.after {
		clear(l.open)
	}
}
