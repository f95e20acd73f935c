package ready

import (
	"maps"
	"slices"
)

// floodSize is the number of unacknowledged statements from one party that counts as a flood: more
// than a person can read and acknowledge one by one within the FLASH deadline.
const floodSize = 50

func (c *readinessChecker) checkFloods() {
	for _, p := range slices.Sorted(maps.Keys(c.Waiting)) {
		if n := c.Waiting[p]; n >= floodSize {
			f := c.addFinding(Flood, []string{string(p)}, "%d statements of %s wait for an acknowledgement", n, p)
			f.Fix = "a liaison reads them together with hotline ack --from " + string(p) +
				"; hotline card " + string(p) + " has the telephone numbers"
		}
	}
}
