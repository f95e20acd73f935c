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
					return statusError{http.StatusTooManyRequests, "429"}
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
