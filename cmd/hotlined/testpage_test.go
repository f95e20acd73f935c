package main

import (
	"bufio"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// Promise: a failed test-page makes the running node not ready, until the command passes.
func TestFailedTestPageIsAFinding(t *testing.T) {
	path := prepared(t)

	broken := filepath.Join(t.TempDir(), "broken")
	writeFile(t, path, strings.Replace(readFile(t, path), "page = []", "", 1)+fmt.Sprintf(
		"\n[[page]]\nname = 'bell'\nkind = 'command'\nargv = ['/bin/sh', '-c', 'test ! -e %s']\n", broken))
	node := daemonCommand("run", "--config", path)
	log, err := node.StderrPipe()
	if err == nil {
		err = node.Start()
	}
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _, _ = node.Process.Kill(), node.Wait() }()
	for lines, seen := bufio.NewScanner(log), 0; seen < 2 && lines.Scan(); {
		if strings.Contains(lines.Text(), "a page channel took it") || strings.Contains(lines.Text(), "this node leads") {
			seen++
		}
	}
	go func() { _, _ = io.Copy(io.Discard, log) }() // ends with the node

	writeFile(t, broken, "")
	if out, err := daemonCommand("test-page", "--config", path).CombinedOutput(); err == nil {
		t.Fatalf("test-page passes:\n%s", out)
	}
	wantNotReady(t, path, `"code": "channel-fails"`)
	if err := os.Remove(broken); err != nil {
		t.Fatal(err)
	}
	if out, err := daemonCommand("test-page", "--config", path).CombinedOutput(); err != nil {
		t.Fatalf("test-page: %v\n%s", err, out)
	}
	if out, _ := daemonCommand("ready", "--config", path).Output(); strings.Contains(string(out), "channel-fails") {
		t.Errorf("ready after the repair:\n%s", out)
	}
}
