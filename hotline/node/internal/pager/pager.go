// Package pager wakes officers over the node's page channels (SPEC §6.10). The ledger decides which
// pages are open; this package tracks only the deliveries in progress. The intent to page is
// committed before any message is sent. The channels themselves are in ops/page.
package pager

import (
	"cmp"
	"context"
	"encoding/hex"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/node/internal/group"
	"example.org/hotline/hotline/node/internal/merge"
	"example.org/hotline/hotline/sleep"
	"example.org/hotline/hotline/store"
	"example.org/hotline/ops/config"
	"example.org/hotline/ops/page"
)

const (
	maxJobs        = 256                    // most pages delivered concurrently
	flashSlots     = 64                     // delivery slots reserved for FLASH pages
	pausePerPage   = 100 * time.Microsecond // pause between scans of the ledger, per open page
	pageRetryPause = time.Minute            // pause after a failed delivery or commit
)

// Config is what a Pager needs.
type Config struct {
	Party    hotline.Party
	Node     string
	DataDir  string
	Channels *page.Pager
	Settings []config.Page // from which Channels was opened
	Store    *store.Store
	Log      *slog.Logger
	Now      func() hotline.Time
	// commits a command, retrying while the error is transient
	Commit func(context.Context, *ledger.Command) error
	// Substitutes returns the officers to page instead if none of the targets has a valid key, and
	// nil otherwise.
	Substitutes func(duty hotline.Duty, targets []string) []string
	// HitPause is the shortest time between two pages about sensor hits; 0 means no such pages.
	HitPause time.Duration

	Pages, Attempts, Ends *prometheus.CounterVec
	Failing               *prometheus.GaugeVec
}

// Pager delivers pages and records their outcome in the log.
type Pager struct {
	Config
	nudge          chan struct{} // signals that a page has changed
	attempted      chan struct{} // signals that an attempt has ended
	failingAtStart []string      // channels that were failing when the node last ran

	settingsDigests map[string]uint64 // by channel
}

// New returns a Pager. It delivers the ledger's pages while Run runs.
func New(c Config) *Pager {
	pg := &Pager{Config: c, nudge: make(chan struct{}, 1), attempted: make(chan struct{}, 1)}
	pg.failingAtStart, pg.settingsDigests = pg.loadFailingChannels(), digestSettings(c.Settings)
	return pg
}

// NotifyPagesChanged tells Run to read the open pages again. It never blocks.
func (pg *Pager) NotifyPagesChanged() {
	select {
	case pg.nudge <- struct{}{}:
	default:
	}
}

// Run delivers the ledger's open pages until ctx ends. Call it while this node leads. A node
// without channels starts no new page, but still closes those that a former leader started.
func (pg *Pager) Run(ctx context.Context) {
	d := &pageJobs{Pager: pg, ended: make(chan jobResult, maxJobs),
		jobs: map[uint64]*job{}, unresolved: map[uint64]*unresolvedPage{},
		retries: map[alarm]context.CancelFunc{}, followedUp: map[alarm]bool{}}
	defer d.wg.Wait() // the jobs stop because ctx has ended
	for ctx.Err() == nil {
		// reconcileJobs locks the ledger's state, so the pause grows with the number of open pages.
		sleep.For(ctx, time.Duration(d.reconcileJobs(ctx))*pausePerPage)
		select {
		case <-ctx.Done():
		case <-pg.nudge:
		case <-time.After(sleep.ToSecond()): // repeats are due, or the clock has jumped
		case x := <-d.ended:
			d.finishPageJob(ctx, x)
		}
	}
}

// pageJobs tracks the pages in progress during one term as leader. Only Run's goroutine uses its
// maps.
type pageJobs struct {
	*Pager
	wg         sync.WaitGroup
	ended      chan jobResult
	jobs       map[uint64]*job            // deliveries in progress, by index of the page's Due entry
	unresolved map[uint64]*unresolvedPage // pages that channels keep open, by index of the page's Due entry
	merge      merge.Pages

	retries    map[alarm]context.CancelFunc // of alarms that only a spare has taken
	followedUp map[alarm]bool               // alarms whose retries were started in this term, or are not needed
}

// job is one delivery of a page in progress. A repeated page gets a new job.
type job struct {
	ctx  context.Context // cancelled when the duty is done
	stop context.CancelFunc
	// closed when the page's next repeat is due, to stop retrying failed attempts
	noRetry    chan struct{}
	retriesOff bool // whether retries have been switched off
	waiting    int  // number of duties merged into this page; 0 if not merged
}

// jobResult is what a finished job reports to Run.
type jobResult struct {
	page       *ledger.Paging
	attempts   []hotline.PageAttempt // those of the logged outcome; nil if the page was stopped
	afterSpare bool                  // whether these were the retries after a spare
	// unresolved lists the routes whose channels keep the page open. It is nil if there are none or
	// they are unknown.
	unresolved *unresolvedPage
}

// finishPageJob removes a finished delivery. It saves right away which channels keep the page open,
// because the ledger may drop the page before the next reconcileJobs.
func (d *pageJobs) finishPageJob(ctx context.Context, x jobResult) {
	due := x.page.Page.Index
	if x.afterSpare {
		d.retries[alarmOf(x.page)]()
		delete(d.retries, alarmOf(x.page))
	} else {
		d.jobs[due].stop()
		delete(d.jobs, due)
		if x.attempts != nil {
			d.startRetries(ctx, x.page, d.routesTakenBySpares(x.page, x.attempts))
		}
	}
	if x.unresolved != nil {
		x.unresolved.mergeEarlierDelivery(d.unresolved[due])
		d.unresolved[due] = x.unresolved
	}
}

// reconcileJobs starts and ends jobs until they match the open pages in the ledger, and returns the
// number of open pages.
func (d *pageJobs) reconcileJobs(ctx context.Context) (openPages int) {
	for done := false; !done; {
		select {
		case x := <-d.ended:
			d.finishPageJob(ctx, x)
		default:
			done = true
		}
	}
	var open []ledger.Paging
	now := d.Now()
	d.Store.View(func(s *ledger.State) { open = s.Pagings(now) })
	d.stopRetriesAfterSpare(open)
	if len(d.Channels.Names()) > 0 {
		d.merge.StartDuePages(open, now, func(p *ledger.Paging) bool { return d.startPageJob(ctx, p) })
	}
	still := make(map[uint64]bool, len(open))
	for i := range open {
		p := &open[i]
		due := p.Page.Index
		if p.Stage == ledger.PageBreak {
			if j := d.jobs[due]; j != nil {
				j.stop()
				continue
			}
		} else {
			still[due] = true
			d.refreshUnresolvedPage(ctx, p)
		}
		if j := d.jobs[due]; j != nil && p.Again && !j.retriesOff {
			j.retriesOff = true
			close(j.noRetry)
		}
		switch p.Stage {
		case ledger.PageTry, ledger.PageBreak:
			// A former leader started this page, so finish it.
			d.startPageJob(ctx, p)
		case ledger.PageRest:
			d.resumeInheritedPage(ctx, p)
		}
	}
	for due, h := range d.unresolved {
		if !still[due] {
			delete(d.unresolved, due)
			for _, r := range h.routes {
				d.refreshOrResolveNotice(ctx, r, page.Over, resolveAttempts)
			}
		}
	}
	return len(open)
}

func (d *pageJobs) hasFreeSlot(p *ledger.Paging) bool {
	if p.Page.Precedence == hotline.Flash {
		return len(d.jobs) < maxJobs
	}
	return len(d.jobs) < maxJobs-flashSlots
}

// startPageJob starts delivering a page. It returns false if that is already in progress or no slot
// is free.
func (d *pageJobs) startPageJob(ctx context.Context, p *ledger.Paging) (started bool) {
	if d.jobs[p.Page.Index] != nil || !d.hasFreeSlot(p) {
		return false
	}
	j := &job{noRetry: make(chan struct{}), waiting: d.merge.MergedCount(p)}
	j.ctx, j.stop = context.WithCancel(ctx)
	d.jobs[p.Page.Index] = j
	d.wg.Go(func() {
		x := jobResult{page: p, attempts: d.runPageJob(ctx, j, p)}
		if x.attempts != nil {
			x.unresolved = d.unresolvedPageFromAttempts(p, x.attempts)
		}
		select {
		case d.ended <- x:
		case <-ctx.Done():
		}
	})
	return true
}

// runPageJob commits the intent to page, delivers the page, and commits the outcome. ctx ends when
// this node stops leading. It returns the attempts, or nil if the page was stopped or its outcome
// is not logged.
func (d *pageJobs) runPageJob(ctx context.Context, j *job, p *ledger.Paging) []hotline.PageAttempt {
	entry := hotline.Page{Due: p.Page.Index, Key: p.Key[:], Repeat: p.Repeat}
	if p.Stage == ledger.PageIntend {
		p.Routes = d.groupOfficersByChannels(p.Page.Targets)
		if d.officersOrSubstitutes(p) != nil {
			p.Routes = []hotline.PageRoute{{Targets: p.Page.Targets, Channels: d.Channels.Names()}}
		}
		intent := entry
		intent.Routes = p.Routes
		if !d.commitPageEntry(ctx, &intent) {
			return nil
		}
	}
	entry.Node, entry.End = d.Node, hotline.PageStopped
	if p.Stage != ledger.PageBreak {
		entry.End, entry.Attempts = d.deliverPage(j, p)
	}
	if ctx.Err() != nil {
		return nil
	}
	if !d.commitPageEntry(ctx, &entry) {
		// Without a logged outcome the page is sent again, so pause to delay that repeat.
		sleep.For(ctx, pageRetryPause)
		return nil
	}
	d.Ends.WithLabelValues(entry.End.String()).Inc()
	if entry.End == hotline.PageFailed || entry.End == hotline.PagePartly {
		d.Log.Error("a page did not reach all officers: call them", "office", p.Page.Office, "targets",
			p.Page.Targets, "end", entry.End,
			"duty", p.Page.Duty, "statement", p.Page.ID.Short(), "status", p.Page.Status)
	}
	if entry.End == hotline.PageStopped {
		d.resolveCanceledPage(ctx, p, entry.Attempts)
		return nil
	}
	return entry.Attempts
}

// commitPageEntry commits a page entry, and reports whether the log holds it.
func (pg *Pager) commitPageEntry(ctx context.Context, x *hotline.Page) bool {
	err := pg.Commit(ctx, &ledger.Command{Type: ledger.Paged, Page: x})
	switch hotline.CodeOf(err) {
	case "":
		return true
	case hotline.CodeNotOwed, hotline.CodeDuplicate:
		// Either the duty is already done, or an earlier commit of this entry seemed to fail but
		// succeeded.
		return !x.Intent() || pg.isIntentLogged(x)
	}
	if ctx.Err() == nil {
		pg.Log.Error("the progress of a page cannot be recorded", "entry", x.Due, "why", err)
		sleep.For(ctx, group.RetryPause)
	}
	return false
}

// isIntentLogged reports whether the log holds exactly this intent to page, and no outcome for it
// yet.
func (pg *Pager) isIntentLogged(x *hotline.Page) (ok bool) {
	pg.Store.View(func(s *ledger.State) {
		for _, p := range s.Pagings(pg.Now()) {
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

// groupOfficersByChannels groups officers by the channels to try for them: those of the ladder in
// its order, then the node's other channels, so that one dead channel cannot silence a page. If the
// ladder names no channel that reaches an officer from this node, the node's own order is used.
//
// An officer gets a separate route if one of the channels treats that officer differently from
// others. Otherwise a message that reached one officer would end the attempts for the rest.
func (pg *Pager) groupOfficersByChannels(officers []string) []hotline.PageRoute {
	orders := make([][]string, len(officers))
	pg.Store.View(func(s *ledger.State) {
		for i, target := range officers {
			orders[i] = s.Channels(target)
		}
	})
	here := pg.Channels.Names()
	var routes []hotline.PageRoute
	// index of each route that several officers may share, by its list of channels
	shared := map[string]int{}
	for k, target := range officers {
		order := orders[k]
		if !slices.ContainsFunc(order, func(name string) bool { return pg.Channels.Reaches(name, target) }) {
			if len(order) > 0 {
				pg.Log.Error("none of the page channels that the ladder names reaches the officer from this node",
					"officer", target, "channels", order)
			}
			order = here
		}
		named := strings.Join(order, " ")
		order = pg.withFallbackChannels(order, target)
		key := named + "; " + strings.Join(order, " ")
		if slices.ContainsFunc(order, func(name string) bool {
			return pg.Channels.HasAddress(name, target) || slices.Contains(here, name) &&
				!pg.Channels.Reaches(name, target)
		}) {
			key = target
		}
		i, ok := shared[key]
		if !ok {
			i, shared[key] = len(routes), len(routes)
			routes = append(routes, hotline.PageRoute{Channels: order})
		}
		routes[i].Targets = append(routes[i].Targets, target)
	}
	return routes
}

// withFallbackChannels returns preferred, followed by the node's other channels that reach the
// officer.
func (pg *Pager) withFallbackChannels(preferred []string, officer string) []string {
	all := slices.Clone(preferred)
	for _, name := range pg.Channels.Names() {
		if !slices.Contains(all, name) && pg.Channels.Reaches(name, officer) {
			all = append(all, name)
		}
	}
	if len(all) > hotline.MaxChannels {
		// The ledger would refuse the route. A node has no more channels than a route may name.
		all = slices.DeleteFunc(all, func(name string) bool { return !pg.Channels.Reaches(name, officer) })
	}
	return all
}

func (pg *Pager) officersOrSubstitutes(p *ledger.Paging) []string {
	return pg.Substitutes(p.Page.Duty, p.Page.Targets)
}

// deliverPage tries all routes of a page concurrently, and returns the outcome and the attempts.
func (pg *Pager) deliverPage(j *job, p *ledger.Paging) (hotline.PageEnd, []hotline.PageAttempt) {
	var mu sync.Mutex
	var attempts []hotline.PageAttempt
	taken := map[int]bool{} // indexes of the routes that were delivered
	var wg sync.WaitGroup
	for i := range p.Routes {
		orders := [][]string{p.Routes[i].Channels}
		if pg.officersOrSubstitutes(p) != nil {
			// Substitute officers are paged on every channel, since each may be reachable on a
			// different one.
			orders = slices.Collect(slices.Chunk(p.Routes[i].Channels, 1))
		}
		for _, order := range orders {
			wg.Go(func() {
				notice := pg.noticeForRoute(p, i)
				notice.Waiting = j.waiting
				by := pg.Channels.Deliver(j.ctx, j.noRetry, notice, order, func(a page.Attempt) {
					pg.logAttempt(&a)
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

// logAttempt writes a delivery attempt to the daemon's log and the metrics, and wakes
// SaveFailingChannels.
func (pg *Pager) logAttempt(a *page.Attempt) {
	select {
	case pg.attempted <- struct{}{}:
	default:
	}
	pg.Attempts.WithLabelValues(a.Channel, a.Result.String()).Inc()
	if a.Result == hotline.PageTaken {
		pg.Log.Info("a page channel took it", "channel", a.Channel, "took", a.Took)
		return
	}
	pg.Log.Warn("an attempt to page failed", "channel", a.Channel, "result", a.Result, "why", a.Err)
}

// noticeForRoute builds the message for one route of a page. Each route gets its own deduplication
// key, so that a receiving system does not merge messages for different officers.
func (pg *Pager) noticeForRoute(p *ledger.Paging, route int) page.Notice {
	e := &p.Page
	x := page.Notice{Key: hex.EncodeToString(p.Key[:]), Event: page.Due, Repeat: p.Repeat,
		Party: pg.Party, Node: pg.Node,
		Status: e.Status, Precedence: e.Precedence, Duty: e.Duty.String(), Seat: e.Seat, Peer: e.Peer,
		Office: e.Office, Targets: p.Routes[route].Targets,
		Since: time.UnixMilli(int64(e.Time)), Overdue: e.Overdue}
	if names := pg.officersOrSubstitutes(p); names != nil {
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

// NotifyPageDue logs and counts a page that is due, and wakes Run to deliver it.
func (pg *Pager) NotifyPageDue(e *ledger.Effect) {
	pg.NotifyPagesChanged()
	pg.Pages.WithLabelValues(e.Office, e.Status.String()).Inc()
	level := pg.Log.Warn
	if e.Overdue {
		level = pg.Log.Error
	}
	level("page", "office", e.Office, "targets", strings.Join(e.Targets, ","), "duty", e.Duty, "seat",
		e.Seat.InWords(), "overdue", e.Overdue,
		"statement", e.ID.Short(), "peer", e.Peer, "precedence", e.Precedence, "status", e.Status,
		"due", cmp.Or(e.Deadline, e.Time), "note", e.Text)
}
