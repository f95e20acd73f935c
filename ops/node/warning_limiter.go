package node

import (
	"sync"

	"example.org/hotline/hotline"
)

// warningInterval is the minimum time, in milliseconds, between two logged warnings about refused
// statements from one source. The metrics count every refusal.
const warningInterval hotline.Time = 1000

// warningLimiter rate-limits warnings about refused statements for each source. The zero value is
// ready to use.
type warningLimiter struct {
	mu   sync.Mutex
	last map[string]hotline.Time
}

// allow reports whether to log a warning about this source now.
func (r *warningLimiter) allow(from string, now hotline.Time) (shouldLog bool) {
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
