package pager

import (
	"slices"
	"testing"
)

// Promise: each row of the follower's rule decides the case that it names. Every case differs in
// few facts from one in which the follower sends the whole page.
func TestEachRowOfTheFollowersRule(t *testing.T) {
	sends := facts{leader: silent, longSilence: true, reportsAll: true, here: wokenInPerson}
	cases := []struct {
		change func(*facts)
		want   verdict
	}{
		{func(f *facts) { f.oddClock, f.urgent = true, true }, excuseLeader},
		{func(f *facts) { f.reportsAll = false }, excuseLeader},
		{func(f *facts) { f.logged = true }, excuseLeader},
		{func(f *facts) { f.longSilence = false }, wait},
		{func(f *facts) { f.leader = underWay }, leaveToLeader},
		{func(f *facts) { f.here = unreachable }, wait},
		{func(f *facts) { f.leader, f.here, f.reportsAll = failed, informed, false }, wait},
		{func(f *facts) { f.followerHasIt, f.spareHasIt = true, true }, leaveToFollower},
		{func(f *facts) { f.leader, f.spareHasIt = spared, true }, sendOverOwn},
	}
	if len(cases) != len(followersRule) {
		t.Fatal("each row needs a case")
	}
	for i, c := range cases {
		f := sends
		c.change(&f)
		first := slices.IndexFunc(followersRule, func(r row) bool { return r.applies(f) })
		if first != i || f.verdict() != c.want {
			t.Errorf("%s: row %d decides, with %d", followersRule[i].when, first, f.verdict())
		}
	}
	for name, f := range map[string]facts{
		"a long silence":             sends,
		"only the log has it":        {longSilence: true, urgent: true, logged: true, here: woken},
		"a failure, at an odd clock": {leader: failed, oddClock: true, here: woken},
		"a failure, and only a chat": {leader: failed, reportsAll: true, here: informed},
		"an unknown outcome":         {leader: "postponed", here: woken},
	} {
		if f.verdict() != sendOverAll {
			t.Errorf("%s: the verdict is %d", name, f.verdict())
		}
	}
}
