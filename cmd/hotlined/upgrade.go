package main

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ready"
)

// versionFile, in the data directory, holds a versionRecord. Releases before 0.6 wrote none.
const versionFile = "version.json"

// goingBackPeriod is how long after an upgrade ready says to which release the node can go back.
const goingBackPeriod = 30 * 24 * time.Hour

// versionRecord says which program has last used a data directory.
type versionRecord struct {
	Build hotline.Build `json:"build"`
	// Upgraded is when it took over from another one; zero if it has made the data.
	Upgraded time.Time `json:"upgraded,omitzero"`
}

// readVersionRecord returns the zero value for a record that cannot be read, which is that of an
// earlier release.
func readVersionRecord(data string) (r versionRecord) {
	if raw, err := os.ReadFile(filepath.Join(data, versionFile)); err == nil && json.Unmarshal(raw, &r) == nil {
		return r
	}
	return versionRecord{}
}

// recordVersion notes that this program uses the data. inherited says that it has not made them.
func recordVersion(data string, inherited bool) error {
	r := versionRecord{Build: hotline.ThisBuild()}
	if readVersionRecord(data).Build == r.Build {
		return nil
	}
	if inherited {
		r.Upgraded = time.Now().UTC()
	}
	raw, _ := json.Marshal(r) // plain data
	return os.WriteFile(filepath.Join(data, versionFile), raw, 0o600)
}

// recordRestoredVersion keeps the first start on restored data from looking like an upgrade.
func recordRestoredVersion(data string) {
	if hasLog(data) {
		_ = recordVersion(data, false) // only a hint of ready depends on it
	}
}

// hasLog reports whether a node has run on the data, or a backup was restored there.
func hasLog(data string) bool {
	files, _ := os.ReadDir(filepath.Join(data, "raft")) // the node reports a directory that it cannot read
	return len(files) > 0
}

func wasLatelyUpgraded(data string) bool {
	return time.Since(readVersionRecord(data).Upgraded) < goingBackPeriod
}

// warningsOfOtherProgram returns a warning if the node that wrote the report does not run this
// program, as after an upgrade that did not restart it.
func warningsOfOtherProgram(r *ready.Report) []string {
	for _, p := range r.Programs {
		if p.Node == r.Node && p.Build != hotline.ThisBuild() {
			return []string{fmt.Sprintf("node %s still runs %s, but this program is %s: "+
				"to finish the change of version, restart the node once hotlined check passes", p.Node, p.Build, hotline.ThisBuild())}
		}
	}
	return nil
}
