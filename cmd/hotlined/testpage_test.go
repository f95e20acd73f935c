package main

import (
	"bufio"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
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

// Promise: a TEST for an officer rings an on-call service, and leaves no incident even after
// Ctrl-C.
func TestTestPageRingsAnOnCallService(t *testing.T) {
	path, got := prepared(t), make(chan string, 8)
	service := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		got <- string(body)
		fmt.Fprint(w, `{"dedup_key": "k"}`)
	}))
	defer service.Close()
	writeFile(t, filepath.Join(filepath.Dir(path), "routing"), "key")
	writeFile(t, path, strings.Replace(readFile(t, path), "page = []", "", 1)+fmt.Sprintf(
		"\n[[page]]\nname = 'duty'\nkind = 'http'\npreset = 'pagerduty'\nsecret = 'file:routing'\nurl = %q\n", service.URL))
	wantOutput(t, "test-page XA-01 --config "+path, exitUsage, "no officer")
	cmd := daemonCommand("test-page", "XA-O1", "--config", path)
	out, err := cmd.StdoutPipe()
	if err != nil || cmd.Start() != nil {
		t.Fatal("test-page does not start", err)
	}
	for lines := bufio.NewScanner(out); lines.Scan(); {
		if strings.Contains(lines.Text(), "Ctrl-C") {
			_ = cmd.Process.Signal(os.Interrupt)
		}
	}
	if err := cmd.Wait(); err != nil || len(got) != 2 {
		t.Fatalf("%d requests: %v", len(got), err)
	}
	if ring, end := <-got, <-got; !strings.Contains(ring, `"critical"`) || !strings.Contains(end, `"resolve"`) {
		t.Errorf("%s, then %s", ring, end)
	}
}
