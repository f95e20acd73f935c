package pager

import (
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/ops/node/internal/group"
)

// delivery holds, for a page that makes no entry, the state that the ledger holds for its own.
type delivery struct {
	repeat  uint64
	routes  []hotline.PageRoute // nil until the first page has begun
	endedAt hotline.Time        // 0 while the page is under way
	taken   []hotline.PageAttempt
}

func (x *delivery) isUnderWay() bool { return x.routes != nil && x.endedAt == 0 }

// nextStep returns the next step, without Page and Key, while the given repetition is due. A page
// that no channel took begins again, because it may have no repetition.
func (x *delivery) nextStep(due uint64, now hotline.Time) ledger.Paging {
	p := ledger.Paging{Stage: ledger.PageRest, Repeat: x.repeat, Routes: x.routes, Taken: x.taken}
	again := due != x.repeat
	switch {
	case x.isUnderWay():
		p.Stage, p.Again = ledger.PageTry, again
	case x.routes == nil || again || len(x.taken) == 0 && now-x.endedAt >= group.Millis(pageRetryPause):
		p.Stage, p.Repeat = ledger.PageIntend, due
	}
	return p
}

// note takes in the intent to page, or its outcome.
func (x *delivery) note(e *hotline.Page, now hotline.Time) {
	if e.Intent() {
		*x = delivery{repeat: e.Repeat, routes: e.Routes}
		return
	}
	x.endedAt, x.taken = now, takenAttempts(e.Attempts)
}

func startAllDue(open []ledger.Paging, start func(*ledger.Paging) bool) {
	for i := range open {
		if open[i].Stage == ledger.PageIntend {
			start(&open[i])
		}
	}
}
