package readiness

import (
	"maps"
	"slices"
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

// Promise: a line that is down here and at the leader counts as down at once, so a follower that
// has just started does not say that the party works. A line that only the other node lacks gets
// the time that a restart may take.
func TestLineDownAtTwoNodesGetsNoGrace(t *testing.T) {
	var p Poller
	start := time.Unix(1_000_000, 0)
	down := []ready.Line{{Party: "XB", State: "down"}, {Party: "XC", State: "down"}}
	for _, c := range []struct {
		after      time.Duration
		here, want []ready.Line
	}{{0, down[1:], down[1:]}, {time.Second, nil, nil}, {faultGrace, nil, down}} {
		p.recordPoll(map[string]*ready.Node{"XA-2": {Name: "XA-2", Lines: down}}, start.Add(c.after))
		if got := p.reportsGivenOwnLines(c.here)[0].Lines; !slices.Equal(got, c.want) {
			t.Errorf("after %v, with %v down here: %v, want %v", c.after, c.here, got, c.want)
		}
	}
}

// Promise: a leader that has missed one poll is no longer evidence that the group has a leader.
func TestSilentLeaderGetsNoGrace(t *testing.T) {
	var p Poller
	for _, answer := range []*ready.Node{{Name: "XA-2", Leads: true}, nil} {
		p.recordPoll(map[string]*ready.Node{"XA-2": answer}, time.Unix(1_000_000, 0))
		if leads := p.Reports()[0].Leads; leads != (answer != nil) {
			t.Errorf("answered: %t; leads: %t", answer != nil, leads)
		}
	}
}

// Promise: a lag compares the sizes of one poll, and is unknown as soon as a node does not answer.
func TestLagsComeFromOnePoll(t *testing.T) {
	var p Poller
	now := time.Now()
	p.recordPoll(map[string]*ready.Node{"A": {Size: 5}, "B": {Size: 5}, "C": {Size: 5}, "D": {Size: 5}}, now)
	p.recordPoll(map[string]*ready.Node{"A": {Size: 9}, "B": {Size: 7}, "C": nil, "D": {Unreported: true}}, now)
	if got := p.Lags(); !maps.Equal(got, map[string]uint64{"A": 0, "B": 2}) {
		t.Errorf("the lags are %v", got)
	}
}
