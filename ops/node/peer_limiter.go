package node

import (
	"sync"

	"golang.org/x/time/rate"

	"example.org/hotline/hotline"
)

// peerLimiter limits the rate of documents or envelopes from each peer.
type peerLimiter struct {
	pace  rate.Limit
	burst int

	mu     sync.Mutex
	byPeer map[hotline.Party]*rate.Limiter
}

// allow reports whether a peer is within its rate limit, and if so counts one message (SPEC §9.5).
func (l *peerLimiter) allow(p hotline.Party) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.byPeer == nil {
		l.byPeer = map[hotline.Party]*rate.Limiter{}
	}
	if l.byPeer[p] == nil {
		l.byPeer[p] = rate.NewLimiter(l.pace, l.burst)
	}
	return l.byPeer[p].Allow()
}
