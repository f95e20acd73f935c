//go:build unix

package bridge

import (
	"path/filepath"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/testnet/hazard"
)

// Promise: a bridge of release 0.13 and one of this release exclude each other from their state.
func TestLockHoldsAcrossReleases(t *testing.T) {
	b := &Bridge{dir: t.TempDir(), targets: []*target{targetOver(t, nil)}}
	path := filepath.Join(b.dir, ".lock")
	excluded := false
	err := b.forEachTarget(func(*target) error {
		_, locked := hazard.TryFlock(t, path)
		excluded = !locked
		return nil
	})
	if err != nil || !excluded {
		t.Fatalf("0.13 is excluded while the bridge runs: %v, %v", excluded, err)
	}

	if _, locked := hazard.TryFlock(t, path); !locked {
		t.Fatal("the state stays locked")
	}
	err = b.forEachTarget(func(*target) error { return nil })
	if err == nil || fault.Explain(err).Code != string(hotline.CodeBusy) {
		t.Errorf("while 0.13 runs: %v", err)
	}
}
