package officer_test

import (
	"net/netip"
	"slices"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/officer/compose"
	"example.org/hotline/ops/officer/history"
)

// Promise: where no list says whose a target is, its row goes without it. A target goes only to the
// one party that lists it, and a row about another party's target does not go at all.
func TestRowGoesWithoutAnUndecidedTarget(t *testing.T) {
	const ofXB, ofXC, ofBoth, ofNobody = "203.0.113.1", "192.0.2.1", "192.0.2.200", "2001:db8::1"
	row := func(source, target string) hotline.TrafficRow {
		return hotline.TrafficRow{Source: "198.51.100." + source, Target: target}
	}
	type rows = []hotline.TrafficRow
	for name, c := range map[string]struct{ seen, want rows }{
		"listed":          {rows{row("1", ofXB), row("2", ofXC)}, rows{row("1", ofXB)}},
		"on no list":      {rows{row("1", ofNobody), row("2", ofXB)}, rows{row("1", ""), row("2", ofXB)}},
		"on two lists":    {rows{row("1", ofBoth)}, rows{row("1", "")}},
		"no source":       {rows{{Target: ofNobody}}, nil},
		"said only once":  {rows{row("1", ofNobody), row("1", ofBoth)}, rows{row("1", "")}},
		"placed later on": {rows{row("1", ""), row("1", ofXB)}, rows{row("1", ofXB)}},
	} {
		owners := new(history.Owners)
		owners.AddList("XB", []netip.Prefix{netip.MustParsePrefix("203.0.113.0/24"), netip.MustParsePrefix(ofBoth + "/32")})
		owners.AddList("XC", []netip.Prefix{netip.MustParsePrefix("192.0.2.0/24")})
		a := compose.NewAudience(history.OfHit("XA", nil), owners, hotline.Traffic{Rows: c.seen})
		if got := a.TrafficFor("XB").Rows; !slices.Equal(got, c.want) {
			t.Errorf("%s: XB gets %v, want %v", name, got, c.want)
		}
	}
}
