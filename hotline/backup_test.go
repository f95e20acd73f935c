package hotline_test

import (
	"crypto/sha256"
	"testing"

	. "example.org/hotline/hotline"
)

// Promise: a signed manifest vouches for the state file of its backup, and for no other.
func TestBackupHoldsOnlyItsState(t *testing.T) {
	log := newWorld().a.Log
	manifest := &Backup{Party: "XA", Generation: 1, Size: 1, State: sha256.Sum256([]byte("state"))}
	b := must(OpenBackup(must(SignBackup(manifest, log)), log.Public()))
	for state, want := range map[string]bool{"state": true, "State": false, "stat": false, "": false} {
		if got := b.Holds([]byte(state)); got != want {
			t.Errorf("it holds %q: %v, want %v", state, got, want)
		}
	}
}
