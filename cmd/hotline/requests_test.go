package main

import (
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/testnet"
)

// TestRequests runs the scripts in testdata/requests against three parties under suite 3: requests
// get outcomes, a trail is passed on without the victim, and a told reason reaches the record.
func TestRequests(t *testing.T) {
	t.Parallel()
	terms := patientTerms()
	terms.Acknowledge[hotline.Flash-1] = 2000 // a script waits until this is over
	runScenes(t, "requests", terms, func(o *testnet.Options) { o.Parties, o.Suite = 3, hotline.Suite3 })
}
