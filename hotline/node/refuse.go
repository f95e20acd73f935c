package node

import (
	"sync"

	"example.org/hotline/hotline"
)

// refusalSay is the shortest time, in milliseconds, between two warnings about refused statements
// of one sender. The metric counts all refusals.
const refusalSay hotline.Time = 1000

// refusals holds the time of the last warning about each sender: a party, or the way of an
// envelope.
type refusals struct {
	mu   sync.Mutex
	said map[string]hotline.Time
}

func newRefusals() *refusals { return &refusals{said: map[string]hotline.Time{}} }

// say reports whether a refusal deserves a warning in the daemon's log.
func (r *refusals) say(from string, now hotline.Time) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	if last, ok := r.said[from]; ok && now >= last && now < last+refusalSay {
		return false
	}
	r.said[from] = now
	return true
}
