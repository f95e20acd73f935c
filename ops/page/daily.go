package page

import (
	"context"
	"slices"
	"sync"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/sleep"
)

// Intervals and limits of the daily channel test.
const (
	TestEvery    = 24 * time.Hour
	retestAfter  = time.Hour       // delay before a failed channel is tested again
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
	// Tested receives the result of each test.
	Tested func(a Attempt)
	// Tried is called after each attempt to tell officers, over another channel, that a channel
	// failed its test or works again. Several goroutines may call it.
	Tried func(a Attempt)
	// Reported, if set, is called before Tried when the attempt reports a failed test.
	Reported func(n Notice, a Attempt)
}

// KeepTesting tests each channel once a day until ctx ends. Each failed test is reported over the
// other channels, as one page that repeats until the channel passes. Tests run one at a time, to
// leave capacity for real pages.
func (p *Pager) KeepTesting(ctx context.Context, t Tests) {
	channels := p.currentChannels()
	next := make([]time.Time, len(channels))
	faults := make([]*faultPage, len(channels))
	for i, l := range channels {
		faults[i] = &faultPage{pager: p, tests: t, channel: l.name, open: map[string]Notice{}}
		defer faults[i].stopRefreshing()
		if last := t.Last(l.name); last.Before(time.Now()) {
			// A last test in the future comes from a wrong clock. It is ignored, so the channel is
			// tested at once.
			next[i] = last.Add(TestEvery)
		}
	}
	for len(next) > 0 {
		i := 0
		for j, l := range channels {
			if failed, ok := l.lastFailureTime(); ok && failed.Add(retestAfter).Before(next[j]) {
				// Test a channel early after a failed page, to notice when it works again.
				next[j] = failed.Add(retestAfter)
			}
			if next[j].Before(next[i]) {
				i = j
			}
		}
		wait := time.Until(next[i])
		if !sleep.For(ctx, min(wait, retestAfter)) {
			return
		}
		if wait > retestAfter {
			continue
		}
		a := p.testChannel(ctx, t, channels[i].name)
		if ctx.Err() != nil {
			return
		}
		if a.Result == hotline.PageTaken {
			faults[i].resolve(ctx)
			next[i] = time.Now().Add(TestEvery)
			// A test, and not a FLASH, should find that a certificate was not renewed.
			if end := a.CertificateEnds; end.After(a.At) && end.Before(next[i]) {
				next[i] = end.Add(testPause)
			}
		} else {
			faults[i].report(ctx)
			next[i] = time.Now().Add(retestAfter)
		}
	}
}

// lastFailureTime returns the end of the channel's last attempt, if that failed.
func (l *channelState) lastFailureTime() (time.Time, bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.last.At.Add(l.last.Took), l.last.Result != 0 && l.last.Result != hotline.PageTaken
}

func (p *Pager) testChannel(ctx context.Context, callbacks Tests, channel string) Attempt {
	a := retry(ctx, func() Attempt { return p.Try(ctx, callbacks.Notice(Test, channel), channel) })
	if ctx.Err() == nil {
		callbacks.Tested(a)
	}
	return a
}

// retry makes up to testAttempts attempts, and returns the last.
func retry(ctx context.Context, attempt func() Attempt) Attempt {
	for try := 1; ; try++ {
		if a := attempt(); a.Result == hotline.PageTaken || try == testAttempts || !sleep.For(ctx, testPause) {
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
				for sleep.For(ctx, again) {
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
