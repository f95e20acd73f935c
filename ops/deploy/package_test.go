package deploy

import (
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// runFunction runs one function of the script package, with a go that only prints answer. Building
// the packages would take minutes.
func runFunction(t *testing.T, answer, function string, args ...string) string {
	t.Helper()
	for _, program := range []string{"bash", "jq"} {
		if _, err := exec.LookPath(program); err != nil && os.Getenv("HOTLINE_JQ_REQUIRED") != "" {
			t.Fatal(err)
		} else if err != nil {
			t.Skip(err)
		}
	}
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "go"), []byte("#!/bin/sh\necho \"$ANSWER\"\n"), 0o700); err != nil {
		t.Fatal(err)
	}
	const script = `set -euo pipefail; version=1; eval "$(sed -n "/^$0() {/,/^}/p" package)"; "$0" "$@"`
	cmd := exec.Command("bash", append([]string{"-c", script, function}, args...)...)
	cmd.Env = append(os.Environ(), "ANSWER="+answer, "PATH="+dir+":"+os.Getenv("PATH"))
	out, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("%s: %v\n%s", function, err, out)
	}
	return string(out)
}

// Promise: the builder is warned, but not stopped, if Go lacks security fixes that we know of.
// Our list ages, so every builder is sent to look for later ones.
func TestOldGoIsWarnedOf(t *testing.T) {
	for version, want := range map[string]bool{"go1.27.3 X:nodwarf5": true, "go1.27.12-X:nodwarf5": false,
		"go1.27rc1": true, "go1.27.0": true, "go1.27.4": true, "go1.27.5": false, "go1.28.0": false} {
		out := runFunction(t, version, "warn_of_old_go")
		if strings.Contains(out, "WARNING") != want || !strings.Contains(out, "go.dev/dl") {
			t.Errorf("%s: %q", version, out)
		}
	}
}

// Promise: the list of parts gives Go's library a CPE, by which some scanners find its faults.
func TestPartsGiveGoACPE(t *testing.T) {
	out := runFunction(t, `{"GoVersion":"go1.26.8","Deps":[]}`, "parts", "hotline", "file")
	var list struct{ Components []struct{ Name, CPE string } }
	if err := json.Unmarshal([]byte(out), &list); err != nil || len(list.Components) != 1 {
		t.Fatalf("%v\n%s", err, out)
	}
	if got := list.Components[0]; got.Name != "stdlib" || got.CPE != "cpe:2.3:a:golang:go:1.26.8:-:*:*:*:*:*:*" {
		t.Errorf("%+v", got)
	}
}
