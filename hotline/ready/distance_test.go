package ready_test

import (
	"slices"
	"testing"
	"time"

	"example.org/hotline/hotline/ready"
)

// Promise: a distance that is too great is one finding for each pair, while all nodes still run.
func TestFarNodeIsNamed(t *testing.T) {
	f := sound()
	f.Nodes[0].TooFar = map[string]time.Duration{"XA-3": time.Second}
	f.Nodes[2].TooFar = map[string]time.Duration{"XA-1": time.Second}
	got := ready.Check(f).Findings
	if len(got) != 1 || got[0].Code != "node-far" || !slices.Equal(got[0].About, []string{"XA-1", "XA-3"}) {
		t.Errorf("findings: %+v", got)
	}
}

// Promise: a group whose leaders keep changing is not said to work, even while it has one. A round
// of restarts, or trouble that has ended, is no finding.
func TestChangingLeadersAreNoLeader(t *testing.T) {
	for name, c := range map[string]struct {
		seconds []time.Duration
		broken  bool
	}{
		"every two seconds": {[]time.Duration{11, 9, 7, 5, 3, 1}, true},
		"five restarts":     {[]time.Duration{900, 21, 16, 11, 6, 1}, false},
		"it has ended":      {[]time.Duration{21, 19, 17, 15, 13, 11}, false},
	} {
		f := sound()
		for _, s := range c.seconds {
			f.NewLeaders = append(f.NewLeaders, s*time.Second)
		}
		r := ready.Check(f)
		if r.Ready == c.broken || c.broken && (r.Findings[0].Code != ready.NoLeader || r.Findings[0].Severity != ready.Broken) {
			t.Errorf("%s: %+v", name, r.Findings)
		}
	}
}
