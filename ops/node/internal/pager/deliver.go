package pager

import (
	"context"
	"fmt"
	"slices"
	"sync"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/timing"
	"example.org/hotline/ops/node/page"
)

// openPage is a page with all that its delivery needs.
type openPage struct {
	ledger.Paging
	notice page.Notice // without targets
	// substitutes are paged in place of the targets, none of whom has a valid key; otherwise nil
	substitutes []string
	alsoPaged   []string           // see Pager.othersToWake
	officers    []*hotline.Officer // only these get a message, whoever else a rung names
	reminds     bool               // see attention.Call
	// everywhere is set if every channel gets the page, whatever the others answer.
	everywhere    bool
	withoutSpares bool   // another node's spare has taken it
	onlyOver      string // if set, no other channel gets the page
	progress      *progress
	copies        *copies
	need          *need // says how other nodes report the same page
	isStandIn     bool  // a follower sends it in the leader's place
	// onRetried is set if the source begins the page again for as long as no channel has taken it.
	// It tells the source what the retries have achieved.
	onRetried func(*copies)
}

// officersToPage returns the officers who get a message.
func (p *openPage) officersToPage() []string {
	if p.substitutes != nil {
		return p.substitutes
	}
	return slices.Concat(p.stillListed(p.Page.Targets), p.alsoPaged)
}

// stillListed returns the officers who may be paged, or all if that leaves none.
func (p *openPage) stillListed(names []string) []string {
	rest := slices.DeleteFunc(slices.Clone(names), func(name string) bool {
		return !slices.ContainsFunc(p.officers, func(o *hotline.Officer) bool { return o.Name == name })
	})
	if len(rest) == 0 {
		return names
	}
	return rest
}

// noticeForRoute builds the message for one route of a page. Each route gets its own deduplication
// key, so that a receiving system does not merge messages for different officers.
func (p *openPage) noticeForRoute(route int) page.Notice {
	x := p.notice
	if x.Targets = p.stillListed(p.Routes[route].Targets); p.substitutes != nil {
		x.Targets = p.substitutes
	}
	if len(p.Routes) > 1 {
		// The shared key is that of the first route, under which an older leader ends it too.
		x.Key, x.SharedKey = fmt.Sprintf("%s-%d", x.Key, route), x.Key+"-0"
	}
	return x
}

// usesEveryChannel reports whether all channels get the page at once. That holds for substitute
// officers too, since each may be reachable on a different channel.
func (p *openPage) usesEveryChannel() bool { return p.everywhere || p.substitutes != nil }

// orders returns the lists of channels that are tried concurrently, each until one takes the page.
func (p *openPage) orders(channels []string) [][]string {
	if p.usesEveryChannel() {
		return slices.Collect(slices.Chunk(channels, 1))
	}
	return [][]string{channels}
}

// deliverPage tries all routes of a page concurrently, and returns the attempts.
func (pg *Pager) deliverPage(j *job, p *openPage) (attempts []hotline.PageAttempt) {
	var mu sync.Mutex
	var wg sync.WaitGroup
	p.progress.begin(p)
	p.progress.setRunning(true)
	defer p.progress.setRunning(false)
	for i := range p.Routes {
		// A dead channel must not hold back the outcome. spare.go tries it further.
		retrying, stopRetries := context.WithCancel(j.retrying)
		defer stopRetries()
		for _, order := range p.orders(p.Routes[i].Channels) {
			wg.Go(func() {
				n := p.noticeForRoute(i)
				by := pg.Channels.Deliver(j.ctx, retrying.Done(), n, order, func(a page.Attempt) {
					pg.recordAttempt(p, uint64(i), &n, &a)
					mu.Lock()
					defer mu.Unlock()
					attempts = tallyPageAttempt(attempts, uint64(i), &a)
				})
				if by != "" && p.substitutes == nil {
					stopRetries()
				}
			})
		}
	}
	wg.Wait()
	return attempts
}

// endOf returns the outcome of a page, and the officers whom no channel has reached. It considers
// only p.Routes[:routes].
func (p *openPage) endOf(routes int, attempts []hotline.PageAttempt, stopped bool) (hotline.PageEnd, []string) {
	untaken := untakenRoutes(&ledger.Paging{Routes: p.Routes[:routes], Taken: takenAttempts(attempts)})
	var officers []string
	for _, i := range untaken {
		officers = append(officers, p.noticeForRoute(int(i)).Targets...)
	}
	switch {
	case len(untaken) == 0:
		return hotline.PageDelivered, nil
	case stopped:
		return hotline.PageStopped, officers
	case len(untaken) < routes:
		return hotline.PagePartly, officers
	}
	return hotline.PageFailed, officers
}

func takenAttempts(all []hotline.PageAttempt) []hotline.PageAttempt {
	return slices.DeleteFunc(slices.Clone(all), func(a hotline.PageAttempt) bool { return a.Result != hotline.PageTaken })
}

// recordAttempt notes an attempt to deliver the notice for one route of a page.
func (pg *Pager) recordAttempt(p *openPage, route uint64, n *page.Notice, a *page.Attempt) {
	if isLast := p.copies.note(route, a); isLast {
		pg.Log.Error("a channel may have delivered a page many times, and is not tried again: call the officers",
			"channel", a.Channel, "targets", n.Targets, "statement", p.Page.ID.Short())
	}
	p.progress.note(n, a)
	pg.recordIncident(p.Key, *n, a)
	pg.recordPage(a, n.Targets)
}

// tallyPageAttempt adds an attempt to list, which has one summary per route and channel.
func tallyPageAttempt(list []hotline.PageAttempt, route uint64, a *page.Attempt) []hotline.PageAttempt {
	at := hotline.TimeOf(a.At)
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
	timing.Wake(pg.attempted)
	pg.evidence.noteChannel(a)
	pg.Attempts.WithLabelValues(a.Channel, a.Result.String()).Inc()
	if a.Result == hotline.PageTaken {
		pg.successes.noteMessage(a.Channel)
		pg.setFailedOwnTest(a.Channel, false) // as its next test would, but that may be an hour away
		pg.Log.Info("a page channel took it", "channel", a.Channel, "took", a.Took)
		return
	}
	pg.Log.Warn("an attempt to page failed", "channel", a.Channel, "result", a.Result, "why", a.Err)
}
