package page

import (
	"errors"
	"maps"
	"net/http"
	"time"

	"example.org/hotline/hotline"
)

// A service that limits a sender's rate gives its next free place to whichever request comes first.
// So while Deliver retries a page that the service has answered with 429, less urgent pages leave
// that channel alone. So do repetitions for officers who have had their page.

// firstPageHold is how long repetitions stand back for a first page after its 429. It has an end,
// because the service may limit only that one address.
const firstPageHold = 2 * maxBackoff

// errStandsBack says nothing new about the channel: the 429 has done that.
var errStandsBack = notReachedError{errors.New("not sent, because a more urgent page waits for the " +
	"service's rate limit: exempt the nodes from that limit")}

// noteRateLimit records whether n waits for the service's limit after this attempt.
func (l *channelState) noteRateLimit(n *Notice, a *Attempt) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if answeredWith(a.Err, []int{http.StatusTooManyRequests}) {
		if l.limited[n] = true; n.Repeat == 0 {
			missed := *n
			missed.At = a.At
			l.missed[n.Key] = &missed
		}
	} else if a.Result != hotline.PageBusy { // then the service was not asked
		delete(l.limited, n)
		delete(l.missed, n.Key)
	}
}

// forgetRateLimits lets lesser pages pass, because n is tried no more.
func (p *Pager) forgetRateLimits(n *Notice) {
	for _, l := range p.currentChannels() {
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
	maps.DeleteFunc(l.missed, func(_ string, m *Notice) bool { return time.Since(m.At) >= firstPageHold })
	if n.Repeat > 0 && n.Event != Over && l.missed[n.Key] == nil {
		for _, missed := range l.missed {
			if !n.outranks(missed) {
				return true
			}
		}
	}
	return false
}
