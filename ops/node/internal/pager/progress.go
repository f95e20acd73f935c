package pager

import (
	"errors"
	"maps"
	"slices"
	"sync"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/node/page"
)

// maxUnderWay is the longest that one attempt can take: two telephone calls with the longest
// settings. A page without any result for that long has failed.
const maxUnderWay = 5 * time.Minute

// progress turns the attempts of one page into its report. A nil progress ignores them.
type progress struct {
	pager *Pager

	mu       sync.Mutex
	officers map[string]*officerProgress // nil until the page has begun
	repeat   uint64
	running  bool
	began    hotline.Time
	moved    time.Time // when it began, or an attempt last ended
}

type officerProgress struct {
	own     []string // see Pager.ownChannels
	route   []string // all channels of the officer's route
	untried []string // the channels in own (or in route, if own is empty) that have not failed
	taken   outcome  // reached, shared, spared or ""
	// called is set if the telephone rang for an earlier repetition of a page that rings only once.
	// The other channels then take its place.
	called bool
	// channels is as in pageReport.
	channels map[string]outcome
}

// hasFailed reports whether this node has tried all of the officer's own channels without reaching
// the officer. For an officer without own channels, any channel that took the page is a success.
func (o *officerProgress) hasFailed() bool {
	return len(o.untried) == 0 && !o.taken.isReached() && (len(o.own) > 0 || o.taken == "")
}

// carryFailure marks the officer as failed from the start of a new repetition. If no channel took
// the last repetition, it marks each channel as failed too.
func (o *officerProgress) carryFailure(before *officerProgress) {
	o.untried = nil
	if before.taken == silent {
		for channel := range o.channels {
			o.channels[channel] = failed
		}
	}
}

// begin starts a repetition. An officer for whom the last one failed stays failed until an attempt
// succeeds. Otherwise a channel that hangs until the next repetition would always look busy.
func (x *progress) begin(p *openPage) {
	if x == nil {
		return
	}
	officers := map[string]*officerProgress{}
	for i, route := range p.Routes {
		for _, name := range p.noticeForRoute(i).Targets {
			officers[name] = x.pager.beginOfficer(name, route.Channels, p.usesEveryChannel())
		}
	}
	now := x.pager.Now()
	x.mu.Lock()
	defer x.mu.Unlock()
	for name, before := range x.officers {
		if o := officers[name]; o != nil && before.hasFailed() {
			o.carryFailure(before)
		}
	}
	x.officers, x.repeat, x.began, x.moved = officers, p.Repeat, now, time.Now()
}

func (pg *Pager) beginOfficer(name string, route []string, everyChannel bool) *officerProgress {
	own := pg.ownChannels(hotline.PageRoute{Targets: []string{name}, Channels: route})
	o := &officerProgress{own: own, route: route, untried: slices.Clone(own), channels: map[string]outcome{}}
	for _, channel := range route {
		if len(own) == 0 && pg.Channels.Reaches(channel, name) {
			o.untried = append(o.untried, channel)
		}
		if everyChannel && pg.wakesInPerson(channel, name) {
			o.channels[channel] = underWay
		}
	}
	return o
}

// inherit takes over a page that has ended, with the attempts that succeeded.
func (x *progress) inherit(p *openPage) {
	x.begin(p)
	for _, a := range p.Taken {
		n := p.noticeForRoute(int(a.Route))
		x.note(&n, &page.Attempt{Channel: a.Channel, Result: a.Result})
	}
}

func (x *progress) setRunning(running bool) {
	if x == nil {
		return
	}
	x.mu.Lock()
	defer x.mu.Unlock()
	x.running = running
}

// unreached returns the officers whose own channels have not got the page so far.
func (x *progress) unreached() (officers []string) {
	if x == nil {
		return nil
	}
	x.mu.Lock()
	defer x.mu.Unlock()
	for name, o := range x.officers {
		if !o.taken.isReached() {
			officers = append(officers, name)
		}
	}
	return officers
}

// note records an attempt. A channel that is busy with other pages counts as failed only if it is
// known to be failing.
func (x *progress) note(n *page.Notice, a *page.Attempt) {
	if x == nil || a.Result == hotline.PageCancelled ||
		a.Result == hotline.PageBusy && !x.pager.evidence.hasFailed(a.Channel) {
		return
	}
	channels := x.pager.Channels
	x.mu.Lock()
	defer x.mu.Unlock()
	if n.Repeat != x.repeat {
		return
	}
	x.moved = time.Now()
	for _, name := range n.Targets {
		o := x.officers[name]
		if o == nil {
			continue
		}
		o.noteChannel(a)
		isOwn := slices.Contains(o.own, a.Channel)
		switch {
		case o.taken == reached || !channels.Reaches(a.Channel, name) && a.Result == hotline.PageTaken:
		case rangBefore(a):
			x.turnToOtherChannels(o, name, a.Channel)
		case !wentOut(a):
			o.untried = slices.DeleteFunc(o.untried, func(channel string) bool { return channel == a.Channel })
		case isOwn && x.pager.wakesInPerson(a.Channel, name) || o.called && x.pager.wakes(a.Channel, name):
			o.taken = reached
		case isOwn:
			o.taken = shared
		case len(o.own) == 0:
			o.taken, o.untried = spared, nil
		case o.taken == "":
			o.taken = spared
		}
	}
}

func (o *officerProgress) noteChannel(a *page.Attempt) {
	switch before := o.channels[a.Channel]; {
	case before == silent || before == reached:
	case wentOut(a) || rangBefore(a):
		o.channels[a.Channel] = reached
	default:
		o.channels[a.Channel] = failed
	}
}

// turnToOtherChannels notes that a telephone does not ring again for this page.
func (x *progress) turnToOtherChannels(o *officerProgress, officer, telephone string) {
	isSpent := func(channel string) bool { return channel == telephone || !x.pager.wakes(channel, officer) }
	o.route = slices.DeleteFunc(slices.Clone(o.route), isSpent)
	if !o.called {
		o.called, o.untried = true, slices.Clone(o.route)
	}
	o.untried = slices.DeleteFunc(o.untried, isSpent)
	if len(o.route) == 0 {
		o.taken = reached
	}
}

// calledOnce is the error of a telephone that does not ring again, because the page is not urgent.
type calledOnce interface {
	error
	RangBefore()
}

func rangBefore(a *page.Attempt) bool {
	_, ok := errors.AsType[calledOnce](a.Err)
	return ok
}

// ringing is the error of a telephone call that was not answered.
type ringing interface {
	error
	Rang() bool
}

// wentOut reports whether an attempt did all that a node can do. A call from another node would not
// wake somebody who sleeps through this one.
func wentOut(a *page.Attempt) bool {
	call, missed := errors.AsType[ringing](a.Err)
	return a.Result == hotline.PageTaken || missed && call.Rang()
}

// report returns nothing for a page that has not begun.
func (x *progress) report(name string, now hotline.Time) (r pageReport, begun bool) {
	x.mu.Lock()
	defer x.mu.Unlock()
	moves := time.Since(x.moved) < maxUnderWay
	r = pageReport{Name: name, Repeat: x.repeat, Running: x.running && moves, Age: now - x.began,
		Officers: map[string]outcome{}, Channels: map[string]map[string]outcome{}, began: x.began}
	for officer, o := range x.officers {
		switch {
		case !o.taken.isReached() && len(o.untried) > 0 && moves:
			r.Officers[officer] = underWay
		case o.taken == "":
			r.Officers[officer] = failed
		default:
			r.Officers[officer] = o.taken
		}
		if len(o.channels) > 0 {
			r.Channels[officer] = maps.Clone(o.channels)
		}
		for channel, state := range o.channels {
			if state == underWay && !moves {
				r.Channels[officer][channel] = failed
			}
		}
	}
	return r, x.officers != nil
}
