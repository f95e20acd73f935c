package node_test

import (
	"sync/atomic"
	"testing"
	"time"

	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/ops/node"
	"example.org/hotline/testnet/quick"
)

// Promise: a stalled write may stop a node only if the other voters are a majority that works.
func TestOnlyADispensableNodeStopsForItsDisk(t *testing.T) {
	quick.Omit(t, "runs several groups")
	t.Parallel()
	for name, c := range map[string]struct {
		nodes                      int
		oneDead, sharedDisk, stops bool
	}{
		"one":               {nodes: 1},
		"two":               {nodes: 2},
		"three":             {nodes: 3, stops: true},
		"three, one dead":   {nodes: 3, oneDead: true},
		"three on one disk": {nodes: 3, sharedDisk: true},
	} {
		t.Run(name, func(t *testing.T) {
			simulate(t, func(t *testing.T) {
				w := prepare(t, hotlinetest.Terms("crisis"), c.nodes, "XA", "XB")
				a := w.parties["XA"]
				var stalls []*atomic.Bool
				w.startStopping(a, func(o *node.Options) {
					stall := new(atomic.Bool)
					stalls = append(stalls, stall)
					o.DelayWrites(func() {
						for stall.Load() {
							time.Sleep(time.Second)
						}
					})
				})
				a.submit(t, 0, a.Detection(now()))
				time.Sleep(5 * time.Second) // all nodes catch up
				leader := a.leader(t)
				if c.oneDead {
					a.stop(t, (leader+1)%c.nodes)
				}

				if c.sharedDisk || c.nodes == 1 {
					for _, stall := range stalls {
						stall.Store(true)
						defer stall.Store(false)
					}
					go a.ask(t, leader, &desk.Request{Submit: &desk.SubmitRequest{Statement: a.Detection(now()).Raw}})
					until(t, "all disks stall", func() bool { return a.nodes[leader].StalledWrite() != nil })
					if finding(a.nodes[leader], "disk-slow") == nil {
						t.Error("ready does not name the disk")
					}
				}

				if got := a.nodes[leader].IsDispensable(); got != c.stops {
					t.Errorf("the leader would stop: %t", got)
				}
			})
		})
	}
}
