package ready

import (
	"maps"
	"slices"
	"time"
)

// A group keeps no leader if it has had manyLeaders within unsteadyWindow, and the newest has not
// lasted for steadyAfter. Restarting every node in turn brings fewer.
const (
	manyLeaders    = 6
	unsteadyWindow = 30 * time.Second
	steadyAfter    = 10 * time.Second
)

// checkLeaderLasts reports a group whose leaders keep changing. It has one at most moments, and
// still commits little.
func (c *readinessChecker) checkLeaderLasts() {
	recent := slices.DeleteFunc(slices.Clone(c.NewLeaders), func(age time.Duration) bool { return age > unsteadyWindow })
	if len(recent) < manyLeaders || slices.Min(recent) >= steadyAfter {
		return
	}
	f := c.addFinding(NoLeader, nil, "no leader lasts: node %s has seen %d new leaders in %v", c.Self, len(recent),
		unsteadyWindow)
	f.Fix = "start the nodes that are down, and check the network between the nodes and the load of their machines; " +
		"see MACHINES.md, Nodes at other sites"
}

// checkDistances reports each pair of nodes of which one finds the other too far away.
func (c *readinessChecker) checkDistances() {
	reported := map[[2]string]bool{}
	for _, n := range c.Nodes {
		for _, other := range slices.Sorted(maps.Keys(n.TooFar)) {
			pair := [2]string{min(n.Name, other), max(n.Name, other)}
			if reported[pair] {
				continue
			}
			reported[pair] = true
			c.addFinding(nodeFar, pair[:], "a round trip between %s and %s takes %v, which is too long for the "+
				"group's settings", pair[0], pair[1], n.TooFar[other].Round(10*time.Millisecond))
		}
	}
}
