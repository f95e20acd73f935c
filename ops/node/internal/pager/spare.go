package pager

import (
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/timing"
	"example.org/hotline/ops/node/page"
)

// A spare channel, such as syslog, may take a page and wake nobody. So the officers' own channels
// are tried further. The outcome of the page is logged first, and these attempts are not in it:
// otherwise a new leader would send the page over the spare again. A new leader cannot tell whether
// they succeeded, so it makes them anew. If this series of retries fails too, later.go goes on.

// pauseAfterSpare is the time until the officers' channels are tried again.
const pauseAfterSpare = 5 * time.Second

// alarm identifies the first delivery of a page, or one of its repeats.
type alarm struct{ due, repeat uint64 }

func alarmOf(p *ledger.Paging) alarm { return alarm{p.Page.Index, p.Repeat} }

// ownChannels returns the channels of a route that are no spares: the waking ones that the ladder
// names, or else the first that reaches the officers. Beside a named channel on which the officer
// has an address, one with only a shared destination is a spare.
func (pg *Pager) ownChannels(route hotline.PageRoute) []string {
	officer := firstTarget(route)
	var named []string
	pg.Store.View(func(s *ledger.State) { named = s.Channels(officer) })
	var own, others []string
	for _, name := range route.Channels {
		switch {
		case !pg.wakes(name, officer):
		case slices.Contains(named, name):
			own = append(own, name)
		default:
			others = append(others, name)
		}
	}
	if len(own) == 0 {
		return others[:min(1, len(others))]
	}
	isShared := func(name string) bool { return !pg.Channels.HasAddress(name, officer) }
	if personal := slices.DeleteFunc(slices.Clone(own), isShared); len(personal) > 0 {
		return personal
	}
	return own
}

// firstTarget returns an officer who stands for all of a route, or "": a page without targets goes
// to the channels' own destinations.
func firstTarget(route hotline.PageRoute) string {
	if len(route.Targets) == 0 {
		return ""
	}
	return route.Targets[0]
}

// routesTakenBySpares returns the officers' channels for each route, by index, that only a spare
// has served. For a page that goes everywhere, these are all waking channels that lack it.
func (pg *Pager) routesTakenBySpares(p *openPage, attempts []hotline.PageAttempt) map[uint64][]string {
	routes := map[uint64][]string{}
	if p.substitutes != nil {
		return routes // every channel was tried to the end
	}
	takers := map[uint64][]string{}
	for _, a := range attempts {
		if a.Result == hotline.PageTaken {
			takers[a.Route] = append(takers[a.Route], a.Channel)
		}
	}
	for i, by := range takers {
		own := pg.ownChannels(p.Routes[i])
		if p.everywhere {
			own = slices.DeleteFunc(slices.Clone(p.Routes[i].Channels), func(name string) bool {
				return slices.Contains(by, name) || !pg.wakes(name, firstTarget(p.Routes[i]))
			})
		}
		if len(own) > 0 && !slices.ContainsFunc(by, func(name string) bool { return slices.Contains(own, name) }) {
			routes[i] = own
		}
	}
	return routes
}

// forgetRetriesAfterReload hands all open pages to resumeInheritedPage if the channels have been
// reloaded.
func (d *pageJobs) forgetRetriesAfterReload() {
	reloads := d.reloads.Load()
	if reloads == d.seenReloads {
		return
	}
	for _, stop := range d.retries {
		stop()
	}
	clear(d.followedUp)
	// A job keeps to the channels of its intent, and could spend minutes on dead ones.
	names := d.Channels.Names()
	if slices.ContainsFunc(names, func(name string) bool { return !slices.Contains(d.seenChannels, name) }) {
		for _, j := range d.jobs {
			j.stopRetries()
		}
	}
	d.seenReloads, d.seenChannels = reloads, names
}

// resumeInheritedPage retries the routes that only a spare has served, or no channel at all, of a
// page from a former leader or from before a reload. A technician who repairs or replaces a channel
// expects the page.
func (d *pageJobs) resumeInheritedPage(ctx context.Context, next *ledger.Paging) {
	running := d.jobs[next.Page.Index] != nil || d.retries[alarmOf(next)] != nil
	if running || next.Again || d.followedUp[alarmOf(next)] ||
		len(d.retries) >= slotsFor(next) || len(d.Channels.Names()) == 0 {
		return
	}
	p := d.source.describe(next)
	if f := d.followUps[alarmOf(next)]; f != nil {
		// The source may not know what the retries have achieved.
		p.Taken, p.need = slices.Concat(p.Taken, f.page.copies.taken(len(p.Routes))), f.page.need
	}
	d.prepare(p)
	p.progress.inherit(p)
	d.keepNextAttempt(p)
	routes := d.routesTakenBySpares(p, p.Taken)
	for _, i := range untakenRoutes(&p.Paging) {
		routes[i] = d.withNewChannels(p.Routes[i])
	}
	d.startRetries(ctx, p, routes)
}

// untakenRoutes returns the indexes of the routes on which no channel has taken a page.
func untakenRoutes(p *ledger.Paging) (list []uint64) {
	for i := range uint64(len(p.Routes)) {
		if !slices.ContainsFunc(p.Taken, func(a hotline.PageAttempt) bool { return a.Route == i }) {
			list = append(list, i)
		}
	}
	return list
}

// withNewChannels returns the channels of a route, followed by those that the node has got since,
// if they reach one of its officers.
func (pg *Pager) withNewChannels(route hotline.PageRoute) []string {
	return slices.Concat(route.Channels, slices.DeleteFunc(pg.Channels.Names(), func(name string) bool {
		return slices.Contains(route.Channels, name) || !pg.reachesAny(name, route.Targets)
	}))
}

// reachesAny reports whether a channel reaches one of the officers. A page without any goes to the
// channel's own destinations.
func (pg *Pager) reachesAny(channel string, officers []string) bool {
	reaches := func(officer string) bool { return pg.Channels.Reaches(channel, officer) }
	return len(officers) == 0 || slices.ContainsFunc(officers, reaches)
}

// startRetries tries the given channels of each route in the background. While too many retries
// run, it leaves the page to resumeInheritedPage.
func (d *pageJobs) startRetries(ctx context.Context, p *openPage, routes map[uint64][]string) {
	if len(routes) > 0 && len(d.retries) >= slotsFor(&p.Paging) {
		d.Log.Warn("only a spare channel took a page, and too many retries are running", "targets", p.Page.Targets)
		return
	}
	d.followedUp[alarmOf(&p.Paging)] = true
	if len(routes) == 0 {
		return
	}
	d.retryInBackground(ctx, p, func(wanted context.Context) []hotline.PageAttempt {
		timing.Sleep(wanted, pauseAfterSpare)
		return d.retryRoutes(wanted, nil, p, routes)
	})
}

// retryInBackground runs retry with a context that ends when the alarm is no longer wanted.
func (d *pageJobs) retryInBackground(ctx context.Context, p *openPage,
	retry func(wanted context.Context) []hotline.PageAttempt) {
	wanted, stop := context.WithCancel(ctx)
	d.retries[alarmOf(&p.Paging)] = stop
	d.wg.Go(func() {
		attempts := retry(wanted)
		select {
		case d.ended <- jobResult{page: p, unresolved: d.unresolvedPageFromAttempts(p, attempts), afterSpare: true}:
		case <-ctx.Done():
		}
	})
}

// retryRoutes tries the given channels of each route until one takes the page, and returns the
// attempts. stopRetrying is as for page.Pager.Deliver.
func (pg *Pager) retryRoutes(ctx context.Context, stopRetrying <-chan struct{}, p *openPage,
	routes map[uint64][]string) (attempts []hotline.PageAttempt) {
	var mu sync.Mutex
	var wg sync.WaitGroup
	for i, channels := range routes {
		for _, order := range p.orders(channels) {
			wg.Go(func() {
				n := p.noticeForRoute(int(i))
				pg.Channels.Deliver(ctx, stopRetrying, n, order, func(a page.Attempt) {
					pg.recordAttempt(p, i, &n, &a)
					mu.Lock()
					defer mu.Unlock()
					attempts = tallyPageAttempt(attempts, i, &a)
				})
			})
		}
	}
	wg.Wait()
	return attempts
}

// stopRetriesAfterSpare ends the retries of pages that are over, or whose next repeat is due.
func (d *pageJobs) stopRetriesAfterSpare(open []ledger.Paging) {
	wanted := map[alarm]bool{}
	for i := range open {
		if p := &open[i]; p.Stage == ledger.PageRest && !p.Again {
			wanted[alarmOf(p)] = true
		}
	}
	for a, stop := range d.retries {
		if !wanted[a] {
			stop()
		}
	}
	maps.DeleteFunc(d.followedUp, func(a alarm, _ bool) bool { return !wanted[a] })
	maps.DeleteFunc(d.followUps, func(a alarm, _ *followUp) bool { return !wanted[a] })
}
