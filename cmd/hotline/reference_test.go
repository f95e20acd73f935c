package main

import (
	"path/filepath"
	"testing"

	"example.org/hotline/testnet/generated"
)

// Promise: REFERENCE.md lists the commands that this program has.
func TestGeneratedCommands(t *testing.T) {
	generated.Check(t, filepath.Join(packageDir, "../../ops/docs/REFERENCE.md"), *update,
		map[string]string{"hotline": generated.Commands(newRootCmd())})
}
