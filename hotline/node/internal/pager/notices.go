package pager

import (
	"context"
	"fmt"
	"slices"
	"strings"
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
	all := true
	for i, route := range pg.assignRoutes(authorities) {
		notice := page.Notice{Event: page.Suspended,
			Key:   fmt.Sprintf("%s-%s-%d-%d", page.Suspended, x.Officer, x.Since, i),
			Party: pg.Party, Node: pg.Node, Status: hotline.Actual, Precedence: hotline.Immediate,
			Duty: string(ready.KeySuspended), Office: "authority", Targets: route.Targets,
			Since: time.UnixMilli(int64(x.Since))}
		all = pg.deliverOnce(ctx, notice, route.Channels) && all
	}
	return all
}

// PageTechnicians pages targets about readiness findings, and reports whether a channel accepted
// the page. It sends only the codes: the full texts would tell a paging provider where the party is
// weak.
func (pg *Pager) PageTechnicians(ctx context.Context, findings []ready.Finding, targets []string) (taken bool) {
	var codes []string
	for _, f := range findings {
		if !slices.Contains(codes, string(f.Code)) {
			codes = append(codes, string(f.Code))
		}
	}
	notice := page.Notice{Event: page.NotReady, Key: fmt.Sprintf("%s-%s-%d", page.NotReady, pg.Node, pg.Now()),
		Party: pg.Party, Node: pg.Node, Status: hotline.Actual, Precedence: hotline.Routine,
		Duty: strings.Join(codes, " "), Office: "technician", Targets: targets}
	if findings[0].Severity == ready.Broken {
		notice.Precedence = hotline.Immediate
	}
	routes := pg.assignRoutes(targets)
	if len(routes) == 0 {
		routes = []hotline.PageRoute{{Channels: pg.Channels.Names()}}
	}
	for _, route := range routes {
		taken = pg.deliverOnce(ctx, notice, route.Channels) || taken
	}
	return taken
}

// deliverOnce tries each channel once, in order, and reports whether one accepted the notice.
func (pg *Pager) deliverOnce(ctx context.Context, notice page.Notice, channels []string) bool {
	noRetry := make(chan struct{})
	close(noRetry)
	return pg.Channels.Deliver(ctx, noRetry, notice, channels, func(a page.Attempt) { pg.logAttempt(&a) }) != ""
}
