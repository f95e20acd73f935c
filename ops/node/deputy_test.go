package node_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/hotline/ready"
)

// Promise: while one voter reaches a peer, statements and witness rounds get there at once, and the
// lead stays. The readiness check names the nodes without a line, and calls the line broken only
// when none has it.
func TestVoterCarriesWhatTheLeaderCannotDeliver(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		w := newNetwork(t, hotlinetest.Terms("crisis"), 3, "XA", "XB")
		w.ready()
		w.settled("XA", "XB")
		a, b := w.parties["XA"], w.parties["XB"]
		lead, seen := a.leader(t), a.watch(t, 0)
		deliver := func(when string) {
			begun, st := time.Now(), a.Text(now(), "XB", when, hotlinetest.Precedence(hotline.Flash))
			a.submit(t, 0, st)
			e := wait(t, seen, hasEvent(desk.EventSettled, st))
			if took := time.Since(begun); took > 3*time.Second || a.leader(t) != lead { // virtual time
				t.Errorf("%s: the receipt took %v, and %s leads", when, took, a.status(t).Leader)
			}
			w.untilCosigned("XA", lead, e.Index+1, 2, "XB")
		}
		simulationOf(t).cutOff(a.cfgs[lead], b)
		deliver("the leader's connections look open")
		simulationOf(t).cutOff(a.cfgs[(lead+1)%3], b)
		deliver("a follower is cut off too")

		time.Sleep(2 * hotline.LinkIdle)
		deliver("the connections have ended")
		f := finding(a.nodes[(lead+2)%3], ready.LineDown)
		if f == nil || f.Severity != ready.Degraded || slices.Contains(f.About, a.cfgs[(lead+2)%3].Node) {
			t.Errorf("while one node has the line: %+v", f)
		}
		if re, err := a.ask(t, lead, &desk.Request{Status: &desk.StatusRequest{}}); err != nil ||
			re.Status.Peers[0].Link != desk.LinkUp {
			t.Errorf("a desk at the leader is told that the line does not work: %+v, %v", re, err)
		}
		simulationOf(t).cutOff(a.cfgs[(lead+2)%3], b)
		until(t, "the line is broken", func() bool {
			f := finding(a.nodes[lead], ready.LineDown)
			return f != nil && f.Severity == ready.Broken
		})
	})
}

// Promise: a leader that can dial its group, but that nobody can dial, hands over.
func TestLeaderThatNobodyCanDialHandsOver(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		w := newNetwork(t, hotlinetest.Terms("crisis"), 3, "XA", "XB")
		w.ready()
		a := w.parties["XA"]
		deaf := a.leader(t)
		second, third := (deaf+1)%3, (deaf+2)%3
		for _, i := range []int{second, third, deaf} { // so the leader keeps the longest log
			a.stop(t, i)
		}
		wrongPort := *a.cfgs[deaf]
		host, _, _ := strings.Cut(wrongPort.Listen, ":")
		wrongPort.Listen = host + ":4999"
		w.start(&wrongPort)
		a.nodes[0] = w.start(a.cfgs[second])
		until(t, "the only node that can gather a majority leads", func() bool { return a.leader(t) == deaf })
		w.start(a.cfgs[third])
		time.Sleep(2 * time.Minute)
		if a.leader(t) == deaf {
			t.Fatal("a node that nobody can dial keeps the lead")
		}
		a.submit(t, 0, a.Text(now(), "XB", "words", hotlinetest.Precedence(hotline.Flash)))
	})
}
