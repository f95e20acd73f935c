package membership

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"sync/atomic"
	"time"

	"example.org/hotline/hotline/timing"
	"example.org/hotline/ops/node/internal/endpoint"
)

const addressCheckPause = 5 * time.Second

// AddressCheck dials each other node whose address has changed, until it answers there. Connections
// to the old address live on, so a node that has not moved would look well until the next restart.
// A party's only node dials itself. If NAT prevents that, its restart ends the alarm, unless it
// still listens at its old address.
type AddressCheck struct {
	Self   string
	Roster *endpoint.RosterTracker
	// Listens is the address at which this node listens, if a directory has ever listed that.
	Listens string
	// Dial opens a new connection to a node at its address in the directory, and closes it.
	Dial func(ctx context.Context, node string) error

	alarms atomic.Pointer[[]string]
}

// Run checks the addresses until ctx ends.
func (c *AddressCheck) Run(ctx context.Context) {
	dialled := map[string]string{} // by node; a first address has no connection that could hide a fault
	if c.Listens != "" {
		dialled[c.Self] = c.Listens
	}
	for ; ctx.Err() == nil; timing.Sleep(ctx, addressCheckPause) {
		nodes := c.Roster.Get().Nodes
		maps.DeleteFunc(dialled, func(name, _ string) bool { return nodes[name].Name == "" })
		var alarms []string
		for _, name := range slices.Sorted(maps.Keys(nodes)) {
			before, known := dialled[name]
			othersCheck := name == c.Self && len(nodes) > 1
			if addr := nodes[name].Addr; !known || addr == before || othersCheck || c.Dial(ctx, name) == nil {
				dialled[name] = addr
				continue
			}
			alarms = append(alarms, fmt.Sprintf("%s does not answer at its new address %s", name, nodes[name].Addr))
		}
		c.alarms.Store(&alarms)
	}
}

// Alarms returns a text for each node that does not answer at its new address.
func (c *AddressCheck) Alarms() []string {
	if alarms := c.alarms.Load(); alarms != nil {
		return *alarms
	}
	return nil
}
