package desks

import (
	"reflect"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ready"
)

// Promise: a node's record of desks follows the other nodes and the open connections. It assumes a
// visit only beside a node that keeps no record, and keeps no time from a wrong clock.
func TestRecordOfVisits(t *testing.T) {
	const now, hour = 100 * 3600_000, 3600_000
	record := func(assumed uint64, officer string, at hotline.Time, directory uint64) *ready.Visits {
		return &ready.Visits{Assumed: assumed, Last: map[string]ready.Visit{officer: {At: at, Directory: directory}}}
	}
	unchanged := record(1, "XA-L1", now-hour, 1)
	for name, test := range map[string]struct {
		other ready.Node
		open  int
		want  *ready.Visits
	}{
		"a later visit":       {ready.Node{Visits: record(1, "XA-L1", now, 2)}, 0, record(1, "XA-L1", now, 2)},
		"a node that joins":   {ready.Node{Visits: new(ready.Visits)}, 0, unchanged},
		"a silent node":       {ready.Node{Name: "XA-2", Silent: now}, 0, unchanged},
		"an older node":       {ready.Node{Name: "XA-2"}, 0, record(2, "XA-L1", now-hour, 1)},
		"a removed officer":   {ready.Node{Visits: record(1, "XA-L9", now, 2)}, 0, unchanged},
		"a wrong clock":       {ready.Node{Visits: record(1, "XA-L1", now+hour, 2)}, 0, record(1, "XA-L1", 0, 2)},
		"a desk that is open": {ready.Node{Name: "XA-1"}, 1, record(1, "XA-L1", now, 1)},
	} {
		v := &Visitors{Node: "XA-1", record: *record(1, "XA-L1", now-hour, 1), open: map[string]int{"XA-L1": test.open}}
		v.update([]ready.Node{test.other}, &hotline.Directory{Number: 2, Officers: []hotline.Officer{{Name: "XA-L1"}}}, now)
		if got := v.Report(); !reflect.DeepEqual(got, test.want) {
			t.Errorf("%s: %+v, want %+v", name, got, test.want)
		}
	}
}
