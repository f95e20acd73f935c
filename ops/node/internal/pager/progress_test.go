package pager

import (
	"context"
	"maps"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/ready"
	"example.org/hotline/ops/node/internal/attention"
	"example.org/hotline/ops/node/internal/group"
	"example.org/hotline/ops/node/internal/nodetest"
	"example.org/hotline/ops/node/page"
	"example.org/hotline/ops/party/config"
)

// Promise: the report follows a real page from its first attempt to its end. A stuck node takes
// back what it has reported as leader.
func TestReportFollowsTheDelivery(t *testing.T) {
	nodetest.Run(t, func(t *testing.T, w *nodetest.World) {
		pg, outside := pagerAt(t, w.Group(1)[0])
		outside.phoneIsDown.Store(true)
		call := urgentCall()
		stop := nodetest.Go(t, func(ctx context.Context) {
			pg.RunCalls(ctx, Calls{Open: func() []attention.Call { return []attention.Call{call} }})
		})
		expect := func(after time.Duration, want outcome, running, phoneFails bool) {
			t.Helper()
			time.Sleep(after)
			for _, name := range []string{call.Queue, call.Topic()} {
				r := reported(t, pg, name)
				if r.Officers["XA-L1"] != want || r.Running != running || pg.evidence.hasFailed("phone") != phoneFails {
					t.Errorf("%s: %+v, want %q; the phone fails: %v", name, r, want, pg.evidence.hasFailed("phone"))
				}
			}
		}
		expect(answerTime/2, failed, true, true)
		expect(time.Second, spared, false, true)
		outside.phoneIsDown.Store(false)
		expect(time.Minute, reached, false, false)
		pg.Pulse.Watch("never turns")
		expect(time.Minute, "", false, false)
		if reported(t, pg, "all").Name == "" {
			t.Error("a stuck node does not say that its silence counts")
		}
		stop()
		if len(pg.evidence.pages) != 0 {
			t.Error("the ended term is remembered")
		}
	})
}

// Promise: a new leader reports the logged page of a rung as sent, and does not send it again.
// Followers expect its repetitions by the clock, until the duty is done.
func TestRungIsKnownToEveryNode(t *testing.T) {
	nodetest.Run(t, func(t *testing.T, w *nodetest.World) {
		n := w.Group(1)[0]
		ladder := w.A.Rungs(1)
		ladder.Receiving[0].Repeat = 100
		n.Submit(w.A.By(w.A.Ladder(nodetest.Now(), 1).Header, ladder, "A1"))
		began := wholeSeconds()
		text := w.B.Text(began, "XA", "urgent")
		n.Receive(text)
		pg, outside := pagerAt(t, n)
		pg.Commit = func(_ context.Context, c *ledger.Command) error {
			n.Commit(c)
			return nil
		}
		follower := &StandIn{Pager: pg, Calls: func() []attention.Call { return nil }}
		for term := range 2 {
			stop := nodetest.Go(t, pg.RunLadders)
			time.Sleep(10 * time.Second)
			needs := follower.unmetNeeds()
			if len(needs) != 1 || !needs[0].logged || reported(t, pg, needs[0].own).Officers["XA-L1"] != reached {
				t.Fatalf("term %d: %d needs, and the report %s", term, len(needs), pg.ReportPages())
			}
			stop()
		}
		if got := outside.secondsOfCalls(began); !slices.Equal(got, []int{0}) {
			t.Errorf("pages after %v seconds", got)
		}
		follower.unmetNeeds()[0].met = true
		time.Sleep(time.Duration(w.A.Convention.Terms.Acknowledge.At(hotline.Immediate)) * time.Millisecond / 10)
		if needs := follower.unmetNeeds(); len(needs) != 1 || needs[0].repeat != 1 {
			t.Errorf("after a tenth of the term: %+v", needs)
		}
		n.Submit(w.A.Acknowledgement(nodetest.Now(), text))
		if needs := follower.unmetNeeds(); len(needs) != 0 {
			t.Errorf("after the acknowledgement: %+v", needs[0])
		}
	})
}

// Promise: a page that waits for a slot is reported as running only while the channels work. The
// last 64 of the 256 slots are for a FLASH. Ended pages are forgotten.
func TestWaitingPageIsReportedOnlyIfItWillLeave(t *testing.T) {
	for name, c := range map[string]struct {
		precedence           hotline.Precedence
		jobs                 uint64
		fails, none, running bool
	}{
		"a free slot":         {precedence: hotline.Routine, jobs: 191},
		"only reserved slots": {precedence: hotline.Routine, jobs: 192, running: true},
		"a reserved slot":     {precedence: hotline.Flash, jobs: 255},
		"no slot":             {precedence: hotline.Flash, jobs: 256, running: true},
		"a channel fails":     {precedence: hotline.Flash, jobs: 256, fails: true},
		"no channel":          {precedence: hotline.Flash, jobs: 256, none: true},
	} {
		pg := newTestPager(t, wholeSeconds)
		pg.Pulse = new(group.PulseMonitor)
		pg.evidence.failing["phone"] = c.fails
		if c.none {
			pg.Channels = new(page.Pager)
		}
		d := &pageJobs{Pager: pg, source: &loggedPages{Pager: pg}, jobs: map[uint64]*job{},
			progress: map[uint64]*progress{7: {}}, newest: map[string]*progress{"ended": {}}}
		for i := range c.jobs {
			d.jobs[1+i] = new(job)
		}
		p := ledger.Paging{Stage: ledger.PageIntend, Page: ledger.Effect{Status: hotline.Actual, Precedence: c.precedence}}
		d.publishProgress([]ledger.Paging{p}, nil)
		if r := reported(t, pg, rungName(&p)); r.Running != c.running || len(d.progress)+len(d.newest) != 0 {
			t.Errorf("%s: %+v; remembered: %v, %v", name, r, d.progress, d.newest)
		}
	}
}

// Promise: a repetition is under way until the officer's own channels have failed, but it does not
// hide that the one before has failed.
func TestFailureOutlastsARepetition(t *testing.T) {
	nodetest.Run(t, func(t *testing.T, w *nodetest.World) {
		pg := newTestPager(t, wholeSeconds)
		pg.Store = w.Alone().Store
		for _, c := range []struct {
			route       []string
			result      hotline.PageResult // on the first channel
			first, next outcome
		}{
			{[]string{"phone", "log"}, hotline.PageTaken, reached, underWay},
			{[]string{"phone", "log"}, hotline.PageRefused, failed, failed},
			{[]string{"log", "phone"}, hotline.PageTaken, underWay, underWay},
			{[]string{"log"}, hotline.PageTaken, spared, underWay},
			{[]string{"log"}, hotline.PageRefused, failed, failed},
		} {
			p := &openPage{Paging: ledger.Paging{Routes: []hotline.PageRoute{{Targets: []string{"L1"}, Channels: c.route}}}}
			x := &progress{pager: pg}
			x.begin(p)
			x.note(new(p.noticeForRoute(0)), &page.Attempt{Channel: c.route[0], Result: c.result})
			first, _ := x.report("", 0)
			x.begin(p)
			if next, _ := x.report("", 0); first.Officers["L1"] != c.first || next.Officers["L1"] != c.next {
				t.Errorf("%+v: first %v, then %v", c, first.Officers, next.Officers)
			}
		}
	})
}

// Promise: a page over every channel reports each one with the officer's address. If none took the
// last repetition, they count as failed until one works, so that a follower uses them all at once.
func TestReportNamesTheChannels(t *testing.T) {
	nodetest.Run(t, func(t *testing.T, w *nodetest.World) {
		pg := newTestPager(t, wholeSeconds)
		pg.Store = w.Alone().Store
		p := &openPage{everywhere: true,
			Paging: ledger.Paging{Routes: []hotline.PageRoute{{Targets: []string{"L1"}, Channels: pg.Channels.Names()}}}}
		x := &progress{pager: pg}
		expect := func(when string, want outcome) {
			t.Helper()
			if r, _ := x.report("", 0); !maps.Equal(r.Channels["L1"], map[string]outcome{"phone": want}) {
				t.Errorf("%s: %v, want %q", when, r.Channels, want)
			}
		}
		try := func(result hotline.PageResult) {
			x.note(new(p.noticeForRoute(0)), &page.Attempt{Channel: "phone", Result: result})
		}
		x.begin(p)
		expect("at first", underWay)
		try(hotline.PageTimedOut)
		expect("after a timeout", failed)
		x.begin(p)
		expect("at the next repetition", failed)
		try(hotline.PageTaken)
		expect("after a success", reached)
		x.begin(p)
		time.Sleep(maxUnderWay)
		expect("without any result", failed)
	})
}

// Promise: a node knows the best that its channels can do for an officer, and uses a channel that
// only informs if it has no other.
func TestReachOfANode(t *testing.T) {
	nodetest.Run(t, func(t *testing.T, w *nodetest.World) {
		pg := newTestPager(t, wholeSeconds)
		pg.Store = w.Alone().Store
		var r ready.Node
		pg.ReportReach(&r, []*hotline.Officer{{Name: "L1"}, {Name: "L2"}})
		if pg.reachOf("L1") != wokenInPerson || pg.reachOf("L2") != woken || !slices.Equal(r.Unaddressed, []string{"L2"}) {
			t.Errorf("L1 %v, L2 %v; without an address: %v", pg.reachOf("L1"), pg.reachOf("L2"), r.Unaddressed)
		}
		var err error
		pg.Channels, err = page.Open(&config.Config{Pages: []config.Page{{Name: "log", Kind: "syslog", Server: "127.0.0.1:0", TLS: "none"}}})
		nodetest.Must(t, err)
		routes := pg.routesFor(&openPage{withoutSpares: true, Paging: ledger.Paging{Page: ledger.Effect{Targets: []string{"L1"}}}})
		if pg.reachOf("L1") != informed || !slices.Equal(routes[0].Channels, []string{"log"}) {
			t.Errorf("with only syslog: %v, %v", pg.reachOf("L1"), routes)
		}
	})
}

// Promise: a page without an entry that no channel took begins again after a minute.
func TestUntakenCallBeginsAgain(t *testing.T) {
	x := delivery{routes: make([]hotline.PageRoute, 1), endedAt: dueAt}
	for after, want := range map[hotline.Time]ledger.PagingStage{60*second - 1: ledger.PageRest, 60 * second: ledger.PageIntend} {
		if got := x.nextStep(0, dueAt+after).Stage; got != want {
			t.Errorf("after %d ms: %v, want %v", after, got, want)
		}
	}
}

// Promise: the page of a call that ends is stopped if it is under way, and is then forgotten.
func TestEndedCallStopsItsPage(t *testing.T) {
	s := &unloggedPages{Pager: newTestPager(t, wholeSeconds), calls: Calls{Open: func() []attention.Call { return nil }},
		pages: map[uint64]*callState{1: {call: urgentCall(), delivery: delivery{routes: make([]hotline.PageRoute, 1)}}}}
	during := s.open(dueAt)
	s.record(t.Context(), &hotline.Page{Due: 1, End: hotline.PageStopped})
	if after := s.open(dueAt); len(during) != 1 || during[0].Stage != ledger.PageBreak || len(after) != 0 {
		t.Errorf("under way: %+v; afterwards: %+v", during, after)
	}
}

// Promise: the more pages are open, the longer the ledger is left alone. That pause does not make
// the node stuck.
func TestPauseForManyPagesIsExcused(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var m group.PulseMonitor
		nodetest.Go(t, m.Run)
		began := time.Now()
		pauseAfterReading(t.Context(), m.Watch("pages"), 600_000)
		if time.Since(began) != time.Minute || m.Stuck() != nil {
			t.Errorf("after %v: %v", time.Since(began), m.Stuck())
		}
	})
}
