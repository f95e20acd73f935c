package node_test

import (
	"runtime"
	"testing"

	"example.org/hotline/ops/node"
)

// Promise: a lightly loaded node uses one CPU, and all of them during a flood.
func TestFloodGetsAllProcessors(t *testing.T) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(0))
	runtime.SetDefaultGOMAXPROCS() // the environment may ask for another number
	all := runtime.GOMAXPROCS(0)
	for _, step := range []struct {
		load float64
		want int
	}{{0.1, 1}, {0.6, 1}, {0.9, all}, {0.6, all}, {0.4, 1}} {
		node.SetProcessors(step.load)
		if got := runtime.GOMAXPROCS(0); got != step.want {
			t.Errorf("a load of %v processors leaves %d to the node, want %d", step.load, got, step.want)
		}
	}
}
