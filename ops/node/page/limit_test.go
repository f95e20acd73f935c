package page

import (
	"context"
	"net/http"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"example.org/hotline/hotline"
)

// Promise: a service that limits its senders spends what it allows on the most urgent page. Lesser
// pages follow when that is out.
func TestLesserPagesStandBackAtARateLimit(t *testing.T) {
	exercise, priority := alarm(), alarm()
	exercise.Status, priority.Precedence = hotline.Exercise, hotline.Priority
	for _, lesser := range []Notice{exercise, priority} {
		synctest.Test(t, func(t *testing.T) {
			const officers = 5
			var mu sync.Mutex
			var taken []Notice
			begun := time.Now()
			p := fakes(&fake{send: func(_ context.Context, n *Notice) error {
				mu.Lock()
				defer mu.Unlock()
				if len(taken) >= int(time.Since(begun)/(5*time.Second)) {
					return statusError{code: http.StatusTooManyRequests}
				}
				taken = append(taken, *n)
				return nil
			}})
			defer p.Close()
			var wg sync.WaitGroup
			for _, n := range []Notice{lesser, alarm()} {
				for range officers {
					wg.Go(func() { p.Deliver(t.Context(), nil, n, []string{"a"}, func(Attempt) {}) })
				}
				time.Sleep(time.Second)
			}
			wg.Wait()
			if len(taken) != 2*officers {
				t.Fatalf("the service took %d pages", len(taken))
			}
			for i, n := range taken[:officers] {
				if n.Status != hotline.Actual || n.Precedence != hotline.Flash {
					t.Errorf("page %d is %s %s", i, n.Status, n.Precedence)
				}
			}
		})
	}
}

// Promise: at a rate limit, a repetition for an officer who has the page waits for an officer who
// has had none, but not without end.
func TestRepetitionStandsBackForAFirstPage(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := &fake{}
		p := fakes(f)
		defer p.Close()
		once := make(chan struct{})
		close(once)
		limits := func(context.Context, *Notice) error { return statusError{code: http.StatusTooManyRequests} }
		send := func(key string, repeat uint64, answer func(context.Context, *Notice) error, want hotline.PageResult) {
			t.Helper()
			n := alarm()
			n.Key, n.Repeat, f.send = key, repeat, answer
			p.Deliver(t.Context(), once, n, []string{"a"}, func(a Attempt) {
				if a.Result != want {
					t.Errorf("%s is %s, want %s", n.ID(), a.Result, want)
				}
			})
		}
		send("missed", 0, limits, hotline.PageRefused)
		send("reached", 0, takes, hotline.PageTaken)
		send("reached", 1, takes, hotline.PageBusy)
		send("missed", 1, takes, hotline.PageTaken)
		send("reached", 1, takes, hotline.PageTaken)

		send("barred", 0, limits, hotline.PageRefused)
		time.Sleep(2 * maxBackoff)
		send("barred", 2, limits, hotline.PageRefused)
		send("reached", 2, takes, hotline.PageTaken)
	})
}
