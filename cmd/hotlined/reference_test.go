package main

import (
	"flag"
	"testing"

	"example.org/hotline/testnet/generated"
)

var update = flag.Bool("update", false, "rewrite this program's part of REFERENCE.md")

// Promise: REFERENCE.md lists the commands that this program has.
func TestGeneratedCommands(t *testing.T) {
	generated.Check(t, "../../ops/docs/REFERENCE.md", *update,
		map[string]string{"hotlined": generated.Commands(newRootCmd())})
}
