package pager

import (
	"context"
	"slices"
	"sync"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/timing"
	"example.org/hotline/ops/node/internal/group"
)

const (
	maxJobs        = 256                    // most pages of one source that are delivered concurrently
	flashSlots     = 64                     // delivery slots reserved for ACTUAL FLASH pages
	pausePerPage   = 100 * time.Microsecond // pause between scans of the source, per open page
	pageRetryPause = time.Minute            // pause after a failed delivery or commit

	// minStall is the delay between two runs of the loop at which we suspect that the process was
	// paused.
	minStall = 3 * time.Second
	// catchUpTimeout limits how long pages then wait for the group.
	catchUpTimeout = 3 * time.Second
)

// source keeps the state of open pages, which it identifies by Page.Index. Only record is called
// concurrently.
type source interface {
	// open returns every open page with its next step, the most urgent first.
	open(now hotline.Time) []ledger.Paging
	// startDue calls start for the pages that should begin now. start reports whether one did.
	startDue(open []ledger.Paging, now hotline.Time, start func(*ledger.Paging) bool)
	// describe completes a page from the newest call of open.
	describe(*ledger.Paging) *openPage
	// names is like describe, but quick.
	names(*ledger.Paging) pageNames
	// record notes the intent to page or its outcome, and reports whether it has.
	record(context.Context, *hotline.Page) bool
}

// run delivers the pages of a source until ctx ends. It reads them once a second, and at a signal
// on changed. The name is that of its loop.
func (pg *Pager) run(ctx context.Context, name string, from source, changed <-chan struct{}) {
	loop := pg.Pulse.Watch(name)
	defer loop.End()
	d := &pageJobs{Pager: pg, source: from, ended: make(chan jobResult, maxJobs),
		jobs: map[uint64]*job{}, unresolved: map[uint64]*unresolvedPage{},
		retries: map[alarm]context.CancelFunc{}, followedUp: map[alarm]bool{},
		followUps: map[alarm]*followUp{}, everywhere: everywhereTimes{},
		progress: map[uint64]*progress{}, newest: map[string]*progress{}, failed: failures{added: make(chan struct{}, 1)},
		seenReloads: pg.reloads.Load(), seenChannels: pg.Channels.Names()}
	defer d.logWaitingFailures()
	defer d.wg.Wait() // the jobs stop because ctx has ended
	defer pg.incidents.setOpen(from, nil)
	defer pg.evidence.set(from, nil)
	d.wg.Go(func() { d.settleFailures(ctx) })
	for turned := pg.Now(); ctx.Err() == nil; {
		loop.Turn()
		if pg.Now()-turned >= group.Millis(minStall) && !pg.catchUpAfterPause(ctx) {
			return
		}
		turned = pg.Now()
		pauseAfterReading(ctx, loop, d.reconcileJobs(ctx))
		select {
		case <-ctx.Done():
		case <-changed:
		case <-time.After(timing.ToSecond()): // repeats are due, or the clock has jumped
		case x := <-d.ended:
			d.finishPageJob(ctx, x)
		}
	}
}

// catchUpAfterPause asks the group what has happened meanwhile, and reports false if ctx ends. A
// leader whose machine was paused still believes that it leads, and would page for what an officer
// has long done under its successor. Without an answer it pages all the same.
func (pg *Pager) catchUpAfterPause(ctx context.Context) bool {
	catching, cancel := context.WithTimeout(ctx, catchUpTimeout)
	defer cancel()
	if err := pg.Group.CatchUp(catching); err != nil {
		pg.Log.Debug("this node pages without having caught up after a pause", "why", err)
	}
	return ctx.Err() == nil
}

// pauseAfterReading waits longer the more pages are open, because reading them locks the ledger's
// state.
func pauseAfterReading(ctx context.Context, loop *group.Loop, openPages int) {
	loop.Wait()
	timing.Sleep(ctx, time.Duration(openPages)*pausePerPage)
}

// pageJobs tracks the pages in progress for one source. Only run's goroutine uses its
// maps.
type pageJobs struct {
	*Pager
	source     source
	wg         sync.WaitGroup
	ended      chan jobResult
	jobs       map[uint64]*job            // deliveries in progress, by index of the page's Due entry
	unresolved map[uint64]*unresolvedPage // pages that channels keep open, by index of the page's Due entry

	retries    map[alarm]context.CancelFunc // of alarms whose outcome is recorded
	followedUp map[alarm]bool               // alarms whose retries were started in this term, or are not needed
	everywhere everywhereTimes

	followUps   map[alarm]*followUp
	laterSecond int64 // the Unix time at which a later attempt last began

	failed   failures
	progress map[uint64]*progress // by index
	newest   map[string]*progress // of the page that was last sent to each audience

	seenReloads  uint64   // the count of reloads for which retries and followedUp hold
	seenChannels []string // the names of the channels at that count
}

// job is one delivery of a page in progress. A repeated page gets a new job.
type job struct {
	ctx  context.Context // cancelled when the duty is done
	stop context.CancelFunc
	// cancelled when the page's next repeat is due, to stop retrying failed attempts
	retrying    context.Context
	stopRetries context.CancelFunc
	reloads     uint64 // pageJobs.seenReloads when the job began
}

// jobResult is what a finished job reports to run.
type jobResult struct {
	page       *openPage
	attempts   []hotline.PageAttempt // those of the logged outcome; nil if the page was stopped
	afterSpare bool                  // whether these were the retries after a spare, or a later attempt
	// unresolved lists the routes whose channels keep the page open. It is nil if they are unknown.
	unresolved *unresolvedPage
}

// finishPageJob removes a finished delivery. It saves right away which channels keep the page open,
// because the ledger may drop the page before the next reconcileJobs.
func (d *pageJobs) finishPageJob(ctx context.Context, x jobResult) {
	due := x.page.Page.Index
	if x.afterSpare {
		d.retries[alarmOf(&x.page.Paging)]()
		delete(d.retries, alarmOf(&x.page.Paging))
		d.planNextAttempt(alarmOf(&x.page.Paging))
	} else {
		j := d.jobs[due]
		j.stop()
		delete(d.jobs, due)
		if x.attempts != nil {
			d.keepNextAttempt(x.page)
		}
		// Routes from before a reload may name channels that are gone: see resumeInheritedPage.
		if x.attempts != nil && j.reloads == d.seenReloads {
			d.startRetries(ctx, x.page, d.routesTakenBySpares(x.page, x.attempts))
		}
	}
	if x.unresolved != nil {
		x.unresolved.mergeEarlierDelivery(d.unresolved[due])
		d.unresolved[due] = x.unresolved
	}
}

// reconcileJobs starts and ends jobs until they match the open pages, and returns their number.
func (d *pageJobs) reconcileJobs(ctx context.Context) (openPages int) {
	for done := false; !done; {
		select {
		case x := <-d.ended:
			d.finishPageJob(ctx, x)
		default:
			done = true
		}
	}
	d.forgetRetriesAfterReload()
	now := d.Now()
	open := d.source.open(now)
	d.holdBackUnsureCalls(open)
	d.stopRetriesAfterSpare(open)
	if len(d.Channels.Names()) > 0 {
		d.source.startDue(open, now, func(p *ledger.Paging) bool { return d.startPageJob(ctx, p) })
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
		if j := d.jobs[due]; j != nil && p.Again {
			j.stopRetries()
		}
		switch p.Stage {
		case ledger.PageTry, ledger.PageBreak:
			// A former leader started this page, so finish it.
			d.startPageJob(ctx, p)
		case ledger.PageRest:
			d.resumeInheritedPage(ctx, p)
		}
	}
	d.startLaterAttempt(ctx, open, now)
	d.everywhere.keep(still)
	d.publishProgress(open, still)
	keys := make([]hotline.PageKey, len(open))
	for i := range open {
		keys[i] = open[i].Key
	}
	for due, h := range d.unresolved {
		if still[due] {
			continue
		}
		if d.resolveEndedPage(ctx, h) {
			keys = append(keys, h.key)
		} else {
			delete(d.unresolved, due)
		}
	}
	d.incidents.setOpen(d.source, keys)
	return len(open)
}

func (d *pageJobs) hasFreeSlot(p *ledger.Paging) bool { return len(d.jobs) < slotsFor(p) }

// slotsFor returns how many jobs, or series of retries, may run once this page has begun one.
func slotsFor(p *ledger.Paging) int {
	if p.Page.Status == hotline.Actual && p.Page.Precedence == hotline.Flash {
		return maxJobs
	}
	return maxJobs - flashSlots
}

// prepare gives a page that is about to be sent what records its attempts.
func (d *pageJobs) prepare(p *openPage) {
	p.progress, p.copies = d.progressOf(&p.Paging), newCopies(p)
	if p.need == nil {
		p.need = &need{names: d.source.names(&p.Paging).list(), due: d.Now()}
	}
}

// startPageJob starts delivering a page. It returns false if that is already in progress or no slot
// is free.
func (d *pageJobs) startPageJob(ctx context.Context, next *ledger.Paging) (started bool) {
	if d.jobs[next.Page.Index] != nil || !d.hasFreeSlot(next) {
		return false
	}
	p, j := d.source.describe(next), &job{reloads: d.seenReloads}
	d.prepare(p)
	if p.Stage != ledger.PageBreak && p.isUrgentAgain() && d.everywhere.isDue(p.Page.Index, d.Now(), d.term(&p.notice)) {
		p.everywhere = true
	}
	j.ctx, j.stop = context.WithCancel(ctx)
	j.retrying, j.stopRetries = context.WithCancel(j.ctx)
	d.jobs[p.Page.Index] = j
	d.wg.Go(func() {
		x := d.runPageJob(ctx, j, p)
		select {
		case d.ended <- x:
		case <-ctx.Done():
		}
	})
	return true
}

// runPageJob records the intent to page, delivers the page, and records the outcome.
func (d *pageJobs) runPageJob(ctx context.Context, j *job, p *openPage) jobResult {
	x := jobResult{page: p}
	entry := hotline.Page{Due: p.Page.Index, Key: p.Key[:], Repeat: p.Repeat}
	if p.Stage == ledger.PageIntend {
		p.Routes = d.routesFor(p)
		intent := entry
		intent.Routes = p.Routes
		if !d.source.record(ctx, &intent) {
			return x
		}
	}
	entry.Node, entry.End = d.Node, hotline.PageStopped
	var attempts []hotline.PageAttempt
	var unreached []string
	if p.Stage != ledger.PageBreak {
		// The ledger accepts routes only to the rung's officers, so the logged result leaves out
		// any others whom we page.
		recorded := len(p.Routes)
		if len(p.alsoPaged) > 0 {
			d.Log.Warn("no officer of the first rung has an address, so others are paged too",
				"targets", p.Page.Targets, "others", p.alsoPaged)
			p.Routes = slices.Concat(p.Routes, d.groupOfficersByChannels(p.alsoPaged))
		}
		attempts = d.deliverPage(j, p)
		entry.End, unreached = p.endOf(recorded, attempts, j.ctx.Err() != nil)
		entry.Attempts = slices.DeleteFunc(slices.Clone(attempts),
			func(a hotline.PageAttempt) bool { return a.Route >= uint64(recorded) })
	}
	if ctx.Err() != nil {
		return x
	}
	if !d.source.record(ctx, &entry) {
		// Without a logged outcome the page is sent again, so pause to delay that repeat.
		timing.Sleep(ctx, pageRetryPause)
		return x
	}
	d.Ends.WithLabelValues(entry.End.String()).Inc()
	if entry.End == hotline.PageFailed || entry.End == hotline.PagePartly {
		d.noteFailure(failure{page: p, end: entry.End, officers: unreached, at: time.Now()})
	}
	if entry.End == hotline.PageStopped {
		x.unresolved = d.unresolvedPageFromAttempts(p, possibleAttempts(p, attempts))
	} else {
		x.attempts, x.unresolved = attempts, d.unresolvedPageFromAttempts(p, attempts)
	}
	return x
}
