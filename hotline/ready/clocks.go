package ready

import (
	"fmt"
	"maps"
	"slices"
	"time"
)

// comparePeerClocks reports the nodes whose clock all peers contradict, and else the peers whose
// clocks differ from this node's. With one peer nobody can tell whose clock is wrong, so both sides
// doubt their own.
func (c *readinessChecker) comparePeerClocks() {
	for _, n := range c.Nodes {
		var peers, offsets []string
		for _, p := range slices.Sorted(maps.Keys(n.PeersAhead)) {
			ahead, direction := n.PeersAhead[p], "ahead"
			if ahead < 0 {
				direction = "behind"
			}
			peers = append(peers, string(p))
			offsets = append(offsets, fmt.Sprintf("%s is %v %s", p, ahead.Abs().Round(time.Second), direction))
		}
		switch {
		case len(peers) == 0:
		case n.PeersOnTime == 0:
			c.addFinding(clockContradicted, []string{n.Name}, "no other party confirms the clock of %s: %s",
				n.Name, joinNames(offsets))
		case n.Name == c.Self:
			c.addPartyFinding(peerClock, peers, "another party's clock differs from ours: %s", joinNames(offsets))
		}
	}
}
