package page

import (
	"context"
	"slices"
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
	// failed its test.
	Tried func(a Attempt)
}

// KeepTesting tests each channel once a day until ctx ends. Each failed test is reported over the
// other channels. Tests run one at a time, to leave capacity for real pages.
func (p *Pager) KeepTesting(ctx context.Context, t Tests) {
	next := make([]time.Time, len(p.channels))
	for i, l := range p.channels {
		if last := t.Last(l.name); last.Before(time.Now()) {
			// A last test in the future comes from a wrong clock. It is ignored, so the channel is
			// tested at once.
			next[i] = last.Add(TestEvery)
		}
	}
	for len(next) > 0 {
		i := 0
		for j, l := range p.channels {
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
		a := p.testChannel(ctx, t, p.channels[i].name)
		if ctx.Err() != nil {
			return
		}
		next[i] = time.Now().Add(TestEvery)
		if a.Result != hotline.PageTaken {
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

func (p *Pager) testChannel(ctx context.Context, callbacks Tests, channel string) (a Attempt) {
	for try := 1; ; try++ {
		a = p.Try(ctx, callbacks.Notice(Test, channel), channel)
		if a.Result == hotline.PageTaken || try == testAttempts || !sleep.For(ctx, testPause) {
			break
		}
	}
	if ctx.Err() != nil {
		return a
	}
	callbacks.Tested(a)
	if a.Result == hotline.PageTaken {
		return a
	}
	// The failed channel is reported without retries: the log, metrics and status also show it, and
	// the next failed test reports it again.
	others, once := slices.DeleteFunc(p.Names(), func(s string) bool { return s == channel }), make(chan struct{})
	close(once)
	p.Deliver(ctx, once, callbacks.Notice(Fault, channel), others, callbacks.Tried)
	return a
}
