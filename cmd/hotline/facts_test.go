package main

import (
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/testnet/network"
	"example.org/hotline/testnet/quick"
)

// TestFactsOfSuite3 follows title, incident type, advice and the like from one party's options to
// the other party's screen and exports.
func TestFactsOfSuite3(t *testing.T) {
	quick.Omit(t, "a network for each script")
	terms, _ := hotline.Profile("crisis")
	runScenes(t, "facts", terms, func(o *network.Options) { o.Suite = hotline.Suite3 })
}
