package page

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/timing"
)

// Intervals and limits of the daily channel test.
const (
	TestEvery    = 24 * time.Hour
	retestAfter  = time.Hour       // delay before a failed channel is tested and reported again
	firstProbe   = time.Minute     // see testPlan
	testAttempts = 3               // attempts before a channel counts as failing
	testPause    = 5 * time.Second // pause between two attempts to test a channel
)

// Tests holds the callbacks through which the daily channel test talks to its node.
type Tests struct {
	// Notice builds the notice to send: a test message, or the report that the named channel has
	// failed.
	Notice func(event Event, channel string) Notice
	// Last returns the time at which the channel last passed its test, zero if never. The time
	// survives a restart.
	Last func(channel string) time.Time
	// Tested receives the result of each test, except the early ones that find a channel still
	// failing.
	Tested func(a Attempt)
	// Tried is called after each attempt to tell officers, over another channel, that a channel
	// failed its test or works again. Several goroutines may call it.
	Tried func(a Attempt)
	// Reported, if set, is called before Tried when the attempt reports a failed test. It is also
	// called for a test that has timed out, since that may have left an incident open too.
	Reported func(n Notice, a Attempt)
}

// KeepTesting tests each channel once a day until ctx ends. Each failed test is reported over the
// other channels, as one page that repeats hourly until the channel passes. After any failure there
// are also early tests, which report nothing. Tests run one at a time, to leave capacity for pages.
func (p *Pager) KeepTesting(ctx context.Context, t Tests) {
	var plans []*testPlan
	for _, l := range p.currentChannels() {
		plan := &testPlan{channel: l, fault: faultPage{pager: p, tests: t, channel: l.name, open: map[string]Notice{}}}
		defer plan.fault.stopRefreshing()
		if last := t.Last(l.name); last.Before(time.Now()) {
			// A last test in the future comes from a wrong clock. It is ignored, so the channel is
			// tested at once.
			plan.test = last.Add(TestEvery)
		}
		plans = append(plans, plan)
	}
	for len(plans) > 0 && ctx.Err() == nil {
		for _, plan := range plans {
			plan.noteFailure()
		}
		first := slices.MinFunc(plans, func(a, b *testPlan) int { return a.next().Compare(b.next()) })
		if wait := time.Until(first.next()); wait > 0 {
			timing.Sleep(ctx, min(wait, firstProbe)) // a page may fail meanwhile
		} else {
			p.runTest(ctx, t, first)
		}
	}
}

// testPlan holds when a channel is tested next. A probe is an early test of one attempt. Probes
// follow a failure after 1, 2, 4 … minutes, so that its alarm ends soon after the outage.
type testPlan struct {
	channel *channelState
	fault   faultPage
	test    time.Time
	probe   time.Time     // zero if none is planned
	pause   time.Duration // from the last failure to its probe
	tried   time.Time     // when a test or probe last began
	passed  time.Time     // when a test or probe last passed; zero after a failure
}

func (x *testPlan) next() time.Time {
	if !x.probe.IsZero() && x.probe.Before(x.test) {
		return x.probe
	}
	return x.test
}

// noteFailure brings the tests forward if the channel's last attempt has failed.
func (x *testPlan) noteFailure() {
	x.channel.mu.Lock()
	a := x.channel.last
	x.channel.mu.Unlock()
	ended := a.At.Add(a.Took)
	if ended.Before(x.tried) { // that test did not get as far as the service
		ended = x.tried
	}
	if a.Result == 0 || a.Result == hotline.PageTaken {
		if x.fault.notice == nil {
			x.probe = time.Time{}
		}
		return
	}
	if ended.Add(retestAfter).Before(x.test) {
		x.test = ended.Add(retestAfter)
	}
	if _, oneAddress := errors.AsType[addressError](a.Err); oneAddress || !x.probe.IsZero() {
		return // a test does not use the refused address
	}
	// Each probe that passes is a message to a technician. So the pause keeps growing for a channel
	// that fails again soon.
	if !x.passed.IsZero() && ended.Sub(x.passed) >= retestAfter {
		x.pause = 0
	}
	x.pause = min(max(2*x.pause, firstProbe), retestAfter)
	x.probe, x.passed = ended.Add(x.pause), time.Time{}
}

// runTest makes the test or probe that is due.
func (p *Pager) runTest(ctx context.Context, t Tests, x *testPlan) {
	isProbe := time.Until(x.test) > firstProbe
	x.probe, x.tried = time.Time{}, time.Now()
	attempt := func() Attempt {
		n := t.Notice(Test, x.channel.name)
		a := p.Try(ctx, n, x.channel.name)
		if a.Result == hotline.PageTimedOut && t.Reported != nil {
			t.Reported(n, a)
		}
		return a
	}
	var a Attempt
	if isProbe {
		a = attempt()
	} else {
		a = retry(ctx, attempt)
	}
	if ctx.Err() != nil || isProbe && a.Result != hotline.PageTaken {
		return
	}
	t.Tested(a)
	if a.Result != hotline.PageTaken {
		x.fault.report(ctx)
		x.test = time.Now().Add(retestAfter)
		return
	}
	x.fault.resolve(ctx)
	x.test, x.passed = time.Now().Add(TestEvery), time.Now()
	// A test, and not a FLASH, should find that a certificate was not renewed.
	if end := a.CertificateEnds; end.After(a.At) && end.Before(x.test) {
		x.test = end.Add(testPause)
	}
}

// retry makes up to testAttempts attempts, and returns the last.
func retry(ctx context.Context, attempt func() Attempt) Attempt {
	for try := 1; ; try++ {
		a := attempt()
		if a.Result == hotline.PageTaken || errors.Is(a.Err, errQueued) || try == testAttempts || !timing.Sleep(ctx, testPause) {
			return a
		}
	}
}

// faultPage is the page about one failing channel.
type faultPage struct {
	pager   *Pager
	tests   Tests
	channel string

	notice *Notice           // the last report; nil while the channel works
	open   map[string]Notice // what each channel that keeps pages open has taken

	cancel     context.CancelFunc // ends the refreshers
	refreshers sync.WaitGroup
}

// report sends the page or its next repetition, and keeps it from expiring.
func (f *faultPage) report(ctx context.Context) {
	f.stopRefreshing()
	if f.notice == nil {
		f.notice = new(f.tests.Notice(Fault, f.channel))
	} else {
		f.notice.Repeat++
	}
	// There are no retries: the log, metrics and status also show the fault, and the next failed
	// test reports it again.
	others, once := slices.DeleteFunc(f.pager.Names(), func(s string) bool { return s == f.channel }), make(chan struct{})
	close(once)
	f.pager.Deliver(ctx, once, *f.notice, others, func(a Attempt) {
		if f.tests.Reported != nil {
			f.tests.Reported(*f.notice, a)
		}
		f.tests.Tried(a)
		if lasting, _ := f.pager.Lasting(a.Channel); lasting && a.Result == hotline.PageTaken {
			f.open[a.Channel] = *f.notice
		}
	})
	ctx, f.cancel = context.WithCancel(ctx)
	for name, n := range f.open {
		if _, again := f.pager.Lasting(name); again > 0 {
			f.refreshers.Go(func() {
				for timing.Sleep(ctx, again) {
					f.send(ctx, n, name)
				}
			})
		}
	}
}

// resolve ends the page, if there is one, on the channels that keep it open.
func (f *faultPage) resolve(ctx context.Context) {
	f.stopRefreshing()
	for name, n := range f.open {
		n.Event = Over
		retry(ctx, func() Attempt { return f.send(ctx, n, name) })
	}
	clear(f.open)
	f.notice = nil
}

func (f *faultPage) send(ctx context.Context, n Notice, channel string) Attempt {
	a := f.pager.Try(ctx, n, channel)
	if a.Result != hotline.PageCancelled {
		f.tests.Tried(a)
	}
	return a
}

func (f *faultPage) stopRefreshing() {
	if f.cancel != nil {
		f.cancel()
	}
	f.refreshers.Wait()
}
