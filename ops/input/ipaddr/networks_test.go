package ipaddr_test

import (
	"fmt"
	"net/netip"
	"testing"

	"example.org/hotline/ops/input/ipaddr"
)

// Promise: an address belongs to every party that lists it, however narrow another's network is.
func TestEveryListingPartyIsNamed(t *testing.T) {
	var table ipaddr.Networks
	network := netip.MustParsePrefix
	if table.Len() != 0 || table.Overlaps(network("0.0.0.0/0")) || table.Parties(netip.IPv6Loopback()) != nil {
		t.Error("the zero table is not empty")
	}
	changes := fmt.Sprint(
		table.Add(network("192.0.2.0/24"), "XC"), table.Add(network("192.0.2.0/24"), "XC"),
		table.Add(network("192.0.2.0/24"), "XA"), table.Add(network("192.0.2.7/32"), "XB", "XC"),
		table.Add(network("2001:db8::/32")), table.Add(network("2001:db8::/32")))
	if changes != "true false true true true false" {
		t.Errorf("changes: %s", changes)
	}
	for addr, want := range map[netip.Addr]string{
		netip.MustParseAddr("192.0.2.7"): "XA XB XC", netip.MustParseAddr("192.0.2.8"): "XA XC",
		netip.MustParseAddr("192.0.3.1"): "", netip.MustParseAddr("2001:db8::1"): "", {}: "",
	} {
		if got := table.Codes(addr); got != want || fmt.Sprint(table.Parties(addr)) != "["+want+"]" {
			t.Errorf("%s: %q and %v, want %q", addr, got, table.Parties(addr), want)
		}
	}
	if !table.Contains(netip.MustParseAddr("2001:db8::1")) || !table.Overlaps(network("192.0.0.0/16")) {
		t.Error("a network is missing")
	}
	all := ""
	for network, parties := range table.All() {
		all += fmt.Sprint(network, parties, ";")
	}
	if all != "192.0.2.0/24 [XA XC];192.0.2.7/32 [XB XC];2001:db8::/32 [];" || table.Len() != 3 {
		t.Errorf("%d networks: %s", table.Len(), all)
	}
}
