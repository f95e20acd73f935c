//go:build !linux

package hazard

import (
	"io/fs"
	"testing"
)

func inodeNumber(fs.FileInfo) uint64 { return 0 }

func interceptSyncs(t testing.TB, _ func(path string) error) {
	skipUnlessRequired(t, "only Linux reports each sync")
}
