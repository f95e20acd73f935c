package main

import (
	"testing"

	"example.org/hotline/testnet/released"
)

// Promise: a command line that worked with a release is still understood.
func TestReleasedFlagsAreKept(t *testing.T) { released.CheckFlags(t, newRootCmd()) }
