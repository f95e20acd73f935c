package compose

import (
	"net/netip"
	"slices"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/officer/history"
)

// Promise: an asked state learns each of its sources, also one whose only target is a third
// state's. It does not learn that target, nor the sources of others against it.
func TestAskedStateLearnsEachOfItsSources(t *testing.T) {
	const ofXB, ofXC, ofNobody = "203.0.113.1", "192.0.2.1", "198.51.100.1"
	owners := new(history.Owners)
	owners.AddList("XB", []netip.Prefix{netip.MustParsePrefix("203.0.113.0/24")})
	owners.AddList("XC", []netip.Prefix{netip.MustParsePrefix("192.0.2.0/24")})
	entered := hotline.Traffic{Rows: []hotline.TrafficRow{{Source: ofXB, Target: ofXC}, {Source: ofNobody, Target: ofXC}}}

	a := NewAudience(history.OfHit("XA", nil), owners, entered)
	got := a.withSourcesOf("XB", a.TrafficFor("XB"), entered).Rows
	if want := []hotline.TrafficRow{{Source: ofXB}}; !slices.Equal(got, want) {
		t.Errorf("XB gets %v, want %v", got, want)
	}
}
