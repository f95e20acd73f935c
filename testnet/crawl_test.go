package testnet

import (
	"flag"
	"testing"

	"example.org/hotline/testnet/long"
)

var crawledPrograms = flag.String("crawl.programs", "", "directory with the programs to crawl; default: build them")

// Promise: no words reach a reader below their label, a party that they were not sent to, or a file
// for people that does not show the label. No screen shows words under a weaker label than their
// own.
func TestLabelFollowsTheWords(t *testing.T) {
	t.Parallel() // mostly waits for other programs
	long.Test(t, "builds the programs, and runs daemons and desks")
	crawlLabels(t, *crawledPrograms)
}
