package config

import (
	"testing"

	"example.org/hotline/testnet/released"
)

// Promise: each key that a release took in hotlined.toml is still taken.
func TestReleasedKeysAreKept(t *testing.T) {
	released.CheckList(t, "../..", "keys/hotlined.txt", released.Keys[Config]())
}
