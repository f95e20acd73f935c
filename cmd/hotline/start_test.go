package main

import (
	"fmt"
	"os"
	"os/exec"
	"strings"
	"testing"
)

// Promise: a command does not wait for the patterns and tables of other commands. Bytes stand in
// for time, because they are the same on every machine.
func TestPackagesDoLittleAtStart(t *testing.T) {
	const most = 96 << 10
	cmd := exec.CommandContext(t.Context(), "hotline", "--version") // TestMain puts it on PATH
	cmd.Env = append(os.Environ(), "GODEBUG=inittrace=1")
	trace, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("%v: %s", err, trace)
	}
	seen := 0
	for line := range strings.Lines(string(trace)) {
		var name, skip string
		var bytes int
		_, err := fmt.Sscanf(line, "init example.org/hotline/%s %s ms, %s ms clock, %d", &name, &skip, &skip, &bytes)
		if err != nil || name == "cmd/hotline" { // which holds the variables of these tests
			continue
		}
		if seen++; bytes > most {
			t.Errorf("%s allocates %d bytes at every start: use lazy.Regexp or sync.OnceValue", name, bytes)
		}
	}
	if seen == 0 {
		t.Errorf("the trace names none of our packages:\n%s", trace)
	}
}
