package page

import (
	"errors"
	"net/http"

	"example.org/hotline/hotline"
)

// A service that limits a sender's rate gives its next free place to whichever request comes first.
// So while Deliver retries a page that the service has answered with 429, less urgent pages leave
// that channel alone.

// errStandsBack says nothing new about the channel: the 429 has done that.
var errStandsBack = notReachedError{errors.New("not sent, because a more urgent page waits for the " +
	"service's rate limit: exempt the nodes from that limit")}

// noteRateLimit records whether n waits for the service's limit after this attempt.
func (l *channelState) noteRateLimit(n *Notice, a *Attempt) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if answeredWith(a.Err, []int{http.StatusTooManyRequests}) {
		l.limited[n] = true
	} else if a.Result != hotline.PageBusy { // then the service was not asked
		delete(l.limited, n)
	}
}

// forgetRateLimits lets lesser pages pass, because n is tried no more.
func (p *Pager) forgetRateLimits(n *Notice) {
	for _, l := range p.channels {
		l.mu.Lock()
		delete(l.limited, n)
		l.mu.Unlock()
	}
}

// mustStandBack reports whether a more urgent page than n waits for the service's limit.
func (l *channelState) mustStandBack(n *Notice) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	for waiting := range l.limited {
		if waiting.outranks(n) {
			return true
		}
	}
	return false
}
