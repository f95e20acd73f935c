package readiness

import (
	"slices"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ready"
)

// spans are periods, each from one minute until another.
type spans [][2]int

// playFinding shows each node the finding during its spans, for five hours. It returns the minutes
// in which any node has woken a technician.
func playFinding(finding ready.Finding, seen ...spans) (minutes []int) {
	nodes := make([]Reminder, len(seen))
	sent := map[string]bool{}
	for at := time.Duration(0); at < 5*time.Hour; at += 5 * time.Second {
		minute := int(at.Minutes())
		f := &ready.Facts{Now: hotline.Time(1_800_000_000_000 + at.Milliseconds())}
		for i := range nodes {
			f.Nodes = append(f.Nodes, ready.Node{Name: string(rune('a' + i)), Channels: []string{"phone"},
				Paged: nodes[i].Paged(f.Now)})
		}
		for i := range nodes {
			var current []ready.Finding
			if slices.ContainsFunc(seen[i], func(s [2]int) bool { return s[0] <= minute && minute < s[1] }) {
				current = append(current, finding)
			}
			f.Self = f.Nodes[i].Name
			nodes[i].Update(f, current, nil)
			for _, c := range nodes[i].Calls() {
				if !sent[c.Key] {
					sent[c.Key] = true
					nodes[i].Woke(c.Key)
					minutes = append(minutes, minute)
				}
			}
		}
	}
	return minutes
}

// Promise: a party that is broken again after a repair wakes its technician again, once, whichever
// node sent the earlier page. Each further return must last twice as long.
func TestReturningFindingPagesAgain(t *testing.T) {
	twice := spans{{0, 3}, {5, 9}}
	for name, c := range map[string]struct {
		code ready.Code
		seen []spans // by each node
		want []int
	}{
		"one node":                     {ready.NoLeader, []spans{twice}, []int{1, 6}},
		"three nodes":                  {ready.NoLeader, []spans{twice, twice, twice}, []int{1, 6}},
		"the wait doubles":             {ready.NoLeader, []spans{{{0, 3}, {5, 8}, {10, 14}, {15, 18}, {20, 30}}}, []int{1, 6, 12, 24}},
		"ten minutes reset it":         {ready.NoLeader, []spans{{{0, 3}, {5, 8}, {20, 23}, {25, 28}}}, []int{1, 6, 21, 26}},
		"the reminder is not put off":  {ready.NoLeader, []spans{{{0, 3}, {5, 300}}}, []int{1, 6, 241}},
		"the sender misses the return": {ready.NoLeader, []spans{{{0, 3}}, twice}, []int{1, 6}},
		"the same, after ten minutes":  {ready.NoLeader, []spans{{{0, 2}}, {{0, 2}, {13, 20}}}, []int{1, 14}},
		"a node sees only the return":  {ready.NoLeader, []spans{{{5, 9}}, {{0, 3}, {5, 6}}}, []int{1, 6}},
		"a node sees one fault late":   {ready.NoLeader, []spans{{{0, 9}}, {{5, 9}}}, []int{1}},
		"only degraded":                {ready.NodeSilent, []spans{{{0, 12}, {14, 60}}}, []int{10}},
		"a peer can cause it":          {clockContradicted, []spans{twice}, []int{1}},
	} {
		if got := playFinding(c.code.Finding(""), c.seen...); !slices.Equal(got, c.want) {
			t.Errorf("%s: pages in the minutes %v, want %v", name, got, c.want)
		}
	}
}

// Promise: the page about a fault ends soon after the repair, so that its incident stops ringing.
func TestPageEndsAfterTheRepair(t *testing.T) {
	var x Reminder
	f := &ready.Facts{Now: 1_800_000_000_000}
	for _, current := range [][]ready.Finding{{ready.NoLeader.Finding("")}, nil} {
		for range 14 {
			f.Now += 5000
			x.Update(f, current, nil)
			for _, c := range x.Calls() {
				x.Woke(c.Key)
			}
		}
		if len(x.Calls()) != len(current) {
			t.Errorf("after 70 seconds with %d findings, %d pages are open", len(current), len(x.Calls()))
		}
	}
}

// Promise: no two nodes have the same turn. One refused address makes a channel fail on them all.
func TestFailingNodesTakeTurnsToo(t *testing.T) {
	phone := []string{"phone"}
	f := &ready.Facts{Nodes: []ready.Node{{Name: "a", Channels: phone, Failing: phone}, {Name: "b"},
		{Name: "c", Channels: phone, Failing: phone}, {Name: "d", Channels: phone}}}
	for want, name := range []string{"d", "a", "c"} {
		f.Self = name
		if got := nodesAhead(f); got != want {
			t.Errorf("%s waits for %d nodes, want %d", name, got, want)
		}
	}
}
