package audit_test

import (
	"strconv"
	"testing"

	"example.org/hotline/hotline/audit/export"
	"example.org/hotline/testnet/hazard"
)

// Promise: a manifest that lists millions of files is refused within 200 MB, with the first of
// them.
func TestLongManifestTakesNoMemory(t *testing.T) {
	var said []byte
	for i := range int64(4_000_000) {
		said = append(strconv.AppendInt(append(said, "0  "...), i+1, 36), '\n')
	}
	hazard.AllocatesWithin(t, "manifest", func() {
		if name := export.FirstDifferingFile(string(said), "0  1\n"); name != "10" {
			t.Errorf("names %q", name)
		}
	})
}
