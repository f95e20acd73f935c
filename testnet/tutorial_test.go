package testnet_test

import (
	"bytes"
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"example.org/hotline/testnet/long"
	"example.org/hotline/testnet/network"
)

// sessionBlocks matches the fenced blocks of the tutorial.
var sessionBlocks = regexp.MustCompile("(?ms)^```sh session\n(.*?)^```$")

// printedBlocks matches the lines of output that the tutorial shows.
var printedBlocks = regexp.MustCompile("(?ms)^```text prints\n(.*?)^```$")

// Promise: the commands of the tutorial work unchanged, and print what it shows. Two parties make
// their keys and a convention, an alert is released, received and acknowledged, and the audit of
// the logs finds no fault.
func TestTutorial(t *testing.T) {
	t.Parallel() // mostly waits for other programs
	long.Test(t, "builds and runs whole daemons")
	root, err := filepath.Abs("..")
	if err != nil {
		t.Fatal(err)
	}
	text, err := os.ReadFile(filepath.Join(root, "ops/docs/TUTORIAL.md"))
	if err != nil {
		t.Fatal(err)
	}
	var script strings.Builder
	script.WriteString("set -eo pipefail\n")
	for _, b := range sessionBlocks.FindAllSubmatch(text, -1) {
		script.Write(b[1])
	}
	// The test uses its own directory and free ports.
	work := t.TempDir()
	s := strings.Replace(script.String(), "go build -o bin/ ./cmd/... && export",
		"go build -C '"+root+"' -o '"+work+"/bin/' ./cmd/... && export", 1)
	for _, addr := range []string{"127.0.0.1:7401", "127.0.0.1:7402"} {
		if !strings.Contains(s, addr) {
			t.Fatalf("the session names no %s", addr)
		}
		s = strings.ReplaceAll(s, addr, freeUDP(t))
	}
	ctx, cancel := context.WithTimeout(context.Background(), 8*time.Minute)
	defer cancel()
	cmd := exec.CommandContext(ctx, "bash", "-c", s)
	cmd.Dir = work
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	var out bytes.Buffer
	cmd.Stdout, cmd.Stderr = &out, &out
	end := func() error { return syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL) }
	cmd.Cancel = end
	cmd.WaitDelay = 5 * time.Second
	err = cmd.Run()
	_ = end()
	endDaemons(t, work)
	if err != nil {
		t.Fatalf("the session ends with %v:\n%s", err, out.String())
	}
	rest := strings.Join(strings.Fields(out.String()), " ")
	for _, b := range printedBlocks.FindAllSubmatch(text, -1) {
		for line := range strings.Lines(string(b[1])) {
			pattern := regexp.QuoteMeta(strings.Join(strings.Fields(line), " "))
			found := regexp.MustCompile(strings.ReplaceAll(pattern, "…", ".{0,80}?")).FindStringIndex(rest)
			if found == nil {
				t.Fatalf("the session does not print %q where the tutorial shows it:\n%s", line, out.String())
			}
			rest = rest[found[1]:]
		}
	}
}

// endDaemons ends the daemons that setup has started below a directory, and waits for their end.
// Each has a session of its own.
func endDaemons(t *testing.T, below string) {
	t.Helper()
	files, err := filepath.Glob(filepath.Join(below, "session", "X?", "X?-1", "hotlined.pid"))
	if err != nil {
		t.Fatal(err)
	}
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		pid, err := strconv.Atoi(strings.TrimSpace(string(text)))
		if err != nil {
			t.Fatal(err)
		}
		_ = syscall.Kill(pid, syscall.SIGTERM)
		for limit := time.Now().Add(time.Minute); syscall.Kill(pid, 0) == nil && time.Now().Before(limit); {
			<-time.After(10 * time.Millisecond)
		}
	}
}

func freeUDP(t *testing.T) string {
	t.Helper()
	list, err := network.FreePorts(1)
	if err != nil {
		t.Fatal(err)
	}
	return list[0]
}
