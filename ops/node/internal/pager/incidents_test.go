package pager

import (
	"context"
	"encoding/hex"
	"encoding/json"
	"slices"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ready"
	"example.org/hotline/ops/node/internal/nodetest"
	"example.org/hotline/ops/node/page"
)

func incidentOf(node string, idle uint) incident {
	key := pageKeyOf("page")
	return incident{Notice: page.Notice{Key: "key", Node: node, Status: hotline.Actual, Precedence: hotline.Flash},
		Via: "team", Page: hex.EncodeToString(key[:]), Idle: idle}
}

// Promise: an incident without a page is ended by the leader, and by its own node if that is up to
// date, with growing pauses. One whose page or urgent duty is open stays.
func TestWhenAnIncidentIsEnded(t *testing.T) {
	for name, c := range map[string]struct {
		node                        string
		rung                        int
		leads, behind, needed, owed bool
		rounds                      []int
	}{
		"our call":                 {node: "self", rounds: []int{16, 32}},
		"our rung":                 {node: "self", rung: 1, rounds: []int{2, 4, 8, 16, 32}},
		"our rung, still owed":     {node: "self", rung: 1, owed: true},
		"our call, still needed":   {node: "self", needed: true},
		"ours, but we are behind":  {node: "self", behind: true},
		"another's":                {node: "other", rung: 1},
		"another's, while we lead": {node: "other", rung: 1, leads: true, rounds: []int{16, 32}},
	} {
		b := &incidents{self: "self"}
		x := incidentOf(c.node, 0)
		x.Rung = c.rung
		b.add(x)
		b.setNeeded(nil, !c.behind)
		if c.needed {
			b.setNeeded([]hotline.PageKey{pageKeyOf("page")}, true)
		}
		var got []int
		for round := 1; round <= 40; round++ {
			if due, _ := b.age(c.leads, map[dutyName]bool{{}: c.owed}); due != nil {
				got = append(got, round)
			}
		}
		if !slices.Equal(got, c.rounds) {
			t.Errorf("%s: ended in the rounds %v, want %v", name, got, c.rounds)
		}
	}
}

// Promise: the leader takes over an incident whose page or node has gone, and only then does a
// follower forget one that is not its own.
func TestWhoKeepsAnIncident(t *testing.T) {
	one := func(node string, idle uint) []incident { return []incident{incidentOf(node, idle)} }
	for name, c := range map[string]struct {
		leader           string
		own, other, want []incident
		otherStops       bool
	}{
		"open there":              {leader: "self", other: one("other", 0)},
		"ended there":             {leader: "self", other: one("other", 1), want: one("other", 0)},
		"being ended there":       {leader: "self", other: one("other", 16)},
		"its node stops":          {leader: "self", other: one("other", 0), otherStops: true, want: one("other", 0)},
		"open there again":        {leader: "self", own: one("self", 5), other: one("other", 0), want: one("self", 0)},
		"ours stays ours":         {leader: "self", own: one("self", 5), other: one("other", 1), want: one("self", 5)},
		"the leader has it":       {leader: "other", own: one("third", 1), other: one("third", 1)},
		"but it is open here":     {leader: "other", own: one("third", 0), other: one("third", 1), want: one("third", 0)},
		"but we have opened it":   {leader: "other", own: one("self", 1), other: one("self", 1), want: one("self", 1)},
		"the leader lacks it":     {leader: "other", own: one("third", 1), want: one("third", 1)},
		"we have sent it as well": {leader: "self", own: one("other", 1), other: one("self", 1), want: one("self", 1)},
	} {
		b := &incidents{self: "self", own: c.own, heard: map[string][]incident{}}
		raw, err := json.Marshal(c.other)
		nodetest.Must(t, err)
		b.learn([]ready.Node{{Name: "other", Incidents: raw}}, c.leader)
		if c.otherStops {
			b.learn(nil, c.leader)
		}
		if !slices.EqualFunc(b.own, c.want, func(x, y incident) bool { return x.Node == y.Node && x.Idle == y.Idle }) {
			t.Errorf("%s: %+v, want %+v", name, b.own, c.want)
		}
	}
}

// Promise: a service may have opened an incident unless it has refused the page. The leader learns
// of that incident within a round.
func TestLeaderHearsOfAnIncident(t *testing.T) {
	nodetest.Run(t, func(t *testing.T, w *nodetest.World) {
		n := w.Alone()
		for result, want := range map[hotline.PageResult]int{hotline.PageTimedOut: 1, hotline.PageRefused: 0} {
			follower, _ := pagerAt(t, n)
			notice := incidentOf("XA-2", 0).Notice
			notice.Rung = 1
			follower.recordAttempt(new(openPage), 0, &notice, &page.Attempt{Channel: "team", Result: result})
			leader, _ := pagerAt(t, n)
			ctx, cancel := context.WithTimeout(t.Context(), 6*time.Second)
			leader.EndOrphanedIncidents(ctx,
				func() []ready.Node { return []ready.Node{{Name: "XA-2", Incidents: follower.ReportIncidents()}} },
				func() (string, bool) { return n.Name, true })
			cancel()
			var saved []incident
			if err := json.Unmarshal(leader.incidents.encodeAll(), &saved); err != nil || len(saved) != want {
				t.Errorf("%v: the leader saves %+v: %v", result, saved, err)
			}
		}
	})
}
