package bridge

import (
	"testing"

	"example.org/hotline/testnet/released"
)

// Promise: each key that a release took in a target of bridge.toml is still taken.
func TestReleasedKeysAreKept(t *testing.T) {
	released.CheckList(t, "../../../..", "keys/bridge.txt", released.Keys[targetConfig]())
}
