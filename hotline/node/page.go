package node

import (
	"context"
	"encoding/hex"
	"fmt"
	"slices"
	"sync"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/node/internal/merge"
	"example.org/hotline/hotline/sleep"
	"example.org/hotline/ops/page"
)

// Step 8 of a notification, outside the group: the leader wakes people over the page channels of
// its node. The ledger says which pages are open (ledger.Pagings), and this file holds only the
// work under way. No message leaves before its intent is committed.

// Bounds of waking people.
const (
	pageAtOnce     = 256                    // pages under way
	pageFlashPlace = 64                     // part of pageAtOnce that is reserved for FLASH
	pageLookCost   = 100 * time.Microsecond // pause after a look, for each open page
	pageAgain      = time.Minute            // pause after an end that could not be recorded
)

// pages holds the page channels of this node.
type pages struct {
	channels *page.Pager
	nudge    chan struct{} // a page has changed
}

// openPages opens the channels. It returns an error if a channel's secret cannot be read.
func (n *Node) openPages() (err error) {
	n.pages.nudge = make(chan struct{}, 1)
	if n.pages.channels, err = page.Open(n.cfg.Pages); err != nil {
		return err
	}
	if len(n.cfg.Pages) == 0 {
		n.log.Warn("no page channel is configured: only an open console wakes people")
	}
	return nil
}

func (p *pages) close() {
	if p.channels != nil {
		p.channels.Close()
	}
}

func (p *pages) changed() {
	select {
	case p.nudge <- struct{}{}:
	default:
	}
}

// keepPaging wakes people while this node leads. A node without channels starts no page, and ends
// the pages of a former leader.
func (n *Node) keepPaging(ctx context.Context) {
	w := &waker{n: n, ended: make(chan ended, pageAtOnce), jobs: map[uint64]*job{}, held: map[uint64]*heldPage{}}
	defer w.wg.Wait() // ctx has ended
	for ctx.Err() == nil {
		// A look locks the state, so the pause grows with the number of open pages.
		sleep.For(ctx, time.Duration(w.look(ctx))*pageLookCost)
		select {
		case <-ctx.Done():
		case <-n.pages.nudge:
		case <-time.After(sleep.ToSecond()): // repeats are due, or the clock has jumped
		case x := <-w.ended:
			w.drop(x)
		}
	}
}

// waker holds the pages of one term. Only keepPaging uses its fields.
type waker struct {
	n     *Node
	wg    sync.WaitGroup
	ended chan ended
	jobs  map[uint64]*job      // pages under way, by due entry
	held  map[uint64]*heldPage // pages that receiving systems keep open, by due entry
	merge merge.Pages
}

// job is one alarm of a page, under way.
type job struct {
	ctx  context.Context // ends when the duty is done
	stop context.CancelFunc
	// closed when the next repetition is due: failed attempts are not repeated
	enough  chan struct{}
	hasty   bool // enough is closed
	waiting int  // duties that the alarm stands for; 0: its own alone
}

// ended is the result of a finished job.
type ended struct {
	due uint64
	// routes that receiving systems keep open; nil: none, or the next look finds them
	held *heldPage
}

// drop removes a finished job, and keeps its open routes at once: the ledger may forget the page
// before the next look.
func (w *waker) drop(x ended) {
	w.jobs[x.due].stop()
	delete(w.jobs, x.due)
	if x.held != nil {
		x.held.keep(w.held[x.due])
		w.held[x.due] = x.held
	}
}

// look starts and ends jobs until they match the open pages in the ledger, and returns the number
// of open pages.
func (w *waker) look(ctx context.Context) int {
	for done := false; !done; {
		select {
		case x := <-w.ended:
			w.drop(x)
		default:
			done = true
		}
	}
	var open []ledger.Paging
	now := w.n.now()
	w.n.store.View(func(s *ledger.State) { open = s.Pagings(now) })
	if len(w.n.cfg.Pages) > 0 {
		w.merge.Start(open, now, func(p *ledger.Paging) bool { return w.start(ctx, p) })
	}
	still := make(map[uint64]bool, len(open))
	for i := range open {
		p := &open[i]
		due := p.Page.Index
		if p.Stage == ledger.PageBreak {
			if j := w.jobs[due]; j != nil {
				j.stop()
				continue
			}
		} else {
			still[due] = true
			w.hold(ctx, p)
		}
		if j := w.jobs[due]; j != nil && p.Again && !j.hasty {
			j.hasty = true
			close(j.enough)
		}
		if p.Stage == ledger.PageTry || p.Stage == ledger.PageBreak { // a former leader began it
			w.start(ctx, p)
		}
	}
	for due, h := range w.held {
		if !still[due] {
			delete(w.held, due)
			for _, r := range h.routes {
				w.tell(ctx, r, page.Over, overTries)
			}
		}
	}
	return len(open)
}

func (w *waker) room(p *ledger.Paging) bool {
	if p.Page.Precedence == hotline.Flash {
		return len(w.jobs) < pageAtOnce
	}
	return len(w.jobs) < pageAtOnce-pageFlashPlace
}

// start begins a job for a page, unless it has one or there is no room.
func (w *waker) start(ctx context.Context, p *ledger.Paging) bool {
	if w.jobs[p.Page.Index] != nil || !w.room(p) {
		return false
	}
	j := &job{enough: make(chan struct{}), waiting: w.merge.Waiting(p)}
	j.ctx, j.stop = context.WithCancel(ctx)
	w.jobs[p.Page.Index] = j
	w.wg.Go(func() {
		held := w.wake(ctx, j, p)
		select {
		case w.ended <- ended{p.Page.Index, held}:
		case <-ctx.Done():
		}
	})
	return true
}

// wake does one alarm of a page from its intent to its end. ctx ends with the term. It returns the
// routes that receiving systems keep open, or nil if there are none or they are unknown.
func (w *waker) wake(ctx context.Context, j *job, p *ledger.Paging) *heldPage {
	n := w.n
	entry := hotline.Page{Due: p.Page.Index, Key: p.Key[:], Repeat: p.Repeat}
	if p.Stage == ledger.PageIntend {
		p.Routes = n.routes(p.Page.Targets)
		if n.standIns(p) != nil {
			p.Routes = []hotline.PageRoute{{Targets: p.Page.Targets, Channels: n.pages.channels.Names()}}
		}
		intent := entry
		intent.Routes = p.Routes
		if !n.record(ctx, &intent) {
			return nil
		}
	}
	entry.Node, entry.End = n.cfg.Node, hotline.PageStopped
	if p.Stage != ledger.PageBreak {
		entry.End, entry.Attempts = n.deliverPage(j, p)
	}
	if ctx.Err() != nil {
		return nil
	}
	if !n.record(ctx, &entry) {
		sleep.For(ctx, pageAgain) // a page without a recorded end is tried again, after a pause
		return nil
	}
	n.metrics.pageEnds.WithLabelValues(entry.End.String()).Inc()
	if entry.End == hotline.PageFailed || entry.End == hotline.PagePartly {
		n.log.Error("a page did not reach all officers: call them", "office", p.Page.Office, "targets",
			p.Page.Targets, "end", entry.End,
			"duty", p.Page.Duty, "statement", p.Page.ID.Short(), "status", p.Page.Status)
	}
	if entry.End == hotline.PageStopped {
		w.takeBack(ctx, p, entry.Attempts)
		return nil
	}
	return w.holding(p, entry.Attempts)
}

// record commits a page entry, and reports whether the log holds it.
func (n *Node) record(ctx context.Context, x *hotline.Page) bool {
	err := n.insist(ctx, &ledger.Command{Type: ledger.Paged, Page: x})
	switch hotline.CodeOf(err) {
	case "":
		return true
	case hotline.CodeNotOwed, hotline.CodeDuplicate:
		// the duty is done, or an attempt with an unknown outcome was committed
		return !x.Intent() || n.intends(x)
	}
	if ctx.Err() == nil {
		n.log.Error("the progress of a page cannot be recorded", "entry", x.Due, "why", err)
		sleep.For(ctx, retryPause)
	}
	return false
}

// intends reports whether the log holds exactly this intent without an end.
func (n *Node) intends(x *hotline.Page) (ok bool) {
	n.store.View(func(s *ledger.State) {
		for _, p := range s.Pagings(n.now()) {
			if p.Page.Index == x.Due {
				ok = p.Stage == ledger.PageTry && p.Repeat == x.Repeat &&
					slices.EqualFunc(p.Routes, x.Routes, func(a, b hotline.PageRoute) bool {
						return slices.Equal(a.Targets, b.Targets) && slices.Equal(a.Channels, b.Channels)
					})
			}
		}
	})
	return ok
}

// routes assigns page channels to officers, in the order of the ladder or else of the
// configuration. If this node has none of an officer's channels, all channels of this node take
// their place: no officer is left out in silence.
func (n *Node) routes(targets []string) []hotline.PageRoute {
	orders := make([][]string, len(targets))
	n.store.View(func(s *ledger.State) {
		for i, target := range targets {
			orders[i] = s.Channels(target)
		}
	})
	here := n.pages.channels.Names()
	var routes []hotline.PageRoute
	for k, target := range targets {
		order := orders[k]
		if !slices.ContainsFunc(order, func(name string) bool { return slices.Contains(here, name) }) {
			if len(order) > 0 {
				n.log.Error("this node has none of the page channels that the ladder names", "officer",
					target, "channels", order)
			}
			order = here
		}
		i := slices.IndexFunc(routes, func(r hotline.PageRoute) bool { return slices.Equal(r.Channels, order) })
		if i < 0 {
			i = len(routes)
			routes = append(routes, hotline.PageRoute{Channels: order})
		}
		routes[i].Targets = append(routes[i].Targets, target)
	}
	return routes
}

func (n *Node) standIns(p *ledger.Paging) []string {
	return n.roster.get().standIns(p.Page.Duty, p.Page.Targets, n.now())
}

// deliverPage tries all routes at once and returns the outcome.
func (n *Node) deliverPage(j *job, p *ledger.Paging) (hotline.PageEnd, []hotline.PageAttempt) {
	var mu sync.Mutex
	var attempts []hotline.PageAttempt
	taken := map[int]bool{} // by route
	var wg sync.WaitGroup
	for i := range p.Routes {
		orders := [][]string{p.Routes[i].Channels}
		if n.standIns(p) != nil { // each of them may have a channel of their own
			orders = slices.Collect(slices.Chunk(p.Routes[i].Channels, 1))
		}
		for _, order := range orders {
			wg.Go(func() {
				notice := n.notice(p, i)
				notice.Waiting = j.waiting
				by := n.pages.channels.Deliver(j.ctx, j.enough, notice, order, func(a page.Attempt) {
					n.tried(&a)
					mu.Lock()
					defer mu.Unlock()
					attempts = sum(attempts, uint64(i), &a)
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

// sum adds an attempt to the earlier ones of its route and channel.
func sum(list []hotline.PageAttempt, route uint64, a *page.Attempt) []hotline.PageAttempt {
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

// tried counts and logs an attempt.
func (n *Node) tried(a *page.Attempt) {
	n.metrics.pageAttempts.WithLabelValues(a.Channel, a.Result.String()).Inc()
	if a.Result == hotline.PageTaken {
		n.log.Info("a page channel took it", "channel", a.Channel, "took", a.Took)
		return
	}
	n.log.Warn("an attempt to page failed", "channel", a.Channel, "result", a.Result, "why", a.Err)
}

// notice returns the message for one route of a page. Each of several routes has its own key, so
// that no receiving system merges two messages.
func (n *Node) notice(p *ledger.Paging, route int) page.Notice {
	e := &p.Page
	x := page.Notice{Key: hex.EncodeToString(p.Key[:]), Event: page.Due, Repeat: p.Repeat,
		Party: hotline.Party(n.cfg.Party), Node: n.cfg.Node,
		Status: e.Status, Precedence: e.Precedence, Duty: e.Duty.String(), Seat: e.Seat, Peer: e.Peer,
		Office: e.Office, Targets: p.Routes[route].Targets,
		Since: time.UnixMilli(int64(e.Time)), Overdue: e.Overdue}
	if names := n.standIns(p); names != nil {
		x.Targets = names
	}
	if e.Deadline != 0 {
		x.Due = time.UnixMilli(int64(e.Deadline))
	}
	if len(p.Routes) > 1 {
		x.Key = fmt.Sprintf("%s-%d", x.Key, route)
	}
	if !e.ID.IsZero() {
		x.Statement = e.ID.String()
	}
	if e.Case != nil {
		x.Case = e.Case.String()
	}
	return x
}
