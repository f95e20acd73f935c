package transport

import (
	"context"
	"net"
	"net/url"
	"sync"
	"time"
)

const (
	// firstPause follows the first refused login, and doubles with each further one.
	firstPause   = 2 * time.Minute
	maxDoublings = 8
	// trialWait is how long other dials wait for the answer to a login that may be wrong. A proxy
	// refuses a login at once, but may be silent for a minute about a server that is down.
	trialWait = 2 * time.Second
)

// accounts holds an entry for each configured login. It belongs to the process, because the proxy
// counts the failures of all its dialers together, and a desk makes a new one for each connection.
var accounts = struct {
	sync.Mutex
	byURL map[string]*proxyAccount
}{byURL: map[string]*proxyAccount{}}

func accountOf(proxy *url.URL) *proxyAccount {
	accounts.Lock()
	defer accounts.Unlock()
	key := proxy.String()
	if accounts.byURL[key] == nil {
		accounts.byURL[key] = newAccount()
	}
	return accounts.byURL[key]
}

// proxyAccount limits the failed logins of one user and password at one proxy.
type proxyAccount struct {
	trial chan struct{} // held by the one dial that tries a login which may be wrong

	mu        sync.Mutex
	accepted  bool         // the last login was not refused
	refusal   *TunnelError // the last refusal; nil once a login has opened a tunnel
	refusedAt time.Time
	doublings int
}

func newAccount() *proxyAccount { return &proxyAccount{trial: make(chan struct{}, 1)} }

// logIn calls connect, unless the login was refused a short time ago. While the login may be wrong,
// one call goes first: a node that starts dials all its peers at once.
func (a *proxyAccount) logIn(ctx context.Context, maxPause time.Duration,
	connect func() (net.Conn, *TunnelError)) (net.Conn, *TunnelError) {
	select {
	case a.trial <- struct{}{}:
	case <-ctx.Done():
		return nil, &TunnelError{Reason: TunnelFailed, err: ctx.Err()}
	}
	release := sync.OnceFunc(func() { <-a.trial })
	defer release()
	accepted, refusal := a.state(maxPause)
	switch {
	case refusal != nil:
		return nil, refusal
	case accepted:
		release()
	default:
		defer time.AfterFunc(trialWait, func() { a.presumeAccepted(maxPause); release() }).Stop()
	}
	conn, err := connect()
	a.record(err)
	return conn, err
}

// state returns whether the login may be used freely, and the refusal whose pause still lasts.
func (a *proxyAccount) state(maxPause time.Duration) (accepted bool, refusal *TunnelError) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.isPaused(maxPause) {
		return false, a.refusal
	}
	return a.accepted, nil
}

func (a *proxyAccount) isPaused(maxPause time.Duration) bool {
	return a.refusal != nil && time.Since(a.refusedAt) < min(firstPause<<a.doublings, maxPause)
}

func (a *proxyAccount) presumeAccepted(maxPause time.Duration) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.accepted = !a.isPaused(maxPause)
}

func (a *proxyAccount) record(err *TunnelError) {
	a.mu.Lock()
	defer a.mu.Unlock()
	switch {
	case err == nil:
		a.accepted, a.refusal, a.doublings = true, nil, 0
	case err.Reason == TunnelLogin || err.Reason == TunnelNoBasic:
		// Dials that were under way together count as one refusal.
		if a.refusal != nil && time.Since(a.refusedAt) >= firstPause {
			a.doublings = min(a.doublings+1, maxDoublings)
		}
		a.accepted, a.refusal, a.refusedAt = false, err, time.Now()
	}
}
