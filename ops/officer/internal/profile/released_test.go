package profile

import (
	"testing"

	"example.org/hotline/testnet/released"
)

// Promise: each key that a release took in profile.toml is still taken.
func TestReleasedKeysAreKept(t *testing.T) {
	released.CheckList(t, "../../../..", "keys/profile.txt", released.Keys[Settings]())
}
