package pager

import (
	"context"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/ops/node/internal/nodetest"
)

// noPages is a source whose pages have all ended.
type noPages struct{ source }

func (noPages) open(hotline.Time) []ledger.Paging { return nil }

func (noPages) startDue([]ledger.Paging, hotline.Time, func(*ledger.Paging) bool) {}

// Promise: once a page has ended, the pager forgets that it went over every channel. So the memory
// of a leader does not grow with each urgent page.
func TestEndedPageIsForgotten(t *testing.T) {
	d := &pageJobs{Pager: newTestPager(t, wholeSeconds), source: noPages{}, everywhere: everywhereTimes{7: {}}}
	d.reconcileJobs(t.Context())
	if len(d.everywhere) != 0 {
		t.Errorf("remembered: %v", d.everywhere)
	}
}

// Promise: while too many retries run, a page that only a spare channel took is left for later. A
// page that needs no retry is done all the same.
func TestRetryBeyondTheLimitIsLeftForLater(t *testing.T) {
	for name, c := range map[string]struct {
		routes map[uint64][]string
		done   bool
	}{
		"taken by a spare":               {map[uint64][]string{0: {"phone"}}, false},
		"taken by the officer's channel": {nil, true},
	} {
		d := &pageJobs{Pager: &Pager{Config: Config{Log: nodetest.Log}},
			retries: map[alarm]context.CancelFunc{}, followedUp: map[alarm]bool{}}
		for i := range uint64(maxJobs) {
			d.retries[alarm{due: 1 + i}] = func() {}
		}
		p := new(openPage)
		d.startRetries(t.Context(), p, c.routes)
		done := d.followedUp[alarmOf(&p.Paging)]
		if done != c.done || len(d.retries) != maxJobs {
			t.Errorf("%s: done is %t, with %d retries", name, done, len(d.retries))
		}
	}
}
