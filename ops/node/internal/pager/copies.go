package pager

import (
	"errors"
	"sync"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/ops/node/page"
)

// An attempt can fail and still disturb people, as when a service delivers a page but answers too
// late. Such attempts are limited, or an open page would ring for days.
const (
	// maxUnsure is how many of them a channel gets for one route: as many as in a first series. It
	// is then tried only after it has worked for another message. An urgent page gets twice as
	// many.
	maxUnsure = 12
	// maxUnsureAfterSuccess is how many more the channel gets in that way.
	maxUnsureAfterSuccess = 4
)

// copies records what each channel has got of one alarm. A nil copies ignores the attempts.
type copies struct {
	unsureLimit int // maxUnsure, or twice that

	mu       sync.Mutex
	channels map[routeChannel]channelCopies
	madeUp   map[uint64]bool // the routes whose officers another node has reached
}

type routeChannel struct {
	route   uint64
	channel string
}

// channelCopies is what one channel has got for one route.
type channelCopies struct {
	taken   bool
	rang    bool // a telephone has rung for this page, and was not answered
	unsure  int  // failed attempts that may have arrived
	lastTry time.Time
}

// newCopies returns the record of a page that has had only the attempts in p.Taken.
func newCopies(p *openPage) *copies {
	c := &copies{unsureLimit: maxUnsure, channels: map[routeChannel]channelCopies{}, madeUp: map[uint64]bool{}}
	if isUrgent(&p.notice) {
		c.unsureLimit *= 2
	}
	if p.Stage == ledger.PageRest { // otherwise they are of an earlier repetition
		for _, a := range p.Taken {
			c.channels[routeChannel{a.Route, a.Channel}] = channelCopies{taken: true}
		}
	}
	return c
}

// note records an attempt, and reports whether it has used up the channel's last unsure one.
func (c *copies) note(route uint64, a *page.Attempt) (isLast bool) {
	if c == nil {
		return false
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	key := routeChannel{route, a.Channel}
	x := c.channels[key]
	x.lastTry = a.At
	switch {
	case a.Result == hotline.PageTaken:
		x.taken = true
	case wentOut(a) || rangBefore(a):
		x.rang = true
	case mayHaveArrived(a):
		x.unsure++
		isLast = x.unsure == c.unsureLimit+maxUnsureAfterSuccess
	}
	c.channels[key] = x
	return isLast
}

// unsureFailure is the error of a message that waits in a gateway, or has reached only some of a
// channel's addresses.
type unsureFailure interface {
	error
	MayHaveArrived()
}

func mayHaveArrived(a *page.Attempt) bool {
	_, isUnsure := errors.AsType[unsureFailure](a.Err)
	return isUnsure || a.Result == hotline.PageTimedOut
}

func (c *copies) of(route uint64, channel string) channelCopies {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.channels[routeChannel{route, channel}]
}

// hasUnsure reports whether any failed attempt may have arrived.
func (c *copies) hasUnsure() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, x := range c.channels {
		if x.unsure > 0 {
			return true
		}
	}
	return false
}

// taken returns an attempt for each channel that has taken one of the first routes.
func (c *copies) taken(routes int) (list []hotline.PageAttempt) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for key, x := range c.channels {
		if x.taken && key.route < uint64(routes) {
			list = append(list, hotline.PageAttempt{Route: key.route, Channel: key.channel, Result: hotline.PageTaken})
		}
	}
	return list
}

func (c *copies) setMadeUp(route uint64) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.madeUp[route] = true
}

func (c *copies) isMadeUp(route uint64) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.madeUp[route]
}

// successes holds when each channel last worked, which is a reason to try a waiting page early.
type successes struct {
	mu       sync.Mutex
	messages map[string]time.Time  // by channel: a page, or one of the node's own tests
	tests    map[address]time.Time // a technician's test; officer "" is the whole channel
}

func (s *successes) noteMessage(channel string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.messages == nil {
		s.messages = map[string]time.Time{}
	}
	s.messages[channel] = time.Now()
}

func (s *successes) noteTest(a address) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.tests == nil {
		s.tests = map[address]time.Time{}
	}
	s.tests[a] = time.Now()
}

// since reports whether a channel has taken any message after t, and whether it has passed a
// technician's test as a whole or for one of the officers.
func (s *successes) since(t time.Time, channel string, officers []string) (worked, tested bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	tested = s.tests[address{channel, ""}].After(t)
	for _, officer := range officers {
		tested = tested || s.tests[address{channel, officer}].After(t)
	}
	return s.messages[channel].After(t), tested
}
