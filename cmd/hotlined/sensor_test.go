package main

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// Promise: check tells the newest lines of each sensor, and a sensor without a file is no error of
// the configuration.
func TestCheckTellsTheLinesOfSensors(t *testing.T) {
	path := prepared(t)
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	dir := filepath.Dir(path)
	eve := `{"timestamp":"2026-11-20T09:15:00Z","event_type":"alert","src_ip":"198.51.100.5","dest_ip":"203.0.113.5","proto":"TCP","alert":{"signature":"ET SCAN x"}}` + "\n"
	if err := os.WriteFile(filepath.Join(dir, "eve.json"), []byte(eve), 0o600); err != nil {
		t.Fatal(err)
	}
	plain := strings.NewReplacer("sensor = []", "", "prefixes = []", "prefixes = ['198.51.100.0/24']").Replace(string(text))
	for i, name := range []string{"eve.json", "absent.json"} {
		plain += fmt.Sprintf("\n[[sensor]]\nname = 'border-%d'\nkind = 'suricata'\nfile = '%s'\n", i+1, filepath.Join(dir, name))
	}
	if err := os.WriteFile(path, []byte(plain), 0o600); err != nil {
		t.Fatal(err)
	}
	out, err := daemonCommand("check", "--config", path).CombinedOutput()
	if err != nil {
		t.Errorf("%v", err)
	}
	for _, want := range []string{"eve.json: 1 alerts since 2026-11-20 09:15 UTC, 1 hits left your territory\n",
		"absent.json: no file is there: start the sensor"} {
		if !strings.Contains(string(out), want) {
			t.Errorf("%s\nlacks %q", out, want)
		}
	}
}
