package auth

import (
	"sync"
	"time"

	"example.org/hotline/hotline/timing"
)

// IdleLock makes the console ask for the passphrase again after a time without a change. The key
// stays in memory, because the connection needs it: the lock protects an unattended desk, not the
// machine's memory.
//
// Each convention has its own key, so a passphrase or PIN opens the lock for that convention only.
type IdleLock struct {
	after time.Duration
	now   func() time.Time

	mu   sync.Mutex
	used time.Time
	open map[string]bool // whether the key is unlocked, by convention name
	// marks close the lock from outside, by convention name.
	marks map[string]Mark
	// lockings counts how often the lock has closed.
	lockings uint64
}

// Mark is what the command "hotline lock" removes.
type Mark interface {
	Renew() error
	IsRemoved() bool
}

// NewIdleLock returns a lock that closes after a time without a change. It starts closed.
func NewIdleLock(after time.Duration, now func() time.Time) *IdleLock {
	return &IdleLock{after: after, now: now, used: now(), open: map[string]bool{},
		marks: map[string]Mark{}}
}

// Follow makes the lock close when the mark of an unlocked convention is removed.
func (l *IdleLock) Follow(conventionName string, mark Mark) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.marks[conventionName] = mark
}

// IsLocked reports whether every signature needs a passphrase.
func (l *IdleLock) IsLocked() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.lockIfDue()
	return len(l.open) == 0
}

// IsLockedForConvention reports whether signing under a convention needs the passphrase.
func (l *IdleLock) IsLockedForConvention(conventionName string) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.lockIfDue()
	return !l.open[conventionName]
}

// UnlockForConvention allows signing under a convention without the passphrase, and restarts the
// idle time.
func (l *IdleLock) UnlockForConvention(conventionName string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.lockIfDue()
	if mark := l.marks[conventionName]; mark != nil && !l.open[conventionName] {
		_ = mark.Renew() // an officer must be able to sign, and hotline lock reports this fault itself
	}
	l.used, l.open[conventionName] = l.now(), true
}

// LockAllConventions makes the next signature ask for the passphrase.
func (l *IdleLock) LockAllConventions() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.lock()
}

// Lockings returns how often the desk has been locked, by the officer or by itself.
func (l *IdleLock) Lockings() uint64 {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.lockIfDue()
	return l.lockings
}

func (l *IdleLock) lock() {
	clear(l.open)
	l.lockings++
}

// lockIfDue closes a lock that has been idle for too long, or has lost a mark. The caller holds mu.
func (l *IdleLock) lockIfDue() {
	due := len(l.open) > 0 && timing.Between(l.used, l.now()) >= l.after
	for name, mark := range l.marks {
		due = due || l.open[name] && mark.IsRemoved()
	}
	if due {
		l.lock()
	}
}
