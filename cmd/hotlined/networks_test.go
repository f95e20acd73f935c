package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/party/config"
)

// Promise: check shows the networks of each party, so that a gap in the lists is seen.
func TestCheckCountsNetworks(t *testing.T) {
	path, lists := prepared(t), t.TempDir()
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	for name, content := range map[string]string{
		path:                           strings.Replace(string(text), "parties = ''", "parties = '"+lists+"'", 1),
		filepath.Join(lists, "XB.TXT"): "203.0.113.0-203.0.113.191\n",
		filepath.Join(lists, "XC.txt"): "",
		filepath.Join(lists, "XD.csv"): "192.0.2.0/24\n",
	} {
		if err := os.WriteFile(name, []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	out, err := daemonCommand("check", "--config", path).CombinedOutput()
	for _, want := range []string{"networks of XB: 2", "networks of XC: 0", `skipped "XD.csv"`} {
		if err != nil || !strings.Contains(string(out), want) {
			t.Errorf("%v: %s\nlacks %q", err, out, want)
		}
	}
}

// Promise: check warns if another party's list holds our own networks, or everybody's.
func TestCheckWarnsOfImplausibleNetworks(t *testing.T) {
	for list, want := range map[string]string{
		"203.0.113.0/24": "", "198.51.100.0/25": "our own territory", "0.0.0.0/0": "too wide", "::/0": "too wide",
	} {
		cfg := &config.Config{Party: "XA"}
		cfg.Territory.Prefixes, cfg.Territory.Parties = []string{"198.51.100.0/24"}, t.TempDir()
		if err := os.WriteFile(filepath.Join(cfg.Territory.Parties, "XB.txt"), []byte(list), 0o600); err != nil {
			t.Fatal(err)
		}
		var out strings.Builder
		err := printPeerNetworkCounts(&out, cfg, []hotline.Party{"XA", "XB"})
		if got := out.String(); err != nil || !strings.Contains(got, want) || strings.Contains(got, "warning") != (want != "") {
			t.Errorf("%s: %q, %v", list, got, err)
		}
	}
}
