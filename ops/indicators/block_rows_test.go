package indicators

import (
	"slices"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/input/ipaddr"
)

// Promise: a network is blocked up to the widest size, and no wider.
func TestWidestNetworkThatIsBlocked(t *testing.T) {
	for value, unsafe := range map[string]bool{"11.0.0.0/12": false, "11.0.0.0/11": true, "2a00::/28": false, "2a00::/27": true} {
		if got := (observable{value: value, category: networkActivity}).isUnsafeToBlock(); got != unsafe {
			t.Errorf("%s is unsafe: %v", value, got)
		}
	}
}

// Promise: a source in several rows stays blocked while any of them stands, in either order.
func TestSourceStandsWithItsLastRow(t *testing.T) {
	ended := hotline.TrafficRow{Source: "198.51.100.10", Target: "203.0.113.1"}
	stands := hotline.TrafficRow{Source: "198.51.100.10", Target: "203.0.113.2"}
	for _, rows := range [][]hotline.TrafficRow{{ended, stands}, {stands, ended}} {
		r := Report{Traffic: hotline.Traffic{Rows: rows}, targeted: map[string]time.Time{ended.String(): {}}}
		if list := r.oncePerValue(r.sources()); len(list) != 1 || !r.blocks(list[0]) {
			t.Errorf("%v: %+v", rows, list)
		}
	}
}

// Promise: the last report that repeats a row decides whether its source may be a victim.
func TestLastReportDecidesWhoIsATarget(t *testing.T) {
	row := hotline.TrafficRow{Source: "198.51.100.10", Target: "203.0.113.1"}
	plain := Report{Traffic: hotline.Traffic{Rows: []hotline.TrafficRow{row}}}
	doubtful := Report{Traffic: hotline.Traffic{Rows: []hotline.TrafficRow{row, {Source: "192.0.2.2", Target: row.Source}}}}
	for want, reports := range map[bool][]Report{true: {plain, doubtful}, false: {doubtful, plain}} {
		if _, got := targetedRows(reports)[row.String()]; got != want {
			t.Errorf("the source is a target: %v, want %v", got, want)
		}
	}
}

// Promise: the line of a typed indicator blocks that value, and none of the others in its report.
func TestListingBlocksOnlyItsOwnValue(t *testing.T) {
	const fileName = 9
	r := &Report{Typed: []hotline.Indicator{{Type: fileName, Value: "invoice.zip"}, {Type: fileName, Value: "other.zip"}}}
	if got := (&Listing{Report: r, Indicator: "invoice.zip"}).blocked(); !slices.Equal(got, []string{"invoice.zip"}) {
		t.Errorf("blocks %q", got)
	}
}

// Promise: only an address loses its port.
func TestValueWithoutItsPort(t *testing.T) {
	for word, want := range map[string]string{"192.0.2.1:80": "192.0.2.1", "[2001:db8::1]:80": "2001:db8::1",
		"2001:db8::1:80": "2001:db8::1:80", "bad.example:80": "bad.example:80"} {
		if got := ipaddr.WithoutPort(word); got != want {
			t.Errorf("%s gives %s, want %s", word, got, want)
		}
	}
}
