package pager

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/ops/node/internal/group"
)

// A series of retries ends after about eight minutes, and a channel can fail for longer. So an open
// page keeps a next attempt while its officers' own channels lack it. Such a later attempt tries
// each channel once, and makes no entry. Between two of them the page holds no slot.

const (
	// The pause before a later attempt doubles from pageRetryPause up to maxLaterPause. That of an
	// urgent page does not grow.
	maxLaterPause = 15 * time.Minute
	// maxLaterAttempts limits those of one source that run concurrently. It is small, so that a
	// slow channel keeps room for new pages.
	maxLaterAttempts = 2
)

// followUp is what the loop remembers about an alarm whose first delivery has ended.
type followUp struct {
	page    *openPage           // as it was first sent
	lacking map[uint64][]string // see Pager.lackingChannels

	endedAt hotline.Time // of the last attempt
	pause   time.Duration
	running bool // a later attempt is under way
	// wasEarly is set if the last attempt did not wait for its pause. The next one then does: the
	// channel may work for all officers but this one.
	wasEarly bool
}

// keepNextAttempt begins to follow up a page. A follower's page has its own rules for further tries
// (standin_pages.go).
func (d *pageJobs) keepNextAttempt(p *openPage) {
	if p.isStandIn {
		return
	}
	d.followUps[alarmOf(&p.Paging)] = &followUp{page: p, lacking: d.lackingChannels(p),
		endedAt: d.Now(), pause: pageRetryPause}
}

// planNextAttempt notes that the retries after a spare, or a later attempt, have ended.
func (d *pageJobs) planNextAttempt(a alarm) {
	f := d.followUps[a]
	if f == nil {
		return
	}
	if f.running && !f.wasEarly && !isUrgent(&f.page.notice) {
		f.pause = min(2*f.pause, maxLaterPause)
	}
	f.running, f.endedAt, f.lacking = false, d.Now(), d.lackingChannels(f.page)
	if f.page.onRetried != nil {
		f.page.onRetried(f.page.copies)
	}
}

// lackingChannels returns the channels that are still to be tried for each route, by index. These
// are the officers' own, or all if none has taken the page. A telephone that has rung is left out:
// an officer who does not answer is no fault of the channel.
func (pg *Pager) lackingChannels(p *openPage) map[uint64][]string {
	lacking := map[uint64][]string{}
	for i := range uint64(len(p.Routes)) {
		hasTaken := func(channel string) bool { return p.copies.of(i, channel).taken }
		hasRung := func(channel string) bool { return p.copies.of(i, channel).rang }
		channels := pg.withNewChannels(hotline.PageRoute{Targets: p.noticeForRoute(int(i)).Targets,
			Channels: p.Routes[i].Channels})
		if slices.ContainsFunc(channels, hasTaken) {
			channels = pg.ownChannelsOfRoute(p, i)
		}
		if slices.ContainsFunc(channels, hasTaken) || p.copies.isMadeUp(i) {
			continue
		}
		channels = slices.DeleteFunc(channels, hasRung)
		if len(channels) > 0 {
			lacking[i] = channels
		}
	}
	return lacking
}

// ownChannelsOfRoute is like ownChannels, but allows for substitutes, whose channels may differ.
func (pg *Pager) ownChannelsOfRoute(p *openPage, route uint64) (own []string) {
	if p.substitutes == nil {
		return pg.ownChannels(p.Routes[route])
	}
	for _, officer := range p.substitutes {
		alone := hotline.PageRoute{Targets: []string{officer}, Channels: p.Routes[route].Channels}
		own = append(own, pg.ownChannels(alone)...)
	}
	slices.Sort(own)
	return slices.Compact(own)
}

// holdBackUnsureCalls keeps a call that no channel took from beginning again, if an attempt may
// have arrived. Each new beginning would bring a whole series of copies. It gets later attempts
// instead, whose copies are limited.
func (d *pageJobs) holdBackUnsureCalls(open []ledger.Paging) {
	for i := range open {
		p := &open[i]
		if f := d.followUps[alarmOf(p)]; f != nil && p.Stage == ledger.PageIntend && f.page.copies.hasUnsure() {
			p.Stage = ledger.PageRest
		}
	}
}

// isWaiting reports whether an open page needs a later attempt, and nothing else will send it.
func (d *pageJobs) isWaiting(p *ledger.Paging) bool {
	a := alarmOf(p)
	f := d.followUps[a]
	if f == nil || len(f.lacking) == 0 || !d.followedUp[a] || d.retries[a] != nil {
		return false
	}
	beginsAgain := f.page.onRetried != nil && len(p.Taken) == 0 && !f.page.copies.hasUnsure()
	return !beginsAgain
}

// startLaterAttempt starts the most urgent later attempt that is due. It starts at most one in each
// second, so that a channel which returns is not flooded.
func (d *pageJobs) startLaterAttempt(ctx context.Context, open []ledger.Paging, now hotline.Time) {
	second := time.Now().Unix()
	if second == d.laterSecond || d.countLaterAttempts() >= maxLaterAttempts {
		return
	}
	waiting := d.waitingPages(open)
	if len(waiting) == 0 {
		return
	}
	awaited := d.awaitedOfficers(open)
	for _, next := range waiting {
		f := d.followUps[alarmOf(next)]
		// A clock that was set back must not hold the page up.
		isPauseOver := now < f.endedAt || now >= f.endedAt+group.Millis(f.pause)
		routes := d.dueRoutes(f, isPauseOver, awaited)
		maps.DeleteFunc(routes, func(i uint64, _ []string) bool { return !d.hasListedOfficer(next, f, i) })
		if len(routes) > 0 {
			d.laterSecond = second
			f.running, f.wasEarly = true, !isPauseOver
			d.runLaterAttempt(ctx, next, f.page, routes)
			return
		}
	}
}

func (d *pageJobs) countLaterAttempts() (count int) {
	for a := range d.retries {
		if f := d.followUps[a]; f != nil && f.running {
			count++
		}
	}
	return count
}

// waitingPages returns the pages that need a later attempt: the most urgent first, and among those
// the one that has waited longest.
func (d *pageJobs) waitingPages(open []ledger.Paging) (list []*ledger.Paging) {
	for i := range open {
		if d.isWaiting(&open[i]) {
			list = append(list, &open[i])
		}
	}
	if len(list) == 0 {
		return nil
	}
	list = d.withoutOlderMerged(list, open)
	slices.SortStableFunc(list, func(a, b *ledger.Paging) int {
		return cmp.Or(urgencyOf(&a.Page).Compare(urgencyOf(&b.Page)),
			cmp.Compare(d.followUps[alarmOf(a)].endedAt, d.followUps[alarmOf(b)].endedAt))
	})
	return list
}

// withoutOlderMerged leaves out the pages of a flood for which a newer one stands. Each merged page
// that fails is replaced by another, and their officers should not get them all afterwards.
func (d *pageJobs) withoutOlderMerged(list []*ledger.Paging, open []ledger.Paging) []*ledger.Paging {
	floodOf := func(p *ledger.Paging) string {
		if names := d.source.names(p); names.merged {
			return names.audience + " to " + strings.Join(p.Page.Targets, " ")
		}
		return ""
	}
	newest := map[string]hotline.Time{} // when each flood's newest page began
	for i := range open {
		p := &open[i]
		if f := d.followUps[alarmOf(p)]; f != nil {
			flood := floodOf(p)
			newest[flood] = max(newest[flood], f.page.need.due)
		} else if p.Stage == ledger.PageTry {
			newest[floodOf(p)] = d.Now()
		}
	}
	return slices.DeleteFunc(list, func(p *ledger.Paging) bool {
		flood := floodOf(p)
		return flood != "" && d.followUps[alarmOf(p)].page.need.due < newest[flood]
	})
}

// awaitedOfficers returns the officers whom an urgent page is still trying to reach in its first
// series, each with the urgency of the most urgent such page.
func (d *pageJobs) awaitedOfficers(open []ledger.Paging) map[string]hotline.Urgency {
	awaited := map[string]hotline.Urgency{}
	for i := range open {
		p := &open[i]
		urgency, f := urgencyOf(&p.Page), d.followUps[alarmOf(p)]
		isLater := f != nil && f.running
		isInSeries := d.jobs[p.Page.Index] != nil || d.retries[alarmOf(p)] != nil && !isLater
		if !isInSeries || !urgency.IsUrgent() {
			continue
		}
		for _, officer := range d.progress[p.Page.Index].unreached() {
			if other, known := awaited[officer]; !known || urgency.Compare(other) < 0 {
				awaited[officer] = urgency
			}
		}
	}
	return awaited
}

// dueRoutes returns the channels to try now for each route. A route waits while a new page that is
// at least as urgent has not reached one of its officers, so that the new page arrives first.
func (d *pageJobs) dueRoutes(f *followUp, isPauseOver bool, awaited map[string]hotline.Urgency) map[uint64][]string {
	routes := map[uint64][]string{}
	mustWait := func(officer string) bool {
		other, isAwaited := awaited[officer]
		return isAwaited && other.Compare(urgencyOf(&f.page.Page)) <= 0
	}
	for i, channels := range f.lacking {
		officers := f.page.noticeForRoute(int(i)).Targets
		if slices.ContainsFunc(officers, mustWait) {
			continue
		}
		for _, channel := range channels {
			got := f.page.copies.of(i, channel)
			worked, tested := d.successes.since(got.lastTry, channel, officers)
			if d.reachesAny(channel, officers) && (tested || f.mayTry(got, isPauseOver, worked)) {
				routes[i] = append(routes[i], channel)
			}
		}
	}
	return routes
}

// hasListedOfficer reports whether a route still leads to somebody who may be paged. Its officers
// may have been suspended or removed since the page began.
func (d *pageJobs) hasListedOfficer(next *ledger.Paging, f *followUp, route uint64) bool {
	officers := f.page.noticeForRoute(int(route)).Targets
	isOfRoute := func(o *hotline.Officer) bool { return slices.Contains(officers, o.Name) }
	return len(officers) == 0 || slices.ContainsFunc(d.Officers(), isOfRoute) ||
		d.source.describe(next).substitutes != nil
}

// mayTry reports whether a channel is due that has got so much of the page. worked says that it has
// taken another message since.
func (f *followUp) mayTry(got channelCopies, isPauseOver, worked bool) bool {
	limit := f.page.copies.unsureLimit
	switch {
	case got.unsure >= limit+maxUnsureAfterSuccess:
		return false
	case got.unsure >= limit && !worked:
		return false
	}
	return isPauseOver || worked && !f.wasEarly
}

// runLaterAttempt tries the routes once, in the background. It describes the page anew, because its
// deadline may have passed, or it may now need substitutes.
func (d *pageJobs) runLaterAttempt(ctx context.Context, next *ledger.Paging, first *openPage, routes map[uint64][]string) {
	p := d.source.describe(next)
	p.Routes, p.progress, p.copies, p.need = first.Routes, first.progress, first.copies, first.need
	d.retryInBackground(ctx, p, func(wanted context.Context) []hotline.PageAttempt {
		d.dropMadeUpRoutes(wanted, p, routes)
		once := make(chan struct{})
		close(once)
		return d.retryRoutes(wanted, once, p, routes)
	})
}

// dropMadeUpRoutes deletes the routes whose officers a follower has reached meanwhile. If no node
// answers, it deletes none.
func (pg *Pager) dropMadeUpRoutes(ctx context.Context, p *openPage, routes map[uint64][]string) {
	if len(p.need.names) == 0 {
		return
	}
	_, pages := pg.askNodes(ctx, pg.Group.OtherNodes())
	elsewhere := reports{}
	elsewhere.add(slices.Concat(pages...))
	maps.DeleteFunc(routes, func(i uint64, _ []string) bool {
		f := failure{page: p, officers: p.noticeForRoute(int(i)).Targets}
		if len(f.officers) == 0 || !f.isMadeUpFor(elsewhere) {
			return false
		}
		p.copies.setMadeUp(i)
		return true
	})
}
