package pager

import (
	"context"
	"slices"
	"sync"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/timing"
)

// When a page fails, the node's log tells the technician to call the officers. That would be a
// false alarm if another node has reached them, so the node first gives the others a moment.

// failure is a page of this node that has not reached some officers.
type failure struct {
	page     *openPage
	end      hotline.PageEnd
	officers []string
	at       time.Time
}

// failures holds the failed pages that are not in the node's log yet.
type failures struct {
	mu    sync.Mutex
	list  []failure
	added chan struct{}
}

// noteFailure queues a failed page, to see whether another node reaches its officers. It logs the
// failure at once if no other node could report that, or if the queue is full.
func (d *pageJobs) noteFailure(f failure) {
	d.failed.mu.Lock()
	defer d.failed.mu.Unlock()
	if len(f.officers) == 0 || len(f.page.need.names) == 0 || len(d.failed.list) >= maxJobs ||
		len(d.Group.OtherNodes()) == 0 {
		d.logFailure(f)
		return
	}
	d.failed.list = append(d.failed.list, f)
	timing.Wake(d.failed.added)
}

// settleFailures asks the other nodes each second while failures wait, until ctx ends.
func (d *pageJobs) settleFailures(ctx context.Context) {
	for {
		select {
		case <-ctx.Done():
			return
		case <-d.failed.added:
		}
		for waiting := true; waiting && timing.SleepToSecond(ctx); {
			_, pages := d.askNodes(ctx, d.Group.OtherNodes())
			elsewhere := reports{}
			elsewhere.add(slices.Concat(pages...))
			waiting = d.logSettledFailures(elsewhere)
		}
	}
}

// logSettledFailures logs the failures that other nodes have made up for, and those that have
// waited for maxSilence. It reports whether others still wait.
func (d *pageJobs) logSettledFailures(elsewhere reports) (waiting bool) {
	d.failed.mu.Lock()
	defer d.failed.mu.Unlock()
	d.failed.list = slices.DeleteFunc(d.failed.list, func(f failure) bool {
		switch {
		case f.isMadeUpFor(elsewhere):
			d.Log.Warn("a page failed on this node, but another node has reached the officers",
				"targets", f.officers, "statement", f.page.Page.ID.Short())
		case time.Since(f.at) >= maxSilence:
			d.logFailure(f)
		default:
			return false
		}
		return true
	})
	return len(d.failed.list) > 0
}

// isMadeUpFor reports whether other nodes have reached each officer with this repetition.
func (f failure) isMadeUpFor(elsewhere reports) bool {
	n := f.page.need
	for _, officer := range f.officers {
		pages := n.standIns(elsewhere, "", officer)
		for _, name := range n.names {
			pages = append(pages, elsewhere[name]...)
		}
		hasReached := func(r pageReport) bool { return r.beganSince(n.due-n.pace/2) && r.Officers[officer].isReached() }
		if !slices.ContainsFunc(pages, hasReached) {
			return false
		}
	}
	return true
}

// logWaitingFailures logs the failures that settleFailures has left. Call it after all jobs end.
func (d *pageJobs) logWaitingFailures() {
	for _, f := range d.failed.list {
		d.logFailure(f)
	}
}

func (pg *Pager) logFailure(f failure) {
	e := &f.page.Page
	pg.Log.Error("a page did not reach all officers: call them", "office", e.Office, "targets", e.Targets,
		"end", f.end, "duty", e.Duty, "statement", e.ID.Short(), "status", e.Status)
}
