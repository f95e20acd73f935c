package node

import (
	"context"
	"slices"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/sleep"
	"example.org/hotline/ops/page"
)

// Some receiving systems keep a page open until they hear that the page is over: the lasting
// channels.

// takeBack tells lasting channels that a broken-off page is over. After attempts of a former
// leader, which are unknown, it tells all lasting channels of the page.
func (w *waker) takeBack(ctx context.Context, p *ledger.Paging, attempts []hotline.PageAttempt) {
	for i := range p.Routes {
		for _, name := range p.Routes[i].Channels {
			was := func(a hotline.PageAttempt) bool { return a.Route == uint64(i) && a.Channel == name }
			if lasting, _ := w.n.pages.channels.Lasting(name); lasting &&
				(p.Stage == ledger.PageBreak || slices.ContainsFunc(attempts, was)) {
				w.tell(ctx, heldRoute{notice: w.n.notice(p, i), channel: name}, page.Over, overTries)
			}
		}
	}
}

// heldPage is a page that receiving systems keep open.
type heldPage struct {
	repeat uint64
	routes []heldRoute
}

// heldRoute is one route of a page, on a channel that has taken the page or may have taken it.
type heldRoute struct {
	notice  page.Notice
	channel string
	told    time.Time
	unsure  bool // the channel did not answer in time: it hears only of the end
}

// hold repeats a page to the lasting channels that have taken it.
func (w *waker) hold(ctx context.Context, p *ledger.Paging) {
	h := w.held[p.Page.Index]
	if p.Stage == ledger.PageRest && (h == nil || h.repeat != p.Repeat) {
		fresh := w.holding(p, p.Taken)
		fresh.keep(h)
		h = fresh
		w.held[p.Page.Index] = h
	}
	if h == nil {
		return
	}
	for i := range h.routes {
		r := &h.routes[i]
		since := time.Since(r.told) // negative after a clock jump, or by a former leader's clock
		if _, again := w.n.pages.channels.Lasting(r.channel); again > 0 && !r.unsure && (since >= again || since < 0) {
			r.told, r.notice.Waiting = time.Now(), w.merge.Waiting(p)
			w.tell(ctx, *r, page.Due, 1)
		}
	}
}

// holding returns the routes that lasting channels have taken or may have taken, by the attempts of
// one alarm.
func (w *waker) holding(p *ledger.Paging, attempts []hotline.PageAttempt) *heldPage {
	h := &heldPage{repeat: p.Repeat}
	for _, a := range attempts {
		unsure := a.Result == hotline.PageTimedOut
		if lasting, _ := w.n.pages.channels.Lasting(a.Channel); lasting && (unsure || a.Result == hotline.PageTaken) {
			h.routes = append(h.routes,
				heldRoute{w.n.notice(p, int(a.Route)), a.Channel, time.UnixMilli(int64(a.Last)), unsure})
		}
	}
	return h
}

// keep adds the routes that only an earlier alarm of the page has reached.
func (h *heldPage) keep(before *heldPage) {
	if before == nil {
		return
	}
	for _, r := range before.routes {
		i := slices.IndexFunc(h.routes, func(x heldRoute) bool {
			return x.channel == r.channel && x.notice.Key == r.notice.Key
		})
		if i < 0 {
			h.routes = append(h.routes, r)
		} else {
			h.routes[i].unsure = h.routes[i].unsure && r.unsure // sure if either alarm was taken
		}
	}
}

// overTries bounds the attempts to tell a lasting channel that a page is over.
const overTries = 5

// tell sends an event to a lasting channel, with at most tries attempts.
func (w *waker) tell(ctx context.Context, r heldRoute, e page.Event, tries int) {
	r.notice.Event = e
	w.wg.Go(func() {
		for try := 1; ctx.Err() == nil; try++ {
			a := w.n.pages.channels.Try(ctx, r.notice, r.channel)
			w.n.tried(&a)
			if a.Result == hotline.PageTaken || try == tries {
				return
			}
			sleep.For(ctx, time.Duration(try)*5*time.Second)
		}
	})
}
