package node

import (
	"sync"

	"example.org/hotline/hotline"
)

// warningInterval is the shortest time, in milliseconds, between two warnings about refused
// statements of one sender. The metric counts all refusals.
const warningInterval hotline.Time = 1000

// refusals holds the time of the last warning about each sender: a party, or the way of an
// envelope.
type warningLimiter struct {
	mu   sync.Mutex
	last map[string]hotline.Time
}

// allow reports whether a refusal deserves a warning in the daemon's log.
func (r *warningLimiter) allow(from string, now hotline.Time) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	if last, ok := r.last[from]; ok && now >= last && now < last+warningInterval {
		return false
	}
	if r.last == nil {
		r.last = map[string]hotline.Time{}
	}
	r.last[from] = now
	return true
}
