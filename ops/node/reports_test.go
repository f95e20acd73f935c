package node_test

import (
	"slices"
	"strings"
	"testing"

	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/hotlinetest"
)

// Promise: while a node of our group is down, every other node reports it in its status and metrics
// and to watching desks.
func TestDeadNodeOfTheGroupIsAnAlarm(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		w := prepare(t, hotlinetest.Terms("crisis"), 3, "XA", "XB")
		p := w.parties["XA"]
		w.startAll(p)
		w.ready()
		dead := p.cfgs[2].Node
		names := func(list []string) bool {
			return slices.ContainsFunc(list, func(text string) bool { return strings.Contains(text, dead+" of this group has not answered") })
		}
		desks := []<-chan desk.Event{p.watch(t, 0), p.watch(t, 1)}
		p.stop(t, 2)
		for i, seen := range desks {
			wait(t, seen, func(e desk.Event) bool { return e.Type == desk.EventWake && strings.Contains(e.Text, dead) })
			p.untilStatus(t, i, func(s *desk.StatusView) bool { return names(s.Alarms) })
			if up := p.gauge(t, i, "hotline_group_node_up", dead); up != 0 {
				t.Errorf("node %d: metric is %v for the dead node", i+1, up)
			}
		}
		p.nodes[2] = w.start(p.cfgs[2])
		for i := range p.nodes {
			p.untilStatus(t, i, func(s *desk.StatusView) bool { return !names(s.Alarms) })
		}
	})
}

// gauge returns the value of one of a node's metrics.
func (p *party) gauge(t *testing.T, i int, name, label string) float64 {
	t.Helper()
	families, err := p.nodes[i].Registry().Gather()
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range families {
		for _, m := range f.Metric {
			if f.GetName() == name && m.Label[0].GetValue() == label {
				return m.GetGauge().GetValue()
			}
		}
	}
	t.Fatalf("no metric %s for %s", name, label)
	return 0
}
