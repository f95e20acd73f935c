package pager

import (
	"slices"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/ops/node/internal/attention"
	"example.org/hotline/ops/node/internal/group"
)

// Promise: nodes may be out of step only from a call's first repetition on. A call that pages once
// is also known by its topic. The page names what still waits, and counts only several items.
func TestNeedOfACall(t *testing.T) {
	pg := newTestPager(t, wholeSeconds)
	for _, c := range []struct {
		every, age, pace hotline.Time
		count, waiting   int
	}{{0, 0, 0, 1, 0}, {600, 599, 0, 2, 2}, {600, 600, 600, 1, 0}} {
		call := urgentCall()
		call.Item.Pages.Every = c.every
		call.Due += c.age
		call.Replacement = &attention.Call{Key: "still waits", Count: c.count}
		n := pg.callNeeds([]attention.Call{call})[0]
		notice := n.describe().notice
		if n.pace != c.pace || slices.Contains(n.names, call.Topic()) != (c.every == 0) ||
			notice.Key != "still waits" || notice.Waiting != c.waiting {
			t.Errorf("%+v: %+v with %+v", c, n, notice)
		}
	}
}

// Promise: in a flood a follower expects only the newest merged page.
func TestMergedPageReplacesTheOneBefore(t *testing.T) {
	var s rungSchedule
	var rungs []openRung
	for i := range uint64(7) {
		rungs = append(rungs, openRung{logged: ledger.Paging{Page: ledger.Effect{Index: 1 + i, Peer: "XB"}}})
	}
	s.update(rungs[:6], dueAt, nil)
	if needs := s.update(rungs, dueAt+60*second, nil); len(needs) != 2 || !needs[0].replaced || needs[1].replaced {
		t.Errorf("needs: %+v", needs)
	}
}

func leaderHasFailed() reports {
	return reports{"rung": {{Name: "rung", Repeat: 2, Officers: map[string]outcome{"L1": failed}}}}
}

// Promise: a follower waits for its turn anew for each repetition, unless it still waits for the
// last one.
func TestTurnIsAwaitedForEachRepetition(t *testing.T) {
	s := &survey{ahead: 1, leader: leaderHasFailed(), reach: func(string) reach { return wokenInPerson }}
	last := new(need)
	var sends []int
	for at, due := range []hotline.Time{0, 0, 2, 2, 2, 5, 5, 5, 5} {
		s.now = dueAt + hotline.Time(at)*second
		n := secondRepeat()
		n.due += due * second
		n.inherit(last)
		last = n
		if s.gapsInTurn(n) != nil {
			sends = append(sends, at)
		}
	}
	if !slices.Equal(sends, []int{3, 4, 8}) {
		t.Errorf("it sends in the seconds %v", sends)
	}
}

// Promise: a spare gets a page from one node only, and a follower knows whether its own try has
// failed.
func TestSpareGetsAPageOnce(t *testing.T) {
	for own, want := range map[outcome]struct{ spare, failed bool }{
		"": {spare: true}, underWay: {spare: true}, failed: {spare: true, failed: true}, spared: {failed: true},
	} {
		s := &survey{now: dueAt, leader: leaderHasFailed(), reach: func(string) reach { return wokenInPerson }}
		if own != "" {
			// That is the earliest begin which still counts.
			began := dueAt - group.Millis(hotline.MaxClockSkew)
			s.own = reports{"for rung": {{began: began, Officers: map[string]outcome{"L1": own}}}}
		}
		r := s.gapsInTurn(secondRepeat())[0]
		if r.needsSpare != want.spare || (r.failed != nil) != want.failed {
			t.Errorf("after %q: %+v", own, r)
		}
	}
}
