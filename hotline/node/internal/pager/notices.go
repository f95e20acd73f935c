package pager

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/ready"
	"example.org/hotline/hotline/sleep"
	"example.org/hotline/ops/page"
)

// PageSuspensions pages all authorities about each suspended key, until ctx ends. Call it while
// this node leads. A page may be sent twice, because a new leader cannot know what its predecessor
// sent.
func (pg *Pager) PageSuspensions(ctx context.Context) {
	next := map[ledger.Suspension]time.Time{} // time of the next attempt; zero once delivered
	for ; ctx.Err() == nil; sleep.Second(ctx) {
		var list []ledger.Suspension
		var authorities []string
		pg.Store.View(func(s *ledger.State) {
			if list = s.Suspensions(); len(list) > 0 {
				authorities = s.Authorities()
			}
		})
		for _, x := range list {
			at, seen := next[x]
			if seen && (at.IsZero() || time.Now().Before(at)) {
				continue
			}
			if !seen {
				pg.Log.Warn("a key is suspended", "officer", x.Officer, "by", x.By)
			}
			next[x] = time.Time{}
			if len(pg.Channels.Names()) > 0 && !pg.pageSuspension(ctx, x, authorities) {
				next[x] = time.Now().Add(pageRetryPause)
			}
		}
	}
}

// pageSuspension pages the authorities about one suspended key, and reports whether each was
// reached.
func (pg *Pager) pageSuspension(ctx context.Context, x ledger.Suspension, authorities []string) bool {
	_, all := pg.pageOfficers(ctx, page.Notice{Event: page.Suspended,
		Key:   fmt.Sprintf("%s-%s-%d", page.Suspended, x.Officer, x.Since),
		Party: pg.Party, Node: pg.Node, Status: hotline.Actual, Precedence: hotline.Immediate,
		Duty: string(ready.KeySuspended), Office: "authority", Since: time.UnixMilli(int64(x.Since))}, authorities)
	return all
}

// PageTechnicians pages targets about readiness findings, and reports whether a channel accepted
// the page. It sends only the codes: the full texts would tell a paging provider where the party is
// weak.
func (pg *Pager) PageTechnicians(ctx context.Context, findings []ready.Finding, targets []string) (channelAccepted bool) {
	var codes []string
	for _, f := range findings {
		if !slices.Contains(codes, string(f.Code)) {
			codes = append(codes, string(f.Code))
		}
	}
	notice := page.Notice{Event: page.NotReady, Key: fmt.Sprintf("%s-%s-%d", page.NotReady, pg.Node, pg.Now()),
		Party: pg.Party, Node: pg.Node, Status: hotline.Actual, Precedence: hotline.Routine,
		Duty: strings.Join(codes, " "), Office: "technician"}
	if findings[0].Severity == ready.Broken {
		notice.Precedence = hotline.Immediate
	}
	channelAccepted, _ = pg.pageOfficers(ctx, notice, targets)
	return channelAccepted
}

// pageOfficers sends a notice that has no log entry. It tries each channel of each route once, and
// reports whether some, and whether all, routes were served.
func (pg *Pager) pageOfficers(ctx context.Context, notice page.Notice, officers []string) (someDelivered, allDelivered bool) {
	routes := pg.groupOfficersByChannels(officers)
	if len(routes) == 0 {
		routes = []hotline.PageRoute{{Channels: pg.Channels.Names()}}
	}
	noRetry := make(chan struct{})
	close(noRetry)
	taken := make([]bool, len(routes))
	var wg sync.WaitGroup
	for i, route := range routes {
		x := notice
		x.Key, x.Targets = fmt.Sprintf("%s-%d", x.Key, i), route.Targets
		wg.Go(func() {
			taken[i] = pg.Channels.Deliver(ctx, noRetry, x, route.Channels,
				func(a page.Attempt) { pg.logAttempt(&a) }) != ""
		})
	}
	wg.Wait()
	return slices.Contains(taken, true), !slices.Contains(taken, false)
}
