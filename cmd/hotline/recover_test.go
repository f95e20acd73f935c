package main

import (
	"testing"

	"example.org/hotline/cmd/hotline/internal/rootkey"
	"example.org/hotline/hotline"
)

// Promise: a desk warns of returned keys if it knows a job that the recovery lacked, and not if it
// is only out of date.
func TestOnlyADeskThatKnowsMoreWarnsOfKeys(t *testing.T) {
	directory := func(number, generation uint64, node string) []*hotline.SignedDirectory {
		d := new(hotline.SignedDirectory)
		d.Number, d.Generation, d.Nodes, d.Raw = number, generation, []hotline.Node{{Name: node}}, []byte(node)
		return []*hotline.SignedDirectory{d}
	}
	own := directory(103, 2, "XA-5")
	recovered := append(directory(3, 1, "XA-5"), own...)
	for number, want := range map[uint64]int{2: 0, 3: 1, 4: 1} {
		if _, holders := rootkey.ReturnedKeys(own[0], directory(number, 1, "XA-1"), recovered); len(holders) != want {
			t.Errorf("with directory %d, the desk names %q", number, holders)
		}
	}
}
