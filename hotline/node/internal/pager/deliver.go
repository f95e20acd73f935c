package pager

import (
	"fmt"
	"slices"
	"sync"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/internal/wake"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/ops/page"
)

// openPage is a page with all that its delivery needs.
type openPage struct {
	ledger.Paging
	notice page.Notice // without targets
	// substitutes are paged in place of the targets, none of whom has a valid key; otherwise nil
	substitutes []string
	suspended   []string // officers who get no message, although a rung names them
}

// withoutSuspended returns the officers who may be paged, or all if that leaves none.
func (p *openPage) withoutSuspended(officers []string) []string {
	rest := slices.DeleteFunc(slices.Clone(officers), func(name string) bool { return slices.Contains(p.suspended, name) })
	if len(rest) == 0 {
		return officers
	}
	return rest
}

// noticeForRoute builds the message for one route of a page. Each route gets its own deduplication
// key, so that a receiving system does not merge messages for different officers.
func (p *openPage) noticeForRoute(route int) page.Notice {
	x := p.notice
	if x.Targets = p.withoutSuspended(p.Routes[route].Targets); p.substitutes != nil {
		x.Targets = p.substitutes
	}
	if len(p.Routes) > 1 {
		x.Key = fmt.Sprintf("%s-%d", x.Key, route)
	}
	return x
}

// deliverPage tries all routes of a page concurrently, and returns the outcome and the attempts.
func (pg *Pager) deliverPage(j *job, p *openPage) (hotline.PageEnd, []hotline.PageAttempt) {
	var mu sync.Mutex
	var attempts []hotline.PageAttempt
	taken := map[int]bool{} // indexes of the routes that were delivered
	var wg sync.WaitGroup
	for i := range p.Routes {
		orders := [][]string{p.Routes[i].Channels}
		if p.substitutes != nil {
			// Substitute officers are paged on every channel, since each may be reachable on a
			// different one.
			orders = slices.Collect(slices.Chunk(p.Routes[i].Channels, 1))
		}
		for _, order := range orders {
			wg.Go(func() {
				n := p.noticeForRoute(i)
				by := pg.Channels.Deliver(j.ctx, j.noRetry, n, order, func(a page.Attempt) {
					pg.recordIncident(p.Key, n, &a)
					pg.recordPage(&a, n.Targets)
					mu.Lock()
					defer mu.Unlock()
					attempts = tallyPageAttempt(attempts, uint64(i), &a)
				})
				mu.Lock()
				defer mu.Unlock()
				if by != "" {
					taken[i] = true
				}
			})
		}
	}
	wg.Wait()
	switch {
	case len(taken) == len(p.Routes):
		return hotline.PageDelivered, attempts
	case j.ctx.Err() != nil:
		return hotline.PageStopped, attempts
	case len(taken) > 0:
		return hotline.PagePartly, attempts
	}
	return hotline.PageFailed, attempts
}

// tallyPageAttempt adds an attempt to list, which has one summary per route and channel.
func tallyPageAttempt(list []hotline.PageAttempt, route uint64, a *page.Attempt) []hotline.PageAttempt {
	at := hotline.Time(a.At.UnixMilli())
	i := slices.IndexFunc(list, func(x hotline.PageAttempt) bool { return x.Route == route && x.Channel == a.Channel })
	if i < 0 {
		return append(list, hotline.PageAttempt{Route: route, Channel: a.Channel, Tries: 1, First: at,
			Last: at, Result: a.Result})
	}
	list[i].Tries++
	list[i].Last, list[i].Result = at, a.Result
	return list
}

// logAttempt writes a delivery attempt to the daemon's log and the metrics, and wakes Save.
func (pg *Pager) logAttempt(a *page.Attempt) {
	wake.Up(pg.attempted)
	pg.Attempts.WithLabelValues(a.Channel, a.Result.String()).Inc()
	if a.Result == hotline.PageTaken {
		pg.Log.Info("a page channel took it", "channel", a.Channel, "took", a.Took)
		return
	}
	pg.Log.Warn("an attempt to page failed", "channel", a.Channel, "result", a.Result, "why", a.Err)
}
