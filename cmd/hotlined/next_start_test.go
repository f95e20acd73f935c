package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"example.org/hotline/ops/party/ceremony"
	"example.org/hotline/ops/party/config"
)

func loadPrepared(t *testing.T) (*config.Config, string) {
	t.Helper()
	path := prepared(t)
	cfg, err := config.Load(path)
	if err != nil {
		t.Fatal(err)
	}
	return cfg, path
}

// Promise: ready says if a key or the documents that the next start needs are gone.
func TestAdviceOnNextStart(t *testing.T) {
	cfg, path := loadPrepared(t)
	if advice := packaged.adviceOnNextStart(cfg, path); advice != nil {
		t.Errorf("a sound node: %q", advice)
	}
	logKeys, _ := filepath.Glob(filepath.Join(cfg.Keys.Dir, "log*"+ceremony.KeyExt))
	for _, name := range []string{filepath.Join(cfg.Keys.Dir, ceremony.TLSKeyFile), logKeys[0], cfg.Documents} {
		away := filepath.Join(t.TempDir(), "away")
		if err := os.Rename(name, away); err != nil {
			t.Fatal(err)
		}
		if advice := packaged.adviceOnNextStart(cfg, path); len(advice) != 1 {
			t.Errorf("without %s: %q", name, advice)
		}
		if err := os.Rename(away, name); err != nil {
			t.Fatal(err)
		}
	}
}

// Promise: after a run as root, root's check names a file that shuts the node's user out, and the
// command that repairs it. That holds even if root made the data directory.
func TestCheckNamesWhatRootHasLeft(t *testing.T) {
	if os.Geteuid() != 0 {
		t.Skip("only root gives files away")
	}
	const nobody = 65534
	cfg, path := loadPrepared(t)
	check := func() string {
		t.Helper()
		out, err := daemonCommand("check", "--config", path).CombinedOutput()
		if err != nil {
			t.Fatalf("%v: %s", err, out)
		}
		return string(out)
	}
	if err := os.MkdirAll(cfg.Data, 0o700); err != nil {
		t.Fatal(err)
	}
	writeFile(t, filepath.Join(cfg.Data, "verified"), "")
	if out := check(); strings.Contains(out, "chown") {
		t.Errorf("a node that is all root's:\n%s", out)
	}
	for _, name := range []string{cfg.Keys.Dir, cfg.Data} {
		if err := os.Chown(name, nobody, nobody); err != nil {
			t.Fatal(err)
		}
		if out := check(); !strings.Contains(out, "run as root") || !strings.Contains(out, ": "+cfg.Data+"\n") {
			t.Errorf("%s belongs to the node's user:\n%s", name, out)
		}
	}
}

// Promise: ready names an address in the file that the node does not use.
func TestOverriddenAddressIsNamed(t *testing.T) {
	cfg := &config.Config{Data: t.TempDir(), Pages: []config.Page{{Name: "phone", Kind: "command"}},
		Officers: []config.Officer{{Name: "XA-L1", Addresses: map[string]string{"phone": "4711"}}}}
	for set, want := range map[string]int{"4711": 0, "4712": 1} {
		writeFile(t, filepath.Join(cfg.Data, "addresses.json"), `[{"officer":"XA-L1","channel":"phone","value":"`+set+`"}]`)
		if advice := adviceOnOverriddenAddresses(cfg); len(advice) != want {
			t.Errorf("with %s in use: %q", set, advice)
		}
	}
}
