package replica

import (
	"cmp"
	"encoding/json"
	"errors"
	"flag"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

var searchPlanted = flag.Bool("search.planted", false, "remove each fix of a fault in Raft, and search for the fault")

// removedFix is an edit that brings a fault back. It is applied through a build overlay.
type removedFix struct {
	name     string
	file     string
	old, new string // old must occur exactly once in the file
	symptom  string // pattern of the failures that the fault causes
}

var removedFixes = []removedFix{
	{"concurrent heartbeat", "heartbeat.go",
		"SetHeartbeatHandler(func(raft.RPC)) {}",
		"SetHeartbeatHandler(h func(raft.RPC)) { t.NetworkTransport.SetHeartbeatHandler(h) }",
		"both created entries|a different entry|went back from term"},
	{"snapshot drops later entries", "heartbeat.go",
		"t.receiveSnapshot(rpc)", "t.passToRaft(rpc)",
		"log not found|missing behind the newest snapshot|cannot follow entry|did not catch up"},
	{"batch overlaps snapshot", "heartbeat.go",
		"t.trimAppliedEntries(m)", "",
		"did not catch up|committed nothing"},
}

// apply returns the path of the file, and its content without the fix.
func (r removedFix) apply(t *testing.T) (path, edited string) {
	t.Helper()
	path, err := filepath.Abs(r.file)
	if err != nil {
		t.Fatal(err)
	}
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	if n := strings.Count(string(text), r.old); n != 1 {
		t.Fatalf("%s holds %q %d times instead of once: adapt removedFixes", r.file, r.old, n)
	}
	return path, strings.Replace(string(text), r.old, r.new, 1)
}

// buildWorker builds this package's tests without the fix, and returns the binary.
func (r removedFix) buildWorker(t *testing.T) string {
	t.Helper()
	dir := t.TempDir()
	source, overlay := filepath.Join(dir, r.file), filepath.Join(dir, "overlay.json")
	binary := filepath.Join(dir, "worker")
	path, edited := r.apply(t)
	list, err := json.Marshal(map[string]map[string]string{"Replace": {path: source}})
	err = errors.Join(err, os.WriteFile(source, []byte(edited), 0o600), os.WriteFile(overlay, list, 0o600))
	if err != nil {
		t.Fatal(err)
	}
	build := exec.CommandContext(t.Context(), "go", "test", "-c", "-vet=off", "-ldflags=-w",
		"-overlay", overlay, "-o", binary)
	if out, err := build.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	return binary
}

// Promise: the search is able to find real faults. Without the fix of a known fault in Raft, some
// seed fails with that fault's symptom. Without -search.planted, only the edits are checked.
func TestSearchFindsKnownFaults(t *testing.T) {
	for _, r := range removedFixes {
		t.Run(r.name, func(t *testing.T) {
			if r.apply(t); !*searchPlanted {
				return
			}
			count := cmp.Or(*searchSeeds, 10_000)
			f := newSearch(t, r.buildWorker(t)).firstFailure(*searchFirst, *searchFirst+count)
			if f == nil {
				t.Fatalf("%d seeds did not find the fault", count)
			}
			if !regexp.MustCompile(r.symptom).MatchString(f.reason) {
				t.Fatalf("seed %d failed in an unexpected way: %s\n%s", f.seed, f.reason, f.events)
			}
			headline, _, _ := strings.Cut(f.reason, "\n")
			t.Logf("found at seed %d: %s", f.seed, headline)
		})
	}
}
