package readiness

import (
	"testing"
	"time"

	"example.org/hotline/hotline/ready"
)

// Promise: an unreachable node is reported once, and only after the time that a restart may take.
func TestSilenceIsReportedOnceAfterTheGracePeriod(t *testing.T) {
	var p Poller
	start := time.Unix(1_000_000, 0)
	for _, c := range []struct {
		after       time.Duration
		newlySilent bool
		reports     int
	}{{0, false, 0}, {faultGrace - time.Second, false, 0}, {faultGrace, true, 1}, {2 * faultGrace, false, 1}} {
		got := p.recordPoll(map[string]*ready.Node{"XA-2": nil}, start.Add(c.after))
		if got != c.newlySilent || len(p.Reports()) != c.reports {
			t.Errorf("after %v: newly silent %t, reports %v", c.after, got, p.Reports())
		}
	}
}
