package ladder

import (
	"testing"

	"example.org/hotline/testnet/released"
)

// Promise: each key that a release took in a ladder's file is still taken.
func TestReleasedKeysAreKept(t *testing.T) {
	released.CheckList(t, "../..", "keys/ladder.txt", released.Keys[file]())
}
