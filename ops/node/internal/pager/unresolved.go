package pager

import (
	"context"
	"slices"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/timing"
	"example.org/hotline/ops/node/page"
)

// A lasting channel, such as Alertmanager, keeps a page open until it is told that the page is
// over. This file refreshes and resolves such pages.

// possibleAttempts returns the attempts of a stopped page, each as one that its channel may have
// taken. If a former leader started the page, they are unknown, and any channel may have it.
func possibleAttempts(p *openPage, known []hotline.PageAttempt) (list []hotline.PageAttempt) {
	for i, route := range p.Routes {
		for _, name := range route.Channels {
			a := hotline.PageAttempt{Route: uint64(i), Channel: name, Result: hotline.PageTimedOut}
			k := slices.IndexFunc(known, func(x hotline.PageAttempt) bool { return x.Route == a.Route && x.Channel == name })
			if k >= 0 && known[k].Result == hotline.PageTaken {
				a = known[k]
			}
			if k >= 0 || p.Stage == ledger.PageBreak {
				list = append(list, a)
			}
		}
	}
	return list
}

// unresolvedPage is a page that a channel such as Alertmanager keeps open until we resolve it.
type unresolvedPage struct {
	page   ledger.Effect
	key    hotline.PageKey
	repeat uint64
	routes []unresolvedNotice
}

// unresolvedNotice is a notice that one channel has accepted, or may have accepted, and keeps open.
type unresolvedNotice struct {
	notice   page.Notice
	channel  string
	lastSent time.Time
	unsure   bool // the attempt timed out: resolve the page there, but don't refresh it
}

// refreshUnresolvedPage sends an open page again to the channels that keep it open but would let it
// expire.
func (d *pageJobs) refreshUnresolvedPage(ctx context.Context, p *ledger.Paging) {
	h := d.unresolved[p.Page.Index]
	if p.Stage == ledger.PageRest && (h == nil || h.repeat != p.Repeat) {
		fresh := d.unresolvedPageFromAttempts(d.source.describe(p), p.Taken)
		fresh.mergeEarlierDelivery(h)
		h = fresh
		d.unresolved[p.Page.Index] = h
	}
	if h == nil {
		return
	}
	for i := range h.routes {
		if r := &h.routes[i]; d.needsRefresh(r) {
			r.lastSent, r.notice.Waiting = time.Now(), d.source.describe(p).notice.Waiting
			d.refreshOrResolveNotice(ctx, *r, r.notice.Event, 1)
		}
	}
}

func (d *pageJobs) needsRefresh(r *unresolvedNotice) bool {
	// The elapsed time is negative if our clock jumped back, or a former leader's clock was ahead.
	since := time.Since(r.lastSent)
	_, again := d.Channels.Lasting(r.channel)
	return again > 0 && !r.unsure && (since >= again || since < 0)
}

// resolveEndedPage resolves a page that has ended, and reports whether some of it is kept open.
//
// If the duty has only moved on to its next rung, an urgent page stays open, because nobody has
// acted. Alertmanager keeps any other too: otherwise it would tell an on-call service that the
// duty's incident is resolved.
func (d *pageJobs) resolveEndedPage(ctx context.Context, h *unresolvedPage) (keptOpen bool) {
	owed := len(h.routes) > 0 && d.openDuty(&h.page) != nil && !d.IsWaived(&h.page)
	var kept []unresolvedNotice
	for _, r := range h.routes {
		if _, again := d.Channels.Lasting(r.channel); !owed || r.notice.Rung == 0 || again == 0 && !isUrgent(&r.notice) {
			d.refreshOrResolveNotice(ctx, r, page.Over, resolveAttempts)
			continue
		}
		if d.needsRefresh(&r) {
			r.lastSent = time.Now()
			d.refreshOrResolveNotice(ctx, r, r.notice.Event, 1)
		}
		kept = append(kept, r)
	}
	h.routes = kept
	return len(kept) > 0
}

// unresolvedPageFromAttempts returns the routes whose channel keeps the page open: it accepted an
// attempt, or may have, because the attempt timed out or was cancelled.
func (d *pageJobs) unresolvedPageFromAttempts(p *openPage, attempts []hotline.PageAttempt) *unresolvedPage {
	h := &unresolvedPage{page: p.Page, key: p.Key, repeat: p.Repeat}
	for _, a := range attempts {
		unsure := a.Result == hotline.PageTimedOut || a.Result == hotline.PageCancelled
		if lasting, _ := d.Channels.Lasting(a.Channel); lasting && (unsure || a.Result == hotline.PageTaken) {
			h.routes = append(h.routes,
				unresolvedNotice{p.noticeForRoute(int(a.Route)), a.Channel, a.Last.Std(), unsure})
		}
	}
	return h
}

// mergeEarlierDelivery adds the routes that only an earlier delivery of the same page reached.
func (h *unresolvedPage) mergeEarlierDelivery(before *unresolvedPage) {
	if before == nil {
		return
	}
	for _, r := range before.routes {
		i := slices.IndexFunc(h.routes, func(x unresolvedNotice) bool {
			return x.channel == r.channel && x.notice.Key == r.notice.Key
		})
		if i < 0 {
			h.routes = append(h.routes, r)
		} else {
			// If the channel accepted either the earlier or the new delivery, it has the page.
			h.routes[i].unsure = h.routes[i].unsure && r.unsure
		}
	}
}

// resolveAttempts limits the attempts to tell a channel that a page it keeps open is over.
const resolveAttempts = 5

// refreshOrResolveNotice refreshes or resolves a page on a channel that keeps it open. It works in
// the background, and makes at most the given number of tries.
func (d *pageJobs) refreshOrResolveNotice(ctx context.Context, r unresolvedNotice, e page.Event, tries int) {
	r.notice.Event = e
	d.wg.Go(func() {
		for try := 1; ctx.Err() == nil; try++ {
			if d.tell(ctx, r.notice, r.channel) || try == tries {
				return
			}
			timing.Sleep(ctx, time.Duration(try)*5*time.Second)
		}
	})
}

// tell makes one attempt to refresh or resolve a page, and reports whether the channel took it.
func (pg *Pager) tell(ctx context.Context, n page.Notice, channel string) bool {
	a := pg.Channels.Try(ctx, n, channel)
	if a.Result == hotline.PageTaken && n.Event == page.Over {
		pg.incidents.forget(channel, n.Key)
	}
	pg.logAttempt(&a)
	return a.Result == hotline.PageTaken
}
