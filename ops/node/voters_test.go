package node

import (
	"context"
	"encoding/json"
	"testing"

	"github.com/prometheus/client_golang/prometheus"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ready"
	"example.org/hotline/ops/node/internal/group"
	"example.org/hotline/ops/node/internal/nodetest"
	"example.org/hotline/ops/node/internal/pager"
	"example.org/hotline/ops/node/internal/readiness"
	"example.org/hotline/ops/node/page"
)

// Promise: a leader's entries wait for a slow disk only if the quick voters are no quorum. The
// group can wake somebody if any voter can.
func TestWhatTheOtherVotersAllow(t *testing.T) {
	nodetest.Run(t, func(t *testing.T, w *nodetest.World) {
		nodes := w.Group(3)
		slow := &ready.Node{Faults: []ready.Finding{{Code: "disk-slow"}}, Wakes: new(false)}
		sound := &ready.Node{Wakes: new(true)}
		for name, c := range map[string]struct {
			others       [2]*ready.Node // nil if it does not answer
			waits, wakes bool
		}{
			"one is slow":         {others: [2]*ready.Node{slow, sound}, wakes: true},
			"the other is silent": {others: [2]*ready.Node{slow, nil}, waits: true},
			"both are silent":     {},
		} {
			for i, report := range c.others {
				nodes[1+i].Answer(func(*group.Request) *group.Reply {
					if report == nil {
						return &group.Reply{Code: hotline.CodeUnknown}
					}
					raw, _ := json.Marshal(report)
					return &group.Reply{Report: raw}
				})
			}
			n := &Node{group: nodes[0].Group, store: nodes[0].Store}
			n.local.pager = pager.New(pager.Config{DataDir: t.TempDir(), Channels: new(page.Pager),
				Officers: func() []*hotline.Officer { return nil }})
			n.local.poller = readiness.Poller{Node: "XA-1", Store: n.store, Now: nodetest.Now, Group: n.group, Pulse: &n.pulse,
				Up: prometheus.NewGaugeVec(prometheus.GaugeOpts{Name: "up"}, []string{"node"})}
			ctx, cancel := context.WithCancel(t.Context())
			n.local.poller.Run(ctx, func(bool) { cancel() })
			if n.quorumNeedsSlowDisk() != c.waits || n.anyVoterWakes() != c.wakes {
				t.Errorf("%s: waits: %v; wakes: %v", name, n.quorumNeedsSlowDisk(), n.anyVoterWakes())
			}
		}
	})
}
