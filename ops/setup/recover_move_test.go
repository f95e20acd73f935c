package setup

import (
	"path/filepath"
	"testing"

	"example.org/hotline/ops/party/recovery"
	"example.org/hotline/testnet/hazard"
)

// Promise: recovered data that was moved to the service's directory survives a power cut there.
func TestMovedDataSurvivesAPowerCut(t *testing.T) {
	disk := hazard.WatchDisk(t)
	disk.Restart(hazard.Image{"from/": nil, "from/" + recovery.File: []byte("record")})
	if err := moveRecoveredData(filepath.Join(disk.Dir, "from"), filepath.Join(disk.Dir, "to")); err != nil {
		t.Fatal(err)
	}
	if left := disk.Cut(hazard.Luck{}); string(left["to/"+recovery.File]) != "record" {
		t.Errorf("a power cut leaves %q", left)
	}
}
