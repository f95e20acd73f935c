package desk

import (
	"slices"
	"testing"
)

// Promise: a desk tries the earlier address of a node too, but after all present ones.
func TestEarlierAddressesAreDialledLast(t *testing.T) {
	nodes := []Node{{Addr: "first"}, {Addr: "second"}}
	nodes[0].Earlier[0] = "earlier"
	var got []string
	for _, target := range dialTargets(nodes) {
		got = append(got, target.addr)
	}
	if !slices.Equal(got, []string{"first", "second", "earlier"}) {
		t.Errorf("the order is %q", got)
	}
}
