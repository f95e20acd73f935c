package main

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"example.org/hotline/ops/party/config"
)

// Promise: only data that another program has used count as upgraded, and not for ever.
func TestOnlyAnUpgradeOpensTheWayBack(t *testing.T) {
	for _, c := range []struct {
		name, record    string
		inherited, want bool
	}{
		{"new node", "", false, false},
		{"release without a record", "", true, true},
		{"other version", `{"build":{"version":"other"}}`, true, true},
	} {
		data := t.TempDir()
		writeFile(t, filepath.Join(data, versionFile), c.record)
		for _, inherited := range []bool{c.inherited, true} { // the first start, and a restart
			if err := recordVersion(data, inherited); err != nil || wasLatelyUpgraded(data) != c.want {
				t.Errorf("%s: upgraded is %t, %v", c.name, !c.want, err)
			}
		}
	}
	data := t.TempDir()
	if writeFile(t, filepath.Join(data, versionFile), `{"upgraded":"2020-01-01T00:00:00Z"}`); wasLatelyUpgraded(data) {
		t.Error("an upgrade of years ago still counts")
	}
}

// wantWayBackAfterUpgrade marks the data of a running node as upgraded, so ready must name the way
// back.
func wantWayBackAfterUpgrade(t *testing.T, path string) {
	t.Helper()
	cfg, err := config.Load(path)
	if err != nil {
		t.Fatal(err)
	}
	writeFile(t, filepath.Join(cfg.Data, versionFile), fmt.Sprintf(`{"upgraded":%q}`, time.Now().Format(time.RFC3339)))
	if out, _ := daemonCommand("ready", "--config", path).Output(); !strings.Contains(string(out), "return to 0.13") {
		t.Errorf("ready after an upgrade:\n%s", out)
	}
}
